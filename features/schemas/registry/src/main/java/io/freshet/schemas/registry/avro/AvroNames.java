// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.registry.format.JsonTrees;
import org.apache.avro.NameValidator;
import org.jspecify.annotations.Nullable;

/** Checks names before the parser copies each namespace into the names of its types. */
final class AvroNames {
    private static final int MAX_LENGTH = 1_024;

    private static final long MAX_TOTAL_LENGTH = 16 << 20;

    /** Of types, their aliases and their uses. */
    private long count;

    private int longestQualifier;

    private @Nullable String misspelling;

    /** The first name so far that the specification does not allow. Data can be decoded regardless. */
    @Nullable
    String misspelling() {
        return misspelling;
    }

    /** Call it for a schema and for each of its references, which share a limit. */
    void add(JsonNode schema) {
        requireValid(schema);
        if (count * longestQualifier > MAX_TOTAL_LENGTH) {
            throw SchemaErrors.because("The schema has too many types and aliases for a namespace of "
                    + longestQualifier + " characters; shorten the namespace");
        }
    }

    /** Namespaces may contain any character: Avro's library long accepted them, and connectors derive them from topic names. */
    private void requireValid(JsonNode type) {
        count++;
        if (type.isArray()) {
            for (JsonNode branch : type) {
                requireValid(branch);
            }
            return;
        }
        switch (type.path("type").asText()) {
            case "array" -> requireValid(type.path("items"));
            case "map" -> requireValid(type.path("values"));
            case "record", "error" -> {
                requireTypeName(type);
                for (JsonNode field : type.path("fields")) {
                    requireName("field name", field.path("name").asText());
                    requireValid(field.path("type"));
                }
            }
            case "enum" -> {
                requireTypeName(type);
                type.path("symbols").forEach(symbol -> requireName("enum symbol", symbol.asText()));
            }
            case "fixed" -> requireTypeName(type);
            default -> {}
        }
    }

    private void requireTypeName(JsonNode type) {
        String name = type.path("name").asText();
        requireShort("type name", name);
        requireShort("namespace", type.path("namespace").asText());
        requireName("type name", name.substring(name.lastIndexOf('.') + 1));
        count += type.path("aliases").size();
        int qualifier =
                Math.max(name.lastIndexOf('.'), type.path("namespace").asText().length());
        longestQualifier = Math.max(longestQualifier, qualifier);
    }

    private void requireName(String kind, String name) {
        requireShort(kind, name);
        if (misspelling == null && !NameValidator.UTF_VALIDATOR.validate(name).isOK()) {
            misspelling = "The " + kind + " '" + JsonTrees.abbreviate(name)
                    + "' is invalid: a name starts with a letter or '_', and contains only letters, digits and '_'";
        }
    }

    private static void requireShort(String kind, String name) {
        if (name.length() > MAX_LENGTH) {
            throw SchemaErrors.because("The " + kind + " '" + JsonTrees.abbreviate(name) + "' has more than "
                    + MAX_LENGTH + " characters");
        }
    }
}
