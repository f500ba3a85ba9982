// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Retention keeps records that are not in their table yet. */
@Timeout(180)
class TableRetentionIT {
    private static final Map<String, String> RETENTION_AT_STARTUP =
            Map.of("log.initial.task.delay.ms", "0", "log.retention.check.interval.ms", "100");

    @TempDir
    Path directory;

    @Test
    void theFirstRetentionCheckAfterARestartKeepsUnpublishedRecords() throws Exception {
        try (EmbeddedServer server = start(Map.of("log.initial.task.delay.ms", "300000"))) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic(
                    "paused", 1, Map.of("retention.ms", "1", "table.enable", "true", "table.pause", "a test"));
            clients.createTopic("plain", 1, Map.of("retention.ms", "1"));
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
                for (String topic : List.of("paused", "plain")) {
                    producer.send(new ProducerRecord<>(topic, 0, 1_000L, null, new byte[1]))
                            .get();
                }
            }
        }

        try (EmbeddedServer server = start(RETENTION_AT_STARTUP);
                Admin admin = new Clients(server.bootstrap()).admin()) {
            await().atMost(Duration.ofSeconds(60)).until(() -> logStartOffset(admin, "plain") == 1);

            assertThat(logStartOffset(admin, "paused")).isZero();
        }
    }

    private EmbeddedServer start(Map<String, String> settings) {
        return EmbeddedServer.start(directory.resolve("data"), settings);
    }

    private static long logStartOffset(Admin admin, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
