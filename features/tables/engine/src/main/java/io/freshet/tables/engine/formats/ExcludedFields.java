// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.columns.DroppedColumns;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.FieldPaths;
import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.formats.FieldFilter.Binding;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.RowLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Removes the fields that a table never stores from decoded keys and values, and from their schemas: those of {@link Exclusions} and of
 * {@link DroppedColumns}. Used by one thread, for one commit.
 */
@SuppressWarnings("ReferenceEquality") // schemas and unchanged values are recognized by their identity
public final class ExcludedFields {
    private static final String BEFORE = DebeziumColumns.EVENT + ".before.";
    private static final String PLAIN_KEY = "key";
    private static final String PLAIN_VALUE = "value";
    private static final int MAX_CACHED_SCHEMAS = 256;

    private final List<String> configured;
    private final Set<String> foundBefore;
    private final Set<String> found = new HashSet<>();
    private final Consumer<String> onFound = found::add;
    private final FieldFilter unbound;
    private final boolean hasFields;
    private final String keyName;
    private final Map<ValueSchema, Bound> keySchemas = new IdentityHashMap<>();
    private final Map<ValueSchema, Bound> valueSchemas = new IdentityHashMap<>();

    /** Bound to the table's columns. */
    private FieldFilter row = FieldFilter.NONE;

    /** @param schema without the excluded fields */
    private record Bound(ValueSchema schema, FieldFilter filter) {}

    ExcludedFields(Table table, RowLayout layout) {
        this(table, layout, Exclusions.of(table));
    }

    /** @param configured the paths that are excluded beside the dropped columns */
    ExcludedFields(Table table, RowLayout layout, List<String> configured) {
        this.configured = configured;
        foundBefore = Set.copyOf(Exclusions.found(table));
        hasFields = layout.value().hasColumns();
        keyName = hasFields ? ColumnNames.KEY : PLAIN_KEY;
        List<String> paths = new ArrayList<>(dropped(table, layout));
        paths.addAll(configured);
        unbound = FieldFilter.of(paths.stream()
                .flatMap(path -> hasFields && isOfValue(path) ? Stream.of(path, BEFORE + path) : Stream.of(path))
                .toList());
        use(layout);
    }

    /** A dropped key column pauses the table instead. */
    private static List<String> dropped(Table table, RowLayout layout) {
        Map<String, Set<String>> fields = DroppedColumns.of(table).fields();
        if (fields.isEmpty()) {
            return List.of();
        }
        List<String> keys = KeyColumns.of(table).names();
        Set<String> present = Set.copyOf(
                FieldPaths.of(layout.schema(), layout.columns().names()).values());
        return fields.entrySet().stream()
                .flatMap(field -> Stream.concat(Stream.of(field.getKey()), field.getValue().stream()))
                .filter(path ->
                        !present.contains(path) && keys.stream().noneMatch(key -> FieldPaths.overlap(key, path)))
                .toList();
    }

    private boolean isOfValue(String path) {
        return !FieldPaths.isWithin(path, keyName) && !FieldPaths.isWithin(path, ColumnNames.KAFKA);
    }

    /** Must follow each change of the columns, which show the maps and the former names of fields. */
    void use(RowLayout layout) {
        ColumnAliases names = layout.columns().names();
        row = unbound.bind(
                layout.schema().asStruct(), new Binding(column -> namesOf(column, names), _ -> false, false, _ -> {}));
        keySchemas.clear();
        valueSchemas.clear();
    }

    private static Collection<String> namesOf(NestedField column, ColumnAliases names) {
        List<String> all = new ArrayList<>(names.byColumn().getOrDefault(column.fieldId(), Set.of()));
        all.add(names.fieldOf(column));
        return all;
    }

    /** The filter of a whole row. */
    FieldFilter ofRow() {
        return row;
    }

    public boolean isEmpty() {
        return row == FieldFilter.NONE;
    }

    /** Whether the key or a part of it is excluded. */
    public boolean affectsKeys() {
        return row.at(keyName) != FieldFilter.NONE;
    }

    public boolean affectsHeaders() {
        return row.at(Exclusions.HEADERS).isExcluded();
    }

    @Nullable
    DecodedValue key(@Nullable DecodedValue key) {
        FieldFilter filter = row.at(keyName);
        return key == null || filter.excludes(onFound) ? null : without(key, filter, keySchemas);
    }

    /** @param placement moves fields to the columns of other names, which can be excluded too */
    @Nullable
    DecodedValue value(@Nullable DecodedValue value, UnaryOperator<@Nullable DecodedValue> placement) {
        if (value == null || isEmpty()) {
            return placement.apply(value);
        }
        FieldFilter filter = hasFields ? row : row.at(PLAIN_VALUE);
        DecodedValue rest = without(value, filter, valueSchemas);
        DecodedValue placed = placement.apply(rest);
        return placed == null || placed == rest ? placed : without(placed, filter, valueSchemas);
    }

    private DecodedValue without(DecodedValue decoded, FieldFilter unboundFilter, Map<ValueSchema, Bound> cache) {
        if (unboundFilter == FieldFilter.NONE) {
            return decoded;
        }
        if (cache.size() > MAX_CACHED_SCHEMAS) {
            cache.clear();
        }
        ValueSchema schema = decoded.schema();
        Bound bound = schema == null
                ? null
                : cache.computeIfAbsent(schema, _ -> bind(schema, decoded.isOpen(), unboundFilter));
        FieldFilter filter = bound == null ? unboundFilter : bound.filter();
        return new DecodedValue(
                filter.filterValue(decoded.value(), onFound),
                bound == null ? null : bound.schema(),
                decoded.isOpen(),
                without(decoded.change(), filter));
    }

    /** An excluded field that an update did not change must not be copied from the earlier row. */
    private static Change without(Change change, FieldFilter filter) {
        if (change.unchanged().isEmpty()) {
            return change;
        }
        Set<String> unchanged = change.unchanged().stream()
                .filter(name -> !filter.at(name).isExcluded())
                .collect(Collectors.toSet());
        return new Change(
                change.kind(), change.before(), unchanged, change.isKeyChange(), change.position(), change.source());
    }

    private Bound bind(ValueSchema schema, boolean isOpen, FieldFilter unboundFilter) {
        Type type = schema.type();
        if (type == null) {
            return new Bound(schema, unboundFilter);
        }
        FieldFilter filter = unboundFilter.bind(
                type, new Binding(field -> namesOf(field, schema), field -> isUnion(field, schema), !isOpen, onFound));
        Type rest = filter.filter(type, onFound);
        if (rest == null) {
            rest = type.isStructType() && hasFields && unboundFilter == row ? StructType.of() : null;
        }
        return new Bound(rest == type ? schema : new ValueSchema(rest, schema.sources()), filter);
    }

    private static Collection<String> namesOf(NestedField field, ValueSchema schema) {
        ValueSchema.Source source = schema.sources().get(field.fieldId());
        List<String> names = new ArrayList<>(List.of(field.name()));
        if (source != null) {
            names.add(source.name());
            names.addAll(source.formerNames());
        }
        return names;
    }

    private static boolean isUnion(NestedField field, ValueSchema schema) {
        ValueSchema.Source source = schema.sources().get(field.fieldId());
        return source != null
                && source.declaration() != null
                && source.declaration().isUnion();
    }

    void removeHeaders(@Nullable Record converted) {
        if (converted != null && !isEmpty() && affectsHeaders()) {
            ((Record) converted.getField(ColumnNames.KAFKA)).setField("headers", List.of());
        }
    }

    /** The table properties that the records so far have changed. */
    Map<String, String> properties() {
        Set<String> all = null;
        for (String path : configured) {
            if (found.contains(path) && !foundBefore.contains(path)) {
                all = all == null ? new TreeSet<>(foundBefore) : all;
                all.add(path);
            }
        }
        return all == null ? Map.of() : Map.of(Exclusions.FOUND_PROPERTY, Exclusions.text(all));
    }
}
