// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.metadata.WalLanes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The lanes listed in a registration. The quorum uses them to determine whether a topic's records may be stored where only this broker can
 * read them. A topic uses its configured lane, or the first one if it specifies none of these.
 */
public final class LaneNames {
    private LaneNames() {}

    /** The lanes that are run, the default first: when no other holds anything. */
    public static List<String> of(WalSettings settings) {
        List<String> names = new ArrayList<>(List.of(settings.defaultLane()));
        settings.lanes().stream().filter(lane -> !names.contains(lane)).forEach(names::add);
        return names;
    }

    /**
     * @param run the lanes that are run, the default first
     * @param last what the last registration named
     * @param mayHoldRecords whether the block WAL that was found may hold records
     */
    public static List<String> of(List<String> run, Optional<WalLanes> last, boolean mayHoldRecords) {
        List<String> names = new ArrayList<>(run);
        if (!mayHoldRecords) {
            return names;
        }
        if (!names.contains(WalKeys.BLOCK)) {
            names.add(WalKeys.BLOCK);
        }
        // Records were written under the earlier settings, so under the current ones any topic may have records in the
        // block WAL.
        boolean isAsBefore = last.isPresent() && last.get().names().equals(names);
        return isAsBefore ? names : List.of(WalKeys.BLOCK);
    }
}
