// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;

/** The {@link ColumnAliases} of a rewritten table. An earlier release may have sent two fields to one column, which a rewrite separates. */
public final class NameTransfer {
    private NameTransfer() {}

    /**
     * @param after the columns of the rewritten {@code table}
     * @param right a new table of the same records, whose names take precedence
     */
    public static ColumnAliases of(Table table, Schema after, Table right) {
        Map<Integer, Set<String>> names = new TreeMap<>();
        Map<Integer, String> fields = new TreeMap<>();
        int exactColumn = 0;
        ColumnAliases oldNames = ColumnAliases.of(table);
        ColumnAliases rightNames = ColumnAliases.of(right);
        Map<Integer, Integer> parents = TypeUtil.indexParents(after.asStruct());
        for (int id : TypeUtil.indexById(after.asStruct()).keySet()) {
            String path = after.findColumnName(id);
            NestedField old = table.schema().findField(path);
            NestedField same = right.schema().findField(path);
            String field = old != null
                    ? oldNames.fields().get(old.fieldId())
                    : same == null ? null : rightNames.fields().get(same.fieldId());
            if (field != null) {
                fields.put(id, field);
            }
            if (old != null && old.fieldId() == oldNames.exactColumn()) {
                exactColumn = id;
            }
            Set<String> ofColumn = new TreeSet<>(old == null ? Set.of() : oldNames.of(old.fieldId()));
            Integer parent = parents.get(id);
            Type siblings =
                    parent == null ? right.schema().asStruct() : right.schema().findType(after.findColumnName(parent));
            if (!ofColumn.isEmpty() && siblings != null && siblings.isStructType()) {
                for (NestedField sibling : siblings.asStructType().fields()) {
                    ofColumn.remove(sibling.name());
                    ofColumn.removeAll(rightNames.of(sibling.fieldId()));
                }
            }
            if (same != null) {
                ofColumn.removeIf(name -> name.startsWith("#"));
                ofColumn.addAll(rightNames.of(same.fieldId()));
            }
            if (!ofColumn.isEmpty()) {
                names.put(id, ofColumn);
            }
        }
        return new ColumnAliases(names, fields, exactColumn, Mismatches.NONE);
    }

    /** What {@link ColumnAliases#of(Table)} reads. */
    public static Map<String, String> properties(ColumnAliases names) {
        return names.properties();
    }
}
