// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * The type that values have after a {@link Placement} has converted them.
 *
 * @param conversion null if values stay as they are
 */
record PlacedType(Type type, @Nullable UnaryOperator<@Nullable Object> conversion) {
    /** An ID that no field of a schema has. */
    private static final int TYPE_FIELD_ID = -2;

    @Nullable
    Object convert(@Nullable Object value) {
        return value == null || conversion == null ? value : conversion.apply(value);
    }

    /** Adds a field with the name of the record type to a struct. */
    static PlacedType withType(PlacedType plan, String field, String typeName) {
        List<NestedField> fields = new ArrayList<>(plan.type().asStructType().fields());
        fields.add(NestedField.optional(TYPE_FIELD_ID, field, Types.StringType.get()));
        return new PlacedType(StructType.of(fields), value -> {
            if (!(plan.convert(value) instanceof Map<?, ?> object)) {
                return value;
            }
            Map<Object, @Nullable Object> typed = new LinkedHashMap<>();
            object.forEach(typed::put);
            typed.put(field, typeName);
            return typed;
        });
    }

    /** A list or map like {@code want} whose values are converted by {@code inner}. */
    static PlacedType each(Type want, PlacedType inner) {
        if (inner.conversion() == null) {
            return new PlacedType(want, null);
        }
        if (want.isListType()) {
            return new PlacedType(
                    Types.ListType.ofOptional(0, inner.type()),
                    value -> value instanceof List<?> list
                            ? list.stream().map(inner::convert).toList()
                            : value);
        }
        return new PlacedType(Types.MapType.ofOptional(0, 0, want.asMapType().keyType(), inner.type()), value -> {
            if (!(value instanceof Map<?, ?> map)) {
                return value;
            }
            Map<Object, @Nullable Object> converted = new LinkedHashMap<>();
            map.forEach((key, one) -> converted.put(key, inner.convert(one)));
            return converted;
        });
    }
}
