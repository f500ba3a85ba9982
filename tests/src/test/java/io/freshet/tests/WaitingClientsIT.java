// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each kind of waiting client reaches the S3 WAL. The rates and costs are tested in virtual time, in the WAL's module. */
@Slow.Storage
class WaitingClientsIT {
    private static final String EXPEDITED = "freshet_wal_s3_expedited_total";
    private static final Map<String, String> SETTINGS = Map.of(
            "wal.lanes",
            "s3",
            "wal.lane",
            "s3",
            "wal.s3.batch.age.max.ms",
            "500",
            "offsets.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1");

    @Test
    void slotsAreExpeditedForProducersCommitsAndTransactions(@TempDir Path directory) throws Exception {
        ProducerRecord<String, String> record = new ProducerRecord<>("orders", "x");
        try (EmbeddedServer server = EmbeddedServer.start(directory.resolve("node"), SETTINGS);
                KafkaProducer<String, String> producer = producer(Map.of("bootstrap.servers", server.bootstrap()));
                KafkaProducer<String, String> transactional =
                        producer(Map.of("bootstrap.servers", server.bootstrap(), "transactional.id", "t"));
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", server.bootstrap(), "group.id", "g"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            runUntilExpedited(server, () -> producer.send(record).get());
            runUntilExpedited(
                    server,
                    () -> consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1))));
            transactional.initTransactions();
            runUntilExpedited(server, () -> {
                transactional.beginTransaction();
                transactional.send(record);
                transactional.commitTransaction();
            });
        }
    }

    private static void runUntilExpedited(EmbeddedServer server, ThrowingRunnable write) throws Exception {
        double before = server.metric(EXPEDITED);
        await().atMost(Duration.ofSeconds(60)).pollInSameThread().untilAsserted(() -> {
            for (int i = 0; i < 5; i++) {
                write.run();
            }
            assertThat(server.metric(EXPEDITED) - before).isGreaterThanOrEqualTo(8);
        });
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
