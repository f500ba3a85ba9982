// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/** Computes how much kept data must be released now, so that its objects are deleted before the disk is full. Not thread-safe. */
final class DiskReserve {
    private static final long MIN_FREE_BYTES = 1L << 30;

    /** The throughput of a load that may start at any time. */
    private static final long BURST_BYTES_PER_MS = 64 << 10;

    /** Covers the trim and the period of the reaper. */
    private static final long DELETION_MS = 20_000;

    private final long freedAfterMs;
    private final Deque<Sample> uploads = new ArrayDeque<>();
    private final Deque<Sample> releases = new ArrayDeque<>();

    private record Sample(long atMs, long bytes) {}

    DiskReserve(long deleteGraceMs) {
        this.freedAfterMs = Math.min(deleteGraceMs, Integer.MAX_VALUE) + DELETION_MS;
    }

    void uploaded(long nowMs, long bytes) {
        uploads.add(new Sample(nowMs, bytes));
    }

    /** These bytes count as free until they should be. */
    void released(long nowMs, long bytes) {
        releases.add(new Sample(nowMs, bytes));
    }

    /** @param keptBytes called only if space is short */
    long missingBytes(long nowMs, long usableBytes, long totalBytes, LongSupplier keptBytes) {
        long freeBytes = usableBytes + sumSince(releases, nowMs - freedAfterMs);
        long windowMs = freedAfterMs / 8;
        long horizonMs = freedAfterMs * 3 / 2;
        long forLoad = Math.min(MIN_FREE_BYTES, totalBytes / 4)
                + sumSince(uploads, nowMs - windowMs) / windowMs * horizonMs
                - freeBytes;
        long forBurst = BURST_BYTES_PER_MS * horizonMs - freeBytes;
        if (forBurst > 0) {
            // A load that may never come gets at most half of the space that it shares with the kept data.
            forBurst = Math.min(forBurst, (keptBytes.getAsLong() - freeBytes) / 2);
        }
        return Math.max(0, Math.max(forLoad, forBurst));
    }

    private static long sumSince(Deque<Sample> samples, long sinceMs) {
        samples.removeIf(sample -> sample.atMs <= sinceMs);
        return samples.stream().mapToLong(Sample::bytes).sum();
    }
}
