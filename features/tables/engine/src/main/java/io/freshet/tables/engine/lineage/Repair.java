// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.Rewrites;
import io.freshet.tables.engine.commit.StreamHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.iceberg.HistoryEntry;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * A change of rows that were already published, as the table's snapshot log shows it.
 *
 * @param kind {@code repair} (a backfill, a replay of dead letters or a seek back), {@code rewrite} or {@code rollback}
 * @param snapshotId the current snapshot after it
 * @param progress of the table after it
 * @param ranges the affected offsets by partition
 */
record Repair(
        String kind,
        long timeMs,
        long snapshotId,
        Map<Integer, PartitionProgress> progress,
        Map<Integer, Offsets> ranges) {
    /** Those that follow {@code seen} in the snapshot log, the oldest first. */
    static List<Repair> after(@Nullable HistoryEntry seen, Table table) {
        List<HistoryEntry> log = table.history();
        int seenIndex = seen == null ? -1 : log.lastIndexOf(seen);
        List<Repair> repairs = new ArrayList<>();
        for (int i = seenIndex + 1; i < log.size(); i++) {
            HistoryEntry entry = log.get(i);
            Snapshot snapshot = table.snapshot(entry.snapshotId());
            boolean isNew = seen == null || seenIndex >= 0 || entry.timestampMillis() > seen.timestampMillis();
            if (snapshot != null && isNew) {
                Snapshot before = i == 0 ? null : table.snapshot(log.get(i - 1).snapshotId());
                of(table, entry.timestampMillis(), before, snapshot).ifPresent(repairs::add);
            }
        }
        return repairs;
    }

    private static Optional<Repair> of(Table table, long timeMs, @Nullable Snapshot before, Snapshot snapshot) {
        long id = snapshot.snapshotId();
        boolean isRollback = before != null
                && !Long.valueOf(before.snapshotId()).equals(snapshot.parentId())
                && (SnapshotUtil.isParentAncestorOf(table, before.snapshotId(), id)
                        || snapshot.sequenceNumber() < before.sequenceNumber());
        Map<Integer, Correction.Range> corrected = Correction.of(snapshot);
        if (!isRollback && corrected.isEmpty()) {
            return Optional.empty();
        }
        Map<Integer, PartitionProgress> now = progress(table, snapshot);
        Map<Integer, PartitionProgress> earlier = before == null ? now : progress(table, before);
        Map<Integer, Offsets> ranges = new TreeMap<>();
        if (isRollback) {
            earlier.forEach((partition, undone) -> {
                long from = now.getOrDefault(partition, PartitionProgress.at(undone.start()))
                        .next();
                ranges.put(partition, new Offsets(Math.min(from, undone.next()), undone.next()));
            });
            return Optional.of(new Repair("rollback", timeMs, id, now, ranges));
        }
        corrected.forEach((partition, range) -> {
            // A seek corrects everything after its offset.
            long to = range.to() < Long.MAX_VALUE
                    ? range.to()
                    : earlier.getOrDefault(partition, PartitionProgress.at(range.from()))
                            .next();
            ranges.put(partition, new Offsets(range.from(), Math.max(range.from(), to)));
        });
        return Optional.of(new Repair(Rewrites.isOne(table, snapshot) ? "rewrite" : "repair", timeMs, id, now, ranges));
    }

    private static Map<Integer, PartitionProgress> progress(Table table, Snapshot snapshot) {
        for (Snapshot ancestor : SnapshotUtil.ancestorsOf(snapshot.snapshotId(), table::snapshot)) {
            Optional<StreamHead> head = StreamHead.of(ancestor);
            if (head.isPresent()) {
                return head.get().partitions();
            }
        }
        return Map.of();
    }
}
