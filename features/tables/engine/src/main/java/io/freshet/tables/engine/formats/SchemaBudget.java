// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ColumnLimits;
import io.freshet.tables.engine.columns.RecordErrors;

/**
 * Bounds the work of expanding one schema into a type, since a short schema can describe 2^n fields. The bounds are wider than
 * {@link ColumnLimits}, which apply later: an envelope contains the row twice, and declared types can replace parts of a schema.
 */
final class SchemaBudget {
    private static final int MAX_TYPES = 20 * ColumnLimits.MAX_COLUMNS;
    private static final int MAX_DEPTH = 200;

    private int types;

    /** Counts one type. Fails with INVALID. */
    void count(int depth) {
        types++;
        if (types > MAX_TYPES) {
            throw RecordErrors.because("The schema expands to more than " + MAX_TYPES
                    + " types, but a table has at most " + ColumnLimits.MAX_COLUMNS + " columns");
        }
        if (depth > MAX_DEPTH) {
            throw RecordErrors.because("The schema is nested more than " + MAX_DEPTH + " levels deep");
        }
    }
}
