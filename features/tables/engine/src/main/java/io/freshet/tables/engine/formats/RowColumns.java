// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.Columns;
import io.freshet.tables.engine.columns.FieldFindings;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.RequiredColumns;
import io.freshet.tables.engine.columns.RowFiller;
import io.freshet.tables.engine.columns.TypeMerge;
import io.freshet.tables.engine.columns.ValueKind;
import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.NarrowColumns;
import io.freshet.tables.engine.rows.RowLayout;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a table the columns that its records need. A record's columns count only once it has become a row with them, so a rejected
 * record leaves no trace. Used by one thread, for one commit.
 */
public final class RowColumns {
    private final GrowingTable table;

    /** Schemas that have their columns. */
    private final Set<ValueSchema> knownKeys = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Set<ValueSchema> knownValues = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Placements placements;
    private final Set<String> times;
    private final TypeMerge.Mode mode;
    private final boolean keepsKeys;
    private final boolean keepsValues;
    private TypeMerge merge;
    private @Nullable NarrowColumns narrow;

    /** With the columns of the records since the last {@link #grow}. */
    private RowLayout layout;

    private boolean hasChanged;

    /** A record has numbers for which the table's columns must be replaced first. */
    static final class TooNarrow extends RuntimeException {
        final transient Map<String, ValueKind> numbers;

        private TooNarrow(Map<String, ValueKind> numbers) {
            super(null, null, false, false);
            this.numbers = numbers;
        }
    }

    public RowColumns(GrowingTable table) {
        this(table, table.timeColumns(), TypeMerge.Mode.WRITE);
    }

    RowColumns(GrowingTable table, Set<String> times, TypeMerge.Mode mode) {
        this.times = times;
        this.mode = mode;
        this.table = table;
        placements = new Placements(times);
        layout = RowLayout.of(table.table());
        merge = new TypeMerge(layout.rules(), times, mode);
        boolean keeps = MismatchPolicy.of(table.table()) == MismatchPolicy.keep;
        keepsKeys = keeps && layout.key() == ColumnFormat.json;
        keepsValues = keeps && layout.value() == ColumnFormat.json;
    }

    /** Makes {@link #fit} throw {@link TooNarrow} for a number that needs one of these columns replaced; null keeps such numbers as mismatches. */
    void stopFor(@Nullable NarrowColumns narrow) {
        this.narrow = narrow;
    }

    /** Adds the columns for a key and a value that are JSON without a schema. The key may be null. */
    public void fitJson(@Nullable Object key, Map<?, ?> value) {
        fit(
                DecodedValue.withoutSchema(key),
                DecodedValue.withoutSchema(value),
                trial -> trial.filler().fill(key, value));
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
        boolean keepsKey = keepsKeys && key != null && key.isOpen();
        boolean keepsValue = keepsValues && value != null && value.isOpen();
        RowLayout trial = value == null ? layout : placements.withRecordType(value, layout);
        ValueSchema keySchema = unknown(key, knownKeys);
        if (keySchema != null) {
            trial = trial.with(merge.withOwnColumn(trial.columns(), trial.columnsOfKey(keySchema)));
        }
        if (key != null && key.isOpen()) {
            trial = withInferred(
                    trial, trial.filler().begin(keepsKey, keepsValue).needsOfKey(key.value()), true);
        }
        ValueSchema valueSchema = unknown(value, knownValues);
        if (valueSchema != null) {
            trial = trial.with(merged(
                    trial, trial.columnsOfValue(valueSchema), !trial.value().hasColumns()));
        }
        if (value != null && value.isOpen()) {
            trial = withInferred(
                    trial, trial.filler().begin(keepsKey, keepsValue).needsOfFields(value.value()), false);
        }
        RowFiller filler = trial.filler().begin(keepsKey, keepsValue);
        long incomplete = filler.incompleteRows();
        T result = conversion.apply(trial);
        if (filler.incompleteRows() > incomplete) {
            trial = trial.with(merge.withExactColumn(trial.columns()));
            trial.filler().begin(keepsKey, keepsValue);
            result = conversion.apply(trial);
        }
        if (!filler.findings().isEmpty()) {
            trial = with(filler.findings(), trial);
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

    private RowLayout with(FieldFindings findings, RowLayout trial) {
        Map<String, ValueKind> numbers =
                narrow == null ? Map.of() : narrow.among(findings.widerNumbers(), table.table());
        if (!numbers.isEmpty()) {
            throw new TooNarrow(numbers);
        }
        return trial.with(findings.addTo(trial.columns()));
    }

    private static @Nullable ValueSchema unknown(@Nullable DecodedValue decoded, Set<ValueSchema> known) {
        return decoded == null || decoded.schema() == null || known.contains(decoded.schema())
                ? null
                : decoded.schema();
    }

    private Columns merged(RowLayout trial, RequiredColumns wanted, boolean isOwnColumn) {
        return isOwnColumn ? merge.withOwnColumn(trial.columns(), wanted) : merge.withFields(trial.columns(), wanted);
    }

    /** If the columns are optional, a top-level field that the table rejects goes without them. */
    private RowLayout withInferred(RowLayout trial, Optional<RequiredColumns> wanted, boolean isOwnColumn) {
        if (wanted.isEmpty()) {
            return trial;
        }
        try {
            return withAll(trial, wanted.get(), isOwnColumn);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID || !wanted.get().isOptional()) {
                throw e;
            }
        }
        RowLayout wider = trial;
        if (wanted.get().columns().fields().size() > 1) {
            for (RequiredColumns field : wanted.get().byField()) {
                wider = withInferred(wider, Optional.of(field), isOwnColumn);
            }
        }
        return wider;
    }

    /** A schema that contradicts the partitioning pauses the table, but a single value must not. */
    private RowLayout withAll(RowLayout trial, RequiredColumns wanted, boolean isOwnColumn) {
        RowLayout wider = trial.with(merged(trial, wanted, isOwnColumn));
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
    public boolean grow() {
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
