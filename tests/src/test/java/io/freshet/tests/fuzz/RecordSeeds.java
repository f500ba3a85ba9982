// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import io.freshet.schemas.formats.protobuf.ProtobufDefinition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;

/** The seeds of {@link RecordTarget}. */
final class RecordSeeds {
    private RecordSeeds() {}

    static List<byte[]> all() {
        List<byte[]> seeds = new ArrayList<>();
        List<String> json = Samples.of("json");
        for (String options : List.of("", "V1")) {
            Samples.of("avro").forEach(schema -> seeds.add(twice("avro", options, schema, avro(schema))));
            Samples.of("protobuf").forEach(schema -> seeds.add(twice("protobuf", options, schema, protobuf(schema))));
            Samples.of("jsonschema").forEach(schema -> seeds.add(twice("jsonschema", options, schema, json.get(0))));
        }
        for (String options : List.of("", " upsert")) {
            seeds.add(Samples.join("json", options, "", json.get(0), "", json.get(1)));
            seeds.add(twice("json", "unwrapped" + options, "", "{\"a\":1,\"__deleted\":\"false\",\"__op\":\"c\"}"));
            for (String envelope : List.of("connect", "debezium")) {
                Samples.of(envelope).forEach(value -> seeds.add(twice("json", envelope + options, "", value)));
            }
        }
        return seeds;
    }

    /** A mutation of one copy is a schema change. */
    private static byte[] twice(String format, String options, String schema, Object value) {
        return Samples.join(format, options, schema, value, schema, value);
    }

    private static byte[] avro(String text) {
        Schema schema = new Schema.Parser().setValidateDefaults(false).parse(text);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            new GenericDatumWriter<>(schema)
                    .write(
                            new RandomData(schema, 1, 1L).iterator().next(),
                            EncoderFactory.get().directBinaryEncoder(bytes, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** The message index 0, and the message. */
    private static byte[] protobuf(String text) {
        Descriptor type = ProtobufDefinition.parse(text, List.of())
                .indexedFile()
                .getMessageTypes()
                .get(0);
        return ByteString.copyFrom(new byte[1])
                .concat(message(type, 3).toByteString())
                .toByteArray();
    }

    private static DynamicMessage message(Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : depth == 0 ? List.<FieldDescriptor>of() : type.getFields()) {
            Object value = switch (field.getJavaType()) {
                case INT -> 2;
                case LONG -> 1L << 30;
                case FLOAT -> 1.5f;
                case DOUBLE -> 1.5;
                case BOOLEAN -> true;
                case STRING -> "text";
                case BYTE_STRING -> ByteString.copyFromUtf8("b");
                case ENUM -> field.getEnumType().getValues().get(0);
                case MESSAGE -> message(field.getMessageType(), depth - 1);
            };
            message.setField(field, field.isRepeated() ? List.of(value) : value);
        }
        return message.buildPartial();
    }
}
