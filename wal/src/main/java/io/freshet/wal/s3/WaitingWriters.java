// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import java.util.concurrent.TimeUnit;

/**
 * Detects when all writers are waiting for responses, in which case delaying a batch adds latency but no entries. A Kafka producer stops
 * sending once it has five requests in flight, so new data arrives either directly after a response or not until the next one.
 *
 * <p>While no slot is in flight, a batch is done when it has as many bytes as recent batches that waited, and either as many as the last
 * batch or nothing has arrived for a moment. A slot thus carries the same bytes as with waiting, but sooner, and the number of puts per GiB
 * is unchanged. If bytes kept arriving while the last slot was in flight, the writers are not waiting for responses or there are more of
 * them. Batches then wait as usual, and the gain from waiting is measured again.
 *
 * <p>The entries of a request arrive one by one. A slot that ends within a request delays its response by a whole round, and the next batch
 * then lacks a request. A batch is therefore done at once only if it also has as many entries as the writers had in flight.
 *
 * <p>Pure: time is an argument. Used by the lane only.
 */
final class WaitingWriters {
    /** Slots may have less than the usual bytes, as long as others make up for it, but for so much of it. */
    private static final double TOLERANCE = 1 / 8.0;
    /** Requests of the same records differ by a few bytes. */
    private static final double ALIKE = 63 / 64.0;
    /** A producer on a busy machine takes less time between two requests. */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(8);
    /** At a steady rate just above the budget, slots alternate between one and two records, so a single sample is not enough. */
    private static final int MIN_SAMPLES = 2;

    private final long maxAgeNs;
    private int samples;
    private double usualBytes;
    private double sparedBytes;
    private long lastBytes;
    private int lastEntries;
    private int inFlightEntries;
    private boolean hasLeftovers;
    private int expectedEntries;
    private long closedAtNs;
    private boolean areWaiting;

    WaitingWriters(S3WalConfig.Batching batching) {
        this.maxAgeNs = TimeUnit.MILLISECONDS.toNanos(batching.maxAgeMs());
    }

    /**
     * Nanoseconds until a batch is done if nothing else arrives; {@link Long#MAX_VALUE} if only {@link BatchPacer} can decide.
     *
     * @param newestNs when its newest entry arrived
     */
    long delayNs(long nowNs, long newestNs, long sizeBytes, int entries) {
        if (!areWaiting || samples < MIN_SAMPLES || sizeBytes + sparedBytes < usualBytes) {
            return Long.MAX_VALUE;
        }
        boolean isComplete = sizeBytes >= ALIKE * lastBytes && entries >= expectedEntries;
        return isComplete ? 0 : Math.max(0, newestNs + QUIET_NS - nowNs);
    }

    /** Called when a batch becomes a slot. A batch that waited long enough is a sample of the gain from waiting. */
    void closed(long nowNs, long openedNs, long sizeBytes, int entries) {
        closedAtNs = nowNs;
        lastBytes = sizeBytes;
        lastEntries = entries;
        if (nowNs - openedNs >= maxAgeNs / 2) {
            samples++;
            usualBytes = Math.max(sizeBytes, (usualBytes + sizeBytes) / 2);
            sparedBytes = TOLERANCE * usualBytes;
        } else {
            sparedBytes = Math.min(TOLERANCE * usualBytes, sparedBytes + sizeBytes - usualBytes);
        }
    }

    /**
     * Called when the last in-flight slot has completed.
     *
     * @param newBytes the bytes that have arrived since it was closed
     * @param newEntries the number of entries that hold these bytes
     */
    void onResponse(long nowNs, long newBytes, int newEntries) {
        // A slot that began with leftovers may lack a request, so the round before it counts as well.
        expectedEntries = Math.max(lastEntries + newEntries, hasLeftovers ? inFlightEntries : 0);
        inFlightEntries = lastEntries + newEntries;
        hasLeftovers = newEntries > 0;
        double usualInThatTime = usualBytes * (nowNs - closedAtNs) / maxAgeNs;
        areWaiting = newBytes <= usualInThatTime / 2;
    }
}
