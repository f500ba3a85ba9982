// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.tables.engine.commit.PartitionProgress;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The rows that a {@code read_committed} consumer derives from a topic. */
final class ConsumedRows {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final DateTimeFormatter MILLISECONDS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final Map<String, JsonNode> rows = new HashMap<>();
    private final Map<Integer, Long> ends = new HashMap<>();
    private long badRecords;

    /** Reads the topic to its end, including transactions that are still completing. */
    ConsumedRows(String bootstrap, Topic topic, Values values) throws IOException {
        List<TopicPartition> partitions = IntStream.range(0, Topic.PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic.topic(), partition))
                .toList();
        try (var all = consumer(bootstrap, "read_uncommitted");
                var consumer = consumer(bootstrap, "read_committed")) {
            Map<TopicPartition, Long> logEnds = all.endOffsets(partitions);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            while (logEnds.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                    apply(topic, values, record);
                }
            }
        }
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String bootstrap, String isolation) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "isolation.level", isolation),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    private void apply(Topic topic, Values values, ConsumerRecord<byte[], byte[]> record) throws IOException {
        ends.put(record.partition(), record.offset() + 1);
        String key = new String(record.key(), UTF_8);
        if (Arrays.equals(record.value(), Values.BAD.getBytes(UTF_8))) {
            badRecords++;
        } else if (record.value() == null && topic.isUpsert) {
            rows.remove(key);
        } else {
            ObjectNode row = JSON.readValue(
                    record.value() == null ? "{}" : values.toJson(topic, record.value()), ObjectNode.class);
            ObjectNode origin = row.put("_key", key)
                    .putObject("_kafka")
                    .put("partition", record.partition())
                    .put("offset", record.offset())
                    .put("timestamp", MILLISECONDS.format(Instant.ofEpochMilli(record.timestamp())));
            for (Header header : record.headers()) {
                origin.withArray("headers").addObject().put("key", header.key()).put("value", header.value());
            }
            rows.put(topic.isUpsert ? key : record.partition() + "@" + record.offset(), parse(row.toString()));
        }
    }

    /** Without null fields, which some engines omit. */
    private static JsonNode parse(String row) throws IOException {
        JsonNode node = JSON.readTree(row);
        removeNulls(node);
        return node;
    }

    private static void removeNulls(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.removeNulls().forEach(ConsumedRows::removeNulls);
        }
    }

    /** @param progress of a table, by partition */
    boolean isCoveredBy(Map<Integer, PartitionProgress> progress) {
        return ends.entrySet().stream()
                .allMatch(end -> progress.getOrDefault(end.getKey(), PartitionProgress.at(0))
                                .next()
                        >= end.getValue());
    }

    long badRecords() {
        return badRecords;
    }

    /** Asserts that an engine has read exactly these rows, each once. */
    void assertSame(String reader, List<String> read) throws IOException {
        Set<JsonNode> missing = new HashSet<>(rows.values());
        List<JsonNode> unexpected = new ArrayList<>();
        for (String line : read) {
            JsonNode row = parse(line);
            if (!missing.remove(row)) {
                unexpected.add(row);
            }
        }
        assertThat(missing.size() + unexpected.size())
                .as(
                        "%s: of %d rows, %d are missing, such as %s, and %d are unexpected, such as %s",
                        reader,
                        rows.size(),
                        missing.size(),
                        missing.stream().limit(2).toList(),
                        unexpected.size(),
                        unexpected.stream().limit(2).toList())
                .isZero();
        assertThat(read).as(reader).isNotEmpty();
        System.out.printf("%s: the same %d rows as the consumer%n", reader, read.size());
    }
}
