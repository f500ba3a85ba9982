// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/**
 * Offsets by partition, as a bounded number of ranges. Beyond the bound, the first ranges of a partition are merged into one that starts at
 * offset 0, because the topic deletes those records first. Not thread-safe.
 */
public final class OffsetRuns {
    /** About 100 kB of JSON. */
    public static final int MAX_RUNS = 10_000;

    /** The end of each range, by its start. */
    private final Map<Integer, NavigableMap<Long, Long>> partitions = new TreeMap<>();

    private int count;
    private boolean isExact = true;

    /** The inverse of {@link #lengths}. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static OffsetRuns of(Map<Integer, List<Long>> lengths) {
        OffsetRuns runs = new OffsetRuns();
        lengths.forEach((partition, numbers) -> {
            long end = 0;
            for (int i = 0; i + 1 < numbers.size(); i += 2) {
                long start = end + numbers.get(i);
                end = start + numbers.get(i + 1);
                runs.add(partition, start, end);
            }
        });
        return runs;
    }

    /** By partition and from offset 0, the lengths of the ranges that are not in the set and of those that are, in turn. */
    @JsonValue
    Map<Integer, List<Long>> lengths() {
        Map<Integer, List<Long>> lengths = new TreeMap<>();
        partitions.forEach((partition, runs) -> {
            List<Long> numbers = new ArrayList<>();
            long end = 0;
            for (Map.Entry<Long, Long> run : runs.entrySet()) {
                numbers.add(run.getKey() - end);
                numbers.add(run.getValue() - run.getKey());
                end = run.getValue();
            }
            lengths.put(partition, numbers);
        });
        return lengths;
    }

    /** Adds the offsets from {@code startOffset}, inclusive, to {@code endOffset}, exclusive. */
    public void add(int partition, long startOffset, long endOffset) {
        NavigableMap<Long, Long> runs = partitions.computeIfAbsent(partition, _ -> new TreeMap<>());
        count -= runs.size();
        merge(runs, startOffset, endOffset);
        count += runs.size();
        if (count > MAX_RUNS && count > partitions.size()) {
            halve();
        }
    }

    private static void merge(NavigableMap<Long, Long> runs, long startOffset, long endOffset) {
        long start = startOffset;
        long end = endOffset;
        Map.Entry<Long, Long> other = runs.floorEntry(end);
        while (other != null && other.getValue() >= start) {
            start = Math.min(start, other.getKey());
            end = Math.max(end, other.getValue());
            runs.remove(other.getKey());
            other = runs.floorEntry(end);
        }
        runs.put(start, end);
    }

    /** Merges the first half of the ranges of the partition that has the most. */
    private void halve() {
        NavigableMap<Long, Long> runs = Collections.max(partitions.values(), Comparator.comparingInt(Map::size));
        long end = runs.values().stream().skip(runs.size() / 2).findFirst().orElseThrow();
        count -= runs.size();
        merge(runs, 0, end);
        count += runs.size();
        isExact = false;
    }

    /** A new set with the offsets of both. */
    public OffsetRuns plus(OffsetRuns other) {
        OffsetRuns both = from(_ -> 0);
        other.partitions.forEach((partition, runs) -> runs.forEach((start, end) -> both.add(partition, start, end)));
        both.isExact &= other.isExact;
        return both;
    }

    /** A new set without the offsets before the {@code first} of each partition. */
    public OffsetRuns from(IntToLongFunction first) {
        OffsetRuns rest = new OffsetRuns();
        rest.isExact = isExact;
        partitions.forEach((partition, runs) -> runs.forEach((start, end) -> {
            if (end > first.applyAsLong(partition)) {
                rest.add(partition, Math.max(start, first.applyAsLong(partition)), end);
            }
        }));
        return rest;
    }

    public boolean contains(int partition, long offset) {
        NavigableMap<Long, Long> runs = partitions.isEmpty() ? null : partitions.get(partition);
        Map.Entry<Long, Long> run = runs == null ? null : runs.floorEntry(offset);
        return run != null && offset < run.getValue();
    }

    /** The first offset of a partition; 0 if it has none. */
    public long start(int partition) {
        NavigableMap<Long, Long> runs = partitions.get(partition);
        return runs == null ? 0 : runs.firstKey();
    }

    /** The offset after the last one of a partition; 0 if it has none. */
    public long end(int partition) {
        NavigableMap<Long, Long> runs = partitions.get(partition);
        return runs == null ? 0 : runs.lastEntry().getValue();
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** False if the set has more offsets than were added to it. This is not stored. */
    public boolean isExact() {
        return isExact;
    }
}
