// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Default caches and limits for a broker to which the start script has given a multiple of the usual memory. That multiple is the
 * <i>scale</i>. Configured values are unchanged.
 */
final class ScaledDefaults {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    /** At this scale, the limits on requests in flight exceed a network of 25 Gbit/s. */
    private static final long MAX_IN_FLIGHT_SCALE = 6;

    /** Larger WALs would add no throughput on such a network, and would take longer to recover. */
    private static final long MAX_BLOCK_WAL_BYTES = 2 * GIB;

    private static final long MAX_SLOT_WAL_BYTES = 4 * GIB;

    private static final List<String> CACHES =
            List.of(FreshetKeys.CACHE_TAIL_BYTES, FreshetKeys.CACHE_BLOCK_BYTES, FreshetKeys.CACHE_INDEX_BYTES);
    private static final List<String> IN_FLIGHT = List.of(
            FreshetKeys.CACHE_READ_AHEAD_BYTES,
            FreshetKeys.STORAGE_UPLOADS_IN_FLIGHT,
            FreshetKeys.STORAGE_COMPACTION_MEMORY_BYTES,
            WalKeys.WAL_S3_PUTS_IN_FLIGHT,
            WalKeys.WAL_S3_BYTES_IN_FLIGHT,
            ExpressKeys.PUTS_IN_FLIGHT,
            ExpressKeys.BYTES_IN_FLIGHT);

    private ScaledDefaults() {}

    /** Later JVM options can override the script's sizes. The heap counts too, because it has an object for each batch in the tail. */
    static long scale(long scriptScale, long heapBytes, long directMemoryBytes) {
        return Math.min(scriptScale, Math.min(heapBytes / GIB, directMemoryBytes / (3 * GIB)));
    }

    static Map<String, String> addTo(Map<String, String> configured, long scale) {
        Map<String, String> all = new TreeMap<>(configured);
        CACHES.forEach(key -> raise(all, key, usual(key) * scale));
        IN_FLIGHT.forEach(key -> raise(all, key, usual(key) * Math.min(scale, MAX_IN_FLIGHT_SCALE)));
        return all;
    }

    /** The values of {@code config}, with the unused room of its tail cache given to the WALs whose capacity is not configured. */
    static Map<String, String> withWalCapacities(ServerConfig config, long scale) {
        Map<String, String> all = new TreeMap<>(config.values());
        WalSettings wal = config.wal();
        long spare = config.tailCacheBytes() - config.kafka().getLong(FreshetKeys.STORAGE_UPLOAD_BYTES);
        List<String> growing = new ArrayList<>();
        for (String lane : wal.lanes()) {
            boolean isBlock = lane.equals(WalKeys.BLOCK);
            spare -= isBlock ? wal.blockCapacityBytes() : wal.capacityBytes(lane);
            // Other nodes hold the replicated WAL, and may be smaller than this one.
            boolean isReplicated = lane.equals(WalKeys.EXPRESS) && wal.isReplicated();
            if (!isBlock && !isReplicated && !all.containsKey(WalKeys.capacityKey(lane, all))) {
                growing.add(lane);
            }
        }
        if (wal.runs(WalKeys.BLOCK) && !all.containsKey(FreshetKeys.WAL_CAPACITY_BYTES)) {
            long wanted = Math.min(
                    Math.min(256 * MIB * scale, MAX_BLOCK_WAL_BYTES),
                    diskRoom(config.walPath().toFile()));
            long added = Math.max(0, Math.min(spare, wanted - wal.blockCapacityBytes())) / MIB * MIB;
            raise(all, FreshetKeys.WAL_CAPACITY_BYTES, wal.blockCapacityBytes() + added);
            spare -= added;
        }
        all.put(WalKeys.WAL_PARTITION_BYTES, Long.toString(config.partitionBytes()));
        for (String lane : growing) {
            raise(
                    all,
                    WalKeys.capacityKey(lane, all),
                    Math.min(MAX_SLOT_WAL_BYTES, wal.capacityBytes(lane) + spare / growing.size()));
        }
        return all;
    }

    /** An existing block WAL keeps its size. A new one takes at most a quarter of the free space. */
    private static long diskRoom(File wal) {
        if (wal.length() > 0 || (wal.exists() && !wal.isFile())) {
            return wal.length();
        }
        File directory = wal.getAbsoluteFile().getParentFile();
        while (directory != null && !directory.exists()) {
            directory = directory.getParentFile();
        }
        return directory == null ? 0 : directory.getUsableSpace() / 4;
    }

    private static void raise(Map<String, String> values, String key, long value) {
        if (value > usual(key)) {
            values.putIfAbsent(key, Long.toString(value));
        }
    }

    private static long usual(String key) {
        return ((Number) Objects.requireNonNull(
                                FreshetKeys.CONFIG_DEF.configKeys().get(key))
                        .defaultValue)
                .longValue();
    }
}
