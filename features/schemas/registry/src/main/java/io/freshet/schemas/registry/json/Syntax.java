// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.registry.format.JsonTrees;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/** Checks that each keyword that affects validation has a value of the right form. Annotations and unknown keywords may have any value. */
final class Syntax {
    /** Arithmetic with a number takes time in proportion to its exponent. */
    private static final int MAX_EXPONENT = 1_000;

    private final Set<JsonNode> checked = Collections.newSetFromMap(new IdentityHashMap<>());

    static String child(String location, String name) {
        return JsonTrees.abbreviate(location + "/" + name.replace("~", "~0").replace("/", "~1"));
    }

    /** Includes the subschemas, but does not follow references. Fails with INVALID. */
    void requireSchema(JsonNode schema, String location, Draft draft) {
        require(schema.isObject() || schema.isBoolean(), location, "a schema: an object or a boolean");
        if (checked.add(schema)) {
            for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
                if (draft.has(keyword.getKey())) {
                    requireKeyword(keyword.getKey(), keyword.getValue(), child(location, keyword.getKey()), draft);
                }
            }
        }
    }

    private void requireKeyword(String keyword, JsonNode value, String at, Draft draft) {
        switch (keyword) {
            case "type" ->
                require(
                        value.isArray()
                                ? !value.isEmpty() && value.valueStream().allMatch(Syntax::isType)
                                : isType(value),
                        at,
                        "null, boolean, integer, number, string, array or object as a string, or a list of them");
            case "$schema", "$id", "$ref", "$dynamicRef", "$recursiveRef", "pattern", "format" ->
                require(value.isTextual(), at, "a string");
            case "minimum", "maximum" -> require(value.isNumber(), at, "a number");
            case "exclusiveMinimum", "exclusiveMaximum" ->
                require(
                        value.isNumber() || (value.isBoolean() && (draft == Draft.V4 || draft == Draft.UNDECLARED)),
                        at,
                        "a number");
            case "multipleOf" ->
                require(value.isNumber() && value.decimalValue().signum() > 0, at, "a positive number");
            case "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties",
                    "minContains",
                    "maxContains" ->
                require(
                        Kind.of(value) == Kind.INTEGER && value.decimalValue().signum() >= 0,
                        at,
                        "an integer that is not negative");
            case "uniqueItems" -> require(value.isBoolean(), at, "a boolean");
            case "required" -> requireNames(value, at);
            case "enum" -> require(value.isArray(), at, "a list");
            case "not",
                    "if",
                    "then",
                    "else",
                    "contains",
                    "propertyNames",
                    "additionalProperties",
                    "additionalItems",
                    "unevaluatedProperties",
                    "unevaluatedItems" -> requireSchema(value, at, draft);
            case "allOf", "anyOf", "oneOf", "prefixItems" -> {
                require(value.isArray() && !value.isEmpty(), at, "a list of one or more schemas");
                requireSchemas(value, at, draft);
            }
            case "items" -> {
                if (value.isArray()) {
                    require(draft != Draft.V2020, at, "one schema in draft 2020-12; use prefixItems for a list");
                    requireSchemas(value, at, draft);
                } else {
                    requireSchema(value, at, draft);
                }
            }
            case "definitions", "$defs" -> {
                require(value.isObject(), at, "an object");
                // Other entries, such as comments, are checked only if a $ref points to them.
                for (Map.Entry<String, JsonNode> entry : value.properties()) {
                    if (entry.getValue().isObject()) {
                        requireSchema(entry.getValue(), child(at, entry.getKey()), draft);
                    }
                }
            }
            case "properties", "patternProperties", "dependencies", "dependentSchemas", "dependentRequired" -> {
                require(value.isObject(), at, "an object");
                for (Map.Entry<String, JsonNode> entry : value.properties()) {
                    if (keyword.equals("dependentRequired")
                            || (keyword.equals("dependencies")
                                    && entry.getValue().isArray())) {
                        requireNames(entry.getValue(), child(at, entry.getKey()));
                    } else {
                        requireSchema(entry.getValue(), child(at, entry.getKey()), draft);
                    }
                }
            }
            default -> {}
        }
    }

    /** Fails with INVALID if the tree contains a number that is too large or too small to compute with. */
    static void requireModerateNumbers(JsonNode tree) {
        if (tree.isNumber() && Math.abs((long) tree.decimalValue().scale()) > MAX_EXPONENT) {
            throw SchemaErrors.because("The schema contains the number " + JsonTrees.abbreviate(tree)
                    + ", whose exponent exceeds " + MAX_EXPONENT);
        }
        for (JsonNode part : tree) {
            requireModerateNumbers(part);
        }
    }

    private void requireSchemas(JsonNode list, String at, Draft draft) {
        for (int i = 0; i < list.size(); i++) {
            requireSchema(list.get(i), child(at, Integer.toString(i)), draft);
        }
    }

    private static void requireNames(JsonNode value, String at) {
        require(value.isArray() && value.valueStream().allMatch(JsonNode::isTextual), at, "a list of property names");
    }

    private static boolean isType(JsonNode value) {
        return value.isTextual() && !Kind.named(value.asText()).isEmpty();
    }

    private static void require(boolean condition, String location, String expected) {
        if (!condition) {
            throw SchemaErrors.because("The value at " + location + " must be " + expected);
        }
    }
}
