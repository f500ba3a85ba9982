// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a table holds.
 *
 * @param snapshots the newest first, up to 50
 * @param snapshotCount of all
 * @param deadLetters name of the table of records that did not fit; empty if there were none
 * @param deadLetterCount how many it has
 * @param rewriteCommand the command that fixes {@code wrongColumns}, without the options that locate the cluster; empty if there are none
 * @param readers null if there is no table yet
 */
public record TableDetails(
        List<Snapshot> snapshots,
        int snapshotCount,
        String deadLetters,
        long deadLetterCount,
        List<WrongColumn> wrongColumns,
        String rewriteCommand,
        @Nullable TableReaders readers) {
    public TableDetails {
        snapshots = List.copyOf(snapshots);
        wrongColumns = List.copyOf(wrongColumns);
    }

    /** Of a table without wrong columns. */
    public TableDetails(List<Snapshot> snapshots, int snapshotCount, String deadLetters, long deadLetterCount) {
        this(snapshots, snapshotCount, deadLetters, deadLetterCount, List.of(), "", null);
    }

    /**
     * One commit.
     *
     * @param id a decimal string, because the value is too large for some JSON parsers
     * @param operation Iceberg's name for it, such as {@code append}
     * @param addedRows the number of rows in the files that it added
     * @param rows the number of rows in all files after it; −1 if the snapshot does not record it
     */
    public record Snapshot(String id, long atMs, String operation, long addedRows, long rows) {}
}
