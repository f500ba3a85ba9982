// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.avro;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.SchemaJson;
import io.freshet.schemas.formats.avro.AvroSchemas;
import io.freshet.schemas.registry.format.JsonTrees;
import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.format.SchemaFormat;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;

/**
 * Text and identity are the schema as Avro's library prints it, with docs, defaults and properties, and with referenced types by name.
 * Invalid defaults are accepted, because other registries hold many; the compatibility check does not rely on them.
 */
public final class AvroFormat implements SchemaFormat {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    @Override
    public ParsedSchema parse(String text, List<Reference> references) {
        return read(new RegisteredSchema("AVRO", text, List.copyOf(references)), true);
    }

    /** Accepts any characters in names. */
    public static ParsedSchema parseLeniently(String text, List<Reference> references) {
        return read(new RegisteredSchema("AVRO", text, List.copyOf(references)), false);
    }

    private static Parsed read(RegisteredSchema source, boolean isStrict) {
        SchemaJson.requireWithinLimits(source);
        AvroNames names = new AvroNames();
        names.add(tree(source.text()));
        String misspelling = names.misspelling();
        if (isStrict && misspelling != null) {
            throw SchemaErrors.because(misspelling);
        }
        source.references().forEach(reference -> names.add(tree(reference.text())));
        Schema schema = AvroSchemas.parse(source);
        RegisteredSchema printed =
                new RegisteredSchema("AVRO", print(schema, AvroSchemas.referencedTypes(source)), source.references());
        // Printing moves each definition to its first use, which can nest it more deeply.
        SchemaJson.requireWithinLimits(printed);
        return new Parsed(schema, printed.text(), source.references());
    }

    @SuppressWarnings("deprecation") // SchemaFormatter cannot omit referenced types
    private static String print(Schema schema, List<Schema> referenced) {
        try {
            return schema.toString(referenced, false);
        } catch (AvroRuntimeException | StackOverflowError e) {
            throw SchemaErrors.because("The schema is nested too deeply");
        }
    }

    private static JsonNode tree(String text) {
        try {
            JsonNode tree = JSON.readTree(text);
            if (tree.isMissingNode()) {
                throw SchemaErrors.because("The schema is empty");
            }
            return tree;
        } catch (JsonProcessingException e) {
            throw SchemaJson.notJson(e);
        }
    }

    private record Parsed(Schema schema, String text, List<Reference> references) implements ParsedSchema {
        @Override
        public String identity() {
            return text;
        }

        /** Avro prints its own attributes in a fixed order, and other properties in the order of the source. */
        @Override
        public ParsedSchema normalized() {
            return parseLeniently(JsonTrees.sorted(tree(text)).toString(), references);
        }

        @Override
        public String text(String format) {
            return format.equals("resolved") ? print(schema, List.of()) : text;
        }

        @Override
        public List<String> problemsReading(ParsedSchema writer) {
            return AvroCompatibility.problems(schema, ((Parsed) writer).schema);
        }
    }
}
