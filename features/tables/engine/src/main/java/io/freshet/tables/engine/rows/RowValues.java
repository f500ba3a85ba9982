// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.tables.engine.columns.RowFiller;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Moves values between rows that were created for different schemas of one table. Columns are matched by their IDs. */
final class RowValues {
    private RowValues() {}

    /** {@code row} in a later schema; the row itself if it has that schema already. */
    static Record in(StructType columns, Record row) {
        if (row.struct().equals(columns)) {
            return row;
        }
        Record copy = GenericRecord.create(columns);
        for (int i = 0; i < copy.size(); i++) {
            NestedField column = columns.fields().get(i);
            copy.set(i, widened(column.type(), valueOf(row, column)));
        }
        return copy;
    }

    private static @Nullable Object valueOf(Record row, NestedField column) {
        NestedField same = row.struct().field(column.fieldId());
        return same == null ? null : row.getField(same.name());
    }

    private static @Nullable Object widened(Type type, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        return switch (type.typeId()) {
            case LONG -> ((Number) value).longValue();
            case DOUBLE -> ((Number) value).doubleValue();
            case STRUCT -> in(type.asStructType(), (Record) value);
            case LIST ->
                ((List<?>) value)
                        .stream()
                                .map(one -> widened(type.asListType().elementType(), one))
                                .toList();
            case MAP -> {
                Map<Object, @Nullable Object> map = new LinkedHashMap<>();
                ((Map<?, ?>) value)
                        .forEach((key, one) ->
                                map.put(key, widened(type.asMapType().valueType(), one)));
                yield map;
            }
            default -> value;
        };
    }

    /** {@code row} in {@code layout}, with the values and exact texts that {@code earlier} has in the top-level columns with these IDs. */
    static Record copying(RowLayout layout, Record row, Record earlier, Set<Integer> ids) {
        StructType columns = layout.schema().asStruct();
        Record copy = in(columns, row).copy();
        NestedField exact = layout.exactColumn().orElse(null);
        Map<Object, Object> texts = new LinkedHashMap<>();
        for (int id : ids) {
            NestedField column = columns.field(id);
            copy.setField(column.name(), widened(column.type(), valueOf(earlier, column)));
            if (copy.getField(column.name()) == null) {
                columns.fields().stream()
                        .filter(old -> layout.columns().names().hasOldValues(old, column))
                        .forEach(old -> copy.setField(old.name(), widened(old.type(), valueOf(earlier, old))));
            }
            if (exact != null && valueOf(earlier, exact) instanceof Map<?, ?> all) {
                String path = layout.filler().pathOf(List.of(column));
                all.forEach((key, text) -> {
                    if (RowFiller.isWithin(key.toString(), path)) {
                        texts.put(key, text);
                    }
                });
            }
        }
        if (exact != null && !texts.isEmpty()) {
            if (copy.getField(exact.name()) instanceof Map<?, ?> own) {
                texts.putAll(own);
            }
            copy.setField(exact.name(), texts);
        }
        return copy;
    }
}
