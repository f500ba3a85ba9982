// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;

/**
 * How a table gets columns that files have been written with already. The numbers of new columns must come out as in the files, so
 * it is applied only to the schema that it was made for.
 *
 * @param steps one after the other
 * @param arrangement of the files; how they are partitioned must come out the same too
 * @param after the columns in the end, and {@code spec}, the partitions
 */
public record SchemaChange(Schema before, List<Step> steps, Arrangement arrangement, Schema after, PartitionSpec spec) {
    private static final int ATTEMPTS = 5;

    /**
     * @param columns after it; new ones have numbers below 0
     * @param names of these columns
     */
    public record Step(StructType columns, ColumnAliases names) {}

    public SchemaChange {
        steps = List.copyOf(steps);
    }

    /** Adds it to {@code transaction}. UNAVAILABLE if others have changed the columns since. */
    public void applyTo(Transaction transaction) {
        requireSame(transaction.table().schema().sameSchema(before), transaction);
        arrangement.applyTo(transaction);
        for (Step step : steps) {
            apply(transaction, step);
            arrangement.applyTo(transaction);
        }
        requireSame(
                transaction.table().schema().sameSchema(after)
                        && transaction.table().spec().equals(spec),
                transaction);
    }

    static void requireSame(boolean isSame, Transaction transaction) {
        if (!isSame) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The columns of " + transaction.table().name() + " were modified concurrently; retry the operation",
                    new Conflict());
        }
    }

    private static final class Conflict extends RuntimeException {
        Conflict() {
            super(null, null, false, false);
        }
    }

    /** Runs a repair again if a publisher has changed the columns meanwhile. That error precedes any commit. */
    public static <T> T retryingConflicts(Supplier<T> repair) {
        for (int attempt = 1; ; attempt++) {
            try {
                return repair.get();
            } catch (FreshetException e) {
                if (attempt == ATTEMPTS
                        || Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                                .noneMatch(Conflict.class::isInstance)) {
                    throw e;
                }
            }
        }
    }

    static void apply(Transaction transaction, Step step) {
        // First alone, so that another column can take a name that becomes free.
        UpdateSchema rename = transaction.updateSchema();
        rename(rename, "", transaction.table().schema().asStruct(), step.columns());
        rename.commit();
        UpdateSchema update = transaction.updateSchema();
        change(update, "", transaction.table().schema().asStruct(), step.columns());
        update.commit();
        keepNames(transaction, step);
    }

    private static void keepNames(Transaction transaction, Step step) {
        if (step.names().equals(ColumnAliases.of(transaction.table()))) {
            return;
        }
        Map<Integer, Integer> numbers = new HashMap<>();
        number(step.columns(), transaction.table().schema().asStruct(), numbers);
        UpdateProperties update = transaction.updateProperties();
        step.names()
                .renumbered(column -> numbers.getOrDefault(column, column))
                .properties()
                .forEach(update::set);
        update.commit();
    }

    /** Which numbers new columns have got. */
    private static void number(Type wanted, Type given, Map<Integer, Integer> numbers) {
        if (!wanted.isNestedType()) {
            return;
        }
        List<NestedField> fields = wanted.asNestedType().fields();
        for (int i = 0; i < fields.size(); i++) {
            NestedField field = wanted.isStructType()
                    ? given.asStructType().field(fields.get(i).name())
                    : given.asNestedType().fields().get(i);
            numbers.put(fields.get(i).fieldId(), field.fieldId());
            number(fields.get(i).type(), field.type(), numbers);
        }
    }

    private static void rename(UpdateSchema update, String parent, Type from, Type to) {
        if (!to.isNestedType()) {
            return;
        }
        for (NestedField field : to.asNestedType().fields()) {
            NestedField before =
                    field.fieldId() < 0 ? null : from.asNestedType().field(field.fieldId());
            if (before != null) {
                String name = RecordErrors.path(parent, before.name());
                if (!before.name().equals(field.name())) {
                    update.renameColumn(name, field.name());
                }
                rename(update, name, before.type(), field.type());
            }
        }
    }

    private static void change(UpdateSchema update, String parent, StructType from, StructType to) {
        for (NestedField field : to.fields()) {
            NestedField before = field.fieldId() < 0 ? null : from.field(field.fieldId());
            if (before == null) {
                update.addColumn(parent.isEmpty() ? null : parent, field.name(), field.type());
            } else {
                change(update, RecordErrors.path(parent, before.name()), before.type(), field.type());
            }
        }
    }

    private static void change(UpdateSchema update, String name, Type from, Type to) {
        if (from.equals(to)) {
            return;
        }
        if (to.isStructType()) {
            change(update, name, from.asStructType(), to.asStructType());
        } else if (to.isListType()) {
            change(
                    update,
                    name + ".element",
                    from.asListType().elementType(),
                    to.asListType().elementType());
        } else if (to.isMapType()) {
            change(
                    update,
                    name + ".value",
                    from.asMapType().valueType(),
                    to.asMapType().valueType());
        } else {
            update.updateColumn(name, to.asPrimitiveType());
        }
    }
}
