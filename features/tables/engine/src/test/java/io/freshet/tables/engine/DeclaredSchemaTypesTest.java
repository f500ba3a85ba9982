// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.VariantValues;
import io.freshet.tables.engine.formats.TypeMapping;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.variants.PhysicalType;
import org.apache.iceberg.variants.Variant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Declared types and substitute names also apply to the formats that have schemas. */
class DeclaredSchemaTypesTest {
    private static final String TYPES = "at:timestamptz(s), price:decimal(9,2), who:json, attrs:map<string,string>";
    private static final String ROW =
            "0/0 [at=1970-01-01T00:01Z, price=1.50, who={\"name\":\"Z\"}, attrs={name=Y}, _file_1=7]";

    @TempDir
    Path directory;

    private List<String> publish(String format, String schemaType, String schema, byte[] body) throws IOException {
        return publish(format, schemaType, schema, body, Map.of("table.column.types", TYPES));
    }

    private List<String> publishWhole(String format, String schemaType, String schema, byte[] body) throws IOException {
        Map<String, String> settings = Map.of("table.column.types", "*:variant", "table.format.version", "3");
        return publish(format, schemaType, schema.replace('\'', '"'), body, settings).stream()
                .map(row -> row.replace('"', '\''))
                .toList();
    }

    private List<String> publish(
            String format, String schemaType, String schema, byte[] body, Map<String, String> settings)
            throws IOException {
        try (TestRegistry registry = new TestRegistry();
                Warehouse warehouse = Warehouse.create(directory)) {
            int id = registry.register("orders-value", schemaType, schema);
            PublishedTopic orders = new PublishedTopic("string", format);
            orders.settings.put("table.schema.registry", registry.url());
            orders.settings.putAll(settings);
            orders.topic.add(
                    0,
                    null,
                    ByteBuffer.allocate(5 + body.length)
                            .put((byte) 0)
                            .putInt(id)
                            .put(body)
                            .array());
            orders.publish(warehouse);
            assertThat(orders.letters(warehouse)).isEmpty();
            assertThat(orders.check(warehouse).findings()).isEmpty();
            return orders.rows(warehouse);
        }
    }

    @Test
    void avro() throws IOException {
        String schema = """
                {"type": "record", "name": "Order", "fields": [
                  {"name": "at", "type": "long"}, {"name": "price", "type": "string"},
                  {"name": "who", "type": {"type": "record", "name": "P", "fields": [{"name": "name", "type": "string"}]}},
                  {"name": "attrs", "type": "P"}, {"name": "_file", "type": "int"}]}""";
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(body, null);
        encoder.writeLong(60);
        encoder.writeString("1.5");
        encoder.writeString("Z");
        encoder.writeString("Y");
        encoder.writeInt(7);
        assertThat(publish("avro", "AVRO", schema, body.toByteArray())).containsExactly(ROW);
    }

    @Test
    void protobuf() throws IOException {
        String schema = """
                syntax = "proto3";
                package shop.v1;
                message Order { int64 at = 1; double price = 2; P who = 3; P attrs = 4; int32 _file = 5; }
                message P { string name = 1; }""";
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(0); // the index of the first message
        CodedOutputStream message = CodedOutputStream.newInstance(body);
        message.writeInt64(1, 60);
        message.writeDouble(2, 1.5);
        message.writeBytes(3, ByteString.copyFrom(new byte[] {0x0a, 1, 'Z'}));
        message.writeBytes(4, ByteString.copyFrom(new byte[] {0x0a, 1, 'Y'}));
        message.writeInt32(5, 7);
        message.flush();
        assertThat(publish("protobuf", "PROTOBUF", schema, body.toByteArray())).containsExactly(ROW);
    }

    @Test
    void aVariantKeepsTheTypesOfAvro() throws IOException {
        String schema = """
                {'type': 'record', 'name': 'Order', 'fields': [
                  {'name': 'at', 'type': {'type': 'long', 'logicalType': 'timestamp-nanos'}},
                  {'name': 'day', 'type': {'type': 'int', 'logicalType': 'date'}},
                  {'name': 'either', 'type': ['null', 'string', 'long']},
                  {'name': 'next', 'type': ['null', {'type': 'record', 'name': 'Node', 'fields': [
                    {'name': 'node', 'type': ['null', 'Node']}]}, 'int']},
                  {'name': 'price', 'type': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 12, 'scale': 12}}]}""";
        try (SchemaTopic topic = new SchemaTopic(directory, "raw", "avro", TypeMapping.V2)) {
            topic.published.settings.putAll(Map.of("table.column.types", "*:variant", "table.format.version", "3"));
            topic.addAvro(
                    schema,
                    "{'at':1001,'day':1,'either':{'long':5},'next':{'Node':{'node':{'Node':{'node':null}}}},'price':'A'}");

            Record row = topic.publish().getFirst();

            Variant variant = (Variant) row.getField("value");
            assertThat(VariantValues.decode(variant))
                    .isEqualTo(Map.of(
                            "at", OffsetDateTime.parse("1970-01-01T00:00:00.000001Z"),
                            "day", LocalDate.of(1970, 1, 2),
                            "either", 5L,
                            "next", Map.of("Node", Map.of("node", Collections.singletonMap("node", null))),
                            "price", new BigDecimal("0.000000000065")));
            assertThat(variant.value().asObject().get("price").type()).isEqualTo(PhysicalType.DECIMAL8);
            assertThat(row.getField("_exact")).isEqualTo(Map.of("*.at", "1970-01-01T00:00:00.000001001Z"));
        }
    }

    @Test
    void aVariantHasTheFieldNamesOfProtobufAndTheStructureOfAStruct() throws IOException {
        String schema = """
                syntax = 'proto3';
                import 'google/protobuf/struct.proto';
                message Order { uint64 id = 1; google.protobuf.Struct extra = 2; map<int32, bool> flags = 3; }""";
        Struct extra = Struct.newBuilder()
                .putFields("a", Value.newBuilder().setNumberValue(1.5).build())
                .build();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(0);
        CodedOutputStream message = CodedOutputStream.newInstance(body);
        message.writeUInt64(1, -1);
        message.writeMessage(2, extra);
        message.writeBytes(3, ByteString.copyFrom(new byte[] {0x08, 7, 0x10, 1}));
        message.flush();

        assertThat(publishWhole("protobuf", "PROTOBUF", schema, body.toByteArray()))
                .containsExactly("0/0 [value={'extra':{'a':1.5},'flags':{'7':true},'id':18446744073709551615}]");
    }

    @Test
    void aVariantHasTheJsonOfUnionsAndRecursiveSchemas() throws IOException {
        String schema = """
                {'type': 'object', 'properties': {'id': {'type': ['integer', 'string', 'array']}, 'next': {'$ref': '#'}}}""";
        String value = "{'id':[1],'next':{'id':'a','next':{}},'open':2}";

        assertThat(publishWhole(
                        "jsonschema", "JSON", schema, value.replace('\'', '"').getBytes(StandardCharsets.UTF_8)))
                .containsExactly("0/0 [value=" + value + "]");
    }
}
