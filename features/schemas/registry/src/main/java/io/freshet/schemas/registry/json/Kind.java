// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** Disjoint kinds of JSON values. The type {@code number} consists of INTEGER and FRACTION. */
enum Kind {
    NULL,
    BOOLEAN,
    INTEGER,
    FRACTION,
    STRING,
    ARRAY,
    OBJECT;

    /** Empty if {@code type} is not the name of a type. */
    static Set<Kind> named(String type) {
        return switch (type) {
            case "number" -> EnumSet.of(INTEGER, FRACTION);
            case "null", "boolean", "integer", "string", "array", "object" ->
                EnumSet.of(valueOf(type.toUpperCase(Locale.ROOT)));
            default -> EnumSet.noneOf(Kind.class);
        };
    }

    static Kind of(JsonNode value) {
        return switch (value.getNodeType()) {
            case BOOLEAN -> BOOLEAN;
            case NUMBER -> value.decimalValue().stripTrailingZeros().scale() <= 0 ? INTEGER : FRACTION;
            case STRING -> STRING;
            case ARRAY -> ARRAY;
            case OBJECT -> OBJECT;
            default -> NULL;
        };
    }

    @Override
    public String toString() {
        return this == FRACTION ? "non-integer number" : name().toLowerCase(Locale.ROOT);
    }
}
