// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;

/** What the settings want of a table: its partitioning, sort order and declared types. The first two take effect as their columns appear. */
public interface Arrangement {
    /** Leaves tables as they are. */
    Arrangement NONE = new Arrangement() {
        @Override
        public boolean isIn(Table table) {
            return true;
        }

        @Override
        public void applyTo(Transaction transaction) {}

        @Override
        public void requireApplicable(Schema schema, ColumnAliases names) {}

        @Override
        public Set<String> timeColumns() {
            return Set.of();
        }
    };

    /** Whether {@code table} has as much of it as its columns allow. */
    boolean isIn(Table table);

    /** Gives the table as much of it as its columns allow. INVALID if a column is of the wrong type. */
    void applyTo(Transaction transaction);

    /** INVALID if {@link #applyTo} would fail for a table with these columns. */
    void requireApplicable(Schema schema, ColumnAliases names);

    /** The policy that {@code table} has after {@link #applyTo}. */
    default MismatchPolicy mismatchPolicy(Table table) {
        return MismatchPolicy.of(table);
    }

    /** New columns that must hold times, also if values have them as text. */
    Set<String> timeColumns();
}
