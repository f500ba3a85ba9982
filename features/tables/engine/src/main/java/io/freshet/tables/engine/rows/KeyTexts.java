// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Reads keys in the form of {@link RowKeys#text} from rows that have only the {@link #columns}. It finds the columns by field ID. */
public final class KeyTexts {
    private final Schema columns;
    private final boolean isText;

    /** For each part of the key, the positions of the fields that lead to it. */
    private final List<int[]> paths = new ArrayList<>();

    private KeyTexts(Schema schema, Set<Integer> ids, boolean isText) {
        columns = TypeUtil.select(schema, ids);
        this.isText = isText;
        for (int id : ids) {
            StructType struct = columns.asStruct();
            List<NestedField> path = RowKeys.pathTo(struct, id);
            int[] positions = new int[path.size()];
            for (int i = 0; i < positions.length; i++) {
                positions[i] = struct.fields().indexOf(path.get(i));
                struct = i + 1 < positions.length ? path.get(i).type().asStructType() : struct;
            }
            paths.add(positions);
        }
    }

    /** For data files. The key must {@linkplain RowKeys#exists exist}. */
    public static KeyTexts ofRows(RowKeys keys) {
        return new KeyTexts(keys.columns(), keys.ids(), false);
    }

    /**
     * For an equality delete file; empty if it does not delete by this key.
     *
     * @param schema that the file was written with, in which the key may be renamed or wider
     */
    public static Optional<KeyTexts> ofDeletes(RowKeys keys, Schema schema, DeleteFile file) {
        Set<Integer> ids = Set.copyOf(file.equalityFieldIds());
        if (ids.stream().anyMatch(id -> schema.findField(id) == null)) {
            return Optional.empty();
        }
        if (ids.equals(keys.ids())) {
            return Optional.of(new KeyTexts(schema, keys.ids(), false));
        }
        return ids.equals(keys.deleteIds()) ? Optional.of(new KeyTexts(schema, ids, true)) : Optional.empty();
    }

    public Schema columns() {
        return columns;
    }

    /** Null if a part of the key is null. */
    public @Nullable String textOf(Record row) {
        if (paths.size() == 1) {
            Object part = valueAt(row, paths.get(0));
            return part == null ? null : isText ? part.toString() : KeyValues.text(part);
        }
        List<Object> key = new ArrayList<>(paths.size());
        for (int[] path : paths) {
            Object part = valueAt(row, path);
            if (part == null) {
                return null;
            }
            key.add(part);
        }
        return RowKeys.text(key);
    }

    private static @Nullable Object valueAt(Record row, int[] path) {
        Object value = row;
        for (int position : path) {
            value = value == null ? null : ((Record) value).get(position);
        }
        return KeyValues.comparable(value);
    }
}
