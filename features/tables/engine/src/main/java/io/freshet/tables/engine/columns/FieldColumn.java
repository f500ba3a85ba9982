// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.Optional;
import java.util.function.Predicate;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;

/**
 * The column of a field whose path passes through lists and maps, as in {@link DeclaredTypes}.
 *
 * @param column the field's own column
 * @param content its type, or that of the innermost element or map value
 */
public record FieldColumn(NestedField column, Type content) {
    public static Optional<FieldColumn> find(Columns columns, String path) {
        return find(
                columns,
                columns.row(),
                path,
                column -> column.name().equals(ColumnNames.KEY) || !columns.isOwn(column));
    }

    private static Optional<FieldColumn> find(
            Columns columns, StructType struct, String path, Predicate<NestedField> isOfField) {
        for (NestedField column : struct.fields()) {
            String name = columns.names().fieldOf(column);
            if (!path.startsWith(name) || !isOfField.test(column)) {
                continue;
            }
            Type content = contentOf(column.type());
            if (path.equals(name)) {
                return Optional.of(new FieldColumn(column, content));
            }
            if (content.isStructType() && path.charAt(name.length()) == '.') {
                Optional<FieldColumn> found =
                        find(columns, content.asStructType(), path.substring(name.length() + 1), _ -> true);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private static Type contentOf(Type type) {
        return type.isListType() || type.isMapType()
                ? contentOf(type.asNestedType().fields().getLast().type())
                : type;
    }

    /** Whether it holds integers, as inferred from JSON, and numbers of this kind need a wider type. */
    public boolean isNarrowerThan(ValueKind kind) {
        return (content.typeId() == Type.TypeID.LONG || content.equals(Widening.LARGE_INTEGER))
                && kind.isNumber()
                && kind.compareTo(ValueKind.of(content)) > 0;
    }

    /** The column's type with the content for numbers of a kind that it {@link #isNarrowerThan}. */
    public Type widened(ValueKind kind) {
        return with(column.type(), kind == ValueKind.DOUBLE ? Types.DoubleType.get() : Widening.LARGE_INTEGER);
    }

    private static Type with(Type type, Type content) {
        return switch (type) {
            case Types.ListType list -> Types.ListType.ofOptional(0, with(list.elementType(), content));
            case Types.MapType map -> Types.MapType.ofOptional(0, 0, map.keyType(), with(map.valueType(), content));
            default -> content;
        };
    }

    /** The declaration of the column's type with another content. */
    public String declaration(String contentType) {
        return declaration(column.type(), contentType);
    }

    private static String declaration(Type type, String content) {
        return switch (type) {
            case Types.ListType list -> "list<" + declaration(list.elementType(), content) + ">";
            case Types.MapType map -> "map<" + map.keyType() + "," + declaration(map.valueType(), content) + ">";
            default -> content;
        };
    }
}
