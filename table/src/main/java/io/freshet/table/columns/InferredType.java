// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.columns;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** The types that values without a schema need. */
public final class InferredType {
    private InferredType() {}

    /** The columns for an object. Null, {} and [] say nothing, and make none. */
    public static StructType of(Map<?, ?> object) {
        return of(object, "");
    }

    /** Null if the value says nothing. */
    public static @Nullable Type of(@Nullable Object value) {
        return of(value, "");
    }

    private static StructType of(Map<?, ?> object, String parent) {
        List<NestedField> fields = new ArrayList<>();
        object.forEach((name, value) -> {
            Type type = of(value, Unfit.path(parent, name.toString()));
            if (type != null) {
                fields.add(NestedField.optional(fields.size() + 1, name.toString(), type));
            }
        });
        return StructType.of(fields);
    }

    private static @Nullable Type of(@Nullable Object value, String path) {
        if (value instanceof Map<?, ?> object) {
            StructType type = of(object, path);
            return type.fields().isEmpty() ? null : type;
        }
        if (value instanceof List<?> list) {
            return ofList(list, path);
        }
        if (value instanceof BigInteger number) {
            return ofLarge(number, path);
        }
        if (value instanceof Long) {
            return Types.LongType.get();
        }
        if (value instanceof Double) {
            return Types.DoubleType.get();
        }
        if (value instanceof Boolean) {
            return Types.BooleanType.get();
        }
        return value == null ? null : Types.StringType.get();
    }

    private static Type ofLarge(BigInteger number, String path) {
        if (number.abs().toString().length() > TypeMerge.MAX_DECIMAL_DIGITS) {
            throw Unfit.field(path, "is a number with more than " + TypeMerge.MAX_DECIMAL_DIGITS + " digits");
        }
        return Types.DecimalType.of(TypeMerge.MAX_DECIMAL_DIGITS, 0);
    }

    private static @Nullable Type ofList(List<?> list, String path) {
        TypeMerge merge = new TypeMerge(OtherNames.NONE, Set.of());
        StructType elements = StructType.of();
        for (Object value : list) {
            Type type = of(value, path);
            if (type != null) {
                elements = merge.merge(elements, StructType.of(NestedField.optional(1, "element", type)), path);
            }
        }
        return elements.fields().isEmpty()
                ? null
                : Types.ListType.ofOptional(1, elements.fields().get(0).type());
    }
}
