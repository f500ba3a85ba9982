// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The heavy work on tables: all that reads records or rows. Calls block; safe for use by many threads. */
interface TableWriter extends AutoCloseable {
    /** Publishes all that is in the topic now. When {@code isStopped}, it commits what it has read and returns. */
    void publish(TopicTable topic, Writers writers, BooleanSupplier isStopped, CommitListener listener);

    /** Writes the files of one task, for the table's committer. */
    WriteResult write(TopicTable topic, WriteTask task, BooleanSupplier mustFinish);

    /** Larger files, a shorter history, nothing left over. */
    void maintain(TopicTable topic);

    /** Whether {@link #maintain} must run now to meet the erasure deadline. */
    default boolean isErasureDue(TopicTable topic) {
        return false;
    }

    /** Scans or discards this writer's key index of the table. */
    default IndexStatus index(TopicTable topic, IndexAction action) {
        return IndexStatus.unavailable("the writer keeps no key indexes");
    }

    /** Why the writer does not work at all; empty if it does. Does not block. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    @Override
    void close();
}
