// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A producer that reaches {@code wal.partition.bytes}, on a broker whose other limits would never start an upload. */
@Timeout(120)
@Slow.Storage
class PartitionBacklogIT {
    private static final int MIB = 1 << 20;
    private static final int LIMIT_BYTES = 8 * MIB;
    private static final int WRITTEN_BYTES = 6 * LIMIT_BYTES;
    private static final int VALUE_BYTES = 64 << 10;

    @TempDir
    Path directory;

    @Test
    void aProducerWithoutRetriesIsDelayedButNotRejected() throws Exception {
        Map<String, String> settings = Map.of(
                "wal.lanes", "s3",
                "wal.lane", "s3",
                "wal.partition.bytes", Integer.toString(LIMIT_BYTES),
                "wal.s3.capacity.bytes", Integer.toString(256 * MIB),
                "cache.tail.bytes", Integer.toString(384 * MIB),
                "storage.upload.bytes", Integer.toString(64 * MIB),
                "storage.upload.interval.ms", "600000");
        try (EmbeddedServer server = EmbeddedServer.start(directory.resolve("data"), settings)) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic("hot", 1, Map.of());
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            try (KafkaProducer<byte[], byte[]> producer =
                    clients.producer(Map.of("enable.idempotence", "false", "retries", "0", "batch.size", MIB / 2))) {
                for (int i = 0; i < WRITTEN_BYTES / VALUE_BYTES; i++) {
                    sent.add(producer.send(new ProducerRecord<>("hot", new byte[VALUE_BYTES])));
                }
            }

            for (int i = 0; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i);
            }
            String metrics = server.text("/metrics");
            assertThat(value(metrics, "freshet_storage_append_throttled_total")).isZero();
            assertThat(value(metrics, "freshet_storage_tail_uncommitted_bytes")).isLessThan(LIMIT_BYTES);
            assertThat(value(metrics, "freshet_storage_upload_objects_total"))
                    .isGreaterThanOrEqualTo(WRITTEN_BYTES / LIMIT_BYTES);
        }
    }

    private static double value(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
    }
}
