// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.formats.SchemaJson;
import io.freshet.schemas.registry.format.Steps;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/** Validates defaults. Avro's own validation ignores enum symbols, and has no bound on defaults that consist of other defaults. */
final class AvroDefaults {
    private final Steps steps;

    AvroDefaults(Steps steps) {
        this.steps = steps;
    }

    boolean isValid(Schema.Field field) {
        return matches(field.schema(), Accessor.defaultValue(field), 0);
    }

    private boolean matches(Schema type, @Nullable JsonNode value, int depth) {
        steps.take(1);
        if (value == null || depth > SchemaJson.MAX_DEPTH) {
            return false;
        }
        return switch (type.getType()) {
            case NULL -> value.isNull();
            case BOOLEAN -> value.isBoolean();
            case INT -> value.isIntegralNumber() && value.canConvertToInt();
            case LONG -> value.isIntegralNumber() && value.canConvertToLong();
            case FLOAT, DOUBLE -> value.isNumber();
            case STRING, BYTES, FIXED -> value.isTextual();
            case ENUM -> value.isTextual() && type.hasEnumSymbol(value.asText());
            case ARRAY -> value.isArray() && allMatch(type.getElementType(), value, depth);
            case MAP -> value.isObject() && allMatch(type.getValueType(), value, depth);
            case UNION -> anyMatches(type, value, depth);
            case RECORD -> value.isObject() && fieldsMatch(type, value, depth);
        };
    }

    private boolean allMatch(Schema type, JsonNode values, int depth) {
        for (JsonNode value : values) {
            if (!matches(type, value, depth + 1)) {
                return false;
            }
        }
        return true;
    }

    private boolean anyMatches(Schema union, JsonNode value, int depth) {
        for (Schema branch : union.getTypes()) {
            if (matches(branch, value, depth + 1)) {
                return true;
            }
        }
        return false;
    }

    private boolean fieldsMatch(Schema record, JsonNode value, int depth) {
        for (Schema.Field field : record.getFields()) {
            JsonNode part = value.has(field.name()) ? value.get(field.name()) : Accessor.defaultValue(field);
            if (!matches(field.schema(), part, depth + 1)) {
                return false;
            }
        }
        return true;
    }
}
