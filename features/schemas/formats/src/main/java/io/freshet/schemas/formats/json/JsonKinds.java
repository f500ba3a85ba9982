// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.json.JsonShape.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The kinds of values that a boolean schema, or the keywords {@code type}, {@code const} and {@code enum}, allow. */
final class JsonKinds {
    private JsonKinds() {}

    static Set<Kind> of(JsonNode schema) {
        if (schema.isBoolean() && !schema.asBoolean()) {
            return EnumSet.noneOf(Kind.class);
        }
        Set<Kind> kinds = ofType(schema.path("type"));
        if (schema.has("const")) {
            kinds.retainAll(ofValues(List.of(schema.get("const"))));
        }
        if (schema.path("enum").isArray()) {
            kinds.retainAll(ofValues(schema.get("enum")));
        }
        return kinds;
    }

    private static Set<Kind> ofType(JsonNode type) {
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (JsonNode name : type.isArray() ? type : List.of(type)) {
            kinds.addAll(
                    switch (name.asText()) {
                        case "null" -> Set.of(Kind.NULL);
                        case "boolean" -> Set.of(Kind.BOOLEAN);
                        case "integer" -> Set.of(Kind.INTEGER);
                        case "number" -> Set.of(Kind.INTEGER, Kind.FRACTION);
                        case "string" -> Set.of(Kind.STRING);
                        case "array" -> Set.of(Kind.ARRAY);
                        case "object" -> Set.of(Kind.OBJECT);
                        default -> EnumSet.allOf(Kind.class);
                    });
        }
        return kinds;
    }

    private static Set<Kind> ofValues(Iterable<JsonNode> values) {
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        for (JsonNode value : values) {
            kinds.add(
                    switch (value.getNodeType()) {
                        case BOOLEAN -> Kind.BOOLEAN;
                        case NUMBER -> value.canConvertToExactIntegral() ? Kind.INTEGER : Kind.FRACTION;
                        case STRING -> Kind.STRING;
                        case ARRAY -> Kind.ARRAY;
                        case OBJECT -> Kind.OBJECT;
                        default -> Kind.NULL;
                    });
        }
        return kinds;
    }
}
