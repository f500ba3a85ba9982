// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.tables.engine.index.IndexProgress;
import java.util.OptionalLong;

/** Hears what becomes of a publisher's commits, in the publisher's thread. */
@FunctionalInterface
public interface CommitListener {
    /** A commit is in the table. */
    void committed(CommitReport commit);

    /**
     * Comes with each commit that has added files.
     *
     * @param oldestTimestampMs of the records that became rows; empty if none has a timestamp
     */
    default void added(int files, OptionalLong oldestTimestampMs) {}

    /** Called if another writer changed the table's offsets first. The records are read again. */
    default void conflicted() {}

    /** Reports how many dead letters the table has, when the publisher starts and after each commit. */
    default void deadLetters(long count) {}

    /** Reports, when the publisher starts, whether something keeps deleted rows in the table's files beyond the erasure deadline. */
    default void erasureBlocked(boolean isBlocked) {}

    default void entered(Stage stage) {}

    /** Comes during a long update of the key index, and at the end of each update. */
    default void indexing(IndexProgress progress) {}

    /** Whether the caller reports failures and runs the publisher again. The publisher then does not wait long for a schema registry. */
    default boolean handlesFailures() {
        return false;
    }
}
