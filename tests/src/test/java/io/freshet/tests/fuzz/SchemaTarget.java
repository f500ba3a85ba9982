// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import io.freshet.common.ErrorKind;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.registry.avro.AvroFormat;
import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.format.SchemaFormat;
import io.freshet.schemas.registry.json.JsonSchemaFormat;
import io.freshet.schemas.registry.protobuf.ProtobufFormat;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** The registry's parsers and compatibility checks. An input has a format, two schemas, and optionally a schema that they reference. */
final class SchemaTarget implements FuzzTarget {
    /** Binary in the input, because mutations of Base64 are rarely useful. */
    private static final String DESCRIPTOR = "descriptor";

    private static final Map<String, SchemaFormat> FORMATS = Map.of(
            "avro",
            new AvroFormat(),
            "jsonschema",
            new JsonSchemaFormat(),
            "protobuf",
            new ProtobufFormat(),
            DESCRIPTOR,
            new ProtobufFormat());

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (String format : List.of("avro", "jsonschema", "protobuf")) {
            List<String> schemas = Samples.of(format);
            for (int i = 0; i < schemas.size(); i++) {
                seeds.add(Samples.join(format, schemas.get(i), schemas.get(i)));
                seeds.add(Samples.join(format, schemas.get(i), schemas.get((i + 1) % schemas.size())));
            }
        }
        for (String schema : Samples.of("protobuf")) {
            byte[] descriptor = Base64.getDecoder()
                    .decode(new ProtobufFormat().parse(schema, List.of()).text("serialized"));
            seeds.add(Samples.join(DESCRIPTOR, descriptor, descriptor));
        }
        seeds.add(Samples.join("avro", "[\"R\"]", "\"R\"", Samples.of("avro").get(0)));
        seeds.add(Samples.join(
                "jsonschema",
                "{\"$ref\":\"r#/properties/a\"}",
                "{\"$ref\":\"r\"}",
                Samples.of("jsonschema").get(0)));
        seeds.add(Samples.join(
                "protobuf",
                "import \"r\"; message N { optional M m = 1; }",
                "import public \"r\";",
                Samples.of("protobuf").get(0)));
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) {
        List<byte[]> parts = Samples.split(input);
        String name = Samples.text(parts.get(0));
        SchemaFormat format = FORMATS.get(name);
        List<String> texts = parts.stream()
                .skip(1)
                .map(name.equals(DESCRIPTOR) ? Base64.getEncoder()::encodeToString : EdgeValues::text)
                .toList();
        return format != null
                && texts.size() >= 2
                && FuzzTarget.succeeds(() -> compare(format, texts), ErrorKind.INVALID);
    }

    private static void compare(SchemaFormat format, List<String> texts) {
        List<Reference> references = texts.size() > 2 ? List.of(new Reference("r", texts.get(2))) : List.of();
        ParsedSchema first = format.parse(texts.get(0), references);
        ParsedSchema second = format.parse(texts.get(1), references);
        first.problemsReading(second);
        second.problemsReading(first);
        String stored = first.text();
        if (!FuzzTarget.succeeds(() -> format.parse(stored, references), ErrorKind.INVALID)) {
            throw new AssertionError("The registry would store a text that it cannot parse: " + stored);
        }
        first.text("serialized");
        first.text("resolved");
        first.normalized().text();
    }
}
