// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.tables.engine.columns.FieldColumn;
import io.freshet.tables.engine.columns.ValueKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Decides which integer columns the publisher replaces with wider ones itself. Used by one thread. */
public final class NarrowColumns {
    /** The size of the largest table that is rewritten automatically. Publishing waits meanwhile. */
    public static final long MAX_TABLE_BYTES = 64L << 20;

    /** A table property: the ID of the schema in which the replacement failed. It is retried when the schema changes. */
    public static final String FAILED_PROPERTY = "freshet.widening-failed";

    private final boolean mayRewrite;
    private final Map<String, Optional<FieldColumn>> replaceable = new HashMap<>();
    private @Nullable Schema knownSchema;

    /** @param committed the table without the rows and columns of the current round */
    public NarrowColumns(Table committed) {
        Snapshot current = committed.currentSnapshot();
        String bytes = current == null ? "0" : current.summary().get(SnapshotSummary.TOTAL_FILE_SIZE_PROP);
        mayRewrite = bytes != null
                && Long.parseLong(bytes) <= MAX_TABLE_BYTES
                && !hasOtherBranch(committed)
                && !Integer.toString(committed.schema().schemaId())
                        .equals(committed.properties().get(FAILED_PROPERTY));
    }

    /** Branches share the table's columns, so their rows would lose the values of a replaced one. */
    private static boolean hasOtherBranch(Table table) {
        return table.refs().entrySet().stream()
                .anyMatch(ref -> ref.getValue().isBranch() && !ref.getKey().equals(SnapshotRef.MAIN_BRANCH));
    }

    /** Those of the numbers, by field path, whose columns are too narrow for them and can be replaced. */
    public Map<String, ValueKind> among(Map<String, ValueKind> numbers, Table table) {
        if (!mayRewrite || numbers.isEmpty()) {
            return Map.of();
        }
        Map<String, ValueKind> found = new TreeMap<>(numbers);
        found.entrySet()
                .removeIf(number -> columnOf(number.getKey(), table)
                        .filter(column -> column.isNarrowerThan(number.getValue()))
                        .isEmpty());
        return found;
    }

    /** Empty if the field has no column, or one that is declared, identifies rows or has partitioned the table. */
    public Optional<FieldColumn> columnOf(String path, Table table) {
        if (knownSchema == null || !knownSchema.sameSchema(table.schema())) {
            knownSchema = table.schema();
            replaceable.clear();
        }
        return replaceable.computeIfAbsent(path, _ -> {
            RowLayout layout = RowLayout.of(table);
            return FieldColumn.find(layout.columns(), path)
                    .filter(found -> !layout.rules().declared().covers(path)
                            && !RowKeys.of(table, layout).contains(found.column())
                            && !isPartitionSource(found.column(), table));
        });
    }

    private static boolean isPartitionSource(NestedField column, Table table) {
        return table.specs().values().stream()
                .flatMap(spec -> spec.fields().stream())
                .anyMatch(field -> field.sourceId() == column.fieldId());
    }
}
