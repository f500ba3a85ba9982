// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import org.apache.kafka.storage.internals.log.CleanerConfig;

/**
 * Limits of key compaction on one broker, under Kafka's names.
 *
 * @param backoffMs {@code log.cleaner.backoff.ms}: pause in ms when nothing is due
 * @param maxMapBytes {@code log.cleaner.dedupe.buffer.size}: bound on the map of keys; a pass allocates no more than its keys need
 * @param mapLoadFactor {@code log.cleaner.io.buffer.load.factor}: how full the map may become
 * @param bytesPerSecond {@code log.cleaner.io.max.bytes.per.second}: bound on bytes read; 64 MiB for each thread if that has no bound
 * @param threads {@code log.cleaner.threads}: the passes that run in parallel, and share the two bounds
 */
public record CleaningConfig(long backoffMs, long maxMapBytes, double mapLoadFactor, long bytesPerSecond, int threads) {
    private static final long DEFAULT_BYTES_PER_SECOND = 64L << 20;
    private static final long HEAP_BYTES_PER_THREAD = 200L << 20;
    private static final long MAX_INTERNAL_MAP_BYTES = 16L << 20;

    /** The settings of {@code cleaner}. */
    public static CleaningConfig of(CleanerConfig cleaner) {
        boolean isUnbounded = cleaner.maxIoBytesPerSecond >= Long.MAX_VALUE;
        // Each pass needs buffers on the heap. Earlier releases ignored the key, so they started with any value.
        int threads = (int)
                Math.max(1, Math.min(cleaner.numThreads, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_THREAD));
        return new CleaningConfig(
                Math.max(1, cleaner.backoffMs),
                Math.min(cleaner.dedupeBufferSize, Runtime.getRuntime().maxMemory() / 4),
                cleaner.dedupeBufferLoadFactor,
                isUnbounded ? threads * DEFAULT_BYTES_PER_SECOND : Math.max(1, (long) cleaner.maxIoBytesPerSecond),
                threads);
    }

    /** The limits of one pass. The additional thread for internal topics has a small map. */
    CleaningConfig perThread(boolean isInternalOnly) {
        return new CleaningConfig(
                backoffMs,
                Math.min(maxMapBytes / threads, isInternalOnly ? MAX_INTERNAL_MAP_BYTES : Long.MAX_VALUE),
                mapLoadFactor,
                Math.max(1, bytesPerSecond / threads),
                1);
    }
}
