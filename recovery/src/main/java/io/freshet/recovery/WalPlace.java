// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalStore;
import java.util.Optional;

/** One store of a WAL's placement, and whether it still counts for that WAL. */
record WalPlace(WalStore recorded, WalStoreClient client) {
    /** Whether the store responds and has kept everything that the WAL's owner wrote to it. */
    boolean counts() {
        return problem().isEmpty();
    }

    /** Whether the store may hold slots that cannot be read at present. */
    boolean isUnreachable() {
        return recorded.isMarked() && client.failure().isPresent();
    }

    /** Whether the store belongs to another cluster now, so that objects under the WAL's keys are not its slots. */
    boolean isForeign(String clusterId, OpenStore main) {
        return !counts() && client.isForeign(clusterId, main);
    }

    Optional<String> problem() {
        String name = "store " + client.uri();
        if (!recorded.isMarked()) {
            return Optional.of(name + " was not used by the WAL's owner");
        }
        if (client.failure().isPresent()) {
            return Optional.of(name + " is unreachable (" + client.failure().get() + ")");
        }
        return client.mark().equals(recorded.mark())
                ? Optional.empty()
                : Optional.of(name + " was emptied or is a different store (" + ObjectKeys.WAL_STORE_MARK
                        + (client.mark().isEmpty() ? " is missing)" : " has changed)"));
    }
}
