// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.undo.UndoCommands;
import io.freshet.command.client.BrokerCommands;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Removed records leave the object store although they share objects with live ones, and removing them causes no upload. */
@Slow.Storage
@Timeout(180)
class ErasureIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private EmbeddedServer start(String deadlineMs) {
        return EmbeddedServer.start(
                directory.resolve("node"),
                Map.of(
                        "storage.erasure.deadline.ms",
                        deadlineMs,
                        "storage.compaction.interval.ms",
                        "200",
                        "storage.upload.interval.ms",
                        "3600000",
                        "storage.delete.grace.ms",
                        "0",
                        "log.initial.task.delay.ms",
                        "0",
                        "log.retention.check.interval.ms",
                        "200"));
    }

    @Test
    void theDeadlineAppliesToExpiredRecordsAndToAPartOfABatch() throws Exception {
        try (EmbeddedServer server = start("86400000")) {
            create(server, "catalog", Map.of());
            create(server, "sessions", Map.of("retention.ms", "1"));
            create(server, "app-repartition", Map.of());
        }
        assertThat(stored()).contains("sessions-0", "app-repartition-0");
        try (EmbeddedServer server = start("10000")) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(stored()).doesNotContain("sessions-0"));
            deleteRecords(server, "app-repartition", 2);

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(stored()).doesNotContain("app-repartition-0", "app-repartition-1"));
            assertThat(read(server, "app-repartition")).containsExactly("app-repartition-2");
            assertThat(read(server, "catalog")).hasSize(3);
            await().atMost(TIMEOUT).until(() -> server.metric("freshet_erasure_oldest_age_seconds") == 0);
        }
    }

    @Test
    void aPurgeAlsoMovesTheSegmentsOfATopicThatCanBeRestored() throws Exception {
        try (EmbeddedServer server = start("86400000");
                Admin admin = admin(server)) {
            create(server, "exports", Map.of());
            create(server, "orders", Map.of());
            admin.deleteTopics(List.of("exports", "orders")).all().get();
            assertThat(stored()).contains("exports-0");

            purge(server, "exports");

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(stored()).doesNotContain("exports-0"));
            run(server, UndoCommands.UNDELETE, "orders");
            assertThat(read(server, "orders")).hasSize(3);
        }
    }

    @Test
    void aDeletionNeedsNoUploadAndSurvivesARestart() throws Exception {
        List<String> topics = List.of("orders", "app-repartition");
        try (EmbeddedServer server = start("86400000")) {
            for (String topic : topics) {
                create(server, topic, Map.of());
                deleteRecords(server, topic, 2);
                assertThat(read(server, topic)).containsExactly(topic + "-2");
            }
            assertThat(server.metric("freshet_storage_upload_objects_total")).isZero();
        }
        try (EmbeddedServer server = start("86400000")) {
            topics.forEach(topic -> assertThat(read(server, topic)).containsExactly(topic + "-2"));
        }
    }

    /** The first segment has a large record and three small ones, so its share of deleted bytes cannot be derived from offsets. */
    @Test
    void deletedRecordsDoNotCountTowardRetentionBytes() throws Exception {
        try (EmbeddedServer server = start("86400000")) {
            Clients clients = new Clients(server.bootstrap());
            create(server, "orders", Map.of("retention.bytes", "100000"));
            deleteRecords(server, "orders", 1);
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
                producer.send(new ProducerRecord<>("orders", new byte[900_000]));
            }
            deleteRecords(server, "orders", 4);
        }
        try (EmbeddedServer server = start("86400000")) {
            produce(new Clients(server.bootstrap()), "orders");
            create(server, "sessions", Map.of("retention.ms", "1"));
        }

        try (EmbeddedServer server = start("86400000")) {
            await().atMost(TIMEOUT).until(() -> read(server, "sessions").isEmpty());
            await().atMost(TIMEOUT)
                    .during(Duration.ofSeconds(1))
                    .until(() -> read(server, "orders").size() == 3);
        }
    }

    @Test
    void theLossOfDeletedRecordsHidesNoNewOnes() throws Exception {
        Path data = directory.resolve("node");
        try (FreshetProcess server = FreshetProcess.start(data, "--override", "storage.upload.interval.ms=3600000");
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            produce(new Clients(server.bootstrap()), "orders");
            admin.deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            server.kill();
        }
        Files.delete(data.resolve("wal/block.wal"));
        String rejection = String.valueOf(catchThrowable(() -> EmbeddedServer.start(data, Map.of())));
        MatchResult advice = Pattern.compile("(wal\\.[a-z.]+)=(\\S+)")
                .matcher(rejection)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(rejection));

        try (EmbeddedServer server = EmbeddedServer.start(data, Map.of(advice.group(1), advice.group(2)))) {
            produce(new Clients(server.bootstrap()), "orders");

            assertThat(read(server, "orders")).hasSize(3);
        }
    }

    private static void create(EmbeddedServer server, String topic, Map<String, String> configs) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic(topic, 1, configs);
        produce(clients, topic);
    }

    /** Writes one batch of three records. */
    private static void produce(Clients clients, String topic) {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("linger.ms", "10000"))) {
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>(topic, (topic + "-" + i).getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    private static Admin admin(EmbeddedServer server) {
        return Admin.create(Map.of("bootstrap.servers", server.bootstrap()));
    }

    private static void deleteRecords(EmbeddedServer server, String topic, long offset) throws Exception {
        try (Admin admin = admin(server)) {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                    .all()
                    .get();
        }
    }

    private static void purge(EmbeddedServer server, String topic) {
        run(server, UndoCommands.PURGE, topic);
    }

    private static void run(EmbeddedServer server, String command, String topic) {
        new BrokerCommands(Map.of("bootstrap.servers", server.bootstrap()))
                .run(new PeerRequest(command, Map.of(UndoCommands.TOPIC, topic)), Object.class);
    }

    private static List<String> read(EmbeddedServer server, String topic) {
        return read(new Clients(server.bootstrap()), topic);
    }

    private static List<String> read(Clients clients, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<String> found = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of())) {
            consumer.assign(List.of(partition));
            long endOffset = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            while (consumer.position(partition) < endOffset) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> found.add(new String(record.value(), StandardCharsets.UTF_8)));
            }
        }
        return found;
    }

    /** The bytes of all data objects. */
    private String stored() throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path file : Directories.walkAlive(directory).stream()
                .filter(path -> path.toString().matches(".*/data/\\p{XDigit}{4}/\\p{XDigit}{16}"))
                .toList()) {
            all.append(Directories.readAlive(file));
        }
        return all.toString();
    }
}
