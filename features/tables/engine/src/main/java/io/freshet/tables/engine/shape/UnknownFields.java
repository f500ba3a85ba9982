// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.shape;

import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.DroppedColumns;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.FieldPaths;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.settings.PartitionField;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.settings.SortField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;

/** Finds the names in the settings for which a table has no field. They may be misspelled, or their fields may not have arrived yet. */
public final class UnknownFields {
    private static final int MAX_REPORTED = 5;

    private final Table table;
    private final ColumnAliases names;

    /** The paths of the fields that have columns, and of those that are known to be excluded. */
    private final Set<String> fields;

    private final List<String> findings = new ArrayList<>();

    private UnknownFields(Table table) {
        this.table = table;
        names = ColumnAliases.of(table);
        fields = new TreeSet<>(FieldPaths.of(table.schema(), names).values());
        fields.remove(FieldPaths.NO_FIELD);
        Stream.of("partition", "offset", "timestamp", "headers")
                .forEach(name -> fields.add(ColumnNames.KAFKA + "." + name));
    }

    /**
     * Sentences for the table's status, without the last full stop; empty if all names are known. Reads only the table's metadata.
     * Until the table has rows, it reports only the key columns that records have lacked.
     */
    public static Optional<String> of(Table table, RowSettings settings) {
        if (settings.keyColumns().isEmpty()
                && settings.partitionBy().isEmpty()
                && settings.sortBy().isEmpty()
                && settings.columnTypes().isEmpty()
                && settings.excludedFields().isEmpty()) {
            return Optional.empty();
        }
        UnknownFields check = new UnknownFields(table);
        check.keyColumns();
        if (hasRows(table)) {
            check.settings(settings);
        }
        List<String> shown =
                new ArrayList<>(check.findings.stream().limit(MAX_REPORTED).toList());
        if (check.findings.size() > MAX_REPORTED) {
            shown.add((check.findings.size() - MAX_REPORTED) + " more names are unknown");
        }
        return shown.isEmpty() ? Optional.empty() : Optional.of(String.join(". ", shown));
    }

    private static boolean hasRows(Table table) {
        Snapshot current = table.currentSnapshot();
        return current != null && !"0".equals(current.summary().get(SnapshotSummary.TOTAL_RECORDS_PROP));
    }

    /** Records without a key are dead letters, and add no columns. */
    private void keyColumns() {
        List<String> keys = KeyColumns.of(table).names();
        List<String> nearest = KeyColumns.nearest(table);
        for (int i = 0; i < Math.min(keys.size(), nearest.size()); i++) {
            if (!keys.get(i).equals(nearest.get(i)) && !hasColumn(keys.get(i))) {
                findings.add(finding(RowSettings.KEY_COLUMNS, keys.get(i), Optional.of(nearest.get(i)))
                        + ". To change the key, publish to a new table");
            }
        }
    }

    private void settings(RowSettings settings) {
        report(
                RowSettings.PARTITION_BY,
                PartitionField.requested(settings.partitionBy()).stream()
                        .map(PartitionField::column)
                        .filter(path -> !hasColumn(path)));
        report(
                RowSettings.SORT_BY,
                SortField.requested(settings.sortBy()).stream()
                        .map(SortField::column)
                        .filter(path -> !hasColumn(path)));
        Set<String> removed = new TreeSet<>(DroppedColumns.of(table).fields().keySet());
        removed.addAll(Exclusions.found(table));
        fields.addAll(removed);
        Predicate<String> isUnknown = path ->
                !fields.contains(path) && removed.stream().noneMatch(parent -> FieldPaths.isWithin(path, parent));
        report(
                RowSettings.COLUMN_TYPES,
                settings.columnTypes().stream()
                        .flatMap(types -> types.paths().stream())
                        .filter(isUnknown));
        settings.excludedFields().orElse(List.of()).stream()
                .filter(isUnknown)
                .distinct()
                .forEach(path -> {
                    if (isInsideValue(path)) {
                        findings.add(RowSettings.EXCLUDE_FIELDS + " refers to '" + path
                                + "', but no record has had that field since it was excluded");
                    } else {
                        report(RowSettings.EXCLUDE_FIELDS, Stream.of(path));
                    }
                });
    }

    /** The table does not know the fields inside JSON text, variants and maps of simple values. */
    private boolean isInsideValue(String path) {
        return fields.contains(DeclaredTypes.WHOLE)
                || fields.stream()
                        .filter(field -> FieldPaths.isWithin(path, field))
                        .anyMatch(parent -> fields.stream().noneMatch(other -> other.startsWith(parent + ".")));
    }

    private boolean hasColumn(String path) {
        return ConfiguredArrangement.column(path, table.schema(), names).isPresent();
    }

    private void report(String setting, Stream<String> paths) {
        paths.distinct().forEach(path -> findings.add(finding(setting, path, FieldPaths.nearest(path, fields))));
    }

    private static String finding(String setting, String path, Optional<String> nearest) {
        return setting + " refers to '" + path + "', but the table has no such field yet"
                + nearest.map(name -> "; the nearest name is '" + name + "'").orElse("");
    }
}
