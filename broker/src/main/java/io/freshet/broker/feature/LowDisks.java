// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import io.freshet.wal.replica.DiskShortage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The disks that are nearly full or too slow, and the racks and configuration faults of their nodes. Thread-safe; never blocks. */
public interface LowDisks {
    /** @param directory one of the node's directories on the disk */
    record Disk(int nodeId, String directory, long freeBytes) {}

    /**
     * @param notes settings that do not take effect, each with its advice
     * @param rack empty if the node has none
     * @param shortage of the disk of its WAL replica
     */
    record Report(
            List<Disk> low,
            List<String> faults,
            List<String> notes,
            boolean hasQuotaCallback,
            String rack,
            @Nullable DiskShortage shortage) {
        public Report {
            notes = Objects.requireNonNullElse(notes, List.of()); // release 0.5.0 sends none
            rack = Objects.requireNonNullElse(rack, "");
        }

        /** This report of a controller, with the faults that only a comparison with a broker shows. */
        public Report comparedWith(Report broker) {
            List<String> all = new ArrayList<>(faults);
            if (hasQuotaCallback && !broker.hasQuotaCallback) {
                all.add(
                        "client.quota.callback.class has no effect on a dedicated controller, because brokers enforce the quota for partition mutations. Set it on the brokers");
            }
            return new Report(low, all, notes, hasQuotaCallback, rack, shortage);
        }
    }

    Report ofThisNode();

    /** Those of the voters that are not brokers, by ID. Completes within seconds, and omits the voters that do not respond. */
    CompletableFuture<Map<Integer, Report>> ofControllers();
}
