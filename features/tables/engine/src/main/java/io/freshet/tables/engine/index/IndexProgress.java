// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import java.util.Locale;

/**
 * A report of a key index that follows its table.
 *
 * @param isRebuild whether the index has to read the whole table
 * @param isFirst whether this is the first report of a rebuild
 * @param addedRows read since the previous report
 * @param indexedRows the rows of the table's data files that the index has read, including deleted rows
 * @param totalRows all rows of those files
 * @param liveRows those of them that are not deleted
 * @param sizeBytes of the index on disk and in write buffers
 */
public record IndexProgress(
        boolean isRebuild,
        boolean isFirst,
        long addedRows,
        long indexedRows,
        long totalRows,
        long liveRows,
        long sizeBytes) {
    public long remainingRows() {
        return totalRows - indexedRows;
    }

    /** Completes the sentence "The key index is being". */
    public String activity() {
        return String.format(
                Locale.ROOT,
                "%s: %,d of %,d rows (%d%%)",
                isRebuild ? "rebuilt" : "updated",
                indexedRows,
                totalRows,
                totalRows == 0 ? 100 : 100 * indexedRows / totalRows);
    }
}
