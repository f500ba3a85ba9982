// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.tables.engine.formats.SchemaIds;

/**
 * A commit that is in the table.
 *
 * @param rows that it added
 * @param totalRows that all commits have added
 * @param gaps offsets so far without a record
 * @param deadLetters records of this commit that did not fit and went to the dead letters
 * @param skipped records of this commit that did not fit and were left out
 * @param schemaIds of the records of this commit
 */
public record CommitReport(long rows, long totalRows, long gaps, long deadLetters, long skipped, SchemaIds schemaIds) {
    /** Of records without registered schemas. */
    public CommitReport(long rows, long totalRows, long gaps, long deadLetters, long skipped) {
        this(rows, totalRows, gaps, deadLetters, skipped, SchemaIds.NONE);
    }

    /** Of a commit in which all records fitted. */
    public CommitReport(long rows, long totalRows, long gaps) {
        this(rows, totalRows, gaps, 0, 0);
    }
}
