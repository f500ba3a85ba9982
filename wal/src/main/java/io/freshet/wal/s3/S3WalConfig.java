// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;

/**
 * Settings of one S3 lane.
 *
 * @param brokerId the owner
 * @param brokerEpoch this registration of the owner, and the lane ({@link WalEpochs}); each opening needs a new registration
 * @param batching when a slot is written
 * @param flight what may be on its way to the store at a time
 * @param capacityBytes slot bytes that may be untrimmed; the lane only reports it ({@link S3Wal#usedBytes()}), its callers bound
 *     themselves by it, and with it the time that recovery takes
 * @param fenceRetentionMs how old a dead WAL's fence must be before it is deleted. While it lies there, a request of the dead
 *     owner, however late, cannot be acknowledged; see also {@link #fenceWatchedMs()}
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
    long fenceWatchedMs() {
        return fenceWatchedMs(fenceRetentionMs);
    }

    static long fenceWatchedMs(long fenceRetentionMs) {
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
     * @param minAgeMs a batch waits this long for company while a slot is on its way
     * @param maxAgeMs no batch waits longer than this if a slot may be put at all
     * @param latencyTargetMs time from append to acknowledgement that is aimed at, as far as the budget allows; what a put does
     *     not take of it, batches may wait
     * @param putsPerSecond slots a second that age or an idle lane may close in the long run; batches full of bytes are not held up
     * @param putBurst how many slots may be saved up for a time of need
     * @param isBudgetStrict false: beyond the budget, a slot may also be put when all who write wait for answers, so that it costs no
     *     more for each byte ({@link WaitingWriters})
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
     * Bounds of what is on its way.
     *
     * @param maxSlots slots put and not yet acknowledged
     * @param maxBytes their payload bytes; a single slot may be larger
     * @param minHedgeDelayMs a put is never repeated before this time, however fast the store usually is
     * @param maxRecordBytes greatest payload of one entry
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
        /** No owner ever had more slots on their way, so a hole with as many behind it is none of those. */
        static final int MOST_SLOTS = 1000;

        public static final Flight DEFAULT = new Flight(8, 64L << 20, 50, 128 << 20, 4, 30_000);

        /** For stores that respond within a few milliseconds. */
        public static final Flight FAST = new Flight(16, 64L << 20, 15, 128 << 20, 32, 30_000);

        public Flight {
            require(
                    maxSlots >= 1 && maxSlots <= MOST_SLOTS,
                    "the limit of " + maxSlots + " slots in flight must be in the range 1.." + MOST_SLOTS);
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
