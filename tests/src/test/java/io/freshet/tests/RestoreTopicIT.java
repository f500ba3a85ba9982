// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.metadata.command.TopicRestoreCommandTypes;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code freshet storage restore-topic}. Consumers compare the restored topic with the original. */
@Timeout(240)
@Slow.Storage
class RestoreTopicIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private BackupFixture fixture;
    private EmbeddedServer server;
    private Clients clients;
    private Admin admin;

    @BeforeEach
    void configure() throws IOException {
        fixture = new BackupFixture(directory);
        fixture.settings.put("storage.compaction.enable", "false");
        fixture.settings.put("auto.create.topics.enable", "false");
        fixture.settings.put("log.cleaner.backoff.ms", "100");
    }

    private void start() {
        server = fixture.start("original");
        clients = new Clients(server.bootstrap());
        admin = clients.admin();
    }

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    @Test
    void aDeletedTopicReturnsWithItsCommittedRecordsAndItsProducersContinue() throws Exception {
        start();
        clients.createTopic("orders", 3, Map.of("retention.ms", "86400000", "max.message.bytes", "5000"));
        clients.createTopic("other", 1, Map.of());
        Map<String, String> expected;
        try (KafkaProducer<byte[], byte[]> plain = clients.producer(Map.of());
                KafkaProducer<byte[], byte[]> first = transactional("first");
                KafkaProducer<byte[], byte[]> second = transactional("second")) {
            send(plain, "orders", 1, "deleted");
            send(plain, "orders", 1, "kept");
            send(plain, "other", 0, "foreign");
            admin.deleteRecords(Map.of(new TopicPartition("orders", 1), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            send(first, "orders", 0, "committed");
            send(second, "orders", 0, "aborted");
            first.commitTransaction();
            first.beginTransaction();
            send(first, "orders", 0, "unfinished");
            backUp("unfinished");
            second.abortTransaction();
            second.beginTransaction();
            send(second, "orders", 0, "also open");
            send(plain, "orders", 0, "behind them");
            backUp("behind them");
            first.abortTransaction();
            second.abortTransaction();
            expected = read("orders");
            assertThat(expected).containsOnlyKeys("0@0", "0@6", "1@1");
            send(plain, "orders", 1, "too late");
            assertThat(restore("orders").failure()).contains("already exists");

            admin.deleteTopics(List.of("orders")).all().get();
            fixture.backup().success();
            assertThat(restore("absent").failure()).contains("No point of the backup has topic absent");
            assertThat(restore("orders", "--at", "2001-01-01T00:00:00Z").failure())
                    .contains("at or before");
            assertThat(restore("orders", "--as", "__share_group_state").failure())
                    .contains("internal topic");
            assertThat(restore("orders").success()).contains("3 partitions", "retention.ms was 86400000");
            assertThat(read("orders")).isEqualTo(expected);
            assertThat(objectsWith("original-store", "foreign")).hasSize(1);
            assertThat(config("orders", "retention.ms")).isEqualTo("-1");
            assertThat(config("orders", "max.message.bytes")).isEqualTo("5000");
            assertThat(admin.describeProducers(List.of(new TopicPartition("orders", 1)))
                            .all()
                            .get()
                            .values())
                    .singleElement()
                    .matches(state -> state.activeProducers().isEmpty());

            send(plain, "orders", 1, "next");
            first.beginTransaction();
            send(first, "orders", 0, "next");
            first.commitTransaction();
        }
        stop();
        start();
        assertThat(read("orders")).containsAllEntriesOf(expected).containsOnlyKeys("0@0", "0@6", "0@9", "1@1", "1@2");
        fixture.run("fsck", "--deep", "--http", server.http()).success();
    }

    @Test
    void aCompactedTopicReturnsFromADamagedBackupWithThePermissionsToCreateIt() throws Exception {
        fixture.settings.remove("super.users");
        fixture.settings.put("allow.everyone.if.no.acl.found", "true");
        fixture.settings.put("undo.retention.ms", "3600000");
        start();
        clients.createTopic("state", 1, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "100"));
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (String key : List.of("single", "twice", "twice")) {
                send(producer, "state", 0, key);
            }
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(read("state")).containsOnlyKeys("0@0", "0@2"));
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, "state"),
                            List.of(
                                    new AlterConfigOp(
                                            new ConfigEntry("max.compaction.lag.ms", ""), AlterConfigOp.OpType.DELETE),
                                    new AlterConfigOp(
                                            new ConfigEntry("min.compaction.lag.ms", "3600000"),
                                            AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            send(producer, "state", 0, "damaged");
            backUp("damaged");
            send(producer, "state", 0, "newest");
        }
        Map<String, String> expected = read("state");
        admin.deleteTopics(List.of("state")).all().get();
        backUp("newest");
        restore("state", "--as", "copy").success();
        assertThat(read("copy")).isEqualTo(expected);
        assertThat(config("copy", "cleanup.policy")).isEqualTo("compact");

        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "denied", PatternType.LITERAL),
                        new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY))))
                .all()
                .get();
        assertThat(restore("state", "--as", "denied").failure()).contains("lacks the WRITE permission");

        for (Path object : objectsWith("backup", "damaged")) {
            Files.delete(object);
        }
        assertThat(restore("state").failure()).contains("state-0: offsets 3 to 3", "--accept-loss");
        assertThat(admin.listTopics().names().get()).containsExactly("copy");
        assertThat(server.metric("freshet_undo_topics"))
                .as("the deleted topic and the incomplete restore")
                .isEqualTo(2);
        BackupFixture.Result result = restore("state", "--accept-loss");
        assertThat(result.code()).as(result.output()).isEqualTo(3);
        expected.remove("0@3");
        assertThat(read("state")).isEqualTo(expected);
        await().atMost(TIMEOUT).until(() -> server.metric("freshet_undo_topics") == 1);

        clients.createTopic("empty", 1, Map.of("table.enable", "true"));
        backUp("newest");
        assertThat(restore("empty", "--as", "paused").success()).contains("0 bytes", "Publishing is paused");
        assertThat(config("paused", "table.pause")).startsWith("since the restore");

        long replaced = Long.parseLong(begin());
        long current = Long.parseLong(begin());
        assertThat(finish(replaced, 0)).contains("replaced by a later one");
        assertThat(finish(current, 5)).contains("is incomplete");
        clients.createTopic("raced", 1, Map.of());
        assertThat(finish(current, 0)).contains("already exists");
        fixture.run("fsck", "--deep", "--http", server.http()).success();
    }

    @Test
    void aMistakenLogCompactionIsNotRestoredWithTheRecords() throws Exception {
        fixture.settings.put("undo.retention.ms", "3600000");
        start();
        clients.createTopic("events", 1, Map.of("retention.ms", "86400000"));
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            send(producer, "events", 0, "twice");
            send(producer, "events", 0, "twice");
        }
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "events"),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        fixture.awaitMirrored(admin);
        backUp("twice");

        assertThat(restore("events", "--as", "copy").success())
                .contains("cleanup.policy was compact", "retention.ms was 86400000");
        assertThat(read("copy")).containsOnlyKeys("0@0", "0@1");
        assertThat(config("copy", "cleanup.policy")).isEqualTo("delete");

        stop();
        assertThat(fixture.restore("restored").success()).contains("for these topics: events.");
        start();
    }

    private String begin() throws Exception {
        return post("", new TopicRestoreCommandTypes.Begin("raced", List.of(0L), 1, 0, 0, Map.of()));
    }

    private String finish(long firstStreamId, long endOffset) throws Exception {
        return post("/finish", new TopicRestoreCommandTypes.Finish("raced", firstStreamId, List.of(endOffset)));
    }

    private String post(String path, Object body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + server.http() + "/api/storage/restores" + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(PeerRequest.encode(body)))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private BackupFixture.Result restore(String... arguments) {
        return fixture.run(Stream.concat(
                        Stream.of("restore-topic", "--from", fixture.uri("backup"), "--http", server.http()),
                        Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** Writes points until the backup has this record. */
    private void backUp(String value) {
        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            fixture.backup().success();
            return !objectsWith("backup", value).isEmpty();
        });
    }

    private List<Path> objectsWith(String store, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        Path data = directory.resolve(store + "/data");
        for (String key : Files.exists(data) ? fixture.files(store + "/data").keySet() : Set.<String>of()) {
            if (Files.readString(data.resolve(key), StandardCharsets.ISO_8859_1).contains(text)) {
                found.add(data.resolve(key));
            }
        }
        return found;
    }

    private String config(String topic, String key) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(key)
                .value();
    }

    private KafkaProducer<byte[], byte[]> transactional(String id) {
        KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("transactional.id", id));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String topic, int partition, String text)
            throws Exception {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        producer.send(new ProducerRecord<>(topic, partition, bytes, bytes, List.of(new RecordHeader("header", bytes))))
                .get();
    }

    /** The committed records by partition and offset. Fails if a transaction keeps the consumer from the end of a log. */
    private Map<String, String> read(String topic) throws Exception {
        Map<String, String> records = new TreeMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                clients.consumer(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", "20"))) {
            Map<TopicPartition, OffsetSpec> partitions = new HashMap<>();
            consumer.partitionsFor(topic)
                    .forEach(info -> partitions.put(new TopicPartition(topic, info.partition()), OffsetSpec.latest()));
            consumer.assign(partitions.keySet());
            consumer.seekToBeginning(partitions.keySet());
            var ends = admin.listOffsets(partitions).all().get();
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20))
                                .forEach(read -> records.put(
                                        read.partition() + "@" + read.offset(),
                                        read.timestamp() + " " + read.headers() + Arrays.toString(read.key())
                                                + Arrays.toString(read.value())));
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey())
                                        >= end.getValue().offset());
                    });
        }
        return records;
    }
}
