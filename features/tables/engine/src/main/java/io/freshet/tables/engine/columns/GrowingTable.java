// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** A table as it will be after the next commit: with the columns that its rows need. The table itself gets them by that commit. */
public final class GrowingTable {
    private final Table table;
    private final Arrangement arrangement;
    private final Schema before;
    private final List<SchemaChange.Step> steps = new ArrayList<>();
    private @Nullable Transaction preview;
    private boolean isFrozen;

    /** The records need other columns than a frozen table has. */
    public static final class Frozen extends RuntimeException {
        private Frozen() {
            super("Only the committer may change the columns", null, false, false);
        }
    }

    /** @param arrangement that its files are to have */
    public GrowingTable(Table table, Arrangement arrangement) {
        this.table = table;
        this.arrangement = arrangement;
        before = table.schema();
        if (!arrangement.isIn(table)) {
            arrangement.applyTo(preview());
        }
    }

    /** From now on {@link #grow} throws {@link Frozen}. */
    public void freeze() {
        isFrozen = true;
    }

    /** With the new columns; for writing files. */
    public Table table() {
        return preview == null ? table : preview.table();
    }

    public Schema schema() {
        return preview == null ? before : preview.table().schema();
    }

    /**
     * @param columns all columns, as {@link TypeMerge} has made them of those of {@link #schema}
     * @param names of these columns
     */
    public void grow(StructType columns, ColumnAliases names) {
        if (isFrozen) {
            throw new Frozen();
        }
        SchemaChange.Step step = new SchemaChange.Step(columns, names);
        SchemaChange.apply(preview(), step);
        arrangement.applyTo(preview());
        steps.add(step);
    }

    /** Never committed. It only determines the IDs that columns and partitions will get. */
    private Transaction preview() {
        Transaction transaction = preview;
        if (transaction == null) {
            transaction = table.newTransaction();
            SchemaChange.requireSame(transaction.table().schema().sameSchema(before), transaction);
            preview = transaction;
        }
        return transaction;
    }

    public Arrangement arrangement() {
        return arrangement;
    }

    /** New columns that must hold times. */
    public Set<String> timeColumns() {
        return arrangement.timeColumns();
    }

    /** What the commit has to do; empty if the table is as it should be. */
    public Optional<SchemaChange> change() {
        return preview == null
                ? Optional.empty()
                : Optional.of(new SchemaChange(before, steps, arrangement, schema(), table().spec()));
    }
}
