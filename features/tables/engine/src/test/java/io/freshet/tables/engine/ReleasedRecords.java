// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import com.google.protobuf.CodedOutputStream;
import io.freshet.schemas.formats.client.TestRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.util.ByteBuffers;
import org.jspecify.annotations.Nullable;

/**
 * Records with the types that the two type mappings treat differently. {@code released-columns.txt} is the output of {@link #describe}
 * for the tables that release 0.2.0 wrote from them, so the records must not change.
 */
final class ReleasedRecords {
    private static final String JSON_ROW = """
            {"type":"struct","optional":true,"field":"after","fields":[{"type":"int32","field":"id"},
            {"type":"int32","name":"io.debezium.time.Date","field":"born"},
            {"type":"int64","name":"io.debezium.time.MicroTime","field":"opens"},
            {"type":"int64","name":"io.debezium.time.Timestamp","field":"at"},
            {"type":"string","name":"io.debezium.time.ZonedTimestamp","field":"seen"},
            {"type":"string","name":"io.debezium.data.Uuid","field":"uid"},
            {"type":"bytes","field":"photo"},{"type":"double","field":"weight"},
            {"type":"array","items":{"type":"int32","name":"io.debezium.time.Date"},"field":"days"},
            {"type":"bytes","name":"org.apache.kafka.connect.data.Decimal","field":"price","parameters":{"scale":"2"}}]}""";

    private static final String AVRO = """
            {"type":"record","name":"Envelope","fields":[{"name":"op","type":"string"},{"name":"after","type":
            {"type":"record","name":"Value","fields":[{"name":"id","type":"int"},
            {"name":"born","type":{"type":"int","connect.name":"io.debezium.time.Date"}},
            {"name":"at","type":{"type":"long","connect.name":"io.debezium.time.MicroTimestamp"}},
            {"name":"seen","type":{"type":"string","connect.name":"io.debezium.time.ZonedTimestamp"}},
            {"name":"opens","type":{"type":"int","logicalType":"time-millis"}},
            {"name":"nanos","type":{"type":"long","logicalType":"timestamp-nanos"}},
            {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}},
            {"name":"either","type":["null","int","string"]},
            {"name":"stops","type":{"type":"array","items":{"type":"record","name":"Stop","fields":[
              {"name":"day","type":{"type":"int","connect.name":"org.apache.kafka.connect.data.Date"}}]}}},
            {"name":"ratio","type":{"type":"record","name":"VariableScaleDecimal","namespace":"io.debezium.data",
              "connect.name":"io.debezium.data.VariableScaleDecimal",
              "fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}}]}}]}""";

    private static final String PROTOBUF = """
            syntax = "proto3";
            import "google/protobuf/timestamp.proto";
            import "google/protobuf/duration.proto";
            import "google/protobuf/wrappers.proto";
            message Order {
              enum Kind { A = 0; B = 1; }
              message Who { string name = 1; }
              int32 id = 1;
              uint64 big = 2;
              Kind kind = 3;
              Who who = 4;
              google.protobuf.Timestamp at = 5;
              google.protobuf.Duration took = 6;
              google.protobuf.Int32Value count = 7;
              map<string, int32> sizes = 8;
              oneof paid { string card = 9; uint32 cash = 10; }
            }""";

    private static final String JSON_SCHEMA = """
            {"type":"object","properties":{"id":{"type":"integer"},"price":{"type":"number"},
            "at":{"type":"string","format":"date-time"},"day":{"type":"string","format":"date"},
            "opens":{"type":"string","format":"time"},"uid":{"type":"string","format":"uuid"},
            "born":{"type":"integer","title":"io.debezium.time.Date","connect.type":"int32"}}}""";

    private static final String UID = "123e4567-e89b-12d3-a456-426614174000";

    final PublishedTopic topic;
    private final String format;
    private final int schemaId;

    /** @param format json, avro, protobuf or jsonschema; the first two are Debezium's events */
    ReleasedRecords(String format, TestRegistry registry) {
        this.format = format;
        topic = new PublishedTopic("string", format);
        topic.settings.put("table.schema.registry", registry.url());
        if (format.equals("json") || format.equals("avro")) {
            topic.settings.put("table.envelope", "debezium");
        }
        if (format.equals("json")) {
            topic.settings.putAll(Map.of("table.mode", "upsert", "table.key.columns", "id"));
        }
        schemaId = switch (format) {
            case "avro" -> registry.register("orders-value", "AVRO", AVRO);
            case "protobuf" -> registry.register("orders-value", "PROTOBUF", PROTOBUF);
            case "jsonschema" -> registry.register("orders-value", "JSON", JSON_SCHEMA);
            default -> 0;
        };
    }

    void add(int id) throws IOException {
        if (format.equals("json")) {
            topic.topic.add(0, "k", """
                    {"schema":{"type":"struct","fields":[%s,{"type":"string","field":"op"}]},"payload":{"op":"c","after":
                    {"id":%d,"born":20000,"opens":3600000001,"at":1767348000123,"seen":"2026-01-02T10:00:00Z","uid":"%s",
                    "photo":"AQI=","weight":1.5,"days":[1,2],"price":"B88="}}}""".formatted(JSON_ROW, id, UID));
            return;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(ByteBuffer.allocate(5).put((byte) 0).putInt(schemaId).array());
        switch (format) {
            case "avro" -> avro(id, bytes);
            case "protobuf" -> protobuf(id, bytes);
            default -> bytes.write("""
                    {"id":%d,"price":19.99,"at":"2026-01-02T10:00:00Z","day":"2026-01-02","opens":"09:30:00","uid":"%s",
                    "born":20000}""".formatted(id, UID).getBytes(java.nio.charset.StandardCharsets.UTF_8));
        }
        topic.topic.add(0, new byte[] {'k'}, bytes.toByteArray());
    }

    private static void avro(int id, ByteArrayOutputStream bytes) throws IOException {
        Schema schema = new Schema.Parser().parse(AVRO);
        String json = """
                {"op":"c","after":{"id":%d,"born":20000,"at":1767348000000001,"seen":"2026-01-02T10:00:00Z","opens":3600001,
                "nanos":1767348000000001000,"price":"\\u0007\\u00cf","either":{"int":5},"stops":[{"day":3}],
                "ratio":{"scale":1,"value":"\\u000f"}}}""".formatted(id);
        Object value =
                new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, json));
        BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(value, encoder);
        encoder.flush();
    }

    private static void protobuf(int id, ByteArrayOutputStream bytes) throws IOException {
        bytes.write(0); // the first message of the file
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        output.writeInt32(1, id);
        output.writeUInt64(2, -1);
        output.writeEnum(3, 1);
        output.writeByteArray(4, new byte[] {0x0a, 1, 'Z'});
        output.writeByteArray(5, new byte[] {0x08, 1});
        output.writeByteArray(6, new byte[] {0x08, 2});
        output.writeByteArray(7, new byte[] {0x08, 3});
        output.writeByteArray(8, new byte[] {0x0a, 1, 'S', 0x10, 4});
        output.writeUInt32(10, -1);
        output.flush();
    }

    /** A line for each column of a primitive type, with its type, and a line for each top-level value of each row. */
    List<String> describe(Table table) throws IOException {
        table.refresh();
        List<String> lines = new ArrayList<>();
        TypeUtil.indexByName(table.schema().asStruct()).forEach((name, id) -> {
            Type type = table.schema().findType(id);
            if (type.isPrimitiveType()
                    && !name.startsWith("_kafka")
                    && name.equals(table.schema().findColumnName(id))) {
                lines.add(format + " column " + name + " " + type);
            }
        });
        try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
            for (Record row : rows) {
                fields(row)
                        .forEach((name, value) ->
                                lines.add(format + " row " + row.getField("id") + " " + name + " " + value));
            }
        }
        return lines.stream().sorted().toList();
    }

    private static Map<String, String> fields(Record row) {
        Map<String, String> fields = new TreeMap<>();
        row.struct().fields().stream()
                .filter(field -> !field.name().equals("_kafka") && row.getField(field.name()) != null)
                .forEach(field -> fields.put(field.name(), text(row.getField(field.name()))));
        return fields;
    }

    private static String text(@Nullable Object value) {
        if (value instanceof Record struct) {
            return fields(struct).toString();
        }
        if (value instanceof List<?> list) {
            return list.stream().map(ReleasedRecords::text).collect(Collectors.joining(", ", "[", "]"));
        }
        return value instanceof ByteBuffer bytes
                ? HexFormat.of().formatHex(ByteBuffers.toByteArray(bytes))
                : String.valueOf(value);
    }
}
