// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ValueSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Adds the columns that describe a change to the columns of the changed row, for tables that have one row per change. A field of the
 * row that has one of their names gets a suffix: {@code _op_1}.
 */
final class DebeziumColumns {
    // The ids are above those of any schema.
    static final NestedField OPERATION = NestedField.optional(Integer.MAX_VALUE, "_op", Types.StringType.get());
    static final NestedField SOURCE_TIME =
            NestedField.optional(Integer.MAX_VALUE - 1, "_source_time", Types.TimestampType.withZone());
    static final NestedField UNCHANGED = NestedField.optional(
            Integer.MAX_VALUE - 2,
            "_unchanged",
            Types.ListType.ofOptional(Integer.MAX_VALUE - 3, Types.StringType.get()));
    static final String EVENT = "_event";
    static final int EVENT_ID = Integer.MAX_VALUE - 4;

    private static final int MAX_CACHED_SCHEMAS = 256;

    private final Set<String> names;

    /** @param names of the added columns */
    DebeziumColumns(Set<String> names) {
        this.names = names;
    }

    /** {@code derivation} with a bounded cache, so that all values of a schema get the same object. */
    static UnaryOperator<ValueSchema> cached(UnaryOperator<ValueSchema> derivation) {
        IdentityHashMap<ValueSchema, ValueSchema> cache = new IdentityHashMap<>();
        return schema -> {
            if (cache.size() > MAX_CACHED_SCHEMAS) {
                cache.clear();
            }
            return cache.computeIfAbsent(schema, derivation);
        };
    }

    static List<NestedField> fields(@Nullable ValueSchema schema) {
        Type type = schema == null ? null : schema.type();
        return type == null || !type.isStructType()
                ? List.of()
                : type.asStructType().fields();
    }

    ValueSchema schema(ValueSchema row, List<NestedField> added) {
        List<NestedField> columns = new ArrayList<>();
        Map<Integer, ValueSchema.Source> sources = new HashMap<>(row.sources());
        for (NestedField field : fields(row)) {
            String name = free(field.name(), other -> DebeziumFields.field(row, other) != null);
            columns.add(NestedField.from(field).withName(name).build());
            sources.computeIfPresent(field.fieldId(), (id, source) -> names.contains(source.name()) ? null : source);
        }
        columns.addAll(added);
        return new ValueSchema(StructType.of(columns), sources);
    }

    /** A copy of the row, to which the caller adds its values. */
    Map<String, @Nullable Object> values(Map<?, ?> row) {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        row.forEach((key, value) -> values.put(free(key.toString(), row::containsKey), value));
        return values;
    }

    /** The same with null instead of the unchanged values, whose names are listed in {@link #UNCHANGED}. */
    Map<String, @Nullable Object> values(DebeziumFields row, Set<String> unchanged) {
        Map<String, @Nullable Object> values = values(DebeziumPlaceholders.without(row.values(), unchanged));
        if (!unchanged.isEmpty()) {
            values.put(
                    UNCHANGED.name(),
                    row.schema() == null
                            ? List.copyOf(unchanged)
                            : fields(row.schema()).stream()
                                    .map(NestedField::name)
                                    .filter(name -> unchanged.contains(row.keyOf(name)))
                                    .toList());
        }
        return values;
    }

    private String free(String name, Predicate<String> isTaken) {
        if (!names.contains(name)) {
            return name;
        }
        int suffix = 1;
        while (isTaken.test(name + "_" + suffix)) {
            suffix++;
        }
        return name + "_" + suffix;
    }
}
