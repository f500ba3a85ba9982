// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.tables.engine.columns.Columns;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * The key columns in one schema of an upsert table. A key is the list of their values in the form of {@link KeyValues}.
 *
 * <p>Equality deletes may not use structs, lists, maps or floating-point columns. They may use the fields of a struct, but Iceberg's own
 * reader then ignores them in a query that does not select these fields. A table with such a key therefore has the column
 * {@value #TEXT}, with the key as text, and its deletes use that. Tables that already had rows without it delete by the key columns.
 */
public final class RowKeys {
    /** The name of the column with the text of the key, unless a field has taken it. */
    public static final String TEXT = "_row_key";

    /** The field that {@link ColumnAliases} has for that column. A field with the column's name therefore gets another column. */
    private static final String TEXT_FIELD = "#row key";

    private final Schema schema;
    private final List<String> names;

    /** For each key column that exists, the columns that lead to it from the top level. */
    private final List<List<NestedField>> paths = new ArrayList<>();

    private final @Nullable NestedField textColumn;

    private RowKeys(Table table, RowLayout layout) {
        schema = layout.schema();
        names = KeyColumns.of(table).names();
        names.forEach(name -> find(table, name).or(() -> layout.columnOf(name)).ifPresent(paths::add));
        textColumn = schema.columns().stream()
                .filter(column -> layout.columns().names().fieldOf(column).equals(TEXT_FIELD))
                .findFirst()
                .orElse(null);
    }

    public static RowKeys of(Table table) {
        return of(table, RowLayout.of(table));
    }

    /** @param layout may have columns that the table does not have yet */
    public static RowKeys of(Table table, RowLayout layout) {
        return new RowKeys(table, layout);
    }

    /** {@code columns} with the column for the text of the key. */
    public static Columns withText(Columns columns) {
        String name = TEXT;
        for (int number = 1; columns.row().caseInsensitiveField(name) != null; number++) {
            name = TEXT + "_" + number;
        }
        List<NestedField> all = new ArrayList<>(columns.row().fields());
        all.add(NestedField.optional(-1, name, Types.StringType.get()));
        return new Columns(StructType.of(all), columns.names().withField(-1, name, TEXT_FIELD));
    }

    /** The column that first had the name stays the key when it is renamed, even if another column takes the name. */
    private Optional<List<NestedField>> find(Table table, String name) {
        return new TreeMap<>(table.schemas())
                .values().stream()
                        .map(earlier -> earlier.findField(name))
                        .filter(Objects::nonNull)
                        .map(column -> pathTo(schema.asStruct(), column.fieldId()))
                        .filter(path -> !path.isEmpty())
                        .findFirst();
    }

    /** Empty unless only structs enclose the column. */
    static List<NestedField> pathTo(StructType struct, int id) {
        for (NestedField field : struct.fields()) {
            if (field.fieldId() == id) {
                return List.of(field);
            }
            List<NestedField> below =
                    field.type().isStructType() ? pathTo(field.type().asStructType(), id) : List.of();
            if (!below.isEmpty()) {
                return Stream.concat(Stream.of(field), below.stream()).toList();
            }
        }
        return List.of();
    }

    /** The names that the settings use. */
    public List<String> names() {
        return names;
    }

    /** For each key column, the columns that lead to it. Valid if {@link #exists}. */
    public List<List<NestedField>> paths() {
        return paths;
    }

    /** Whether all key columns exist. Until then, the table has no rows. */
    public boolean exists() {
        return paths.size() == names.size();
    }

    /** Whether a column is a key column, or is within or around one. */
    public boolean contains(NestedField column) {
        return paths.stream()
                .anyMatch(path -> path.stream().anyMatch(step -> step.fieldId() == column.fieldId())
                        || TypeUtil.indexById(StructType.of(path.getLast())).containsKey(column.fieldId()));
    }

    public boolean isNested() {
        return paths.stream().anyMatch(path -> path.size() > 1);
    }

    /** Whether the table lacks the column {@value #TEXT}, although equality deletes cannot use its key columns. */
    public boolean needsText() {
        return exists() && !isPlain() && textColumn == null;
    }

    private boolean isPlain() {
        return !isNested() && paths.stream().map(path -> path.get(0).type()).allMatch(RowKeys::isIdentifier);
    }

    static boolean isIdentifier(Type type) {
        return type.isPrimitiveType() && type.typeId() != Type.TypeID.FLOAT && type.typeId() != Type.TypeID.DOUBLE;
    }

    /** The key of a row that has at least the {@link #columns}; null if a part is null. */
    public @Nullable List<Object> keyOf(Record row) {
        if (!exists()) {
            return null;
        }
        List<Object> key = new ArrayList<>(paths.size());
        for (List<NestedField> path : paths) {
            Object part = valueAt(row, path);
            if (part == null) {
                return null;
            }
            key.add(part);
        }
        return key;
    }

    private @Nullable Object valueAt(Record row, List<NestedField> path) {
        Object value = row;
        for (NestedField column : path) {
            value = value == null ? null : ((Record) value).getField(column.name());
        }
        return KeyValues.comparable(value);
    }

    /** Whether the key is the record's key, and not a part of its value. */
    public boolean isOfRecord(RowLayout layout) {
        return exists()
                && paths.stream().allMatch(path -> layout.isKey(path.get(0).name()));
    }

    /** Whether a top-level column of the value holds a part of the key, or repeats a field of the record's key. */
    public boolean dependsOn(NestedField column) {
        return paths.stream()
                .map(path -> path.get(0))
                .anyMatch(top -> top.fieldId() == column.fieldId()
                        || (isKeyStruct(top) && top.type().asStructType().field(column.name()) != null));
    }

    private static boolean isKeyStruct(NestedField column) {
        return column.name().equals(RowLayout.KEY_BESIDE_FIELDS)
                && column.type().isStructType();
    }

    /** The key that {@code row} had before an update. Columns that are null in {@code before} have not changed. */
    public @Nullable List<Object> keyBefore(Record row, Record before) {
        Record old = row.copy();
        for (int i = 0; i < old.size(); i++) {
            NestedField column = old.struct().fields().get(i);
            if (isKeyStruct(column) && row.get(i) instanceof Record key) {
                old.set(i, recordKeyBefore(key, row, before));
            } else if (before.get(i) != null) {
                old.set(i, before.get(i));
            }
        }
        return keyOf(old);
    }

    private static Record recordKeyBefore(Record key, Record row, Record before) {
        Record old = key.copy();
        for (NestedField field : key.struct().fields()) {
            String name = field.name();
            if (before.getField(name) != null
                    && Objects.equals(
                            KeyValues.comparable(key.getField(name)), KeyValues.comparable(row.getField(name)))) {
                old.setField(name, before.getField(name));
            }
        }
        return old;
    }

    /** Sets the column {@value #TEXT} of a row, if the table has it. */
    public void stamp(Record row) {
        List<Object> key = textColumn == null ? null : keyOf(row);
        if (textColumn != null && key != null) {
            row.setField(textColumn.name(), text(key));
        }
    }

    /** Whether {@link #stamp} would leave the row as it is. */
    public boolean isStamped(Record row, List<Object> key) {
        return textColumn == null || text(key).equals(row.getField(textColumn.name()));
    }

    /** A text that differs for different keys. */
    public static String text(List<Object> key) {
        return key.stream().map(KeyValues::text).collect(Collectors.joining(","));
    }

    /** The key columns, within their structs. */
    Schema columns() {
        return TypeUtil.select(schema, ids());
    }

    Set<Integer> ids() {
        return paths.stream()
                .map(path -> path.get(path.size() - 1).fieldId())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The columns by which equality deletes find rows. */
    Set<Integer> deleteIds() {
        return textColumn == null ? ids() : Set.of(textColumn.fieldId());
    }

    /** The row of an equality delete file that has the columns of {@link #deleteIds}. */
    Record deleteRow(Schema columns, List<Object> key) {
        Record row = GenericRecord.create(columns);
        if (textColumn != null) {
            row.set(0, text(key));
            return row;
        }
        for (int i = 0; i < key.size(); i++) {
            Record parent = row;
            List<NestedField> path = paths.get(i);
            for (NestedField struct : path.subList(0, path.size() - 1)) {
                if (parent.getField(struct.name()) == null) {
                    parent.setField(
                            struct.name(),
                            GenericRecord.create(
                                    columns.findType(struct.fieldId()).asStructType()));
                }
                parent = (Record) parent.getField(struct.name());
            }
            NestedField column = path.get(path.size() - 1);
            parent.setField(column.name(), KeyValues.ofColumn(column.type(), key.get(i)));
        }
        return row;
    }
}
