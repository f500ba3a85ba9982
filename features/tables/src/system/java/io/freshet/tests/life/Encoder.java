// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Serializes the values of a shape. */
record Encoder(Format format, Shape shape, int schemaId) {
    /** Valid in no format except {@code raw}. */
    static byte[] invalid() {
        return new byte[] {'{', (byte) 0xff};
    }

    byte[] encode(JsonNode value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (format.hasSchema()) {
            bytes.write(ByteBuffer.allocate(5).put((byte) 0).putInt(schemaId).array());
        }
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        switch (format) {
            case json, jsonschema -> out.writeRawBytes(value.toString().getBytes(StandardCharsets.UTF_8));
            case string, raw -> out.writeRawBytes(value.asText().getBytes(StandardCharsets.UTF_8));
            case avro -> avro(Field.ROOT, value, out);
            case protobuf -> {
                out.writeSInt32NoTag(0); // selects the first message
                out.writeRawBytes(message(Field.ROOT, value));
            }
        }
        out.flush();
        return bytes.toByteArray();
    }

    /** Avro's integers and lengths are encoded like Protobuf's {@code sint64}. */
    private void avro(Field field, JsonNode value, CodedOutputStream out) throws IOException {
        switch (field.kind()) {
            case INT, LONG -> out.writeSInt64NoTag(value.asLong());
            case BOOLEAN -> out.writeBoolNoTag(value.asBoolean());
            case LIST -> {
                out.writeSInt64NoTag(value.size());
                for (JsonNode element : value) {
                    avro(field.element(), element, out);
                }
                out.writeSInt64NoTag(0);
            }
            case STRUCT -> {
                for (Field child : shape.childrenOf(field)) {
                    out.writeSInt64NoTag(value.has(child.name()) ? 1 : 0);
                    if (value.has(child.name())) {
                        avro(child, value.get(child.name()), out);
                    }
                }
            }
            default -> {
                byte[] text = value.asText().getBytes(StandardCharsets.UTF_8);
                out.writeSInt64NoTag(text.length);
                out.writeRawBytes(text);
            }
        }
    }

    private byte[] message(Field struct, JsonNode value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (Field child : shape.childrenOf(struct)) {
            if (value.has(child.name())) {
                protobuf(Schemas.number(struct, child), child, value.get(child.name()), out);
            }
        }
        out.flush();
        return bytes.toByteArray();
    }

    private void protobuf(int number, Field field, JsonNode value, CodedOutputStream out) throws IOException {
        switch (field.kind()) {
            case INT, LONG -> out.writeInt64(number, value.asLong());
            case BOOLEAN -> out.writeBool(number, value.asBoolean());
            case STRUCT -> out.writeByteArray(number, message(field, value));
            case LIST -> {
                for (JsonNode element : value) {
                    protobuf(number, field.element(), element, out);
                }
            }
            default -> out.writeString(number, value.asText());
        }
    }
}
