// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** The limits of a table's columns and of a record's values. All checks fail with INVALID, so the record becomes a dead letter. */
public final class ColumnLimits {
    /** Levels of structs, lists and maps, including the row. PyIceberg cannot parse the metadata of much deeper tables. */
    public static final int MAX_DEPTH = 60;

    /** Of a table, including nested ones. Field names that are data, such as ids, would otherwise add columns without end. */
    public static final int MAX_COLUMNS = 1000;

    /** The last columns of a table are reserved for new top-level fields of JSON. Declared fields can exceed the limit by as many. */
    static final int RESERVED_COLUMNS = 100;

    /** Characters in the name of a column. */
    public static final int MAX_NAME_LENGTH = 255;

    /** Fields, elements and map entries of one key or value. */
    public static final int MAX_VALUES = 1_000_000;

    private ColumnLimits() {}

    /** @param depth 1 for the fields of the row, plus 1 for each struct, list or map around them */
    public static void requireDepth(int depth, String path) {
        if (depth > MAX_DEPTH) {
            throw RecordErrors.field(
                    path,
                    "is nested more than " + MAX_DEPTH + " levels deep; keep one of its parents as JSON text with "
                            + DeclaredTypes.SETTING);
        }
    }

    /** @param count the columns that a type has so far */
    public static void requireColumns(int count) {
        if (count > MAX_COLUMNS) {
            throw RecordErrors.because("The record's new fields would exceed the table's limit of " + MAX_COLUMNS
                    + " columns; keep objects with many keys as a map or as JSON text with " + DeclaredTypes.SETTING);
        }
    }

    /** The columns of a field with this type, including its own. */
    static int count(Type type) {
        int count = 1;
        if (type.isNestedType()) {
            for (NestedField field : type.asNestedType().fields()) {
                count += count(field.type());
            }
        }
        return count;
    }

    /** The type with as many of its fields as {@code room} columns hold; null if none fits. */
    static @Nullable Type within(int room, Type type) {
        if (room < 1 || count(type) <= room) {
            return room < 1 ? null : type;
        }
        if (type instanceof Types.ListType list) {
            Type element = within(room - 1, list.elementType());
            return element == null ? null : Types.ListType.ofOptional(0, element);
        }
        if (type instanceof Types.MapType map) {
            Type value = within(room - 2, map.valueType());
            return value == null ? null : Types.MapType.ofOptional(0, 0, map.keyType(), value);
        }
        List<NestedField> fields = new ArrayList<>();
        int left = room - 1;
        for (NestedField field : type.asStructType().fields()) {
            Type part = within(left, field.type());
            if (part != null) {
                fields.add(NestedField.from(field).ofType(part).build());
                left -= count(part);
            }
        }
        return fields.isEmpty() ? null : Types.StructType.of(fields);
    }

    /** Counts the values of one key or value while it is decoded. */
    public static final class Counter {
        private long count;

        /** Call it before allocating {@code values} values. */
        public void add(long values) {
            if (values < 0 || values > MAX_VALUES - count) {
                throw RecordErrors.because("The data contains more than " + MAX_VALUES
                        + " values; split it into several records, or use the format raw or string");
            }
            count += values;
        }
    }
}
