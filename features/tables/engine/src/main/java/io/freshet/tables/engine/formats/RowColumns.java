// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.Columns;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.RequiredColumns;
import io.freshet.tables.engine.columns.TypeMerge;
import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.rows.RowLayout;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a table the columns that its records need. A record's columns count only once it has become a row with them, so a rejected
 * record leaves no trace. Used by one thread, for one commit.
 */
final class RowColumns {
    private final GrowingTable table;

    /** Schemas that have their columns. */
    private final Set<ValueSchema> knownKeys = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Set<ValueSchema> knownValues = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Placements placements;
    private final Set<String> times;
    private final TypeMerge.Mode mode;
    private TypeMerge merge;

    /** With the columns of the records since the last {@link #grow}. */
    private RowLayout layout;

    private boolean hasChanged;

    RowColumns(GrowingTable table) {
        this(table, table.timeColumns(), TypeMerge.Mode.WRITE);
    }

    RowColumns(GrowingTable table, Set<String> times, TypeMerge.Mode mode) {
        this.times = times;
        this.mode = mode;
        this.table = table;
        placements = new Placements(times);
        layout = RowLayout.of(table.table());
        merge = new TypeMerge(layout.rules(), times, mode);
    }

    /** The layout with the columns that records have needed so far. */
    RowLayout layout() {
        return layout;
    }

    /** The value as it goes into the columns that other schemas have created. Pass the result to {@link #fit}. */
    @Nullable
    DecodedValue placed(@Nullable DecodedValue value) {
        if (value != null
                && layout.value().hasColumns()
                && layout.rules().declared().isWhole()) {
            return WholeValue.asField(value, layout.value());
        }
        return value == null ? null : placements.place(value, layout);
    }

    /**
     * Converts a record with the columns that it needs. INVALID if it does not fit.
     *
     * @param conversion may run twice, so it must have no side effects
     */
    <T> T fit(@Nullable DecodedValue key, @Nullable DecodedValue value, Function<RowLayout, T> conversion) {
        RowLayout trial = value == null ? layout : placements.withRecordType(value, layout);
        ValueSchema keySchema = unknown(key, knownKeys);
        if (keySchema != null) {
            trial = trial.with(merge.withOwnColumn(trial.columns(), trial.columnsOfKey(keySchema)));
        }
        if (key != null && key.isOpen()) {
            trial = withInferred(trial, trial.filler().needsOfKey(key.value()), true);
        }
        ValueSchema valueSchema = unknown(value, knownValues);
        if (valueSchema != null) {
            trial = trial.with(merged(
                    trial, trial.columnsOfValue(valueSchema), !trial.value().hasColumns()));
        }
        if (value != null && value.isOpen()) {
            trial = withInferred(trial, trial.filler().needsOfFields(value.value()), false);
        }
        long incomplete = trial.filler().incompleteRows();
        T result = conversion.apply(trial);
        if (trial.filler().incompleteRows() > incomplete) {
            trial = trial.with(merge.withExactColumn(trial.columns()));
            result = conversion.apply(trial);
        }
        hasChanged |= trial != layout;
        layout = trial;
        if (keySchema != null) {
            knownKeys.add(keySchema);
        }
        if (valueSchema != null) {
            knownValues.add(valueSchema);
        }
        return result;
    }

    private static @Nullable ValueSchema unknown(@Nullable DecodedValue decoded, Set<ValueSchema> known) {
        return decoded == null || decoded.schema() == null || known.contains(decoded.schema())
                ? null
                : decoded.schema();
    }

    private Columns merged(RowLayout trial, RequiredColumns wanted, boolean isOwnColumn) {
        return isOwnColumn ? merge.withOwnColumn(trial.columns(), wanted) : merge.withFields(trial.columns(), wanted);
    }

    /** A schema that contradicts the partitioning pauses the table, but a single value must not. */
    private RowLayout withInferred(RowLayout trial, Optional<RequiredColumns> wanted, boolean isOwnColumn) {
        RowLayout wider = wanted.isEmpty() ? trial : trial.with(merged(trial, wanted.get(), isOwnColumn));
        if (wider != trial) {
            try {
                table.arrangement()
                        .requireApplicable(wider.schema(), wider.columns().names());
            } catch (FreshetException e) {
                throw e.kind() == ErrorKind.INVALID
                        ? RecordErrors.because("The record's new columns do not suit the table. " + e.getMessage())
                        : e;
            }
        }
        return wider;
    }

    /**
     * Adds the new columns to the table, which assigns their ids.
     *
     * @return whether there were any; the records since the last call must then be converted again
     */
    boolean grow() {
        if (!hasChanged) {
            return false;
        }
        hasChanged = false;
        table.grow(layout.columns().row(), layout.columns().names());
        layout = RowLayout.of(table.table());
        merge = new TypeMerge(layout.rules(), times, mode);
        return true;
    }
}
