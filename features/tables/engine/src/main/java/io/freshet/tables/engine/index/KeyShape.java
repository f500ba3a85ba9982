// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.tables.engine.rows.RowKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;

/**
 * What the texts of a table's keys depend on.
 *
 * @param columns the IDs of the key columns, in order
 * @param types of these columns and all their fields, by ID, without the differences that widening makes
 * @param lastFieldId of the table. A field with a higher ID has no values in the files that the table had
 */
record KeyShape(List<Integer> columns, Map<Integer, String> types, int lastFieldId) {
    static final KeyShape NONE = new KeyShape(List.of(), Map.of(), 0);

    static KeyShape of(Table table, RowKeys keys) {
        if (!keys.exists()) {
            return NONE;
        }
        List<NestedField> columns =
                keys.paths().stream().map(path -> path.get(path.size() - 1)).toList();
        Map<Integer, String> types = new HashMap<>();
        columns.forEach(column -> addTypes(column, types));
        int lastFieldId = table.schemas().values().stream()
                .mapToInt(Schema::highestFieldId)
                .max()
                .orElse(0);
        return new KeyShape(columns.stream().map(NestedField::fieldId).toList(), types, lastFieldId);
    }

    private static void addTypes(NestedField field, Map<Integer, String> types) {
        Type type = field.type();
        types.put(
                field.fieldId(),
                switch (type.typeId()) {
                    case INTEGER -> Type.TypeID.LONG.name();
                    case FLOAT -> Type.TypeID.DOUBLE.name();
                    default -> type.typeId().name();
                });
        if (type.isNestedType()) {
            type.asNestedType().fields().forEach(inner -> addTypes(inner, types));
        }
    }

    /** Whether the rows that were read with {@code earlier} have the same keys now. */
    boolean continues(KeyShape earlier) {
        Map<Integer, String> shared = new HashMap<>(types);
        shared.keySet().removeIf(id -> id > earlier.lastFieldId);
        return columns.equals(earlier.columns) && shared.equals(earlier.types);
    }
}
