// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.formats.SchemaIds;

/** What the publisher of one table reports for its lineage. Calls only set fields, so they never block or fail. Thread-safe. */
public final class TableActivity {
    private boolean hasAdvanced;
    private boolean hasCommitted;
    private boolean isPaused;
    private boolean isEnded;
    private long rows;
    private SchemaIds schemaIds = SchemaIds.NONE;

    /**
     * What has happened since the previous {@link #take}.
     *
     * @param hasAdvanced whether a commit or a round succeeded
     * @param isPaused whether the last round ended with an error that needs an operator
     */
    record Updates(
            boolean hasAdvanced,
            boolean hasCommitted,
            boolean isPaused,
            boolean isEnded,
            long rows,
            SchemaIds schemaIds) {}

    public synchronized void committed(CommitReport commit) {
        caughtUp();
        hasCommitted = true;
        rows += commit.rows();
        schemaIds = schemaIds.plus(commit.schemaIds());
    }

    /** A round has succeeded, with or without a commit. */
    public synchronized void caughtUp() {
        hasAdvanced = true;
        isPaused = false;
    }

    /** A round has failed, and the table needs an operator. */
    public synchronized void paused() {
        isPaused = true;
    }

    /** This broker no longer publishes the table with these settings. */
    public synchronized void ended() {
        isEnded = true;
    }

    synchronized boolean isEnded() {
        return isEnded;
    }

    synchronized Updates take() {
        Updates news = new Updates(hasAdvanced, hasCommitted, isPaused, isEnded, rows, schemaIds);
        hasAdvanced = false;
        hasCommitted = false;
        rows = 0;
        schemaIds = SchemaIds.NONE;
        return news;
    }
}
