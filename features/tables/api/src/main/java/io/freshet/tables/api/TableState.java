// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.util.Map;

/**
 * How a table is.
 *
 * @param table its name in the catalog
 * @param location where its files are; empty if there is no table yet
 * @param status {@code new}, {@code published}, {@code incomplete} (it has dead letters, or values that do not fit their columns), {@code indexing} (it waits for its key index),
 *     {@code paused} (an operator has to act) or {@code stalled} (it does not advance,
 *     and the broker keeps retrying)
 * @param reason why it is incomplete, indexing, paused or stalled, which names in its settings are unknown, and what prevents the erasure of deleted rows; otherwise empty
 * @param rows that were published so far
 * @param committedAtMs time of the last commit; 0 if there is none
 * @param offsets by partition, the first offset that is not in the table
 */
public record TableState(
        String topic,
        String table,
        String location,
        String status,
        String reason,
        long rows,
        long committedAtMs,
        Map<Integer, Long> offsets) {
    /** A table whose metadata cannot be read, so that its rows and its last commit are unknown. */
    public static TableState unreadable(TopicTable topic, String reason) {
        return new TableState(topic.topic(), topic.tableName(), "", "stalled", reason, 0, 0, Map.of());
    }

    public TableState with(TableProblem problem) {
        return new TableState(topic, table, location, problem.status(), problem.reason(), rows, committedAtMs, offsets);
    }
}
