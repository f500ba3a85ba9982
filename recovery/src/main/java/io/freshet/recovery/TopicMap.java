// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.TextFiles;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * The file of {@code fsck --rebuild --map}: a JSON list of {@link Entry entries}. The JSON documents of {@code freshet storage describe}
 * are also accepted, and a file may contain several documents.
 */
public final class TopicMap {
    /** The stream ID of a partition whose stream is unknown. */
    public static final long NO_STREAM = -1;

    private static final List<String> FIELDS = List.of("streamId", "topic", "partition", "topicId", "endOffset");
    private static final String EXPECTED =
            "expected a JSON list of entries such as {\"streamId\":1,\"topic\":\"orders\",\"partition\":0}";
    /** Leaves room for the IDs and offsets that follow. */
    private static final long MAX_NUMBER = 1L << 62;

    private static final int MAX_PARTITION = 99_999;
    private static final int MAX_QUOTED_CHARS = 200;
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final Path file;
    private final Map<TopicPartition, Entry> byPartition = new LinkedHashMap<>();
    private final Map<Long, Entry> byStream = new HashMap<>();
    private final Map<String, Uuid> idsByTopic = new HashMap<>();
    private final Map<Uuid, String> topicsById = new HashMap<>();

    /**
     * One partition.
     *
     * @param streamId {@link #NO_STREAM} if it is unknown
     * @param endOffset where the log continues if the bucket has no data of the stream
     */
    public record Entry(
            long streamId,
            String topic,
            int partition,
            @Nullable Uuid topicId,
            long endOffset) {}

    private TopicMap(Path file) {
        this.file = file;
    }

    /** The text of a map, with one entry per line. */
    public static String format(List<Entry> entries) {
        return entries.stream().map(entry -> "\n  " + toJson(entry)).collect(Collectors.joining(",", "[", "\n]"));
    }

    private static ObjectNode toJson(Entry entry) {
        return JSON.createObjectNode()
                .put("streamId", entry.streamId())
                .put("topic", entry.topic())
                .put("partition", entry.partition())
                .put("topicId", entry.topicId() == null ? null : entry.topicId().toString())
                .put("endOffset", entry.endOffset());
    }

    /** @throws FreshetException INVALID if the file is not a map, or contradicts itself */
    static List<Entry> read(Path file) {
        String text = TextFiles.read(file);
        TopicMap map = new TopicMap(file);
        try (JsonParser parser = JSON.createParser(text)) {
            if (parser.nextToken() == null) {
                throw new FreshetException(ErrorKind.INVALID, "The map file " + file + " is empty; " + EXPECTED);
            }
            do {
                map.addDocument(JSON.readTree(parser));
            } while (parser.nextToken() != null);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Cannot parse the map file " + file + reason(e) + "; " + EXPECTED, e);
        }
        return List.copyOf(map.byPartition.values());
    }

    private static String reason(IOException error) {
        if (error instanceof JsonProcessingException json && json.getLocation() != null) {
            JsonLocation at = json.getLocation();
            return " at line " + at.getLineNr() + ", column " + at.getColumnNr() + ": " + json.getOriginalMessage();
        }
        return ": " + error.getMessage();
    }

    private void addDocument(JsonNode node) {
        if (node.isArray()) {
            node.forEach(this::addDocument);
        } else if (node.path("partitions").isArray()) {
            node.get("partitions").forEach(partition -> addEntry(described(node, partition)));
        } else {
            addEntry(node);
        }
    }

    private JsonNode described(JsonNode topic, JsonNode partition) {
        JsonNode state = partition.has("state") ? partition.get("state") : partition;
        if (!state.has("partition") || !state.has("streamId")) {
            throw invalid(partition, "\"partition\" or \"streamId\" is missing; " + EXPECTED);
        }
        ObjectNode entry = JSON.createObjectNode();
        entry.set("streamId", state.get("streamId"));
        entry.set("topic", topic.has("topic") ? topic.get("topic") : topic.get("name"));
        entry.set("partition", state.get("partition"));
        entry.set("topicId", topic.get("topicId"));
        entry.set("endOffset", state.get("committedEndOffset"));
        return entry;
    }

    private void addEntry(JsonNode node) {
        if (!node.isObject()) {
            throw invalid(node, EXPECTED);
        }
        // In an incomplete entry, an unknown field is probably a misspelled one, which must not get a default.
        boolean isComplete = node.has("streamId") && node.has("topic") && node.has("partition");
        node.fieldNames().forEachRemaining(field -> {
            if (!isComplete && !FIELDS.contains(field)) {
                throw invalid(node, "\"" + field + "\" is not one of the fields " + String.join(", ", FIELDS));
            }
        });
        long streamId = number(node, "streamId", NO_STREAM, MAX_NUMBER);
        Entry entry = new Entry(
                streamId == 0 ? NO_STREAM : streamId, // stream IDs start at 1
                topic(node),
                (int) number(node, "partition", 0, MAX_PARTITION),
                topicId(node),
                Math.max(0, number(node, "endOffset", -1, MAX_NUMBER)));
        requireConsistent(node, entry);
    }

    private void requireConsistent(JsonNode node, Entry entry) {
        TopicPartition partition = new TopicPartition(entry.topic(), entry.partition());
        Entry samePartition = byPartition.put(partition, entry);
        if (samePartition != null && samePartition.streamId() != entry.streamId()) {
            throw invalid(node, "partition " + partition + " is listed more than once; remove the duplicate");
        }
        if (samePartition == null && entry.streamId() != NO_STREAM && byStream.put(entry.streamId(), entry) != null) {
            throw invalid(node, "stream " + entry.streamId() + " is listed more than once; remove the duplicate");
        }
        Uuid id = entry.topicId();
        if (id != null
                && !(idsByTopic.computeIfAbsent(entry.topic(), topic -> id).equals(id)
                        && topicsById.computeIfAbsent(id, same -> entry.topic()).equals(entry.topic()))) {
            throw invalid(
                    node, "each topic needs one \"topicId\" that no other topic has; correct or remove the field");
        }
    }

    private String topic(JsonNode node) {
        String topic = text(node, "topic");
        if (topic.isEmpty()) {
            throw invalid(node, "\"topic\" is missing; add it, or remove the entry");
        }
        try {
            Topic.validate(topic);
        } catch (InvalidTopicException e) {
            throw invalid(node, "invalid topic name: " + e.getMessage());
        }
        if (topic.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            throw invalid(node, "the metadata log is not stored in a stream; remove the entry");
        }
        return topic;
    }

    private @Nullable Uuid topicId(JsonNode node) {
        String text = text(node, "topicId");
        if (text.isEmpty()) {
            return null;
        }
        try {
            Uuid id = Uuid.fromString(text);
            return Uuid.RESERVED.contains(id) ? null : id;
        } catch (IllegalArgumentException e) {
            throw invalid(node, "\"topicId\" must be an ID as printed by kafka-topics.sh --describe");
        }
    }

    /** A missing value is {@code min}. */
    private long number(JsonNode node, String field, long min, long max) {
        String text = text(node, field);
        String problem = "\"" + field + "\" must be an integer from " + min + " to " + max;
        long value;
        try {
            value = text.isEmpty() ? min : new BigDecimal(text).longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw invalid(node, problem);
        }
        if (value < min || value > max) {
            throw invalid(node, problem);
        }
        return value;
    }

    private String text(JsonNode node, String field) {
        if (node.path(field).isContainerNode()) {
            throw invalid(node, "\"" + field + "\" must be a single value");
        }
        return node.hasNonNull(field) ? node.get(field).asText().strip() : "";
    }

    private FreshetException invalid(JsonNode entry, String problem) {
        String text = entry.toString();
        String quoted = text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text;
        return new FreshetException(
                ErrorKind.INVALID, "The map file " + file + " has an invalid entry " + quoted + ": " + problem);
    }
}
