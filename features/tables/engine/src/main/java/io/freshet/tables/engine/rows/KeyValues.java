// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.tables.engine.columns.VariantValues;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.iceberg.variants.Variant;
import org.jspecify.annotations.Nullable;

/**
 * Converts column values to a comparable form: one whose {@code equals} compares by value, and that stays the same when a column is
 * widened or renamed, or a struct gets another field. A struct becomes a map from field IDs to its non-null values.
 */
final class KeyValues {
    private KeyValues() {}

    static @Nullable Object comparable(@Nullable Object value) {
        if (value == null || value instanceof String || value instanceof Long) {
            return value;
        } else if (value instanceof Integer number) {
            return number.longValue();
        } else if (value instanceof Float number) {
            return number.doubleValue();
        } else if (value instanceof byte[] fixed) {
            return ByteBuffer.wrap(fixed);
        } else if (value instanceof Record struct) {
            return ofStruct(struct);
        } else if (value instanceof List<?> list) {
            return list.stream().map(KeyValues::comparable).toList();
        } else if (value instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> entries = new HashMap<>();
            map.forEach((key, one) -> entries.put(comparable(key), comparable(one)));
            return entries;
        } else if (value instanceof Variant variant) {
            return comparable(VariantValues.comparable(variant));
        }
        return value;
    }

    private static Map<Integer, Object> ofStruct(Record struct) {
        Map<Integer, Object> fields = new HashMap<>();
        for (int i = 0; i < struct.size(); i++) {
            Object value = comparable(struct.get(i));
            if (value != null) {
                fields.put(struct.struct().fields().get(i).fieldId(), value);
            }
        }
        return fields;
    }

    /** The inverse of {@link #comparable}: the value for a column of this type. */
    static @Nullable Object ofColumn(Type type, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        return switch (type.typeId()) {
            case INTEGER -> Math.toIntExact((Long) value);
            case FLOAT -> ((Double) value).floatValue();
            case FIXED -> ByteBuffers.toByteArray((ByteBuffer) value);
            case STRUCT -> {
                Record struct = GenericRecord.create(type.asStructType());
                for (int i = 0; i < struct.size(); i++) {
                    NestedField field = type.asStructType().fields().get(i);
                    struct.set(i, ofColumn(field.type(), ((Map<?, ?>) value).get(field.fieldId())));
                }
                yield struct;
            }
            case LIST ->
                ((List<?>) value)
                        .stream()
                                .map(one -> ofColumn(type.asListType().elementType(), one))
                                .toList();
            case MAP -> {
                Map<@Nullable Object, @Nullable Object> map = new HashMap<>();
                ((Map<?, ?>) value)
                        .forEach((key, one) -> map.put(
                                ofColumn(type.asMapType().keyType(), key),
                                ofColumn(type.asMapType().valueType(), one)));
                yield map;
            }
            default -> value;
        };
    }

    /** A text that differs for different comparable values of one column. Tables store it, so it must never change. */
    static String text(@Nullable Object value) {
        if (value instanceof String text) {
            return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        } else if (value instanceof Double number) {
            return Double.toHexString(number); // the decimal form differs between Java releases
        } else if (value instanceof BigDecimal number) {
            return number.toPlainString();
        } else if (value instanceof ByteBuffer bytes) {
            return "x" + HexFormat.of().formatHex(ByteBuffers.toByteArray(bytes));
        } else if (value instanceof List<?> list) {
            return list.stream().map(KeyValues::text).collect(Collectors.joining(",", "[", "]"));
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> text(entry.getKey()) + "=" + text(entry.getValue()))
                    .sorted()
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return String.valueOf(value);
    }
}
