// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.InternalRecordWrapper;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Comparators;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Tests a set of keys against the column bounds of data files. Iceberg's own {@code IN} stops pruning at 200 values. */
final class KeyBounds {
    /** The values that the keys have in one primitive column, in Iceberg's internal form. */
    private record Column(NestedField field, NavigableSet<Object> values) {}

    private final List<Column> columns = new ArrayList<>();

    KeyBounds(RowKeys keys, Set<List<Object>> wanted) {
        for (int i = 0; i < keys.paths().size(); i++) {
            int part = i;
            List<NestedField> path = keys.paths().get(part);
            add(
                    path.get(path.size() - 1),
                    wanted.stream().map(key -> key.get(part)).toList());
        }
    }

    private void add(NestedField field, List<?> values) {
        Type type = field.type();
        if (values.stream().anyMatch(Objects::isNull)) {
            return;
        }
        if (type.isStructType()) {
            for (NestedField inner : type.asStructType().fields()) {
                add(
                        inner,
                        values.stream()
                                .map(struct -> ((Map<?, ?>) struct).get(inner.fieldId()))
                                .toList());
            }
        } else if (RowKeys.isIdentifier(type) && type.typeId() != Type.TypeID.UUID) { // writers order UUIDs differently
            NavigableSet<Object> sorted = new TreeSet<>(Comparators.<Object>forType(type.asPrimitiveType()));
            Record one = GenericRecord.create(StructType.of(field));
            InternalRecordWrapper internal = new InternalRecordWrapper(one.struct());
            for (Object value : values) {
                one.set(0, KeyValues.ofColumn(type, value));
                sorted.add(internal.wrap(one).get(0, Object.class));
            }
            columns.add(new Column(field, sorted));
        }
    }

    /** False only if the file has none of the keys. */
    boolean mayMatch(DataFile file) {
        for (Column column : columns) {
            Object lower = bound(file.lowerBounds(), column.field());
            Object upper = bound(file.upperBounds(), column.field());
            if (lower != null
                    && upper != null
                    && column.values().subSet(lower, true, upper, true).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable Object bound(@Nullable Map<Integer, ByteBuffer> bounds, NestedField field) {
        return bounds == null ? null : Conversions.fromByteBuffer(field.type(), bounds.get(field.fieldId()));
    }
}
