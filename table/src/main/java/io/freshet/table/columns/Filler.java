// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.columns;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Puts values into columns of one type. A value is a map, a list or one of Java's simple types, as formats decode it. Made once for
 * a table's schema.
 */
public abstract class Filler {
    /**
     * A filler for a column with this name.
     *
     * @param names of the table's columns
     */
    public static Filler of(Type type, String path, OtherNames names) {
        return switch (type.typeId()) {
            case STRUCT -> new OfStruct(type.asStructType(), path, names);
            case LIST -> new OfList(of(type.asListType().elementType(), path, names), path);
            case MAP ->
                new OfMap(
                        of(type.asMapType().keyType(), path, names),
                        of(type.asMapType().valueType(), path, names),
                        path);
            default -> new SimpleFiller(type, path);
        };
    }

    /** What the column holds for {@code value}; INVALID if it does not fit. */
    public final @Nullable Object fill(@Nullable Object value) {
        return value == null ? null : fillPresent(value);
    }

    /** The same for a value that is there. */
    public abstract Object fillPresent(Object value);

    /** Whether there is a column for all of {@code value}, of a type that may hold it. A quick look, made for each value. */
    public final boolean hasColumns(@Nullable Object value) {
        return value == null || hasColumnsForPresent(value);
    }

    abstract boolean hasColumnsForPresent(Object value);

    /** The columns of an object. */
    public static final class OfStruct extends Filler {
        private final Record empty;
        private final String path;
        private final Map<String, Integer> positions = new HashMap<>();
        private final List<Filler> fillers = new ArrayList<>();

        OfStruct(StructType type, String path, OtherNames names) {
            this.empty = GenericRecord.create(type);
            this.path = path;
            for (NestedField field : type.fields()) {
                positions.put(field.name(), fillers.size());
                fillers.add(of(field.type(), Unfit.path(path, field.name()), names));
            }
            for (int i = 0; i < type.fields().size(); i++) {
                for (String name : names.of(type.fields().get(i).fieldId())) {
                    positions.putIfAbsent(name, i);
                }
            }
        }

        @Override
        public Record fillPresent(Object value) {
            if (!(value instanceof Map<?, ?> fields)) {
                throw Unfit.field(path, "is not an object, but its column is a struct");
            }
            Record row = empty.copy();
            fields.forEach((name, field) -> {
                Integer position = positions.get(name);
                if (position != null) {
                    row.set(position, fillers.get(position).fill(field));
                } else if (InferredType.of(field) != null) {
                    throw Unfit.field(Unfit.path(path, name.toString()), "has no column");
                }
            });
            return row;
        }

        @Override
        boolean hasColumnsForPresent(Object value) {
            if (!(value instanceof Map<?, ?> fields)) {
                return false;
            }
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                Integer position = positions.get(field.getKey());
                if (position == null
                        ? field.getValue() != null
                        : !fillers.get(position).hasColumns(field.getValue())) {
                    return false;
                }
            }
            return true;
        }
    }

    private static final class OfList extends Filler {
        private final Filler elements;
        private final String path;

        OfList(Filler elements, String path) {
            this.elements = elements;
            this.path = path;
        }

        @Override
        public Object fillPresent(Object value) {
            if (!(value instanceof List<?> list)) {
                throw Unfit.field(path, "is not an array, but its column is a list");
            }
            List<@Nullable Object> filled = new ArrayList<>(list.size());
            for (Object element : list) {
                filled.add(elements.fill(element));
            }
            return filled;
        }

        @Override
        boolean hasColumnsForPresent(Object value) {
            return value instanceof List<?> list && list.stream().allMatch(elements::hasColumns);
        }
    }

    private static final class OfMap extends Filler {
        private final Filler keys;
        private final Filler values;
        private final String path;

        OfMap(Filler keys, Filler values, String path) {
            this.keys = keys;
            this.values = values;
            this.path = path;
        }

        @Override
        public Object fillPresent(Object value) {
            if (!(value instanceof Map<?, ?> map)) {
                throw Unfit.field(path, "is not a map, but its column is a map");
            }
            Map<Object, @Nullable Object> filled = new HashMap<>();
            map.forEach((key, one) -> filled.put(Objects.requireNonNull(keys.fill(key)), values.fill(one)));
            return filled;
        }

        @Override
        boolean hasColumnsForPresent(Object value) {
            return value instanceof Map<?, ?> map && map.values().stream().allMatch(values::hasColumns);
        }
    }
}
