// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.ExactEntry;
import io.freshet.tables.engine.columns.JsonColumns;
import io.freshet.tables.engine.columns.VariantValues;
import io.freshet.tables.engine.formats.JsonDecoder;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.RowLayout;
import java.nio.ByteBuffer;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.variants.Variant;
import org.jspecify.annotations.Nullable;

/**
 * Takes from a stored row of JSON the values that need a place in a rewritten table: those of replaced columns, and those that are only in
 * {@code _exact}. They become a sparse record, which is then converted like any other. Used by one thread.
 */
final class LooseValues {
    private static final double MAX_EXACT_INTEGER = 0x1p53;

    private final JsonDecoder json = new JsonDecoder();
    private final RowLayout layout;
    private final ColumnAliases names;
    private final Map<Integer, ColumnChange> replaced;
    private final Set<Integer> parents = new HashSet<>();
    private final JsonColumns jsonColumns;
    private final boolean onlyNumbers;

    /** A sparse key and value, and the entries of {@code _exact} that they do not replace. */
    record Sparse(@Nullable Object key, Map<?, ?> value, Map<Object, Object> exact) {
        boolean isEmpty() {
            return key == null && value.isEmpty();
        }
    }

    /** Where the path of an entry ends in a stored row. */
    private record Target(boolean isReplaced, @Nullable Object stored) {}

    /**
     * @param replaced by the IDs of the columns
     * @param onlyNumbers whether only the numbers of replaced columns leave {@code _exact}
     */
    LooseValues(Table table, Map<Integer, ColumnChange> replaced, JsonColumns jsonColumns, boolean onlyNumbers) {
        this.jsonColumns = jsonColumns;
        this.replaced = replaced;
        this.onlyNumbers = onlyNumbers;
        layout = RowLayout.of(table);
        names = layout.columns().names();
        Map<Integer, Integer> parentIds = TypeUtil.indexParents(table.schema().asStruct());
        for (int id : replaced.keySet()) {
            Stream.iterate(parentIds.get(id), Objects::nonNull, parentIds::get).forEach(parents::add);
        }
    }

    boolean hasExactColumn() {
        return layout.exactColumn().isPresent();
    }

    Sparse of(Record row) {
        Object key = null;
        Map<Object, @Nullable Object> value = new LinkedHashMap<>();
        for (NestedField column : row.struct().fields()) {
            Object loose = ofColumn(column, row.getField(column.name()));
            if (layout.isKey(column.name())) {
                key = loose;
            } else if (loose != null) {
                value.put(nameOf(column), loose);
            }
        }
        Map<Object, Object> exact = new LinkedHashMap<>();
        if (layout.exactColumn().map(column -> row.getField(column.name())).orElse(null) instanceof Map<?, ?> entries) {
            for (Map.Entry<?, ?> one : entries.entrySet()) {
                ExactEntry entry = ExactEntry.of(one.getKey().toString(), String.valueOf(one.getValue()), json::parse);
                Object loose = valueOf(entry, row);
                if (loose == null) {
                    exact.put(one.getKey(), one.getValue());
                } else if (entry.isOfKey()) {
                    key = put(key, entry.steps(), loose);
                } else {
                    put(value, entry.steps(), loose);
                }
            }
        }
        return new Sparse(key, value, exact);
    }

    private @Nullable Object ofColumn(NestedField column, @Nullable Object stored) {
        ColumnChange change = replaced.get(column.fieldId());
        if (stored == null || (change == null && !parents.contains(column.fieldId()))) {
            return null;
        }
        if (change == null) {
            return decoded(stored, this::ofColumn, column.type());
        }
        Type type = Objects.requireNonNull(change.type());
        // It may have been declared as json, although the table now has the new declaration.
        Object parsed = !type.isPrimitiveType() && stored instanceof String text ? json.parse(text) : null;
        return parsed instanceof Map || parsed instanceof List ? parsed : whole(column, stored);
    }

    private @Nullable Object whole(NestedField column, @Nullable Object stored) {
        if (stored instanceof String text && jsonColumns.mayHaveJson(column.fieldId())) {
            Object parsed = json.parse(text);
            return parsed == null && !text.equals("null") ? text : parsed;
        }
        return stored == null ? null : decoded(stored, this::whole, column.type());
    }

    /** @param inner converts the value of a field, an element or a map value */
    private @Nullable Object decoded(
            Object stored, BiFunction<NestedField, @Nullable Object, @Nullable Object> inner, Type type) {
        if (stored instanceof List<?> list) {
            List<@Nullable Object> elements = new ArrayList<>(list.size());
            list.forEach(element ->
                    elements.add(inner.apply(type.asListType().fields().getFirst(), element)));
            return elements;
        }
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
        switch (stored) {
            case Map<?, ?> map ->
                map.forEach((key, one) -> fields.put(
                        key.toString(), inner.apply(type.asMapType().fields().getLast(), one)));
            case Record struct -> {
                for (NestedField column : type.asStructType().fields()) {
                    Object value = inner.apply(column, struct.getField(column.name()));
                    if (value != null) {
                        fields.put(nameOf(column), value);
                    }
                }
            }
            case Variant variant -> {
                return VariantValues.decode(variant);
            }
            case Double number
            when isWhole(number) -> {
                return number.longValue();
            }
            case byte[] fixed -> {
                return ByteBuffer.wrap(fixed);
            }
            default -> {
                return stored;
            }
        }
        return fields;
    }

    /** Such a number was probably written as an integer, and must not get a fraction when it becomes text. */
    private static boolean isWhole(double number) {
        return Math.abs(number) < MAX_EXACT_INTEGER && Double.compare(number, (double) (long) number) == 0;
    }

    private String nameOf(NestedField column) {
        return names.hasOldValues(column) ? column.name() : names.fieldOf(column);
    }

    /** Null if the entry stays as it is. */
    private @Nullable Object valueOf(ExactEntry entry, Record row) {
        if ((entry.isOfKey() ? layout.key() : layout.value()) != ColumnFormat.json) {
            return null;
        }
        Target target = entry.isOfKey()
                ? find(row.struct().field(ColumnNames.KEY), row.getField(ColumnNames.KEY), entry.steps(), false)
                : entry.steps().isEmpty() ? null : find(null, row, entry.steps(), false);
        if (target == null || (!target.isReplaced() && (onlyNumbers || target.stored() != null))) {
            return null;
        }
        // The texts of times have no quotes.
        Object value = target.stored() instanceof Temporal ? entry.text() : json.parse(entry.text());
        return onlyNumbers && !(value instanceof Number) ? null : value;
    }

    private Target find(
            @Nullable NestedField column, @Nullable Object stored, List<Object> steps, boolean isInReplaced) {
        boolean isReplaced = isInReplaced || (column != null && replaced.containsKey(column.fieldId()));
        if (steps.isEmpty() || stored == null) {
            return new Target(isReplaced, stored);
        }
        Object step = steps.getFirst();
        List<Object> rest = steps.subList(1, steps.size());
        return switch (stored) {
            case Record struct ->
                struct.struct().fields().stream()
                        .filter(field -> nameOf(field).equals(step))
                        .findFirst()
                        .map(field -> find(field, struct.getField(field.name()), rest, isReplaced))
                        .orElse(new Target(isReplaced, null));
            case List<?> list
            when step instanceof Integer index && index < list.size() -> find(null, list.get(index), rest, isReplaced);
            case Map<?, ?> map -> find(null, valueAt(map, step), rest, isReplaced);
            case Variant variant when isReplaced -> find(null, VariantValues.decode(variant), steps, true);
            default -> new Target(false, stored);
        };
    }

    private static @Nullable Object valueAt(Map<?, ?> map, Object key) {
        return map.containsKey(key)
                ? map.get(key)
                : map.entrySet().stream()
                        .filter(entry -> entry.getValue() != null
                                && entry.getKey().toString().equals(key))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(null);
    }

    /** Returns the container, which is created if it is null. */
    @SuppressWarnings("unchecked") // the containers were created here or by the decoder
    private static Object put(@Nullable Object container, List<Object> steps, Object value) {
        if (steps.isEmpty()) {
            return value;
        }
        List<Object> rest = steps.subList(1, steps.size());
        if (steps.getFirst() instanceof Integer index) {
            List<@Nullable Object> list =
                    container instanceof List ? (List<@Nullable Object>) container : new ArrayList<>();
            while (list.size() <= index) {
                list.add(null);
            }
            list.set(index, put(list.get(index), rest, value));
            return list;
        }
        Map<Object, Object> map = container instanceof Map ? (Map<Object, Object>) container : new LinkedHashMap<>();
        map.put(steps.getFirst(), put(map.get(steps.getFirst()), rest, value));
        return map;
    }

    /** Adds to a value of a row what the conversion of its sparse record has filled in. */
    static @Nullable Object overlay(@Nullable Object copied, @Nullable Object filled) {
        if (copied instanceof Record struct && filled instanceof Record other) {
            for (NestedField column : other.struct().fields()) {
                struct.setField(column.name(), overlay(struct.getField(column.name()), other.getField(column.name())));
            }
            return struct;
        }
        if (copied instanceof List<?> list && filled instanceof List<?> other) {
            List<@Nullable Object> all = new ArrayList<>(list);
            for (int i = 0; i < Math.min(all.size(), other.size()); i++) {
                all.set(i, overlay(all.get(i), other.get(i)));
            }
            return all;
        }
        if (copied instanceof Map<?, ?> map && filled instanceof Map<?, ?> other) {
            Map<Object, @Nullable Object> all = new LinkedHashMap<>(map);
            other.forEach((key, value) -> all.put(key, overlay(all.get(key), value)));
            return all;
        }
        return copied == null ? filled : copied;
    }
}
