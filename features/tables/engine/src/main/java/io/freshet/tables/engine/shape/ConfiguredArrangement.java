// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.shape;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.Exclusions;
import io.freshet.tables.engine.columns.JsonColumns;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.settings.PartitionField;
import io.freshet.tables.engine.settings.PartitionField.Transform;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.settings.SortField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.ReplaceSortOrder;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SortOrder;
import org.apache.iceberg.SortOrderBuilder;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.Term;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** What {@code table.partition.by}, {@code table.sort.by} and {@code table.column.types} want. What is not set stays as it is. */
public record ConfiguredArrangement(
        List<PartitionField> partitionBy,
        List<SortField> sortBy,
        Optional<DeclaredTypes> types,
        Optional<MismatchPolicy> mismatches,
        Optional<List<String>> excluded)
        implements Arrangement {

    public static Arrangement of(RowSettings settings) {
        return new ConfiguredArrangement(
                settings.partitionBy(),
                settings.sortBy(),
                settings.columnTypes(),
                settings.mismatches(),
                settings.excludedFields());
    }

    /** Stores them without waiting for records, because the next value of the setting may no longer have them. */
    public static void storeDeclarations(Table table, RowSettings settings) {
        settings.columnTypes()
                .map(types -> types.mergedInto(table))
                .filter(types -> !types.text().equals(table.properties().get(DeclaredTypes.PROPERTY)))
                .ifPresent(types -> store(types, table, table.updateProperties()));
    }

    private static void store(DeclaredTypes types, Table table, UpdateProperties update) {
        JsonColumns.redeclare(table, types).forEach(update::set);
        update.commit();
    }

    @Override
    public Set<String> timeColumns() {
        return partitionBy.stream()
                .filter(field -> field.transform().isOfTime())
                .map(PartitionField::column)
                .collect(Collectors.toSet());
    }

    @Override
    public boolean isIn(Table table) {
        return hasTypes(table) && hasPolicy(table) && hasExclusions(table) && isPartitioned(table) && isSorted(table);
    }

    private boolean hasTypes(Table table) {
        return types.isEmpty()
                || types.get()
                        .mergedInto(table)
                        .text()
                        .equals(table.properties().get(DeclaredTypes.PROPERTY));
    }

    @Override
    public MismatchPolicy mismatchPolicy(Table table) {
        return mismatches.orElseGet(() -> MismatchPolicy.of(table));
    }

    private boolean hasPolicy(Table table) {
        return mismatchPolicy(table) == MismatchPolicy.of(table);
    }

    private boolean hasExclusions(Table table) {
        return excluded.isEmpty() || excluded.get().equals(Exclusions.of(table));
    }

    private boolean isPartitioned(Table table) {
        return partitionBy.isEmpty()
                || meanings(spec(table.schema(), ColumnAliases.of(table))).equals(meanings(table.spec()));
    }

    private static Set<String> meanings(PartitionSpec spec) {
        return spec.fields().stream().map(ConfiguredArrangement::meaning).collect(Collectors.toSet());
    }

    /** Identifies a partition field, whatever its name is. */
    private static String meaning(org.apache.iceberg.PartitionField field) {
        return field.transform() + "(" + field.sourceId() + ")";
    }

    private boolean isSorted(Table table) {
        return sortBy.isEmpty()
                || order(table.schema(), ColumnAliases.of(table)).sameOrder(table.sortOrder());
    }

    @Override
    public void requireApplicable(Schema schema, ColumnAliases names) {
        spec(schema, names);
        order(schema, names);
    }

    @Override
    public void applyTo(Transaction transaction) {
        Table table = transaction.table();
        if (!hasTypes(table)) {
            store(types.orElseThrow().mergedInto(table), table, transaction.updateProperties());
        }
        if (!hasPolicy(table)) {
            transaction
                    .updateProperties()
                    .set(MismatchPolicy.PROPERTY, mismatches.orElseThrow().name())
                    .commit();
        }
        if (!hasExclusions(table)) {
            transaction
                    .updateProperties()
                    .set(Exclusions.PROPERTY, Exclusions.text(excluded.orElseThrow()))
                    .commit();
        }
        if (!isPartitioned(table)) {
            partition(transaction);
        }
        if (!isSorted(table)) {
            ReplaceSortOrder order = transaction.replaceSortOrder();
            sort(order, table.schema(), ColumnAliases.of(table));
            order.commit();
        }
    }

    private void partition(Transaction transaction) {
        Table table = transaction.table();
        ColumnAliases names = ColumnAliases.of(table);
        PartitionSpec wanted = spec(table.schema(), names);
        UpdatePartitionSpec update = transaction.updateSpec();
        table.spec().fields().stream()
                .filter(field -> !meanings(wanted).contains(meaning(field)))
                .forEach(field -> update.removeField(field.name()));
        List<PartitionField> fields = present(table.schema(), names);
        for (int i = 0; i < fields.size(); i++) {
            if (!meanings(table.spec()).contains(meaning(wanted.fields().get(i)))) {
                update.addField(substitute(fields.get(i), table.schema()), term(fields.get(i)));
            }
        }
        update.commit();
    }

    /** The name for a partition field whose usual name belongs to a column; null lets Iceberg choose the usual one. */
    private static @Nullable String substitute(PartitionField field, Schema schema) {
        String usual = field.column() + "_" + (field.transform() == Transform.truncate ? "trunc" : field.transform())
                + (field.width() > 0 ? "_" + field.width() : "");
        return field.transform() == Transform.identity || schema.findField(usual) == null
                ? null
                : unused(usual, schema);
    }

    private static String unused(String stem, Schema schema) {
        int suffix = 1;
        while (schema.findField(stem + "_" + suffix) != null) {
            suffix++;
        }
        return stem + "_" + suffix;
    }

    /** The name of the column of a field; empty if it has none yet. */
    static Optional<String> column(String path, Schema schema, ColumnAliases names) {
        return names.find(schema.asStruct(), path)
                .map(columns -> columns.stream().map(NestedField::name).collect(Collectors.joining(".")))
                .or(() -> schema.findField(path) == null ? Optional.empty() : Optional.of(path));
    }

    /** The partition fields whose columns exist, with the names of these columns. */
    private List<PartitionField> present(Schema schema, ColumnAliases names) {
        List<PartitionField> fields = new ArrayList<>();
        for (PartitionField field : PartitionField.requested(partitionBy)) {
            column(field.column(), schema, names)
                    .ifPresent(column -> fields.add(new PartitionField(field.transform(), column, field.width())));
        }
        return fields;
    }

    private static Term term(PartitionField field) {
        String column = field.column();
        return switch (field.transform()) {
            case identity -> Expressions.ref(column);
            case year -> Expressions.year(column);
            case month -> Expressions.month(column);
            case day -> Expressions.day(column);
            case hour -> Expressions.hour(column);
            case bucket -> Expressions.bucket(column, field.width());
            case truncate -> Expressions.truncate(column, field.width());
        };
    }

    /** Has a field for each of {@link #present}, in that order. Its names are placeholders. */
    private PartitionSpec spec(Schema schema, ColumnAliases names) {
        PartitionSpec.Builder spec = PartitionSpec.builderFor(schema);
        PartitionSpec built = PartitionSpec.unpartitioned();
        for (PartitionField field : present(schema, names)) {
            try {
                add(spec, field, unused("partition" + built.fields().size(), schema));
                built = spec.build();
            } catch (ValidationException | IllegalArgumentException e) {
                throw rejected(RowSettings.PARTITION_BY, field.column(), schema, e);
            }
        }
        return built;
    }

    private static void add(PartitionSpec.Builder spec, PartitionField field, String name) {
        String column = field.column();
        switch (field.transform()) {
            case identity -> spec.identity(column);
            case year -> spec.year(column, name);
            case month -> spec.month(column, name);
            case day -> spec.day(column, name);
            case hour -> spec.hour(column, name);
            case bucket -> spec.bucket(column, field.width(), name);
            case truncate -> spec.truncate(column, field.width(), name);
        }
    }

    private SortOrder order(Schema schema, ColumnAliases names) {
        SortOrder.Builder order = SortOrder.builderFor(schema);
        try {
            sort(order, schema, names);
            return order.build();
        } catch (ValidationException | IllegalArgumentException e) {
            throw rejected(RowSettings.SORT_BY, sortBy.get(0).column(), schema, e);
        }
    }

    private void sort(SortOrderBuilder<?> order, Schema schema, ColumnAliases names) {
        for (SortField field : SortField.requested(sortBy)) {
            column(field.column(), schema, names).ifPresent(column -> {
                if (field.isDescending()) {
                    order.desc(column);
                } else {
                    order.asc(column);
                }
            });
        }
    }

    private static FreshetException rejected(String setting, String column, Schema schema, RuntimeException why) {
        return new FreshetException(
                ErrorKind.INVALID,
                "Cannot apply " + setting + " to the table: " + why.getMessage() + " (" + column + " has type "
                        + schema.findType(column) + "); change " + setting + ", or declare another type in "
                        + DeclaredTypes.SETTING,
                why);
    }
}
