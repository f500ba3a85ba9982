// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.json.JsonSchemas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.types.Type;

/**
 * The columns of a JSON Schema under {@link TypeMapping#V1}. It must not learn further keywords: existing tables have inferred the
 * types that it leaves open, and a declared type could contradict them.
 */
final class JsonSchemaColumnsV1 {
    private final JsonSchemas schemas;
    private final SchemaBudget budget = new SchemaBudget();
    private final Set<JsonNode> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

    JsonSchemaColumnsV1(JsonSchemas schemas) {
        this.schemas = schemas;
    }

    JsonSchemaColumn root() {
        return column(schemas.root());
    }

    private JsonSchemaColumn column(JsonNode schema) {
        budget.count(enclosing.size());
        if (!enclosing.add(schema)) {
            return JsonSchemaColumn.JSON_TEXT;
        }
        JsonSchemaColumn column = expand(schema);
        enclosing.remove(schema);
        return column;
    }

    private JsonSchemaColumn expand(JsonNode schema) {
        if (schema.path("$ref").isTextual()) {
            return referenced(schema, schema.get("$ref").asText());
        }
        for (String keyword : List.of("oneOf", "anyOf", "allOf")) {
            if (schema.path(keyword).isArray() && !schema.has("properties")) {
                return common(schema.get(keyword));
            }
        }
        return switch (typeName(schema)) {
            case "object" -> object(schema);
            case "array" -> JsonSchemaColumn.list(column(schema.path("items")), 0);
            case "string" -> JsonSchemaColumn.string(schema.path("format").asText());
            case "integer" -> JsonSchemaColumn.INTEGER;
            case "number" -> JsonSchemaColumn.NUMBER;
            case "boolean" -> JsonSchemaColumn.BOOLEAN;
            default -> JsonSchemaColumn.OPEN;
        };
    }

    /** A pointer is taken literally, and a local one counts from the root of the document. */
    private JsonSchemaColumn referenced(JsonNode schema, String reference) {
        int pointer = reference.indexOf("#/");
        if (pointer < 0) {
            return column(schemas.resolve(schema, reference));
        }
        JsonNode document =
                pointer == 0 ? schemas.documentOf(schema) : schemas.resolve(schema, reference.substring(0, pointer));
        return column(document.at(reference.substring(pointer + 1)));
    }

    /** The only type of the alternatives that have one. */
    private JsonSchemaColumn common(JsonNode alternatives) {
        JsonSchemaColumn only = JsonSchemaColumn.OPEN;
        for (JsonNode alternative : alternatives) {
            JsonSchemaColumn column = column(alternative);
            Type type = column.type();
            if (type != null && only.type() != null && !type.equals(only.type())) {
                return JsonSchemaColumn.OPEN;
            }
            only = type == null ? only : column;
        }
        return only;
    }

    /** Empty unless there is exactly one type other than null. */
    private static String typeName(JsonNode schema) {
        JsonNode type = schema.path("type");
        if (!type.isArray()) {
            return type.isMissingNode() && schema.has("properties") ? "object" : type.asText();
        }
        List<String> names = new ArrayList<>();
        type.forEach(name -> names.add(name.asText()));
        names.remove("null");
        return names.size() == 1 ? names.get(0) : "";
    }

    private JsonSchemaColumn object(JsonNode schema) {
        Map<String, JsonSchemaColumn> properties = new LinkedHashMap<>();
        schema.path("properties").properties().forEach(one -> properties.put(one.getKey(), column(one.getValue())));
        JsonSchemaColumn struct = JsonSchemaColumn.struct(properties, name -> 0);
        JsonNode others = schema.path("additionalProperties");
        return struct.type() == null && others.isObject() ? JsonSchemaColumn.map(column(others), 0) : struct;
    }
}
