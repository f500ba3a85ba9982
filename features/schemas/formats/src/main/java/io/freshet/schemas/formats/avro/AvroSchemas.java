// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.avro;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.SchemaJson;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaParseException;
import org.apache.avro.util.SchemaResolver;
import org.jspecify.annotations.Nullable;

/** Parses Avro schemas with their references. */
public final class AvroSchemas {
    /**
     * Named types times JSON tokens. Avro's parser resolves recursive types, and names that are used before their definition, in a second
     * pass that may visit the whole schema once for each type. So that pass runs only if it is needed.
     */
    private static final long MAX_WORK_TO_RESOLVE = 50_000_000;

    private AvroSchemas() {}

    /** Names and defaults are not validated, because registries store schemas without doing so. Fails with INVALID. */
    public static Schema parse(RegisteredSchema schema) {
        int tokens = SchemaJson.requireWithinLimits(schema);
        try {
            Schema.Parser parser = withReferences(schema);
            Schema parsed = parser.parseInternal(schema.text());
            String undefined = undefinedName(parsed);
            if (undefined == null) {
                return parsed;
            }
            if ((long) parser.getTypes().size() * tokens > MAX_WORK_TO_RESOLVE) {
                throw new SchemaParseException(
                        "The type " + undefined
                                + " is not defined before its use or is recursive, and the schema has too many types to resolve it");
            }
            return resolve(schema, undefined);
        } catch (RuntimeException e) {
            // The parser also reports invalid schemas with the JDK's exceptions.
            throw SchemaErrors.because("The schema cannot be parsed: " + e.getMessage());
        } catch (StackOverflowError e) {
            // It follows named types recursively, so the depth of the text is no bound.
            throw SchemaErrors.because("The schema is nested too deeply");
        }
    }

    private static Schema resolve(RegisteredSchema schema, String undefined) {
        try {
            return withReferences(schema).parse(schema.text());
        } catch (RuntimeException e) {
            // If the whole schema is an unknown name, Avro reports its own placeholder.
            throw String.valueOf(e.getMessage()).contains("UnresolvedSchema")
                    ? new SchemaParseException("Undefined schema: " + undefined)
                    : e;
        }
    }

    /** The named types that the references define. Call it only for a schema that {@link #parse} accepts. */
    public static List<Schema> referencedTypes(RegisteredSchema schema) {
        return List.copyOf(withReferences(schema).getTypes().values());
    }

    private static Schema.Parser withReferences(RegisteredSchema schema) {
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        schema.references().forEach(reference -> parser.parseInternal(reference.text()));
        return parser;
    }

    private static @Nullable String undefinedName(Schema root) {
        Set<Schema> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Schema> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            Schema schema = pending.pop();
            if (SchemaResolver.isUnresolvedSchema(schema)) {
                return SchemaResolver.getUnresolvedSchemaName(schema);
            }
            if (seen.add(schema)) {
                pending.addAll(parts(schema));
            }
        }
        return null;
    }

    private static List<Schema> parts(Schema schema) {
        return switch (schema.getType()) {
            case RECORD -> schema.getFields().stream().map(Schema.Field::schema).toList();
            case UNION -> schema.getTypes();
            case ARRAY -> List.of(schema.getElementType());
            case MAP -> List.of(schema.getValueType());
            default -> List.of();
        };
    }
}
