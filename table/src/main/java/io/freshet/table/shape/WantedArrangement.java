// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.shape;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.columns.Arrangement;
import io.freshet.table.settings.PartitionField;
import io.freshet.table.settings.PartitionField.Transform;
import io.freshet.table.settings.RowSettings;
import io.freshet.table.settings.SortField;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.ReplaceSortOrder;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SortOrder;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.Term;

/** What {@code table.partition.by} and {@code table.sort.by} want. What is not set is left to others. */
public record WantedArrangement(List<PartitionField> partitionBy, List<SortField> sortBy) implements Arrangement {
    public static Arrangement of(RowSettings settings) {
        return new WantedArrangement(settings.partitionBy(), settings.sortBy());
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
        return isPartitioned(table) && isSorted(table);
    }

    private boolean isPartitioned(Table table) {
        return partitionBy.isEmpty() || spec(table.schema()).compatibleWith(table.spec());
    }

    private boolean isSorted(Table table) {
        return sortBy.isEmpty() || order(table.schema()).sameOrder(table.sortOrder());
    }

    @Override
    public void applyTo(Transaction transaction) {
        Table table = transaction.table();
        if (!isPartitioned(table)) {
            UpdatePartitionSpec update = transaction.updateSpec();
            PartitionSpec wanted = spec(table.schema());
            table.spec().fields().stream()
                    .filter(field -> wanted.fields().stream()
                            .noneMatch(other -> other.sourceId() == field.sourceId()
                                    && other.transform().equals(field.transform())))
                    .forEach(field -> update.removeField(field.name()));
            partitionBy.stream()
                    .filter(field -> table.schema().findField(field.column()) != null && !has(table, field))
                    .forEach(field -> update.addField(term(field)));
            update.commit();
        }
        if (!isSorted(table)) {
            ReplaceSortOrder order = transaction.replaceSortOrder();
            for (SortField field : sortBy) {
                if (table.schema().findField(field.column()) != null) {
                    if (field.isDescending()) {
                        order.desc(field.column());
                    } else {
                        order.asc(field.column());
                    }
                }
            }
            order.commit();
        }
    }

    private static boolean has(Table table, PartitionField wanted) {
        PartitionSpec one = new WantedArrangement(List.of(wanted), List.of()).spec(table.schema());
        return table.spec().fields().stream()
                .anyMatch(field -> field.sourceId() == one.fields().get(0).sourceId()
                        && field.transform().equals(one.fields().get(0).transform()));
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

    /** Of the columns that are there. */
    private PartitionSpec spec(Schema schema) {
        PartitionSpec.Builder spec = PartitionSpec.builderFor(schema);
        for (PartitionField field : partitionBy) {
            if (schema.findField(field.column()) != null) {
                try {
                    add(spec, field);
                } catch (ValidationException | IllegalArgumentException e) {
                    throw refused(RowSettings.PARTITION_BY, field.column(), schema, e);
                }
            }
        }
        try {
            return spec.build();
        } catch (ValidationException | IllegalArgumentException e) {
            throw refused(RowSettings.PARTITION_BY, partitionBy.get(0).column(), schema, e);
        }
    }

    private static void add(PartitionSpec.Builder spec, PartitionField field) {
        String column = field.column();
        Transform transform = field.transform();
        switch (transform) {
            case identity -> spec.identity(column);
            case year -> spec.year(column);
            case month -> spec.month(column);
            case day -> spec.day(column);
            case hour -> spec.hour(column);
            case bucket -> spec.bucket(column, field.width());
            case truncate -> spec.truncate(column, field.width());
        }
    }

    private SortOrder order(Schema schema) {
        SortOrder.Builder order = SortOrder.builderFor(schema);
        for (SortField field : sortBy) {
            if (schema.findField(field.column()) != null) {
                if (field.isDescending()) {
                    order.desc(field.column());
                } else {
                    order.asc(field.column());
                }
            }
        }
        try {
            return order.build();
        } catch (ValidationException | IllegalArgumentException e) {
            throw refused(RowSettings.SORT_BY, sortBy.get(0).column(), schema, e);
        }
    }

    private static FreshetException refused(String setting, String column, Schema schema, RuntimeException why) {
        return new FreshetException(
                ErrorKind.INVALID,
                "Cannot apply " + setting + " to the table: " + why.getMessage() + " (" + column + " has type "
                        + schema.findType(column) + "); change " + setting,
                why);
    }
}
