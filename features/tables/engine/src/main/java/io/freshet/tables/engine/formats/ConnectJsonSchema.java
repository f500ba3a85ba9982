// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.freshet.schemas.formats.json.JsonShape;
import io.freshet.tables.engine.columns.InexactValue;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Kafka Connect's types in a JSON Schema: {@code connect.type} is the physical type, and {@code title} names the logical one. */
final class ConnectJsonSchema {
    private ConnectJsonSchema() {}

    /** @param plain the column without Connect's keywords */
    static JsonSchemaColumn column(JsonShape shape, JsonSchemaColumn plain) {
        String name = keyword(shape, "title").asText();
        JsonSchemaColumn physical = physical(keyword(shape, "connect.type").asText(), plain);
        // Depending on decimal.format, a decimal is a number or Base64, regardless of its schema.
        JsonSchemaColumn stored = name.equals(ConnectTypes.DECIMAL) ? bytes() : physical;
        Type type = stored.type();
        if (type == null) {
            return plain;
        }
        Map<String, String> parameters = new HashMap<>();
        keyword(shape, "connect.parameters")
                .properties()
                .forEach(one -> parameters.put(one.getKey(), one.getValue().asText()));
        return ConnectTypes.find(name, parameters, type)
                .map(logical ->
                        new JsonSchemaColumn(logical.type(), value -> convert(logical, type, stored.convert(value))))
                .orElse(physical);
    }

    private static JsonNode keyword(JsonShape shape, String name) {
        return shape.annotations().getOrDefault(name, MissingNode.getInstance());
    }

    private static JsonSchemaColumn physical(String connectType, JsonSchemaColumn plain) {
        if (plain.type() instanceof Types.StringType && connectType.equals("bytes")) {
            return bytes();
        }
        boolean isInt = connectType.equals("int8") || connectType.equals("int16") || connectType.equals("int32");
        return isInt && plain.type() instanceof Types.LongType
                ? new JsonSchemaColumn(Types.IntegerType.get(), plain.conversion())
                : plain;
    }

    private static JsonSchemaColumn bytes() {
        return JsonSchemaColumn.parsed(Types.BinaryType.get(), text -> {
            try {
                return ByteBuffer.wrap(Base64.getDecoder().decode(text));
            } catch (IllegalArgumentException e) {
                return new InexactValue(null, text);
            }
        });
    }

    private static @Nullable Object convert(ConnectTypes.Logical logical, Type physical, @Nullable Object value) {
        boolean isPhysical = switch (physical.typeId()) {
            case INTEGER, LONG -> value instanceof Long;
            case STRING -> value instanceof String;
            case BINARY -> value instanceof ByteBuffer;
            default -> value instanceof Map<?, ?> fields && fields.get("value") instanceof ByteBuffer;
        };
        Object converted = value != null && isPhysical ? logical.convert(value) : value;
        return converted instanceof BigDecimal number ? AvroSimpleTypes.bounded(number) : converted;
    }
}
