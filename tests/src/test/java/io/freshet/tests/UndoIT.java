// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.undo.UndoCommands;
import io.freshet.broker.undo.UndoReport;
import io.freshet.command.client.BrokerCommands;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Undeletes topics and restores records on two brokers that upload only when they must. */
@Slow.Storage
@Timeout(120)
class UndoIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static EmbeddedCluster cluster;
    private static Clients clients;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = new EmbeddedCluster(
                directory,
                2,
                Map.ofEntries(
                        Map.entry("group.share.min.heartbeat.interval.ms", "100"),
                        Map.entry("group.share.heartbeat.interval.ms", "100"),
                        Map.entry("auto.create.topics.enable", "false"),
                        Map.entry("balance.enabled", "false"),
                        Map.entry("broker.session.timeout.ms", "15000"),
                        Map.entry("wal.capacity.bytes", "25165824"),
                        Map.entry("storage.upload.interval.ms", "3600000"),
                        Map.entry("storage.delete.grace.ms", "0"),
                        Map.entry("storage.compaction.interval.ms", "500"),
                        Map.entry("log.initial.task.delay.ms", "0"),
                        Map.entry("log.retention.check.interval.ms", "200")));
        clients = new Clients(cluster.bootstrap());
        admin = cluster.admin;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aReplacedTopicAndItsOffsetsChangePlacesWithTheDeletedOne() throws Exception {
        clients.createTopic("orders", 2, Map.of("max.message.bytes", "5000"));
        produce("orders", "old", 0, 10, now());
        commit("billing", "orders", 7);
        delete("orders");
        assertThat(admin.listTopics().names().get()).doesNotContain("orders");
        await().atMost(TIMEOUT).until(() -> committed("billing").isEmpty());

        clients.createTopic("orders", 1, Map.of());
        produce("orders", "new", 0, 3, now());
        commit("billing", "orders", 2);
        assertThatThrownBy(() -> undelete("orders", Map.of())).hasMessageContaining("--replace");
        undelete("orders", Map.of(UndoCommands.REPLACE, "true"));

        assertThat(read("orders")).isEqualTo(values("old", 0, 10));
        assertThat(cluster.leaders("orders")).hasSize(2);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        assertThat(admin.describeConfigs(List.of(resource))
                        .values()
                        .get(resource)
                        .get()
                        .get("max.message.bytes")
                        .value())
                .isEqualTo("5000");
        undelete("orders", Map.of(UndoCommands.AS, "orders-new"));
        assertThat(read("orders-new")).isEqualTo(values("new", 0, 3));
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(committed("billing")).isEqualTo(Map.of("orders-0", 7L, "orders-new-0", 2L)));
        produce("orders", "old", 10, 12, now());
        assertThat(read("orders")).isEqualTo(values("old", 0, 12));
    }

    @Test
    void aShareGroupContinuesUntilItsOffsetsAreDeleted() throws Exception {
        clients.createTopic("jobs", 1, Map.of());
        configure(ConfigResource.Type.GROUP, "workers", "share.auto.offset.reset", "earliest");
        produce("jobs", "job", 0, 5, now());
        assertThat(shared("jobs", 5)).containsExactly(0L, 1L, 2L, 3L, 4L);
        produce("jobs", "job", 5, 7, now());
        for (String name : List.of("jobs", "tasks")) {
            delete("jobs");
            undelete("jobs", Map.of(UndoCommands.AS, name));
        }

        assertThat(shared("tasks", 2)).containsExactly(5L, 6L);

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> admin.deleteShareGroupOffsets("workers", Set.of("tasks"))
                        .all()
                        .get());
        assertThat(shared("tasks", 7)).hasSize(7).startsWith(0L);
    }

    /** The offsets that a new member of the share group acknowledges. */
    private static List<Long> shared(String topic, int count) {
        List<Long> offsets = new ArrayList<>();
        try (KafkaShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", "workers"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                return offsets.size() >= count;
            });
            consumer.commitSync();
        }
        return offsets;
    }

    @Test
    void aDeletionWaitsForAnOpenTransaction() throws Exception {
        clients.createTopic("payments", 1, Map.of());
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("transactional.id", "payer"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", 0, null, "paid 0".getBytes(StandardCharsets.UTF_8)))
                    .get();
            KafkaFuture<Void> deletion = admin.deleteTopics(List.of("payments")).all();
            await().during(Duration.ofMillis(500)).until(() -> !deletion.isDone());
            producer.commitTransaction();
            deletion.get();
        }
        undelete("payments", Map.of());

        assertThat(read("payments")).containsExactly("0: paid 0");
    }

    @Test
    void deletedRecordsAreHiddenUntilTheyAreRestored() throws Exception {
        clients.createTopic("clicks", 1, Map.of());
        long startMs = now() - 1_000;
        produce("clicks", "click", 0, 10, startMs);
        deleteRecords("clicks", 6);

        assertThat(read("clicks")).isEqualTo(values("click", 6, 10));
        assertThat(offset("clicks", OffsetSpec.forTimestamp(0))).isEqualTo(6);
        assertThat(kept("clicks")).singleElement().satisfies(kept -> {
            assertThat(kept.offsets()).isEqualTo(6);
            assertThat(kept.sizeBytes()).isPositive();
        });

        run(UndoCommands.RESTORE, "clicks");
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> offset("clicks", OffsetSpec.earliest()) == 0);
        assertThat(read("clicks")).isEqualTo(values("click", 0, 10));
        assertThat(kept("clicks")).isEmpty();
    }

    @Test
    void aLoweredRetentionIsUndoneAfterItIsRaised() throws Exception {
        clients.createTopic("metrics", 1, Map.of());
        produce("metrics", "value", 0, 5, now() - 3_600_000);
        configure(ConfigResource.Type.TOPIC, "metrics", "retention.ms", "168");
        await().atMost(TIMEOUT).until(() -> offset("metrics", OffsetSpec.earliest()) == 5);

        assertThatThrownBy(() -> run(UndoCommands.RESTORE, "metrics")).hasMessageContaining("retention.ms=168");
        configure(ConfigResource.Type.TOPIC, "metrics", "retention.ms", "86400000");
        run(UndoCommands.RESTORE, "metrics");

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> offset("metrics", OffsetSpec.earliest()) == 0);
        assertThat(read("metrics")).isEqualTo(values("value", 0, 5));
    }

    @Test
    void ordinaryExpiryAndKafkaStreamsKeepNothing() throws Exception {
        clients.createTopic("logs", 1, Map.of("retention.ms", "60000"));
        clients.createTopic("app-by-user-repartition", 1, Map.of());
        produce("logs", "line", 0, 5, now() - 3_600_000);
        produce("app-by-user-repartition", "step", 0, 5, now());
        deleteRecords("app-by-user-repartition", 5);
        upload();
        await().atMost(TIMEOUT).until(() -> offset("logs", OffsetSpec.earliest()) == 5);

        assertThat(kept("logs")).isEmpty();
        assertThatThrownBy(() -> run(UndoCommands.RESTORE, "app-by-user-repartition"))
                .hasMessageContaining("No deleted records");
    }

    @Test
    void aPurgeRemovesTheObjects() throws Exception {
        upload();
        for (String topic : List.of("erased-topic", "erased-records")) {
            clients.createTopic(topic, 1, Map.of());
            produce(topic, "secret of " + topic, 0, 5, now());
            if (topic.equals("erased-topic")) {
                delete(topic);
            } else {
                deleteRecords(topic, 5);
            }
            upload();
            assertThat(isStored("secret of " + topic)).isTrue();

            run(UndoCommands.PURGE, topic);

            await().atMost(TIMEOUT).ignoreExceptions().until(() -> !isStored("secret of " + topic));
        }
        assertThatThrownBy(() -> undelete("erased-topic", Map.of())).hasMessageContaining("No deleted topic");
        assertThatThrownBy(() -> run(UndoCommands.RESTORE, "erased-records"))
                .hasMessageContaining("No deleted records");
        assertThat(offset("erased-records", OffsetSpec.earliest())).isEqualTo(5);
    }

    @Test
    void nothingIsKeptBeyondTheConfiguredTime() throws Exception {
        try {
            for (String retentionMs : List.of("0", "500")) {
                configure(ConfigResource.Type.BROKER, "", "undo.retention.ms", retentionMs);
                upload();
                String topic = "brief-" + retentionMs;
                clients.createTopic(topic, 1, Map.of());
                produce(topic, "record of " + topic, 0, 5, now());
                deleteRecords(topic, 5);
                await().atMost(TIMEOUT).ignoreExceptions().until(() -> !isStored("record of " + topic));
                delete(topic);
                await().atMost(TIMEOUT)
                        .until(() -> report().topics().stream()
                                .noneMatch(deleted -> deleted.name().equals(topic)));
            }
        } finally {
            configure(ConfigResource.Type.BROKER, "", "undo.retention.ms", "86400000");
        }
    }

    @Test
    void aProtectedTopicIsNotDeleted() throws Exception {
        clients.createTopic("ledger", 1, Map.of("deletion.protection.enable", "true"));

        assertThatThrownBy(() -> delete("ledger"))
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("deletion.protection.enable=false");
        assertThatThrownBy(() -> configure(ConfigResource.Type.TOPIC, "ledger", "deletion.protection.enable", "yes"))
                .hasMessageContaining("true or false");
        configure(ConfigResource.Type.TOPIC, "ledger", "deletion.protection.enable", "false");
        delete("ledger");
    }

    private static long now() {
        return System.currentTimeMillis();
    }

    private static void produce(String topic, String text, int from, int to, long timeMs) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (int i = from; i < to; i++) {
                producer.send(new ProducerRecord<>(
                                topic, 0, timeMs + i, null, (text + " " + i).getBytes(StandardCharsets.UTF_8)))
                        .get();
            }
        }
    }

    /** Deleting a topic uploads everything that its leader has. */
    private static void upload() throws Exception {
        for (int broker = 1; broker <= 2; broker++) {
            String topic = "upload-" + Uuid.randomUuid();
            cluster.createTopic(topic, 1, broker);
            produce(topic, "filler", 0, 1, now());
            delete(topic);
        }
    }

    private static List<String> values(String text, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> i + ": " + text + " " + i)
                .toList();
    }

    private static List<String> read(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<String> found = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("isolation.level", "read_committed"))) {
            consumer.assign(List.of(partition));
            long endOffset = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            while (consumer.position(partition) < endOffset) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record ->
                                found.add(record.offset() + ": " + new String(record.value(), StandardCharsets.UTF_8)));
            }
        }
        return found;
    }

    private static long offset(String topic, OffsetSpec spec) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void commit(String group, String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static Map<String, Long> committed(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().entrySet().stream()
                .collect(Collectors.toMap(
                        entry -> entry.getKey().toString(),
                        entry -> entry.getValue().offset()));
    }

    private static void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        cluster.awaitMetadata();
    }

    private static void deleteRecords(String topic, long offset) throws Exception {
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private static void configure(ConfigResource.Type type, String name, String key, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private static boolean isStored(String text) throws IOException {
        for (Path file : Directories.walkAlive(directory).stream()
                .filter(path -> path.toString().matches(".*/data/\\p{XDigit}{4}/\\p{XDigit}{16}"))
                .toList()) {
            if (Directories.readAlive(file).contains(text)) {
                return true;
            }
        }
        return false;
    }

    private static void undelete(String topic, Map<String, String> options) {
        Map<String, String> parameters = new HashMap<>(options);
        parameters.put(UndoCommands.TOPIC, topic);
        commands().run(new PeerRequest(UndoCommands.UNDELETE, parameters), UndoReport.Undeleted.class);
        cluster.awaitMetadata();
    }

    private static void run(String command, String topic) {
        commands().run(new PeerRequest(command, Map.of(UndoCommands.TOPIC, topic)), Object.class);
    }

    private static UndoReport report() {
        return commands().run(PeerRequest.about(UndoCommands.LIST), UndoReport.class);
    }

    private static List<UndoReport.Records> kept(String topic) {
        return report().records().stream()
                .filter(records -> records.topic().equals(topic))
                .toList();
    }

    private static BrokerCommands commands() {
        return new BrokerCommands(Map.of("bootstrap.servers", cluster.bootstrap()));
    }
}
