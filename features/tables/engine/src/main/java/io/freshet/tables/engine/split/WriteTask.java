// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.split;

import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.rows.CommitShare;
import java.util.Map;
import org.apache.iceberg.Table;

/**
 * What a committer asks of one writer. It is sent between processes as JSON.
 *
 * @param id unique; it is in the names of the files. A task must not run twice
 * @param basis the state of the table that the rows are written for
 * @param ranges by partition, the offsets to write. The writer may stop earlier, or pass an end
 * @param applied for every partition of the topic, the number of records that the table has applied
 * @param maxMs after this time the writer completes its files, even if the committer has not asked for them
 * @param share of the committer's memory
 */
public record WriteTask(
        String id, Basis basis, Map<Integer, Range> ranges, Map<Integer, Long> applied, long maxMs, CommitShare share) {
    public WriteTask {
        ranges = Map.copyOf(ranges);
        applied = Map.copyOf(applied);
    }

    /** The offsets from {@code start}, up to and excluding {@code end}. */
    public record Range(long start, long end) {}

    /** @param commitId of the table's latest commit */
    public record Basis(String topicId, String tableId, String commitId, int schemaId, int specId) {
        static Basis of(Table table, StreamHead head) {
            return new Basis(
                    head.topicId(),
                    table.uuid().toString(),
                    head.commitId(),
                    table.schema().schemaId(),
                    table.spec().specId());
        }
    }
}
