// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Default memory budgets for a process with too little direct memory for the usual defaults. Configured values are unchanged. A quarter of
 * the direct memory is reserved for requests that are being read or await a response. Other memory not assigned here is for object store
 * transfers.
 */
final class MemoryDefaults {
    /** From here on the usual defaults fit. */
    private static final long ENOUGH_BYTES = 2L << 30;

    private static final long MIN_BYTES = 128L << 20;

    /** More than a WAL file has besides its capacity. */
    private static final long WAL_OVERHEAD_BYTES = 1 << 20;

    private MemoryDefaults() {}

    /**
     * Also adapts to a container's limit, within which no budget may keep its usual default because another one is configured.
     *
     * @param writerHeapMib the heap that the start script reserved for the table writer; null if it found no limit
     */
    static Map<String, String> addTo(
            Map<String, String> configured, long directMemoryBytes, @Nullable Long writerHeapMib) {
        if (writerHeapMib == null) {
            return addTo(configured, directMemoryBytes);
        }
        Map<String, String> all = new TreeMap<>(addTo(configured, directMemoryBytes));
        if (writerHeapMib == 0) {
            all.putIfAbsent("table.writer.process", "false");
        }
        if (directMemoryBytes < ENOUGH_BYTES && !all.containsKey(FreshetKeys.CACHE_TAIL_BYTES)) {
            long bytes = Math.max(directMemoryBytes, MIN_BYTES);
            long upload = number(all, FreshetKeys.STORAGE_UPLOAD_BYTES, bytes / 32);
            long wal = number(all, FreshetKeys.WAL_CAPACITY_BYTES, Math.max(bytes / 8, 2 * upload));
            long s3Wal = number(all, WalKeys.WAL_S3_CAPACITY_BYTES, Math.max(bytes * 3 / 32, upload));
            long express = number(all, WalKeys.capacityKey(WalKeys.EXPRESS, all), 0);
            all.putIfAbsent(FreshetKeys.STORAGE_UPLOAD_BYTES, Long.toString(upload));
            all.putIfAbsent(FreshetKeys.WAL_CAPACITY_BYTES, Long.toString(wal));
            all.put(FreshetKeys.CACHE_TAIL_BYTES, Long.toString(Math.max(bytes / 4, wal + s3Wal + express + upload)));
        }
        return all;
    }

    /**
     * A block WAL that was created without a limit, or under a higher one, never shrinks and must still fit into the tail cache.
     * The cache grows by the difference, up to half of the direct memory.
     */
    static long tailForExistingWal(ServerConfig config, long directMemoryBytes) {
        long tail = config.tailCacheBytes();
        long capacity = config.kafka().getLong(FreshetKeys.WAL_CAPACITY_BYTES);
        long excess = config.walPath().toFile().length() - capacity;
        return excess < WAL_OVERHEAD_BYTES ? tail : Math.max(tail, Math.min(tail + excess, directMemoryBytes / 2));
    }

    /** A value that is not a number is reported when the configuration is parsed. */
    private static long number(Map<String, String> values, String key, long otherwise) {
        String value = values.getOrDefault(key, "").strip();
        return value.matches("[0-9]{1,15}") ? Long.parseLong(value) : otherwise;
    }

    /** {@code configured}, and budgets that fit into {@code directMemoryBytes}. */
    static Map<String, String> addTo(Map<String, String> configured, long directMemoryBytes) {
        if (directMemoryBytes >= ENOUGH_BYTES) {
            return configured;
        }
        long bytes = Math.max(directMemoryBytes, MIN_BYTES);
        Map<String, String> all = new TreeMap<>(configured);
        boolean isTailGiven = configured.containsKey(FreshetKeys.CACHE_TAIL_BYTES)
                || configured.containsKey(FreshetKeys.WAL_CAPACITY_BYTES)
                || configured.containsKey(FreshetKeys.STORAGE_UPLOAD_BYTES);
        if (!isTailGiven) {
            all.put(FreshetKeys.CACHE_TAIL_BYTES, Long.toString(bytes / 4));
            all.put(FreshetKeys.STORAGE_UPLOAD_BYTES, Long.toString(bytes / 32));
            all.put(FreshetKeys.WAL_CAPACITY_BYTES, Long.toString(bytes / 8));
        }
        all.putIfAbsent(FreshetKeys.CACHE_BLOCK_BYTES, Long.toString(bytes / 8));
        all.putIfAbsent(FreshetKeys.STORAGE_COMPACTION_MEMORY_BYTES, Long.toString(bytes / 16));
        return all;
    }
}
