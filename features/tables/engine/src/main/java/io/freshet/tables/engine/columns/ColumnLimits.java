// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

/** The limits of a table's columns and of a record's values. All checks fail with INVALID, so the record becomes a dead letter. */
public final class ColumnLimits {
    /** Levels of structs, lists and maps, including the row. PyIceberg cannot parse the metadata of much deeper tables. */
    public static final int MAX_DEPTH = 60;

    /** Of a table, including nested ones. Field names that are data, such as ids, would otherwise add columns without end. */
    public static final int MAX_COLUMNS = 1000;

    /** Characters in the name of a column. */
    public static final int MAX_NAME_LENGTH = 255;

    /** Fields, elements and map entries of one key or value. */
    public static final int MAX_VALUES = 1_000_000;

    private ColumnLimits() {}

    /** @param depth 1 for the fields of the row, plus 1 for each struct, list or map around them */
    public static void requireDepth(int depth, String path) {
        if (depth > MAX_DEPTH) {
            throw RecordErrors.field(
                    path,
                    "is nested more than " + MAX_DEPTH + " levels deep; keep one of its parents as JSON text with "
                            + DeclaredTypes.SETTING);
        }
    }

    /** @param count the columns that a type has so far */
    public static void requireColumns(int count) {
        if (count > MAX_COLUMNS) {
            throw RecordErrors.because("The record's new fields would exceed the table's limit of " + MAX_COLUMNS
                    + " columns; keep objects with many keys as a map or as JSON text with " + DeclaredTypes.SETTING);
        }
    }

    /** Counts the values of one key or value while it is decoded. */
    public static final class Counter {
        private long count;

        /** Call it before allocating {@code values} values. */
        public void add(long values) {
            if (values < 0 || values > MAX_VALUES - count) {
                throw RecordErrors.because("The data contains more than " + MAX_VALUES
                        + " values; split it into several records, or use the format raw or string");
            }
            count += values;
        }
    }
}
