// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.tables.api.WrongColumn;
import java.util.stream.Collectors;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * A column whose type is wrong.
 *
 * @param field as the table has it
 * @param name its full name, with dots
 * @param type the right one; null if records no longer fill the column
 * @param isWidening whether the present values keep their meaning in the right type
 */
public record ColumnChange(
        NestedField field, String name, @Nullable Type type, boolean isWidening) {
    public ColumnChange(NestedField field, String name, @Nullable Type type) {
        this(field, name, type, false);
    }

    public WrongColumn describe() {
        return new WrongColumn(name, describe(field.type()), type == null ? WrongColumn.NO_TYPE : describe(type));
    }

    /** Without field IDs. */
    static String describe(Type type) {
        return switch (type.typeId()) {
            case STRUCT ->
                type.asStructType().fields().stream()
                        .map(field -> field.name() + ": " + describe(field.type()))
                        .collect(Collectors.joining(", ", "struct<", ">"));
            case LIST -> "list<" + describe(type.asListType().elementType()) + ">";
            case MAP ->
                "map<" + describe(type.asMapType().keyType()) + ", "
                        + describe(type.asMapType().valueType()) + ">";
            default -> type.toString();
        };
    }
}
