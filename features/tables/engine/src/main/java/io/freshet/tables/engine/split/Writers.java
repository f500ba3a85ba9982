// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.split;

import io.freshet.common.runtime.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The writers that one table's committer may use. Used by the committer's thread; calls may block briefly. */
public interface Writers {
    /** The committer writes all rows itself. */
    Writers NONE = backlog -> List.of();

    /**
     * Chooses the writers of the next commit. The committer starts each of them at once, or cancels it.
     *
     * @param backlog by partition, the number of unpublished offsets; only partitions that have some
     * @return writers whose partitions are disjoint and cover the backlog; empty if the committer is to write alone
     */
    List<Writer> assign(Map<Integer, Long> backlog);

    /** Reports that the publisher stops before a solo round that is due. The next {@link #assign} for the table must return no writers. */
    default void deferSolo() {}

    /** Waits before the committer polls the writers again. */
    default void await() {
        Threads.pause(Duration.ofMillis(20));
    }

    /** Reports the work of a commit, also of one that the committer wrote alone. */
    default void committed(Work work) {}

    /** Reports that a writer's work is not committed, because it failed, was too late, or does not continue the table. */
    default void dropped(Writer writer, String reason) {}

    /**
     * @param offsets by how many the table advanced
     * @param writers how many contributed; 1 if the committer wrote alone
     * @param writing from the assignment until the files were complete
     * @param committing from then until the commit
     */
    record Work(long offsets, int writers, Duration writing, Duration committing) {}

    /** One writer, for one commit. Errors are FreshetExceptions; after one, the committer only calls {@link #cancel}. */
    interface Writer {
        Set<Integer> partitions();

        /** Where the writer runs, as the end of its task's ID and thus a part of file names. */
        default String idSuffix() {
            return "";
        }

        /** Makes the writer run {@link PartWriter}. Does not wait for it. */
        void start(WriteTask task);

        /** The result if it is ready. The committer asks about every 20 ms, so this must not wait for the network. */
        Optional<WriteResult> poll();

        /** Asks the writer to complete its files now. May be repeated. */
        void finish();

        /** Ends the use of the writer, with or without a result. Always called, exactly once; does not fail. */
        void cancel();
    }
}
