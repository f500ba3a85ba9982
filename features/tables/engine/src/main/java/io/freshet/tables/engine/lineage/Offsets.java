// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import io.freshet.tables.engine.commit.PartitionProgress;
import java.util.Map;
import java.util.TreeMap;

/** The offsets of one partition from {@code from} up to and excluding {@code to}. */
record Offsets(long from, long to) {
    /** What was published between two states of a table. A partition that {@code earlier} lacks counts from its start. */
    static Map<Integer, Offsets> between(Map<Integer, PartitionProgress> earlier, Map<Integer, PartitionProgress> now) {
        Map<Integer, Offsets> ranges = new TreeMap<>();
        now.forEach((partition, progress) -> {
            long from = earlier.getOrDefault(partition, PartitionProgress.at(progress.start()))
                    .next();
            ranges.put(partition, new Offsets(Math.min(from, progress.next()), progress.next()));
        });
        return ranges;
    }

    /** For each partition that both have, the progress with the lower offset. */
    static Map<Integer, PartitionProgress> lowest(
            Map<Integer, PartitionProgress> one, Map<Integer, PartitionProgress> other) {
        Map<Integer, PartitionProgress> lowest = new TreeMap<>();
        one.forEach((partition, progress) -> {
            PartitionProgress second = other.get(partition);
            if (second != null) {
                lowest.put(partition, second.next() < progress.next() ? second : progress);
            }
        });
        return lowest;
    }
}
