// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalEpochs;
import io.freshet.wal.s3.S3Wal;

/**
 * Settings of one S3 WAL.
 *
 * @param brokerId the owner
 * @param brokerEpoch this registration of the owner, and the lane ({@link WalEpochs}); each opening needs a new registration
 * @param batching when a slot is written
 * @param flight the limits on in-flight writes
 * @param capacityBytes slot bytes that may be untrimmed; the lane only reports it ({@link S3Wal#usedBytes()}), its callers bound themselves
 *     by it, and with it the time that recovery takes
 * @param fenceRetentionMs how old a dead WAL's fence must be before it is deleted. While it exists, a request of the dead owner, however
 *     late, cannot be acknowledged; see also {@link #fenceWatchedMs()}
 */
public record S3WalConfig(
        int brokerId, long brokerEpoch, Batching batching, Flight flight, long capacityBytes, long fenceRetentionMs) {
    public static final long DEFAULT_CAPACITY_BYTES = 4L << 30;

    /** A day. */
    public static final long DEFAULT_FENCE_RETENTION_MS = 24 * 3_600_000L;

    public S3WalConfig {
        require(
                brokerId >= 0 && brokerEpoch >= 0,
                "broker ID " + brokerId + " and epoch " + brokerEpoch + " must not be negative");
        require(
                capacityBytes >= batching.maxBytes,
                "the capacity of " + capacityBytes + " bytes is too small for one slot");
        require(
                fenceRetentionMs >= 1_000,
                "the fence retention of " + fenceRetentionMs + " ms must be at least one second");
    }

    /**
     * How long one process must have known of a fence before it deletes it, on its monotonic clock. The fence's age alone is no
     * proof: it is the difference of two wall clocks, the store's and the process's, either of which may be wrong or jump.
     */
    public long fenceWatchedMs() {
        return fenceWatchedMs(fenceRetentionMs);
    }

    public static long fenceWatchedMs(long fenceRetentionMs) {
        return fenceRetentionMs / 4;
    }

    /**
     * An owner that had no proof for so long that there is no fence asks the quorum before it acknowledges again. Half of
     * {@link #fenceWatchedMs()}, so that a fence which was laid after the last proof is still there.
     */
    long proofLimitMs() {
        return fenceWatchedMs() / 2;
    }

    /** The defaults for one registration of one broker. */
    public static S3WalConfig of(int brokerId, long brokerEpoch) {
        return new S3WalConfig(
                brokerId,
                brokerEpoch,
                Batching.DEFAULT,
                Flight.DEFAULT,
                DEFAULT_CAPACITY_BYTES,
                DEFAULT_FENCE_RETENTION_MS);
    }

    /**
     * When a batch of entries becomes a slot.
     *
     * @param maxBytes payload bytes that close a batch; a larger entry makes a slot of its own
     * @param minAgeMs how long a batch waits for more entries while a slot is in flight
     * @param maxAgeMs no batch waits longer than this if a slot may be put at all
     * @param latencyTargetMs the target latency from append to acknowledgement, as far as the budget allows; batches may wait for the part
     *     that the put does not use
     * @param putsPerSecond the sustained rate of slots that are closed by age or by an idle lane; full batches are not delayed
     * @param putBurst the number of unused puts that may accumulate for a burst
     * @param isBudgetStrict if false, a slot may also be put beyond the budget when a client waits for it ({@link ExpeditedSlots})
     */
    public record Batching(
            int maxBytes,
            int minAgeMs,
            int maxAgeMs,
            int latencyTargetMs,
            double putsPerSecond,
            int putBurst,
            boolean isBudgetStrict) {
        /** A slot each 250 ms is 4 a second: 344 for each GiB at 12.5 MB/s. */
        public static final Batching DEFAULT = new Batching(8 << 20, 5, 250, 100, 4, 8);

        /** For stores that respond within a few milliseconds: a slot every 20 ms under steady load. */
        public static final Batching FAST = new Batching(4 << 20, 2, 20, 20, 50, 8);

        /** For the replicated WAL, whose requests cost nothing. */
        public static final Batching IMMEDIATE = new Batching(1 << 20, 1, 1, 1, 1e6, 8, true);

        /** At the default budget, this allows about one put to S3 after the other. */
        private static final int CEILING_FACTOR = 6;

        /** The same for stores that respond within a few milliseconds. */
        private static final int MAX_CEILING_PER_SECOND = 100;

        /** The limit on the rate of slots while clients wait for them. */
        public double maxPutsPerSecond() {
            return maxPutsPerSecond(putsPerSecond);
        }

        /** The same for another rate under a steady load. */
        public double maxPutsPerSecond(double steady) {
            return isBudgetStrict
                    ? steady
                    : Math.max(steady, Math.min(CEILING_FACTOR * steady, MAX_CEILING_PER_SECOND));
        }

        /** With a budget that is not strict. */
        public Batching(
                int maxBytes, int minAgeMs, int maxAgeMs, int latencyTargetMs, double putsPerSecond, int putBurst) {
            this(maxBytes, minAgeMs, maxAgeMs, latencyTargetMs, putsPerSecond, putBurst, false);
        }

        public Batching {
            require(
                    maxBytes >= 4096 && maxBytes <= 1 << 30,
                    "the batch size of " + maxBytes + " bytes must be in the range 4096..2^30");
            require(
                    minAgeMs >= 1 && maxAgeMs >= minAgeMs && maxAgeMs <= 60_000,
                    "the batch ages of " + minAgeMs + " to " + maxAgeMs
                            + " ms must be ascending and in the range 1..60000");
            require(latencyTargetMs >= 1, "the latency target of " + latencyTargetMs + " ms must be at least 1");
            require(putsPerSecond > 0, "the budget of " + putsPerSecond + " PUT requests per second must be positive");
            require(putBurst >= 1, "the burst of " + putBurst + " PUT requests must be at least 1");
        }
    }

    /**
     * The limits on in-flight requests.
     *
     * @param maxSlots slots put and not yet acknowledged
     * @param maxBytes their payload bytes; a single slot may be larger
     * @param minHedgeDelayMs the minimum delay before a put is hedged, however fast the store usually is
     * @param maxRecordBytes the maximum payload size of one entry
     * @param readAheadSlots slots that recovery reads at a time
     * @param closeTimeoutMs how long {@link S3Wal#close} lets entries wait for the store before they fail
     */
    public record Flight(
            int maxSlots,
            long maxBytes,
            int minHedgeDelayMs,
            int maxRecordBytes,
            int readAheadSlots,
            int closeTimeoutMs) {
        /** No owner ever has more slots in flight, so a gap that is followed by this many slots cannot be an in-flight slot. */
        static final int MAX_SLOTS = 1000;

        public static final Flight DEFAULT = new Flight(8, 64L << 20, 50, 128 << 20, 4, 30_000);

        /** For stores that respond within a few milliseconds. */
        public static final Flight FAST = new Flight(16, 64L << 20, 15, 128 << 20, 32, 30_000);

        /** For the replicated WAL. */
        public static final Flight IMMEDIATE = new Flight(2, 64L << 20, 15, 128 << 20, 64, 2_000);

        public Flight {
            require(
                    maxSlots >= 1 && maxSlots <= MAX_SLOTS,
                    "the limit of " + maxSlots + " slots in flight must be in the range 1.." + MAX_SLOTS);
            require(maxBytes >= 1, "the limit of " + maxBytes + " bytes in flight must be at least 1");
            require(minHedgeDelayMs >= 1, "the hedge delay of " + minHedgeDelayMs + " ms must be at least 1");
            require(
                    maxRecordBytes >= 1 && maxRecordBytes <= 1 << 30,
                    "the record limit of " + maxRecordBytes + " bytes must be in the range 1..2^30");
            require(
                    readAheadSlots >= 1 && readAheadSlots <= 64,
                    "the read-ahead of " + readAheadSlots + " slots must be in the range 1..64");
            require(closeTimeoutMs >= 0, "the close timeout of " + closeTimeoutMs + " ms must not be negative");
        }
    }

    private static void require(boolean isValid, String what) {
        if (!isValid) {
            throw new FreshetException(ErrorKind.INVALID, "Invalid S3 WAL settings: " + what);
        }
    }
}
