// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.cli.topic.TopicCommand;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** How much undo keeps while producers continue, through {@code freshet topic}. Each record becomes a segment of its own. */
@Slow.Storage
@Timeout(120)
class UndoLimitsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int RECORD_BYTES = 400_000;
    private static final String UPLOADED_BYTES = "freshet_storage_upload_bytes_total";

    @TempDir
    static Path directory;

    private static EmbeddedServer server;
    private static Clients clients;
    private static Admin admin;
    private static KafkaProducer<byte[], byte[]> producer;

    @BeforeAll
    static void start() {
        server = EmbeddedServer.start(
                directory.resolve("node"),
                Map.of(
                        "auto.create.topics.enable",
                        "false",
                        "storage.upload.interval.ms",
                        "100",
                        "storage.compaction.interval.ms",
                        "3600000",
                        "log.cleaner.backoff.ms",
                        "50",
                        "log.initial.task.delay.ms",
                        "0",
                        "log.retention.check.interval.ms",
                        "50"));
        clients = new Clients(server.bootstrap());
        admin = clients.admin();
        producer = clients.producer(Map.of());
    }

    @AfterAll
    static void stop() {
        producer.close();
        admin.close();
        server.close();
    }

    @Test
    void laterRecordsDoNotDisplaceThoseOfASmallTopic() throws Exception {
        clients.createTopic("ledger", 1, Map.of("retention.ms", "-1"));
        produce("ledger", 1);
        configure("ledger", "retention.ms", "1");
        awaitStart("ledger", 1);
        produce("ledger", 3);
        awaitStart("ledger", 4);

        configure("ledger", "retention.ms", "-1");
        topic(0, "restore-records ledger");
        assertThat(firstOffset("ledger")).isZero();
    }

    @Test
    void aLoweredRetentionKeepsAtMostTwiceTheSizeAtTheChange() throws Exception {
        clients.createTopic("events", 1, Map.of("segment.bytes", "1048576"));
        produce("events", 3);
        configure("events", "retention.ms", "1");
        awaitStart("events", 3);
        long heldBytes = keptBytes("events");
        assertThat(heldBytes).isBetween(3L * RECORD_BYTES, 4L * RECORD_BYTES);

        StringWriter log = new StringWriter();
        WriterAppender appender = WriterAppender.createAppender(null, null, log, "undo", false, true);
        Logger root = LoggerContext.getContext(false).getRootLogger();
        appender.start();
        root.addAppender(appender);
        try {
            for (int end = 4; end <= 8; end++) {
                produce("events", 1);
                awaitStart("events", end);
                assertThat(keptBytes("events")).isEqualTo(heldBytes / 3 * Math.min(end, 6));
                assertThat(log.toString().lines().filter(line -> line.contains("restore-records events")))
                        .hasSize(end < 5 ? 0 : 1);
            }
        } finally {
            root.removeAppender(appender);
        }
        configure("events", "retention.ms", "-1");
        assertThat(topic(0, "restore-records events")
                        .at("/partitions/0/startOffset")
                        .asLong())
                .isEqualTo(2);
        assertThat(firstOffset("events")).isEqualTo(2);
    }

    @Test
    void deletedRecordsAreNotKeptBeyondTheSizeLimit() throws Exception {
        clients.createTopic("queue", 1, Map.of("retention.bytes", "700000"));
        for (int end = 1; end <= 5; end++) {
            produce("queue", 1);
            admin.deleteRecords(Map.of(new TopicPartition("queue", 0), RecordsToDelete.beforeOffset(end)))
                    .all()
                    .get();
        }
        assertThat(keptBytes("queue")).isBetween(2L * RECORD_BYTES, 3L * RECORD_BYTES);

        produce("queue", 3);
        awaitStart("queue", 6);
        assertThat(keptBytes("queue")).isZero();
    }

    @Test
    void logCompactionOfAnExistingTopicWaitsUnlessItIsIntended() throws Exception {
        for (String name : List.of("mistaken", "eager", "purged", "tuned")) {
            clients.createTopic(name, 1, name.equals("eager") ? Map.of("min.cleanable.dirty.ratio", "0.1") : Map.of());
            produce(name, 3);
            configure(name, "cleanup.policy", "compact");
            producer.send(new ProducerRecord<>(name, new byte[1], new byte[1])).get();
        }
        topic(0, "purge purged");
        configure("tuned", "segment.ms", "100");
        await().atMost(TIMEOUT).until(() -> firstOffset("purged") == 3 && firstOffset("tuned") == 3);

        configure("mistaken", "cleanup.policy", "delete");
        assertThat(firstOffset("mistaken")).isZero();
        assertThat(firstOffset("eager")).isZero();
    }

    @Test
    void severalTopicsAreUndeletedUnderARunningProducer() throws Exception {
        clients.createTopic("first", 1, Map.of());
        clients.createTopic("second", 1, Map.of());
        produce("first", 2);
        admin.deleteTopics(List.of("first", "second")).all().get();
        clients.createTopic("first", 1, Map.of());
        produce("first", 1);

        JsonNode outcomes = topic(1, "undelete --replace first absent second first");

        assertThat(outcomes.get("results"))
                .extracting(result -> result.get("name").asText())
                .containsExactly("first", "second");
        assertThat(outcomes.get("failures").findValuesAsText("topic")).containsExactly("absent");
        assertThat(producer.send(new ProducerRecord<>("first", new byte[1]))
                        .get()
                        .offset())
                .isEqualTo(2);
        assertThat(outcomes.toString()).doesNotContain("deleted again");
        assertThat(topic(0, "undelete --replace first").get("warnings").toString())
                .contains("deleted again");
        assertThat(topic(0, "purge first second").get("results")).hasSize(2);
    }

    /** Writes records without keys, and waits for the upload of each. */
    private static void produce(String name, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            double before = server.metric(UPLOADED_BYTES);
            producer.send(new ProducerRecord<>(name, new byte[RECORD_BYTES])).get();
            await().atMost(TIMEOUT).until(() -> server.metric(UPLOADED_BYTES) >= before + RECORD_BYTES);
        }
    }

    private static long firstOffset(String name) {
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of("fetch.max.wait.ms", "10"))) {
            consumer.assign(List.of(new TopicPartition(name, 0)));
            return await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofSeconds(1)), records -> !records.isEmpty())
                    .iterator()
                    .next()
                    .offset();
        }
    }

    private static void awaitStart(String name, long offset) {
        TopicPartition partition = new TopicPartition(name, 0);
        await().atMost(TIMEOUT)
                .until(() -> admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                .partitionResult(partition)
                                .get()
                                .offset()
                        == offset);
    }

    private static void configure(String name, String key, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), List.of(change)))
                .all()
                .get();
    }

    private static long keptBytes(String name) throws IOException {
        for (JsonNode kept : topic(0, "deleted").get("records")) {
            if (kept.get("topic").asText().equals(name)) {
                return kept.get("sizeBytes").asLong();
            }
        }
        return 0;
    }

    private static JsonNode topic(int exitCode, String arguments) throws IOException {
        StringWriter out = new StringWriter();
        StringWriter errors = new StringWriter();
        int code = new CommandLine(new TopicCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(errors))
                .execute((arguments + " --output json --bootstrap-server " + server.bootstrap()).split(" ", -1));
        assertThat(code).as("%s", errors).isEqualTo(exitCode);
        return new ObjectMapper().readTree(out.toString());
    }
}
