// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import java.util.concurrent.TimeUnit;

/**
 * Notices when all who write wait for answers, so that a batch that waits gets no company, only older. A Kafka producer has five
 * requests on its way and then nothing more to send: what follows an answer comes at once, or not before the next one.
 *
 * <p>The rule: while no slot is on its way, a batch is done when it has as many bytes as those that waited lately, and as many as the
 * last one, or nothing came for a moment. So a slot carries the same bytes as with waiting, sooner, and a GiB costs the same puts. Where
 * bytes kept coming while the last slot was on its way, writers do not wait for answers, or more of them write than before: then
 * batches wait as ever, and what waiting brings is learned anew.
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
    /** Records at a steady pace just above the budget fall into slots of one, two, one: a single slot tells too little. */
    private static final int LEAST_SAMPLES = 2;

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
     * Nanoseconds until a batch is done if nothing else comes; {@link Long#MAX_VALUE} if only {@link BatchPacer} can tell.
     *
     * @param newestNs when its newest entry came
     */
    long delayNs(long nowNs, long newestNs, long sizeBytes, int entries) {
        if (!areWaiting || samples < LEAST_SAMPLES || sizeBytes + sparedBytes < usualBytes) {
            return Long.MAX_VALUE;
        }
        boolean isComplete = sizeBytes >= ALIKE * lastBytes && entries >= expectedEntries;
        return isComplete ? 0 : Math.max(0, newestNs + QUIET_NS - nowNs);
    }

    /** A batch became a slot. One that had waited for long tells what waiting brings. */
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
     * The last slot on its way was answered.
     *
     * @param newBytes what has come since it was closed
     * @param newEntries the number of entries that hold these bytes
     */
    void answered(long nowNs, long newBytes, int newEntries) {
        // A slot that began with leftovers may lack a request, so the round before it counts as well.
        expectedEntries = Math.max(lastEntries + newEntries, hasLeftovers ? inFlightEntries : 0);
        inFlightEntries = lastEntries + newEntries;
        hasLeftovers = newEntries > 0;
        double usualInThatTime = usualBytes * (nowNs - closedAtNs) / maxAgeNs;
        areWaiting = newBytes <= usualInThatTime / 2;
    }
}
