// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.SparkSession;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spark, through the brokers' catalog, and {@code freshet query} read the rows that a consumer of the topic makes of its records. */
@Expects("Node 2 exited")
class SparkTablesST {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int KEYS = 24;
    private static final List<String> TEXTS =
            List.of("plain", "Grüße 世界 🦆", "a/b=c%20+ ?#", "'\"\\\n\t\0", "=1+1", "", " ", "../..");
    private static final Instant FIRST_TIME = Instant.parse("2025-12-31T22:30:00.123Z");

    /** Each topic's settings: both modes, each kind of deletes, and each transform of partitions. */
    private static final Map<String, Map<String, String>> TOPICS = Map.of(
            "plain", Map.of(),
            "upserts", Map.of("table.mode", "upsert"),
            "upserts_v3", Map.of("table.mode", "upsert", "table.format.version", "3"),
            "upserts_by_key", Map.of("table.mode", "upsert", "table.deletes", "keys"),
            "upserts_by_day", Map.of("table.mode", "upsert", "table.partition.by", "day(_kafka.timestamp)"),
            "by_text", Map.of("table.partition.by", "text, year(_kafka.timestamp)"),
            "by_bucket", Map.of("table.partition.by", "bucket(3, id), month(_kafka.timestamp)"),
            "by_prefix", Map.of("table.partition.by", "truncate(2, text), hour(_kafka.timestamp)"));

    /** A row as one text. The engines differ in how they give milliseconds and the first header. */
    private static final String ROW =
            "concat_ws('|', _kafka.partition, _kafka.offset, %s(_kafka.timestamp), _kafka.headers[%2$d].key, hex(_kafka.headers[%2$d].value), _key, id, text, later.city)";

    @TempDir
    Path directory;

    @Test
    void allThreeReadTheSameRows() throws Exception {
        try (FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"));
                SparkSession spark = LocalSpark.start(brokers, directory.resolve("spark"))) {
            Topics topics = new Topics(brokers.bootstrap());
            for (String topic : TOPICS.keySet()) {
                Map<String, String> settings = new HashMap<>(TOPICS.get(topic));
                settings.putAll(Map.of(
                        "table.enable",
                        "true",
                        "table.lag.ms",
                        "2000",
                        "table.key.format",
                        "string",
                        "table.value.format",
                        "json",
                        "retention.ms",
                        "-1"));
                topics.create(topic, 2, settings);
            }
            write(brokers, 0, KEYS);
            TOPICS.keySet()
                    .forEach(topic -> eventually(
                            () -> assertThat(bySpark(spark, "_key", topic)).hasSize(KEYS)));
            brokers.kill(2);
            write(brokers, KEYS, KEYS + KEYS / 2);

            for (String topic : TOPICS.keySet()) {
                List<String> consumed = byConsumer(topics, topic);
                eventually(() -> assertThat(bySpark(spark, ROW.formatted("unix_millis", 0), topic))
                        .as(topic)
                        .containsExactlyInAnyOrderElementsOf(consumed));
                assertThat(byQuery(brokers, topic)).as(topic).containsExactlyInAnyOrderElementsOf(consumed);
                // Spark opens only the files whose partitions can hold this row.
                String condition = " where id = 17 and text like 'Grü%' and _kafka.timestamp = timestamp_millis("
                        + timeMs(17) + ")";
                assertThat(bySpark(spark, "_key", topic + condition)).as(topic).containsExactly("key 17");
            }
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(120))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private static long timeMs(int id) {
        return FIRST_TIME.plus(Duration.ofHours(id % 5)).toEpochMilli();
    }

    /** From the id {@link #KEYS} on, keys come again: with a new nested field, or without a value. */
    private static void write(FreshetProcess brokers, int firstId, int endId) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", brokers.bootstrap()), new StringSerializer(), new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int id = firstId; id < endId; id++) {
                for (String topic : TOPICS.keySet()) {
                    ProducerRecord<String, String> record = new ProducerRecord<>(
                            topic,
                            null,
                            timeMs(id),
                            "key " + id % KEYS,
                            value(id).orElse(null));
                    record.headers().add("trace ü", new byte[] {0, -1, (byte) id});
                    sent.add(producer.send(record));
                }
            }
            for (Future<?> one : sent) {
                one.get();
            }
        }
    }

    private static Optional<String> value(int id) {
        ObjectNode value = JSON.createObjectNode().put("id", id).put("text", TEXTS.get(id % TEXTS.size()));
        if (id >= KEYS) {
            value.putObject("later").put("city", "Köln");
        }
        return id >= KEYS && id % 3 == 0 ? Optional.empty() : Optional.of(value.toString());
    }

    private static List<String> byConsumer(Topics topics, String topic) throws IOException {
        boolean isUpsert = TOPICS.get(topic).containsKey("table.mode");
        Map<Object, String> rows = new HashMap<>();
        for (ConsumerRecord<String, String> record : topics.records(topic)) {
            if (isUpsert && record.value() == null) {
                rows.remove(record.key());
            } else {
                rows.put(isUpsert ? record.key() : record, row(record));
            }
        }
        return List.copyOf(rows.values());
    }

    private static String row(ConsumerRecord<String, String> record) throws IOException {
        Header header = record.headers().toArray()[0];
        JsonNode value = JSON.readTree(Objects.requireNonNullElse(record.value(), "{}"));
        Stream<Object> origin = Stream.of(
                record.partition(),
                record.offset(),
                record.timestamp(),
                header.key(),
                HexFormat.of().withUpperCase().formatHex(header.value()),
                record.key());
        Stream<String> fields = Stream.of("/id", "/text", "/later/city")
                .map(value::at)
                .filter(JsonNode::isValueNode)
                .map(JsonNode::asText);
        return Stream.concat(origin.map(Object::toString), fields).collect(Collectors.joining("|"));
    }

    private static List<String> bySpark(SparkSession spark, String column, String from) {
        return spark.sql("select " + column + " from freshet.topics." + from)
                .as(Encoders.STRING())
                .collectAsList();
    }

    private static List<String> byQuery(FreshetProcess brokers, String topic) throws IOException, InterruptedException {
        return JSON.readTree(brokers.query("select " + ROW.formatted("epoch_ms", 1) + " as line from topics." + topic))
                .findValuesAsText("line");
    }
}
