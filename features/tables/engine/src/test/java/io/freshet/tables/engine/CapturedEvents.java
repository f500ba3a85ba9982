// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.schemas.formats.client.TestRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Events that Debezium 3.7.1 wrote for the SQL scripts in tests/ecosystem/debezium, converted by Kafka's JsonConverter and by Apicurio's
 * AvroData. A line has a schema with its number, or a table, the key's schema and data, the value's schema and data, and the old key.
 */
final class CapturedEvents {
    private static final String ABSENT = "-";

    private final boolean isAvro;
    private final List<String[]> lines;
    private final Map<String, String> schemas = new HashMap<>();
    private final Map<String, Integer> ids = new HashMap<>();

    CapturedEvents(String format, TestRegistry registry) throws IOException {
        isAvro = format.equals("avro");
        try (InputStream file =
                Objects.requireNonNull(getClass().getResourceAsStream("/debezium/" + format + ".tsv"))) {
            lines = new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("\t", -1))
                    .toList();
        }
        for (String[] line : lines) {
            if (line[0].equals("schema")) {
                schemas.put(line[1], line[2]);
                ids.put(line[1], registry.register("s" + line[1], "AVRO", line[2]));
            }
        }
    }

    /** Adds the events of these tables in their original order. */
    void addTo(MemoryTopic topic, String... tables) {
        for (String[] line : lines) {
            if (Set.of(tables).contains(line[0])) {
                RecordHeaders headers = new RecordHeaders();
                if (!line[5].equals(ABSENT)) {
                    headers.add("__debezium.oldkey", line[5].getBytes(StandardCharsets.UTF_8));
                }
                topic.add(0, bytes(line[1], line[2]), bytes(line[3], line[4]), headers);
            }
        }
    }

    private byte @Nullable [] bytes(String schema, String data) {
        if (schema.equals(ABSENT)) {
            return null;
        }
        if (!isAvro) {
            return ("{\"schema\":" + schemas.get(schema) + ",\"payload\":" + data + "}")
                    .getBytes(StandardCharsets.UTF_8);
        }
        return framed(
                Objects.requireNonNull(ids.get(schema)), Base64.getDecoder().decode(data));
    }

    static byte[] framed(int schemaId, byte[] data) {
        return ByteBuffer.allocate(5 + data.length)
                .put((byte) 0)
                .putInt(schemaId)
                .put(data)
                .array();
    }
}
