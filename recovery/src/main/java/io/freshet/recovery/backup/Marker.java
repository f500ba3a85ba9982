// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

/**
 * The place of a marker among those of its producer. With transaction version 2, the epoch alone determines it. Older clients keep their epoch,
 * so their markers are ordered by the brokers' clocks.
 */
record Marker(int producerEpoch, long timeMs) {
    /** The maximum difference between the clocks of two brokers that comparisons allow for. */
    static final long CLOCK_SKEW_MS = 100;

    /** Precedes all other markers of the epoch. */
    static Marker of(int producerEpoch) {
        return new Marker(producerEpoch, Long.MIN_VALUE);
    }

    boolean hasTime() {
        return timeMs != Long.MIN_VALUE;
    }

    boolean reaches(Marker other) {
        return producerEpoch == other.producerEpoch ? timeMs >= other.timeMs : producerEpoch > other.producerEpoch;
    }

    /** The minimum that another broker's clock can show for this transaction, if the previous one ended at {@code previousMs}. */
    Marker earliest(long previousMs) {
        return hasTime()
                ? new Marker(producerEpoch, timeMs - Math.min(CLOCK_SKEW_MS, Math.max(0, timeMs - previousMs) / 2))
                : this;
    }
}
