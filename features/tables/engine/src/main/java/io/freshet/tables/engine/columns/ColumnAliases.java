// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import com.fasterxml.jackson.core.type.TypeReference;
import io.freshet.tables.engine.store.StoredJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;

/**
 * Maps columns to fields where the column name is not sufficient. Stored in table properties, by column ID.
 *
 * @param byColumn further names under which a column's values arrive: former names, and field numbers where a format has them
 * @param fields the field of each column that has a substitute name. A field that has the substitute as its name is another field
 * @param exactColumn the id of the column for {@link ExactValues}; 0 if there is none
 * @param mismatches the fields that have values in that column instead of their own
 */
public record ColumnAliases(
        Map<Integer, Set<String>> byColumn, Map<Integer, String> fields, int exactColumn, Mismatches mismatches) {
    public static final ColumnAliases NONE = new ColumnAliases(Map.of(), Map.of(), 0, Mismatches.NONE);

    private static final StoredJson<Map<Integer, Set<String>>> NAMES =
            new StoredJson<>("freshet.other-names", new TypeReference<>() {});
    private static final StoredJson<Map<Integer, String>> FIELDS =
            new StoredJson<>("freshet.field-names", new TypeReference<>() {});
    private static final StoredJson<Integer> EXACT = new StoredJson<>("freshet.exact-column", new TypeReference<>() {});
    private static final StoredJson<Map<String, ValueKind>> MISMATCHES =
            new StoredJson<>("freshet.mismatched-fields", new TypeReference<>() {});
    private static final StoredJson<Map<String, ValueKind>> NUMBERS =
            new StoredJson<>("freshet.mismatched-numbers", new TypeReference<>() {});
    public static final String OLD_VALUES = "#old values of ";

    /** The table properties that refer to column ids. */
    public static final Set<String> PROPERTIES =
            Set.of(NAMES.name(), FIELDS.name(), EXACT.name(), MISMATCHES.name(), NUMBERS.name());

    public static ColumnAliases of(Table table) {
        return new ColumnAliases(
                NAMES.of(table).orElse(Map.of()),
                FIELDS.of(table).orElse(Map.of()),
                EXACT.of(table).orElse(0),
                new Mismatches(
                        MISMATCHES.of(table).orElse(Map.of()), NUMBERS.of(table).orElse(Map.of())));
    }

    Set<String> of(int column) {
        return byColumn.getOrDefault(column, Set.of());
    }

    /** The current name of the field that fills {@code column}. */
    public String fieldOf(NestedField column) {
        return fields.getOrDefault(column.fieldId(), column.name());
    }

    ColumnAliases with(int column, String name) {
        Map<Integer, Set<String>> names = new TreeMap<>(byColumn);
        Set<String> ofColumn = new TreeSet<>(of(column));
        ofColumn.add(name);
        names.put(column, ofColumn);
        return new ColumnAliases(names, fields, exactColumn, mismatches);
    }

    /** Notes that the column {@code column}, named {@code columnName}, belongs to {@code field}. */
    public ColumnAliases withField(int column, String columnName, String field) {
        if (columnName.equals(field) && !fields.containsKey(column)) {
            return this;
        }
        Map<Integer, String> all = new TreeMap<>(fields);
        all.put(column, field);
        return new ColumnAliases(byColumn, all, exactColumn, mismatches);
    }

    /** Notes that {@code column} holds the values of its sibling {@code replaced} that a rewrite could not convert. No field fills it. */
    public ColumnAliases withOldValues(NestedField column, String replaced) {
        return withField(column.fieldId(), column.name(), OLD_VALUES + replaced);
    }

    /** See {@link #withOldValues}. */
    public boolean hasOldValues(NestedField column, NestedField replaced) {
        String field = fieldOf(column);
        return field.startsWith(OLD_VALUES)
                && field.substring(OLD_VALUES.length()).equals(replaced.name());
    }

    /** The same for any replaced column. */
    public boolean hasOldValues(NestedField column) {
        return fieldOf(column).startsWith(OLD_VALUES);
    }

    ColumnAliases withExactColumn(int column) {
        return new ColumnAliases(byColumn, fields, column, mismatches);
    }

    public ColumnAliases with(Mismatches others) {
        return new ColumnAliases(byColumn, fields, exactColumn, others);
    }

    /** Without the names of other columns. The ID 0 is no column, and always stays. */
    public ColumnAliases retaining(IntPredicate isColumn) {
        Map<Integer, Set<String>> names = new TreeMap<>(byColumn);
        names.keySet().removeIf(column -> column != 0 && !isColumn.test(column));
        Map<Integer, String> all = new TreeMap<>(fields);
        all.keySet().removeIf(column -> !isColumn.test(column));
        return new ColumnAliases(names, all, isColumn.test(exactColumn) ? exactColumn : 0, mismatches);
    }

    /** The same with the ids that the table has given to new columns. */
    ColumnAliases renumbered(IntUnaryOperator ids) {
        Map<Integer, Set<String>> names = new TreeMap<>();
        byColumn.forEach((column, ofColumn) -> names.put(ids.applyAsInt(column), ofColumn));
        Map<Integer, String> all = new TreeMap<>();
        fields.forEach((column, field) -> all.put(ids.applyAsInt(column), field));
        return new ColumnAliases(names, all, ids.applyAsInt(exactColumn), mismatches);
    }

    /**
     * The columns that lead to a field, from the top level down.
     *
     * @param path field names, or else column names, with dots between them; the names may contain dots themselves
     */
    public Optional<List<NestedField>> find(StructType columns, String path) {
        return find(columns, path, column -> List.of(fieldOf(column)))
                .or(() -> find(columns, path, column -> {
                    List<String> all = new ArrayList<>(of(column.fieldId()));
                    all.add(fieldOf(column));
                    all.add(column.name());
                    return all;
                }));
    }

    private static Optional<List<NestedField>> find(
            StructType columns, String path, Function<NestedField, List<String>> names) {
        for (NestedField column : columns.fields()) {
            for (String name : names.apply(column)) {
                if (name.equals(path)) {
                    return Optional.of(List.of(column));
                }
                if (column.type().isStructType() && path.startsWith(name + ".")) {
                    Optional<List<NestedField>> rest =
                            find(column.type().asStructType(), path.substring(name.length() + 1), names);
                    if (rest.isPresent()) {
                        List<NestedField> all = new ArrayList<>(List.of(column));
                        all.addAll(rest.get());
                        return Optional.of(all);
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** What {@link #of(Table)} reads. */
    Map<String, String> properties() {
        return Map.of(
                NAMES.name(),
                NAMES.text(byColumn),
                FIELDS.name(),
                FIELDS.text(fields),
                EXACT.name(),
                EXACT.text(exactColumn),
                MISMATCHES.name(),
                MISMATCHES.text(mismatches.byPath()),
                NUMBERS.name(),
                NUMBERS.text(mismatches.numbers()));
    }
}
