// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedOutputStream;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.batch.Round;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.SchemaIds;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values whose schemas a registry has. */
class SchemasTest {
    @TempDir
    Path directory;

    private TestRegistry registry;

    @BeforeEach
    void open() throws IOException {
        registry = new TestRegistry();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private PublishedTopic topic(String format) {
        PublishedTopic topic = new PublishedTopic("string", format);
        topic.settings.put("table.schema.registry", registry.url());
        return topic;
    }

    /** What Avro itself writes for {@code json}. */
    private static byte[] avro(String schemaText, String json) throws IOException {
        Schema schema = new Schema.Parser().parse(schemaText);
        Object value =
                new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, json));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(value, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }

    private static byte[] withId(int id, byte[] value) {
        return ByteBuffer.allocate(5 + value.length)
                .put((byte) 0)
                .putInt(id)
                .put(value)
                .array();
    }

    private static String record(String... fields) {
        return "{\"type\": \"record\", \"name\": \"Order\", \"fields\": [" + String.join(", ", fields) + "]}";
    }

    private static String field(String name, String type) {
        return "{\"name\": \"" + name + "\", \"type\": " + type + "}";
    }

    private static String logical(String type, String meaning) {
        return "{\"type\": \"" + type + "\", \"logicalType\": \"" + meaning + "\", \"precision\": 6, \"scale\": 2}";
    }

    @Test
    void avroTypesBecomeColumnsOfTheirMeaning() throws IOException {
        String schema = record(
                field("id", "\"int\""),
                field("name", "[\"null\", \"string\"]"),
                field("day", logical("int", "date")),
                field("at", logical("long", "timestamp-millis")),
                field("uid", logical("string", "uuid")),
                field("price", logical("bytes", "decimal")),
                field("kind", "{\"type\": \"enum\", \"name\": \"Kind\", \"symbols\": [\"A\", \"B\"]}"),
                field("tags", "{\"type\": \"array\", \"items\": \"string\"}"),
                field("sizes", "{\"type\": \"map\", \"values\": \"double\"}"),
                field("any", "[\"null\", \"long\", \"string\"]"),
                field(
                        "who",
                        "{\"type\": \"record\", \"name\": \"Who\", \"fields\": [" + field("ok", "\"boolean\"") + "]}"));
        int id = registry.register("orders-value", "AVRO", schema);
        PublishedTopic orders = topic("avro");
        String uid = "8ebe2dd6-3a2f-4f01-9d0a-3f0c2c7c9a10";
        orders.topic.add(0, null, withId(id, avro(schema, """
                {"id": 7, "name": {"string": "Zoë 🦊"}, "day": 1, "at": 1500, "uid": "%s", "price": "\\u0004\\u00d2",
                 "kind": "B", "tags": ["x", "y"], "sizes": {"w": 1.5}, "any": {"string": "s"}, "who": {"ok": true}}
                """.formatted(uid))));
        orders.topic.add(0, null, withId(id, new byte[] {2}));
        orders.topic.add(0, null, withId(99, new byte[] {2}));
        orders.topic.add(0, null, new byte[] {1, 2});
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse))
                    .containsExactly("0/0 [id=7, name=Zoë 🦊, day=1970-01-02, at=1970-01-01T00:00:01.500Z, uid=" + uid
                            + ", price=12.34, kind=B, tags=[x, y], sizes={w=1.5}, any=[string=s], who=[ok=true]]");
            assertThat(orders.type(warehouse, "price")).isEqualTo("decimal(6, 2)");
            assertThat(orders.letters(warehouse))
                    .satisfiesExactly(
                            letter -> assertThat(letter).contains("The data does not match its schema"),
                            letter -> assertThat(letter).contains("no schema with ID 99"),
                            letter -> assertThat(letter).contains("does not start with a schema ID"));
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void aColumnIsRenamedByAliasAndOldRecordsStillFindIt() throws IOException {
        String old = record(field("id", "\"int\""), field("customer", "\"string\""));
        String renamed = record(
                field("id", "\"long\""), "{\"name\": \"buyer\", \"type\": \"string\", \"aliases\": [\"customer\"]}");
        int first = registry.register("orders-value", "AVRO", old);
        PublishedTopic orders = topic("avro");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.topic.add(0, null, withId(first, avro(old, "{\"id\": 1, \"customer\": \"a\"}")));
            orders.publish(warehouse);
            int second = registry.register("orders-value", "AVRO", renamed);
            orders.topic.add(0, null, withId(second, avro(renamed, "{\"id\": 5000000000, \"buyer\": \"b\"}")));
            orders.topic.add(0, null, withId(first, avro(old, "{\"id\": 3, \"customer\": \"c\"}")));
            orders.publish(warehouse);
            orders.topic.add(0, null, withId(first, avro(old, "{\"id\": 4, \"customer\": \"d\"}")));
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse))
                    .containsExactly(
                            "0/0 [id=1, buyer=a]",
                            "0/1 [id=5000000000, buyer=b]",
                            "0/2 [id=3, buyer=c]",
                            "0/3 [id=4, buyer=d]");
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void aRegistryThatIsAwayIsWaitedFor() throws IOException {
        String schema = record(field("id", "\"int\""));
        int id = registry.register("orders-value", "AVRO", schema);
        PublishedTopic orders = topic("avro");
        orders.topic.add(0, null, withId(id, avro(schema, "{\"id\": 1}")));
        registry.fail(2);
        try (Warehouse warehouse = Warehouse.create(directory)) {
            assertThat(orders.publish(warehouse))
                    .containsExactly(
                            new CommitReport(1, 1, 0, 0, 0, new SchemaIds(List.of(), List.of(Integer.toString(id)))));
            assertThat(registry.failuresLeft()).isZero();
        }
    }

    @Test
    void valuesWithoutAnIdAreDecodedWithTheVersionThatFits() throws IOException {
        String first = record(field("id", "\"int\""));
        String second = record(field("id", "\"int\""), field("who", "\"Person\""));
        registry.register("people", "AVRO", "{\"type\": \"enum\", \"name\": \"Person\", \"symbols\": [\"A\", \"B\"]}");
        registry.register("orders", "AVRO", first);
        PublishedTopic orders = topic("avro");
        orders.settings.put("table.schema.subject", "orders");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.topic.add(0, null, new byte[] {2});
            orders.publish(warehouse);
            registry.register("orders", "AVRO", second);
            registry.refer("orders", "Person", "people");
            orders.topic.add(0, null, new byte[] {4, 2});
            orders.topic.add(0, null, new byte[] {6});
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse)).containsExactly("0/0 [id=1]", "0/1 [id=2, who=B]", "0/2 [id=3]");
        }
    }

    @Test
    void aValueOfAnOlderProtobufVersionDoesNotRenameAColumnBack() throws IOException {
        registry.register("orders", "PROTOBUF", "syntax = \"proto3\"; message M { int32 a = 1; int32 gone = 2; }");
        registry.register("orders", "PROTOBUF", "syntax = \"proto3\"; message M { int32 b = 1; }");
        PublishedTopic orders = topic("protobuf");
        orders.settings.put("table.schema.subject", "orders");
        orders.topic.add(0, null, new byte[] {8, 1});
        orders.topic.add(0, null, new byte[] {8, 2, 16, 3});
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse)).containsExactly("0/0 [b=1]", "0/1 [b=2, gone=3]");
        }
    }

    @Test
    void aValueWithoutAnIdThatVersionsDecodeDifferentlyIsADeadLetter() throws IOException {
        registry.register("orders", "AVRO", record(field("a", "\"int\""), field("b", "\"int\"")));
        registry.register("orders", "AVRO", record(field("b", "\"int\""), field("a", "\"int\"")));
        PublishedTopic orders = topic("avro");
        orders.settings.put("table.schema.subject", "orders");
        orders.topic.add(0, null, new byte[] {2, 4});
        orders.topic.add(0, null, new byte[] {6, 6});
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse)).containsExactly("0/1 [b=3, a=3]");
            assertThat(orders.letters(warehouse))
                    .singleElement()
                    .asString()
                    .contains("versions 1 and 2 of subject orders decode its field b differently", "new subject");
        }
    }

    @Test
    void aRoundIsNotCommittedIfANewVersionMayHaveWrittenItsValues() {
        registry.register("orders", "AVRO", record(field("a", "\"int\""), field("b", "\"int\"")));
        PublishedTopic orders = topic("avro");
        orders.settings.put("table.schema.subject", "orders");
        RowSettings settings = RowSettings.of(orders.settings);
        try (Warehouse warehouse = Warehouse.create(directory)) {
            Table table = orders.table(warehouse);
            DeadLetters letters = new DeadLetters(Tables.letters(warehouse, PublishedTopic.NAME));
            Round round = new Round(table, settings, Decoders.of(table, settings, () -> true), letters, "id", Map.of());
            round.add(Collections.nCopies(10, new ConsumerRecord<>("orders", 0, 0, null, new byte[] {2, 4})));
            registry.register("orders", "AVRO", record(field("b", "\"int\""), field("a", "\"int\"")));

            assertThatThrownBy(round::finish).hasMessageContaining("got a new version");
            round.discard();
        }
    }

    @Test
    void aSchemaOfJsonSpecifiesWhatTextMeans() throws IOException {
        int id = registry.register("orders-value", "JSON", """
                {"type": "object", "properties": {
                  "id": {"type": "integer"},
                  "price": {"type": "number"},
                  "at": {"type": "string", "format": "date-time"},
                  "who": {"oneOf": [{"type": "null"}, {"$ref": "#/definitions/Who"}]}},
                 "definitions": {"Who": {"type": "object", "properties": {"name": {"type": ["string", "null"]}}}}}
                """);
        PublishedTopic orders = topic("jsonschema");
        String json =
                "{\"id\": 1, \"price\": 5, \"at\": \"2026-01-02T03:04:05+01:00\", \"who\": {\"name\": \"Z\"}, \"more\": 1}";
        orders.topic.add(0, null, withId(id, json.getBytes(StandardCharsets.UTF_8)));
        orders.topic.add(0, null, withId(id, "{\"id\": \"one\"}".getBytes(StandardCharsets.UTF_8)));
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse))
                    .containsExactly("0/0 [id=1, price=5.0, at=2026-01-02T02:04:05Z, who=[name=Z], more=1]");
            assertThat(orders.letters(warehouse)).singleElement().asString().contains("The field id has type string");
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    private static byte[] protobuf(ThrowingWriter fields) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        fields.write(output);
        output.flush();
        return bytes.toByteArray();
    }

    private interface ThrowingWriter {
        void write(CodedOutputStream output) throws IOException;
    }

    @Test
    void fieldsOfProtobufAreKnownByTheirNumbers() throws IOException {
        int first = registry.register("orders-value", "PROTOBUF", """
                syntax = "proto3";
                package shop;
                import "google/protobuf/timestamp.proto";
                message Other { int32 x = 1; }
                message Order {
                  enum Kind { NONE = 0; BIG = 1; }
                  message Who { string name = 1; }
                  int64 id = 1;
                  string customer = 2;
                  optional int32 count = 3;
                  Kind kind = 4;
                  repeated Who who = 5;
                  map<string, int32> sizes = 6;
                  google.protobuf.Timestamp at = 7;
                  oneof pay { string card = 8; uint64 cash = 9; }
                }
                """);
        int second = registry.register("orders-value", "PROTOBUF", """
                syntax = "proto3";
                message Order { int64 id = 1; string buyer = 2; string customer = 10; }
                """);
        PublishedTopic orders = topic("protobuf");
        byte[] who = protobuf(output -> output.writeString(1, "Zoë"));
        byte[] size = protobuf(output -> {
            output.writeString(1, "w");
            output.writeInt32(2, 3);
        });
        byte[] old = protobuf(output -> {
            output.writeRawBytes(new byte[] {2, 2}); // one number, 1: the second message
            output.writeInt64(1, 7);
            output.writeString(2, "a");
            output.writeEnum(4, 1);
            output.writeByteArray(5, who);
            output.writeByteArray(6, size);
            output.writeByteArray(7, protobuf(time -> time.writeInt64(1, 1)));
            output.writeUInt64(9, -1);
        });
        byte[] renamed = protobuf(output -> {
            output.writeRawBytes(new byte[] {0});
            output.writeString(2, "b");
            output.writeString(10, "c");
        });
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.topic.add(0, null, withId(first, old));
            orders.publish(warehouse);
            orders.topic.add(0, null, withId(second, renamed));
            orders.topic.add(0, null, withId(first, old));
            orders.publish(warehouse);
            String rest =
                    ", kind=BIG, who=[Record(Zoë)], sizes={w=3}, at=1970-01-01T00:00:01Z, cash=18446744073709551615"
                            + ", _type=shop.Order]";
            assertThat(orders.letters(warehouse)).isEmpty();
            assertThat(orders.rows(warehouse))
                    .containsExactly(
                            "0/0 [id=7, buyer=a" + rest,
                            "0/1 [id=0, buyer=b, _type=Order, customer=c]",
                            "0/2 [id=7, buyer=a" + rest);
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }
}
