// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.rows.RowKeys;
import io.freshet.tables.engine.rows.RowLayout;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types.NestedField;

/** Finds the field of a record that fills each top-level column. */
final class ColumnSources {
    private static final Map<String, String> OF_DEBEZIUM = Map.of("_op", "op", "_source_time", "source.ts_ms");

    /** Computed from several fields. */
    private static final Set<String> DERIVED_FROM_DEBEZIUM = Set.of("_unchanged", "_event");

    private ColumnSources() {}

    /** By column name, in the table's order. Columns that no single field fills are omitted. */
    static Map<String, String> of(Table table, boolean isDebezium) {
        RowLayout layout = RowLayout.of(table);
        ColumnAliases names = ColumnAliases.of(table);
        Map<String, String> sources = new LinkedHashMap<>();
        for (NestedField column : table.schema().columns()) {
            String name = column.name();
            String field = names.fieldOf(column);
            boolean isDerived = column.fieldId() == names.exactColumn()
                    || names.hasOldValues(column)
                    || name.startsWith(RowKeys.TEXT)
                    || (isDebezium && DERIVED_FROM_DEBEZIUM.contains(name));
            if (name.equals(ColumnNames.KAFKA) || layout.isKey(name)) {
                sources.put(name, name);
            } else if (!isDerived) {
                sources.put(name, isDebezium ? OF_DEBEZIUM.getOrDefault(name, "after." + field) : field);
            }
        }
        return sources;
    }
}
