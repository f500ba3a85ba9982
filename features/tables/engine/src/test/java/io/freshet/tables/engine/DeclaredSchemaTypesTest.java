// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.Warehouse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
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
        try (TestRegistry registry = new TestRegistry();
                Warehouse warehouse = Warehouse.create(directory)) {
            int id = registry.register("orders-value", schemaType, schema);
            PublishedTopic orders = new PublishedTopic("string", format);
            orders.settings.put("table.schema.registry", registry.url());
            orders.settings.put("table.column.types", TYPES);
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
}
