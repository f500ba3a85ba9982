// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.columns.ParsedDateTime;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * The column for a part of a JSON Schema.
 *
 * @param type null if it is inferred from the values
 * @param conversion of a value from {@link JsonDecoder}, which it may modify; null if values need none. It leaves values of another
 *     JSON type as they are
 */
record JsonSchemaColumn(@Nullable Type type, @Nullable Function<Object, @Nullable Object> conversion) {
    static final JsonSchemaColumn OPEN = new JsonSchemaColumn(null, null);
    static final JsonSchemaColumn BOOLEAN = new JsonSchemaColumn(Types.BooleanType.get(), null);
    static final JsonSchemaColumn NUMBER = new JsonSchemaColumn(Types.DoubleType.get(), null);
    static final JsonSchemaColumn INTEGER = new JsonSchemaColumn(Types.LongType.get(), null);
    static final JsonSchemaColumn JSON_TEXT =
            new JsonSchemaColumn(Types.StringType.get(), value -> new EmbeddedText(JsonText.of(value)));

    private static final JsonSchemaColumn STRING = new JsonSchemaColumn(Types.StringType.get(), null);
    private static final JsonSchemaColumn TIMESTAMP =
            parsed(Types.TimestampType.withZone(), text -> time(text, OffsetDateTime::parse));
    private static final JsonSchemaColumn DATE = parsed(Types.DateType.get(), text -> time(text, LocalDate::parse));
    private static final JsonSchemaColumn UUID = parsed(Types.UUIDType.get(), ConnectTypes::uuid);

    @Nullable
    Object convert(@Nullable Object value) {
        return value == null || conversion == null ? value : conversion.apply(value);
    }

    static JsonSchemaColumn parsed(Type type, Function<String, Object> parser) {
        return new JsonSchemaColumn(type, value -> value instanceof String text ? parser.apply(text) : value);
    }

    /** The column reads the rarer spellings itself. A format is only an annotation, so a string that violates it is kept too. */
    private static Object time(String text, Function<String, Object> usualSpelling) {
        try {
            return usualSpelling.apply(text);
        } catch (DateTimeException e) {
            return ParsedDateTime.parse(text) == null ? new InexactValue(null, text) : text;
        }
    }

    static JsonSchemaColumn string(String format) {
        return switch (format) {
            case "date-time" -> TIMESTAMP;
            case "date" -> DATE;
            case "uuid" -> UUID;
            default -> STRING;
        };
    }

    /** @param ids returns the field ID for a property that has a type */
    @SuppressWarnings("unchecked")
    static JsonSchemaColumn struct(Map<String, JsonSchemaColumn> properties, ToIntFunction<String> ids) {
        List<NestedField> fields = new ArrayList<>();
        Map<String, JsonSchemaColumn> converted = new HashMap<>();
        properties.forEach((name, column) -> {
            if (column.type != null) {
                fields.add(NestedField.optional(ids.applyAsInt(name), name, column.type));
            }
            if (column.conversion != null) {
                converted.put(name, column);
            }
        });
        if (fields.isEmpty()) {
            return OPEN;
        }
        Function<Object, @Nullable Object> conversion = value -> {
            if (value instanceof Map<?, ?> object) {
                ((Map<String, @Nullable Object>) object)
                        .replaceAll((name, field) ->
                                converted.getOrDefault(name, OPEN).convert(field));
            }
            return value;
        };
        return new JsonSchemaColumn(Types.StructType.of(fields), converted.isEmpty() ? null : conversion);
    }

    @SuppressWarnings("unchecked")
    static JsonSchemaColumn list(JsonSchemaColumn element, int id) {
        if (element.type == null) {
            return OPEN;
        }
        Function<Object, @Nullable Object> conversion = value -> {
            if (value instanceof List<?> array) {
                ((List<@Nullable Object>) array).replaceAll(element::convert);
            }
            return value;
        };
        return new JsonSchemaColumn(
                Types.ListType.ofOptional(id, element.type), element.conversion == null ? null : conversion);
    }

    @SuppressWarnings("unchecked")
    static JsonSchemaColumn map(JsonSchemaColumn values, int id) {
        if (values.type == null) {
            return OPEN;
        }
        Function<Object, @Nullable Object> conversion = value -> {
            if (value instanceof Map<?, ?> object) {
                ((Map<String, @Nullable Object>) object).replaceAll((name, entry) -> values.convert(entry));
            }
            return value;
        };
        return new JsonSchemaColumn(
                Types.MapType.ofOptional(0, id, Types.StringType.get(), values.type),
                values.conversion == null ? null : conversion);
    }
}
