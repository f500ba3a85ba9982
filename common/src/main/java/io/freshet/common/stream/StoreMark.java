// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import io.freshet.common.runtime.Randomness;
import java.util.Optional;
import java.util.UUID;

/**
 * Identifies a cluster's object store. The mark is saved in the store, reported by each broker at registration, and kept by the quorum. The
 * directory left by a missing volume is therefore not mistaken for the store, even in a new cluster.
 *
 * @param storeId generated when a cluster claimed the store; a copy has the same id
 * @param wordMs when an operator assigned the store to the cluster with explicit confirmation, in ms since 1970; 0 if never
 */
public record StoreMark(UUID storeId, long wordMs) {
    private static final int RANDOM_UUID_VERSION = 4;

    /** A random UUID of version 8, which distinguishes it from those of release 0.5.0 and earlier. */
    public static UUID newStoreId(Randomness randomness) {
        UUID random = randomness.nextUuid();
        return new UUID((random.getMostSignificantBits() & ~0xF000L) | 0x8000L, random.getLeastSignificantBits());
    }

    /** Whether release 0.5.0 or earlier first used the store. */
    public boolean isOfEarlierRelease() {
        return storeId.version() == RANDOM_UUID_VERSION;
    }

    /**
     * Whether a cluster that used the store {@code known} may continue with this one: it is the same, or an operator has since confirmed
     * it.
     */
    public boolean mayFollow(StoreMark known) {
        return storeId.equals(known.storeId) || wordMs > known.wordMs;
    }

    /** {@code <id>:<ms>}. */
    public String encode() {
        return storeId + ":" + wordMs;
    }

    /** What {@link #encode} made, with whatever a later version has put behind it; empty if it is something else. */
    public static Optional<StoreMark> decode(String text) {
        String[] fields = text.split(":");
        if (fields.length < 2) {
            return Optional.empty();
        }
        try {
            return Optional.of(new StoreMark(UUID.fromString(fields[0]), Long.parseLong(fields[1])));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
