// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.verify;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a table check.
 *
 * @param snapshotId the snapshot that was read; 0 if there is none
 * @param findings a readable description of each problem; empty if the table is intact
 * @param index null if the table does not use a key index
 */
public record TableReport(
        String table,
        String topic,
        long snapshotId,
        List<PartitionReport> partitions,
        List<String> findings,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable IndexReport index) {
    public TableReport {
        partitions = List.copyOf(partitions);
        findings = List.copyOf(findings);
    }

    public TableReport(
            String table, String topic, long snapshotId, List<PartitionReport> partitions, List<String> findings) {
        this(table, topic, snapshotId, partitions, findings, null);
    }

    /** Adds the latest change of another engine to the findings, if there are any. */
    public TableReport explainedBy(Optional<String> foreignChange) {
        if (findings.isEmpty() || foreignChange.isEmpty()) {
            return this;
        }
        List<String> explained = new ArrayList<>(findings);
        explained.add("Another engine has deleted, changed or added rows (latest: " + foreignChange.get()
                + "). Deleted rows are not a problem. If its other changes account for the differences, do not repair the table: a backfill"
                + " or rewrite undoes them");
        return new TableReport(table, topic, snapshotId, partitions, explained, index);
    }

    /** The comparison of the publisher's key index with the table. */
    public record IndexReport(Result result, String detail) {
        /** In the spelling of the output. */
        public enum Result {
            matches,
            differs,
            skipped
        }
    }

    /**
     * One partition. Its offsets from start up to, and without, end are rows, replaced, dead letters, skipped, gaps or lost.
     *
     * @param rows that were found
     * @param gaps offsets at which the topic has no committed record
     * @param lost offsets that the topic had deleted before they were published
     * @param duplicates rows with an offset that another row has
     * @param compared records of the topic that were looked up in the table; 0 without a comparison
     * @param deadLetters records that did not fit and went to the dead letters
     * @param skipped records that were left out: those that did not fit, and those whose rows or dead letters were erased or have expired
     * @param replaced records whose rows later ones have replaced or deleted, and those that deleted some
     * @param digest of all that the rows hold, in hexadecimal; rewriting files does not change it
     */
    public record PartitionReport(
            int partition,
            long startOffset,
            long endOffset,
            long rows,
            long gaps,
            long lost,
            long duplicates,
            long compared,
            long deadLetters,
            long skipped,
            long replaced,
            String digest) {}
}
