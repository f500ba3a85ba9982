// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.query;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Generates the SQL that maps a file's columns to those of its table. Columns are matched by ID, because they may have been renamed, added,
 * moved or widened. Unchanged columns are passed through, so that DuckDB reads no more than a query needs.
 */
final class Projection {
    private int variables;

    private Projection() {}

    /**
     * The list of a SELECT with all columns of the table.
     *
     * @param constants by field ID, the partition values of columns that the file lacks
     */
    static String of(List<NestedField> columns, List<FileColumn> file, Map<Integer, Object> constants) {
        Projection projection = new Projection();
        return columns.stream()
                .map(column -> Optional.ofNullable(constants.get(column.fieldId()))
                                .map(value -> constant(column.type(), value))
                                .orElseGet(() -> projection.field(column, file, ""))
                        + " AS " + Sql.name(column.name()))
                .collect(Collectors.joining(", "));
    }

    private static String constant(Type type, Object value) {
        String text = Sql.text(Transforms.identity().toHumanString(type, value));
        return value instanceof ByteBuffer
                ? "from_base64(" + text + ")"
                : "CAST(" + text + " AS " + Sql.type(type) + ")";
    }

    /** @param struct an expression for what the field is in; empty: a row */
    private String field(NestedField field, List<FileColumn> file, String struct) {
        Optional<FileColumn> found = FileColumn.find(file, field.fieldId(), field.name());
        if (found.isEmpty()) {
            return "CAST(" + initial(field) + " AS " + Sql.type(field.type()) + ")";
        }
        String name = found.get().name();
        String source =
                struct.isEmpty() ? "f." + Sql.name(name) : "struct_extract(" + struct + ", " + Sql.text(name) + ")";
        return value(field.type(), source, found.get());
    }

    /** What rows have that were there before the column. */
    private static String initial(NestedField field) {
        Object value = field.initialDefault();
        if (value == null) {
            return "NULL";
        }
        if (value instanceof CharSequence || value instanceof Boolean || value instanceof Number) {
            if (!field.type().typeId().equals(Type.TypeID.DATE)
                    && !field.type().typeId().equals(Type.TypeID.TIME)) {
                return Sql.text(value.toString());
            }
        }
        throw new FreshetException(
                ErrorKind.INVALID,
                "The column " + field.name() + " has the default value " + value + " of type " + field.type()
                        + ", which freshet query does not support; use Spark, or compact the table");
    }

    private String value(Type type, String source, FileColumn file) {
        if (isSame(type, file)) {
            return source;
        }
        switch (type.typeId()) {
            case STRUCT:
                String fields = type.asStructType().fields().stream()
                        .map(field -> Sql.name(field.name()) + " := " + field(field, file.children(), source))
                        .collect(Collectors.joining(", "));
                return "CASE WHEN " + source + " IS NULL THEN NULL ELSE struct_pack(" + fields + ") END";
            case LIST:
                String item = variable();
                return "list_transform(" + source + ", lambda " + item + ": "
                        + value(type.asListType().elementType(), item, element(file)) + ")";
            case MAP:
                String entry = variable();
                List<FileColumn> sides = file.children().get(0).children();
                return "map_from_entries(list_transform(map_entries(" + source + "), lambda " + entry
                        + ": struct_pack(key := "
                        + value(type.asMapType().keyType(), "struct_extract(" + entry + ", 'key')", sides.get(0))
                        + ", value := "
                        + value(type.asMapType().valueType(), "struct_extract(" + entry + ", 'value')", sides.get(1))
                        + ")))";
            default:
                return "CAST(" + source + " AS " + Sql.type(type) + ")";
        }
    }

    private String variable() {
        variables++;
        return "v" + variables;
    }

    /** Lists have a level of their own between them and what they hold. */
    private static FileColumn element(FileColumn list) {
        FileColumn repeated = list.children().get(0);
        return repeated.children().size() == 1 ? repeated.children().get(0) : repeated;
    }

    private static boolean isSame(Type type, FileColumn file) {
        switch (type.typeId()) {
            case STRUCT:
                List<NestedField> fields = type.asStructType().fields();
                if (fields.size() != file.children().size()) {
                    return false;
                }
                for (int i = 0; i < fields.size(); i++) {
                    NestedField field = fields.get(i);
                    FileColumn child = file.children().get(i);
                    if (field.fieldId() != child.id()
                            || !Objects.equals(field.name(), child.name())
                            || !isSame(field.type(), child)) {
                        return false;
                    }
                }
                return true;
            case LIST:
                return isSame(type.asListType().elementType(), element(file));
            case MAP:
                List<FileColumn> sides = file.children().get(0).children();
                return isSame(type.asMapType().keyType(), sides.get(0))
                        && isSame(type.asMapType().valueType(), sides.get(1));
            case VARIANT:
                return true;
            default:
                return Sql.type(type).equals(file.type());
        }
    }
}
