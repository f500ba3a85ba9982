// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.ExactEntry;
import io.freshet.tables.engine.columns.VariantValues;
import io.freshet.tables.engine.rows.RowLayout;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.variants.Variant;
import org.jspecify.annotations.Nullable;

/** Removes the values of {@link ExcludedFields} from rows that were stored before the fields were excluded. Used by one thread. */
@SuppressWarnings("ReferenceEquality") // an unchanged value is recognized by its identity
public final class ExcludedValues {
    private static final Consumer<String> UNCOUNTED = _ -> {};

    private final JsonDecoder json = new JsonDecoder();
    private final ExcludedFields excluded;
    private final ColumnAliases names;

    /** @param configured the paths that are excluded beside the dropped columns of {@code table} */
    public ExcludedValues(Table table, List<String> configured) {
        RowLayout layout = RowLayout.of(table);
        excluded = new ExcludedFields(table, layout, configured);
        names = layout.columns().names();
    }

    /** A row of the table without the excluded values. */
    public Record without(Record row) {
        if (excluded.isEmpty()) {
            return row;
        }
        Record rest = row.copy();
        for (NestedField column : row.struct().fields()) {
            Object value = row.getField(column.name());
            if (column.fieldId() == names.exactColumn()) {
                rest.setField(column.name(), value instanceof Map<?, ?> entries ? ofExact(entries) : null);
            } else if (!column.name().equals(ColumnNames.KAFKA)) {
                rest.setField(column.name(), without(value, ofTopLevel(fieldOf(column))));
            }
        }
        excluded.removeHeaders(rest);
        return rest;
    }

    private FieldFilter ofTopLevel(String field) {
        return field.equals(DeclaredTypes.WHOLE)
                ? excluded.ofRow()
                : excluded.ofRow().at(field);
    }

    /** A column {@code NAME_old} has values of the field {@code NAME}. */
    private String fieldOf(NestedField column) {
        return names.fieldOf(column).replaceFirst("^" + ColumnAliases.OLD_VALUES, "");
    }

    private @Nullable Object without(@Nullable Object stored, FieldFilter filter) {
        if (filter == FieldFilter.NONE || stored == null) {
            return stored;
        }
        if (filter.isExcluded()) {
            return null;
        }
        return switch (stored) {
            case Record struct -> {
                Record rest = struct.copy();
                struct.struct()
                        .fields()
                        .forEach(column -> rest.setField(
                                column.name(), without(struct.getField(column.name()), filter.at(fieldOf(column)))));
                yield rest;
            }
            case List<?> list ->
                list.stream().map(element -> without(element, filter)).toList();
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> rest = new LinkedHashMap<>(map);
                rest.keySet().removeIf(key -> filter.at(key.toString()).isExcluded());
                rest.replaceAll((key, value) -> without(value, filter.at(key.toString())));
                yield rest;
            }
            case Variant variant -> {
                Object value = VariantValues.decode(variant);
                Object rest = filter.filterValue(value, UNCOUNTED);
                yield rest == value || rest == null ? variant : VariantValues.encode(rest);
            }
            default -> filter.filterValue(stored, UNCOUNTED);
        };
    }

    private @Nullable Map<Object, Object> ofExact(Map<?, ?> entries) {
        Map<Object, Object> rest = new LinkedHashMap<>();
        entries.forEach((path, text) -> {
            FieldFilter filter = filterOf(ExactEntry.of(path.toString(), text.toString(), json::parse));
            if (!filter.isExcluded()) {
                rest.put(path, filter.filterText(text.toString(), UNCOUNTED));
            }
        });
        return rest.isEmpty() ? null : rest;
    }

    private FieldFilter filterOf(ExactEntry entry) {
        FieldFilter filter = entry.isOfKey() ? ofTopLevel(ColumnNames.KEY) : excluded.ofRow();
        for (Object step : entry.steps()) {
            if (step instanceof String name) {
                filter = filter == excluded.ofRow() ? ofTopLevel(name) : filter.inside(name);
            }
        }
        return filter;
    }
}
