// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.DroppedColumns;
import io.freshet.tables.engine.columns.ExactValues;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.FieldColumn;
import io.freshet.tables.engine.columns.FieldPaths;
import io.freshet.tables.engine.columns.Mismatches;
import io.freshet.tables.engine.columns.RowFiller;
import io.freshet.tables.engine.columns.ValueKind;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.RowSettings;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Explains which fields of a table have values in {@code _exact} instead of their columns, and the declarations that settle them. */
public final class MismatchAdvice {
    private static final int MAX_NAMED_FIELDS = 10;

    /** Fewer fields of one type are probably not the keys of a map. */
    private static final int MIN_MAP_KEYS = 20;

    private final Table table;
    private final RowLayout layout;
    private final DeclaredTypes setting;
    private final NavigableMap<String, String> declarations = new TreeMap<>();
    private final Set<String> fields = new TreeSet<>();
    private final Set<String> unsettled = new TreeSet<>();

    /** The columns that contradict their declarations. */
    private final Set<String> redeclared;

    /** The paths that are excluded or whose columns were dropped, and those of them that have values in {@code _exact}. */
    private final Set<String> excluded;

    private final Set<String> leftovers = new TreeSet<>();

    private final boolean isListFull;
    private boolean awaitsRewrite;

    private MismatchAdvice(Table table, Mismatches mismatches, RowSettings settings) {
        setting = settings.columnTypes().orElse(DeclaredTypes.NONE);
        excluded = new TreeSet<>(DroppedColumns.of(table).fields().keySet());
        excluded.addAll(settings.excludedFields().orElseGet(() -> Exclusions.of(table)));
        this.table = table;
        layout = RowLayout.of(table);
        redeclared = setting.conflicts(table).keySet();
        isListFull = mismatches.isFull();
        mismatches.byPath().forEach(this::add);
    }

    /** Empty if the table has no mismatches. Reads only its metadata. */
    public static Optional<String> of(Table table, RowSettings settings, String rewriteCommand) {
        Mismatches mismatches = ColumnAliases.of(table).mismatches();
        return mismatches.byPath().isEmpty()
                ? Optional.empty()
                : Optional.of(new MismatchAdvice(table, mismatches, settings).text(rewriteCommand));
    }

    private void add(String entry, ValueKind kind) {
        boolean isOfFields = entry.endsWith(Mismatches.OTHER_FIELDS);
        String path = isOfFields ? entry.substring(0, entry.length() - Mismatches.OTHER_FIELDS.length()) : entry;
        if (excluded.stream().anyMatch(parent -> FieldPaths.isWithin(path, parent))) {
            leftovers.add(path);
            return;
        }
        fields.add(path.isEmpty() ? "the top-level value" : entry);
        FieldColumn column = FieldColumn.find(layout.columns(), path).orElse(null);
        if (column != null && isRedeclared(column)) {
            awaitsRewrite = true;
            return;
        }
        if (path.isEmpty() || quoted(path) == null || setting.covers(path) || isTime(column) || isTransformed(column)) {
            unsettled.add(path.isEmpty() ? "the top-level value" : path);
            return;
        }
        String type =
                column == null ? kind.typeName() : isOfFields ? typeOfObject(column, kind) : typeOfValues(column, kind);
        declarations.merge(path, type, (_, _) -> ValueKind.JSON.typeName());
    }

    private boolean isRedeclared(FieldColumn column) {
        String name = table.schema().findColumnName(column.column().fieldId());
        return redeclared.stream().anyMatch(parent -> RowFiller.isWithin(name, parent));
    }

    /** A partition transform accepts only some types. */
    private boolean isTransformed(@Nullable FieldColumn column) {
        return column != null
                && table.spec().fields().stream()
                        .anyMatch(field -> field.sourceId() == column.column().fieldId()
                                && !field.transform().isIdentity());
    }

    /** The table may be partitioned by it, and text would be of less use. */
    private static boolean isTime(@Nullable FieldColumn column) {
        return column != null && column.content() instanceof Types.TimestampType;
    }

    private static String typeOfValues(FieldColumn column, ValueKind kind) {
        if (column.isNarrowerThan(kind)) {
            return column.declaration(kind.typeName());
        }
        // A string column that is declared takes any value, and keeps its earlier ones as they are.
        Type type = column.column().type();
        return (type.typeId() == Type.TypeID.STRING
                        ? ValueKind.STRING
                        : ValueKind.of(type).and(kind))
                .typeName();
    }

    private static String typeOfObject(FieldColumn column, ValueKind others) {
        List<NestedField> known = column.content().isStructType()
                ? column.content().asStructType().fields()
                : List.of();
        ValueKind all = known.stream().map(field -> ValueKind.of(field.type())).reduce(others, ValueKind::and);
        boolean isUniform = known.stream().allMatch(field -> ValueKind.of(field.type()) == all) || all.isNumber();
        return known.size() >= MIN_MAP_KEYS && isUniform
                ? column.declaration("map<string," + all.typeName() + ">")
                : ValueKind.JSON.typeName();
    }

    private String text(String rewriteCommand) {
        String exact = layout.exactColumn().map(NestedField::name).orElse(ExactValues.COLUMN);
        if (fields.isEmpty()) {
            return "The column " + exact + " still has values of the excluded or dropped " + list(leftovers)
                    + ". To remove them, run: " + rewriteCommand;
        }
        StringBuilder text = new StringBuilder(
                "Some values of " + list(fields) + " do not fit the columns, and are in the column " + exact + ".");
        if (isListFull) {
            text.append(" The list is incomplete, so another rewrite may be needed.");
        }
        if (!unsettled.isEmpty()) {
            text.append(
                    " For " + list(unsettled)
                            + ", correct the producer, or change the declared type or the partitioning, and rewrite the table.");
        }
        String types = declarations.entrySet().stream()
                .filter(entry -> !hasDeclaredParent(entry.getKey()))
                .map(entry -> quoted(entry.getKey()) + ":" + entry.getValue())
                .collect(Collectors.joining(", "));
        if (awaitsRewrite || !types.isEmpty()) {
            text.append(" To move them to columns, run: " + rewriteCommand);
            text.append(types.isEmpty() ? "" : " --column-types '" + types.replace("'", "'\\''") + "'");
        }
        return text.toString();
    }

    private boolean hasDeclaredParent(String path) {
        return declarations.headMap(path).keySet().stream().anyMatch(parent -> path.startsWith(parent + "."));
    }

    private static String list(Set<String> names) {
        return names.stream()
                        .limit(MAX_NAMED_FIELDS)
                        .map(name -> name.replaceAll("\\p{Cc}", "?"))
                        .collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED_FIELDS ? " and " + (names.size() - MAX_NAMED_FIELDS) + " more" : "");
    }

    /** The path as a declaration spells it; null if none can. */
    private static @Nullable String quoted(String path) {
        if (path.matches("[\\p{L}\\p{N}_.$@-]+")) {
            return RowFiller.isWithin(path, ColumnNames.KAFKA) ? null : path;
        }
        return path.matches("[^\"\\p{Cc}]+") && !path.equals("*") ? '"' + path + '"' : null;
    }
}
