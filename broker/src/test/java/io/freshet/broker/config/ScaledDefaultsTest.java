// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.slot.S3WalConfig.Flight;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScaledDefaultsTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    private static ServerConfig config(Path directory, long scale, Map<String, String> settings) {
        Map<String, String> values = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "3",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://localhost:0,CONTROLLER://localhost:9093",
                "controller.quorum.bootstrap.servers", "localhost:9093",
                "log.dirs", directory.toString(),
                "wal.path", directory.resolve("block.wal").toString()));
        values.putAll(settings);
        return ServerConfig.withScale(values, scale, 3 * GIB * scale);
    }

    private static void createWal(Path directory, long bytes) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("block.wal").toFile(), "rw")) {
            file.setLength(bytes);
        }
    }

    /** {@code UploadThroughputTest} runs with these limits. */
    @Test
    void limitsOfAMachineWith128Gib(@TempDir Path directory) throws IOException {
        createWal(directory, 1792 * MIB);
        ServerConfig config = config(directory, 7, Map.of());
        Flight flight = config.wal().pacing(config.kafka(), WalKeys.S3).flight();

        assertThat(config.tailCacheBytes()).isEqualTo(5824 * MIB);
        assertThat(config.wal().blockCapacityBytes()).isEqualTo(1792 * MIB);
        assertThat(config.wal().s3CapacityBytes()).isEqualTo(3968 * MIB);
        assertThat(config.kafka().getInt(FreshetKeys.STORAGE_UPLOADS_IN_FLIGHT)).isEqualTo(24);
        assertThat(config.partitionBytes()).isEqualTo(640 * MIB);
        assertThat(flight.maxSlots()).isEqualTo(48);
        assertThat(flight.maxBytes()).isEqualTo(384 * MIB);
    }

    @Test
    void aPartitionFitsTheTailCacheAtTheUsualScaleToo(@TempDir Path directory) {
        Map<String, String> values =
                new HashMap<>(config(directory, 1, Map.of()).values());
        values.remove(WalKeys.WAL_PARTITION_BYTES);
        assertThat(ServerConfig.of(values).partitionBytes()).isEqualTo(640 * MIB);

        values.put(FreshetKeys.CACHE_TAIL_BYTES, Long.toString(700 * MIB));
        assertThat(ServerConfig.of(values).partitionBytes()).isEqualTo(560 * MIB);
    }

    @Test
    void configuredValuesStayAndTheCachesFitAtEveryScale(@TempDir Path directory) {
        for (long scale : new long[] {2, 3, 7, 30}) {
            for (Map<String, String> settings : List.of(
                    Map.of("wal.lanes", "block,s3,express", "wal.express.uris", "s3://a,s3://b,s3://c"),
                    Map.of("wal.lanes", "s3", "wal.lane", "s3"),
                    Map.of("cache.tail.bytes", "" + 600 * MIB, "storage.uploads.in.flight", "1"),
                    Map.of("wal.capacity.bytes", "" + 16 * MIB, "storage.upload.bytes", "" + 700 * MIB),
                    Map.of("wal.s3.capacity.bytes", "" + (832 * scale - 600) * MIB))) {
                ServerConfig config = config(directory, scale, settings);

                assertThat(config.values()).containsAllEntriesOf(settings);
                assertThat(config.tailCacheBytes() + config.kafka().getLong(FreshetKeys.CACHE_BLOCK_BYTES))
                        .isLessThan(3 * GIB * scale / 2);
            }
        }
    }

    @Test
    void anExistingBlockWalKeepsItsSize(@TempDir Path directory) throws IOException {
        createWal(directory, 512 * MIB);
        assertThat(config(directory, 7, Map.of()).wal().blockCapacityBytes()).isEqualTo(512 * MIB);

        createWal(directory, 2 * GIB);
        assertThat(config(directory, 2, Map.of()).tailCacheBytes()).isEqualTo(3 * GIB);
    }

    @Test
    void theScaleNeedsTheScriptTheHeapAndTheDirectMemory() {
        assertThat(ScaledDefaults.scale(7, 7 * GIB, 21 * GIB)).isEqualTo(7);
        assertThat(ScaledDefaults.scale(1, 7 * GIB, 21 * GIB)).isEqualTo(1);
        assertThat(ScaledDefaults.scale(7, 2 * GIB, 21 * GIB)).isEqualTo(2);
        assertThat(ScaledDefaults.scale(7, 7 * GIB, 4 * GIB)).isEqualTo(1);
    }
}
