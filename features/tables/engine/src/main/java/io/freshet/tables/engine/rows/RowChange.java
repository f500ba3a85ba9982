// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a record does to an upsert table. Keys have the form of {@link RowKeys}. */
public sealed interface RowChange {
    Origin origin();

    /**
     * Adds the record's row, or replaces the row with the same key.
     *
     * @param oldKey the row's previous key, if it has changed
     * @param isMove whether a separate record deletes {@code oldKey}; otherwise this one does
     * @param unchanged the IDs of the top-level columns that keep their previous values; null if the row is complete
     */
    record Write(
            Origin origin,
            List<Object> key,
            @Nullable List<Object> oldKey,
            boolean isMove,
            @Nullable Set<Integer> unchanged)
            implements RowChange {}

    /**
     * @param isEvent whether it is a change event, and not a tombstone; the create of a key change may follow any such delete
     * @param isMove whether it states that a separate record writes the row under a new key
     */
    record Delete(Origin origin, List<Object> key, boolean isEvent, boolean isMove) implements RowChange {}

    /** Deletes the rows of all earlier changes. */
    record Truncate(Origin origin) implements RowChange {}
}
