// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static java.util.Objects.requireNonNull;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.Marks;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.iceberg.Table;

/** The part of a table that is to be verified: from a place in its topic up to, and without, another. */
public record TableRange(LogPoint from, LogPoint to) {
    public static final TableRange WHOLE = new TableRange(LogPoint.parse("earliest"), LogPoint.parse("latest"));

    /**
     * Returns the committed counts for this range, by partition. The range is extended to commit boundaries, because counts and digests are
     * known only there. Fails with INVALID if no part of it is published.
     *
     * @param pending corrections that {@code head} has, but the table has not
     * @param topic resolves timestamps to offsets
     */
    public Map<Integer, PartitionProgress> counted(
            Table table, StreamHead head, Map<Integer, Correction.Range> pending, Optional<TopicLog> topic) {
        if (KeyColumns.of(table).isPresent()) {
            throw invalid("The table " + table.name()
                    + " is an upsert table and can only be verified as a whole; omit --from and --to");
        }
        Map<Integer, OffsetRange> published = new HashMap<>();
        head.partitions()
                .forEach((partition, progress) ->
                        published.put(partition, new OffsetRange(progress.start(), progress.next())));
        LongFunction<Map<Integer, Long>> offsetsAt = timeMs -> topic.orElseThrow(() -> invalid(
                        "Looking up offsets by timestamp requires access to the topic; add " + "--bootstrap-server"))
                .offsetsAt(timeMs);
        Map<Integer, Long> ends = to.within(published, offsetsAt);
        Marks marks = Marks.of(table, pending);
        Map<Integer, PartitionProgress> counted = new HashMap<>();
        from.within(published, offsetsAt).forEach((partition, start) -> {
            long end = ends.getOrDefault(partition, start);
            if (start < end) {
                // Others may have expired all snapshots with marks.
                PartitionProgress all = requireNonNull(head.partitions().get(partition));
                PartitionProgress first = marks.before(partition, start).orElse(PartitionProgress.at(all.start()));
                counted.put(partition, marks.after(partition, end).orElse(all).since(first));
            }
        });
        if (counted.isEmpty()) {
            throw invalid("No records are published between --from and --to; run verify without these "
                    + "options to see the published offsets");
        }
        return counted;
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
