// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/**
 * Offsets for which it is known how much was published below them: where the commits of a table's history have ended. So a range between
 * two of them can be replaced, and what is counted stays right, whatever the table's files hold.
 */
public final class Marks {
    private final Map<Integer, NavigableMap<Long, PartitionProgress>> byPartition = new HashMap<>();

    private Marks() {}

    /** Of the history that led to the current snapshot. */
    public static Marks of(Table table) {
        return of(table, Map.of());
    }

    /** The same after a correction that is not committed. */
    public static Marks of(Table table, Map<Integer, Correction.Range> pending) {
        Marks marks = new Marks();
        Map<Integer, List<Correction.Range>> corrections = new HashMap<>();
        pending.forEach((partition, range) -> corrections.put(partition, new ArrayList<>(List.of(range))));
        for (Snapshot snapshot : Checkpoints.withAllCorrections(table)) {
            StreamHead.of(snapshot)
                    .ifPresent(head -> head.partitions()
                            .forEach((partition, progress) ->
                                    marks.add(partition, progress, corrections.getOrDefault(partition, List.of()))));
            Correction.of(snapshot)
                    .forEach((partition, range) -> corrections
                            .computeIfAbsent(partition, ignored -> new ArrayList<>())
                            .add(0, range));
        }
        if (marks.byPartition.isEmpty()) {
            CommitStream.recorded(table)
                    .ifPresent(head -> Correction.apply(pending, head.partitions())
                            .forEach((partition, progress) -> marks.add(partition, progress, List.of())));
        }
        return marks;
    }

    /** @param corrections that came later, the first one first */
    private void add(int partition, PartitionProgress counted, List<Correction.Range> corrections) {
        PartitionProgress now = counted;
        for (Correction.Range range : corrections) {
            if (now.next() > range.from() && now.next() < range.to()) {
                return;
            }
            now = now.next() >= range.to() ? now.plus(range.change()) : now;
        }
        NavigableMap<Long, PartitionProgress> marks =
                byPartition.computeIfAbsent(partition, ignored -> new TreeMap<>());
        if (!marks.isEmpty() && now.start() < marks.firstKey()) {
            return; // the table has started over since
        }
        marks.putIfAbsent(now.next(), now);
        marks.putIfAbsent(now.start(), PartitionProgress.at(now.start()));
    }

    /** The last one at or before {@code offset}; else the first one. Empty if nothing of the partition is published. */
    public Optional<PartitionProgress> before(int partition, long offset) {
        NavigableMap<Long, PartitionProgress> marks = byPartition.getOrDefault(partition, new TreeMap<>());
        Map.Entry<Long, PartitionProgress> found = marks.floorEntry(offset);
        return Optional.ofNullable(found == null ? marks.firstEntry() : found).map(Map.Entry::getValue);
    }

    /** The first one at or after {@code offset}; else the last one. */
    public Optional<PartitionProgress> after(int partition, long offset) {
        NavigableMap<Long, PartitionProgress> marks = byPartition.getOrDefault(partition, new TreeMap<>());
        Map.Entry<Long, PartitionProgress> found = marks.ceilingEntry(offset);
        return Optional.ofNullable(found == null ? marks.lastEntry() : found).map(Map.Entry::getValue);
    }
}
