// SPDX-License-Identifier: Apache-2.0
package io.freshet.registry.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.registry.format.JsonTrees;
import io.freshet.schema.Invalid;
import org.apache.avro.NameValidator;

/** Checks names before the parser copies each namespace into the names of its types. */
final class AvroNames {
    private static final int MAX_LENGTH = 1_024;

    private AvroNames() {}

    /** Namespaces may contain any character: Avro's library long accepted them, and connectors derive them from topic names. */
    static void requireValid(JsonNode type) {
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

    private static void requireTypeName(JsonNode type) {
        String name = type.path("name").asText();
        requireShort("type name", name);
        requireShort("namespace", type.path("namespace").asText());
        requireName("type name", name.substring(name.lastIndexOf('.') + 1));
    }

    private static void requireName(String kind, String name) {
        requireShort(kind, name);
        if (!NameValidator.UTF_VALIDATOR.validate(name).isOK()) {
            throw Invalid.because("The " + kind + " '" + JsonTrees.abbreviate(name)
                    + "' is invalid: a name starts with a letter or '_', and contains only letters, digits and '_'");
        }
    }

    private static void requireShort(String kind, String name) {
        if (name.length() > MAX_LENGTH) {
            throw Invalid.because("The " + kind + " '" + JsonTrees.abbreviate(name) + "' has more than " + MAX_LENGTH
                    + " characters");
        }
    }
}
