// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.command.client.BrokerCommands;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cli.LinkCommand;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.tables.cli.TableCommand;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tables, schema policies and log compaction on topics that are linked to Apache Kafka. */
@LongRun
@Slow.Link
@Slow.Tables
class LinkedTablesST {
    private static final String PREFIX = "tables" + Long.toHexString(System.nanoTime());
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Map<String, String> TABLE =
            Map.of("table.enable", "true", "table.value.format", "string", "table.lag.ms", "500", "wal.lane", "s3");
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact,delete", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");

    private static KafkaProcess source;
    private static LinkedCluster cluster;
    private static String http;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = KafkaProcess.shared();
        http = "127.0.0.1:" + Ports.free();
        cluster = new LinkedCluster(
                directory.resolve("freshet"),
                1,
                Map.of("http.listener", http, "table.writer.process", "false", "log.cleaner.backoff.ms", "1000"));
        run("link", "create", LinkedCluster.LINK, "--source", source.bootstrap());
    }

    @AfterAll
    static void stop() {
        cluster.close();
        source.close();
    }

    @Test
    void aTableGoesThroughASwitchAReturnAndASecondSwitch() throws Exception {
        String topic = source.createTopic(PREFIX, 1, COMPACTED);
        write(source.bootstrap(), topic, "deleted", "kept", "twice");
        write(source.bootstrap(), topic, "twice");
        deleteAtSource(topic, 1);
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(2)).until(() -> {
            write(source.bootstrap(), topic, "roll" + System.nanoTime());
            return !read(source.bootstrap(), topic).containsKey(2L);
        });
        transact(source.bootstrap(), topic, "before");
        link(topic);
        set(topic, TABLE);
        awaitTable(topic);

        write(cluster.bootstrap(), topic, "forwarded");
        transact(source.bootstrap(), topic, "copied");
        move("switch", topic);
        write(cluster.bootstrap(), topic, "switched");
        move("return", topic);
        write(cluster.bootstrap(), topic, "returned");
        move("switch", topic);
        write(cluster.bootstrap(), topic, "switched again");
        transact(cluster.bootstrap(), topic, "local");

        assertThat(awaitTable(topic).values())
                .containsOnlyOnce(
                        "kept",
                        "twice",
                        "before",
                        "forwarded",
                        "copied",
                        "switched",
                        "returned",
                        "switched again",
                        "local")
                .doesNotContain("deleted", "aborted");
        assertThat(run("table", "verify", "--topic", topic, "--http", http)).contains("Sound: ", " 0 lost");
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Config config = requireNonNull(
                cluster.admin().describeConfigs(List.of(resource)).all().get().get(resource));
        TABLE.forEach((key, value) -> assertThat(config.get(key).value()).isEqualTo(value));
    }

    @Test
    void recordsThatTheSourceDeletesAreKeptUntilTheTableHasThem() throws Exception {
        String topic = source.createTopic(PREFIX, 1, Map.of());
        write(source.bootstrap(), topic, "published");
        link(topic);
        set(topic, TABLE);
        awaitTable(topic);
        run("table", "pause", "--topic", topic, "--reason", "a test");
        await().atMost(TIMEOUT).until(() -> {
            try (var metrics = URI.create("http://" + http + "/metrics").toURL().openStream()) {
                return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                        .contains("freshet_table_paused{topic=\"" + topic + "\"} 1.0");
            }
        });
        transact(source.bootstrap(), topic, "unpublished");
        await().atMost(TIMEOUT).until(() -> offset(topic, OffsetSpec.latest()) == 5);
        Batches.awaitEqual(source.admin(), cluster.admin(), topic);

        deleteAtSource(topic, 5);
        await().atMost(TIMEOUT).until(() -> offset(topic, OffsetSpec.earliest()) > 0);
        await().during(Duration.ofSeconds(3)).atMost(TIMEOUT).until(() -> offset(topic, OffsetSpec.earliest()) == 1);
        run("table", "resume", "--topic", topic);

        await().atMost(TIMEOUT).until(() -> offset(topic, OffsetSpec.earliest()) == 5);
        assertThat(rows(topic).values()).containsExactly("published", "unpublished");
    }

    @Test
    void aCopyIsCompactedAndStillPassesTheGates() throws Exception {
        // The source never compacts its active segment.
        String topic = source.createTopic(PREFIX, 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
        write(source.bootstrap(), topic, "twice", "gone", "twice");
        try (var producer = producer(source.bootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>(topic, "gone", null)).get();
        }
        link(topic);
        set(source.admin(), topic, Map.of("max.compaction.lag.ms", "1000"));
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> !read(cluster.bootstrap(), topic).containsKey(1L));
        assertThat(read(cluster.bootstrap(), topic)).containsEntry(2L, "twice").doesNotContainKey(0L);

        // After a restart, the copier compares its last batch, which compaction has rewritten.
        cluster.brokers.stop(1);
        cluster.brokers.start(1);
        move("switch", topic);
        write(cluster.bootstrap(), topic, "switched");
        move("return", topic);

        assertThat(read(source.bootstrap(), topic)).containsEntry(4L, "switched");
    }

    @Test
    void aSchemaPolicyRejectsForwardedWritesButNotCopiedRecords() throws Exception {
        String topic = source.createTopic(PREFIX, 1, Map.of());
        link(topic);
        set(
                topic,
                Map.of(
                        "table.value.format",
                        "avro",
                        "table.schema.policy",
                        "id",
                        "table.schema.registry",
                        "http://" + http));

        assertThatThrownBy(() -> write(cluster.bootstrap(), topic, "forwarded"))
                .hasMessageContaining("table.schema.policy");
        write(source.bootstrap(), topic, "direct");

        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(read(cluster.bootstrap(), topic)).isEqualTo(Map.of(0L, "direct")));
    }

    private static void link(String topic) {
        run("link", "add", LinkedCluster.LINK, "--topics", topic);
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> offset(topic, OffsetSpec.latest()) >= 0);
    }

    private static void move(String command, String topic) {
        var move = new LinkRequests.Move(LinkedCluster.LINK, List.of(topic), 1_000, Set.of(), false);
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            CutoverResult result = new BrokerCommands(Map.of("bootstrap.servers", cluster.bootstrap()))
                    .run(LinkRequests.encode(command, move), CutoverResult.class);
            assertThat(result.succeeded()).as("%s", result).isTrue();
        });
    }

    private static String run(String command, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--bootstrap-server", cluster.bootstrap()));
        StringWriter out = new StringWriter();
        int code = new CommandLine(command.equals("table") ? new TableCommand() : new LinkCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(all.toArray(String[]::new));
        assertThat(code).as("%s: %s", all, out).isZero();
        return out.toString();
    }

    private static void set(String topic, Map<String, String> configs) throws Exception {
        set(cluster.admin(), topic, configs);
    }

    private static void set(Admin admin, String topic, Map<String, String> configs) throws Exception {
        List<AlterConfigOp> operations = configs.entrySet().stream()
                .map(entry ->
                        new AlterConfigOp(new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), operations))
                .all()
                .get();
    }

    /** Returns the rows once they equal the topic's committed records. */
    private static Map<Long, String> awaitTable(String topic) throws Exception {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(rows(topic)).isNotEmpty().isEqualTo(read(cluster.bootstrap(), topic)));
        return rows(topic);
    }

    private static Map<Long, String> rows(String topic) throws Exception {
        Map<Long, String> rows = new TreeMap<>();
        try (RESTCatalog catalog = new RESTCatalog()) {
            catalog.initialize(
                    "freshet", Map.of("uri", "http://" + http + "/iceberg", "io-impl", ClientFiles.class.getName()));
            try (var all = IcebergGenerics.read(catalog.loadTable(TableIdentifier.of("topics", topic)))
                    .build()) {
                for (Record row : all) {
                    Long offset = (Long) ((Record) row.getField("_kafka")).getField("offset");
                    assertThat(rows.put(offset, (String) row.getField("value")))
                            .as("duplicate of %s", offset)
                            .isNull();
                }
            }
        }
        return rows;
    }

    private static Map<Long, String> read(String bootstrap, String topic) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap, "isolation.level", "read_committed", "auto.offset.reset", "earliest");
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<Long, String> values = new TreeMap<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
            await().pollInSameThread().atMost(TIMEOUT).until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.put(record.offset(), record.value()));
                return consumer.position(partition) >= end;
            });
        }
        return values;
    }

    private static long offset(String topic, OffsetSpec spec) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return cluster.admin()
                .listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void deleteAtSource(String topic, long offset) throws Exception {
        source.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    /** Each value is also its key, and has its own batch. */
    private static void write(String bootstrap, String topic, String... values) throws Exception {
        try (var producer = producer(bootstrap, Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value, value)).get();
            }
        }
    }

    /** Commits the value, then aborts another. */
    private static void transact(String bootstrap, String topic, String value) throws Exception {
        try (var producer = producer(bootstrap, Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, value, value));
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, value, "aborted")).get();
            producer.abortTransaction();
        }
    }

    private static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> extra) {
        Map<String, Object> settings = new HashMap<>(extra);
        settings.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
