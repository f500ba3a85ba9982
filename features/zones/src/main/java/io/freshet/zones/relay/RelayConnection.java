// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** One connection of a client. Once one of its messages has failed, no later one is sent to the same owner. Thread-safe. */
public final class RelayConnection {
    private final Set<Integer> failedOwners = ConcurrentHashMap.newKeySet();

    /** Whether a message has failed. */
    public boolean isBroken() {
        return !failedOwners.isEmpty();
    }

    boolean hasFailed(int ownerId) {
        return failedOwners.contains(ownerId);
    }

    void failed(int ownerId) {
        failedOwners.add(ownerId);
    }
}
