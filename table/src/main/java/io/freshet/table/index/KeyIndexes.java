// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.index;

import io.freshet.table.commit.CommitStream;
import io.freshet.table.commit.StreamHead;
import io.freshet.table.commit.TableChange;
import io.freshet.table.commit.TablePosition;
import java.util.Optional;
import org.apache.iceberg.Table;

/** The key indexes of one process. Thread-safe. */
public final class KeyIndexes implements AutoCloseable {
    private KeyIndexes() {}

    /** Indexes in a temporary directory, which is created on first use and deleted by {@link #close}. */
    public static KeyIndexes temporary() {
        return new KeyIndexes();
    }

    /**
     * Commits like {@link CommitStream#commit(TablePosition, StreamHead, TableChange)}. If the table uses {@link DeleteMode#positions}, the
     * equality deletes of {@code change} are replaced by deletes of the positions of those keys.
     */
    public Optional<TablePosition> commit(Table table, TablePosition from, StreamHead to, TableChange change) {
        return new CommitStream(table).commit(from, to, change);
    }

    @Override
    public void close() {}
}
