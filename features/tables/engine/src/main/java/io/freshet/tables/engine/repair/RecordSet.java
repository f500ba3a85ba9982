// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.rows.RowPlace;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/** A set of records, at one bit for each offset. */
final class RecordSet {
    private static final int CHUNK_BITS = 16;

    private final Map<RowPlace, BitSet> chunks = new HashMap<>();

    void add(RowPlace place) {
        chunks.computeIfAbsent(chunk(place), key -> new BitSet()).set(bit(place));
    }

    void remove(RowPlace place) {
        BitSet bits = chunks.get(chunk(place));
        if (bits != null) {
            bits.clear(bit(place));
        }
    }

    void addAll(RecordSet other) {
        other.chunks.forEach((chunk, bits) ->
                chunks.computeIfAbsent(chunk, key -> new BitSet()).or(bits));
    }

    boolean contains(RowPlace place) {
        BitSet bits = chunks.get(chunk(place));
        return bits != null && bits.get(bit(place));
    }

    long size() {
        return chunks.values().stream().mapToLong(BitSet::cardinality).sum();
    }

    OffsetRuns runs() {
        OffsetRuns runs = new OffsetRuns();
        chunks.entrySet().stream()
                .sorted(Comparator.comparingLong(chunk -> chunk.getKey().offset()))
                .forEach(chunk -> addTo(runs, chunk.getKey(), chunk.getValue()));
        return runs;
    }

    /** Adds the offsets from {@code startOffset}, inclusive, to {@code endOffset}, exclusive, that are not in this set. */
    void addAbsentTo(OffsetRuns runs, int partition, long startOffset, long endOffset) {
        for (long first = startOffset; first < endOffset; first = (first | ((1 << CHUNK_BITS) - 1)) + 1) {
            RowPlace place = new RowPlace(partition, first);
            BitSet absent = new BitSet();
            absent.set(bit(place), (int) Math.min(1 << CHUNK_BITS, bit(place) + endOffset - first));
            absent.andNot(chunks.getOrDefault(chunk(place), new BitSet()));
            addTo(runs, chunk(place), absent);
        }
    }

    private static void addTo(OffsetRuns runs, RowPlace chunk, BitSet bits) {
        long base = chunk.offset() << CHUNK_BITS;
        int start = bits.nextSetBit(0);
        while (start >= 0) {
            int end = bits.nextClearBit(start);
            runs.add(chunk.partition(), base + start, base + end);
            start = bits.nextSetBit(end);
        }
    }

    private static RowPlace chunk(RowPlace place) {
        return new RowPlace(place.partition(), place.offset() >> CHUNK_BITS);
    }

    private static int bit(RowPlace place) {
        return (int) (place.offset() & ((1 << CHUNK_BITS) - 1));
    }
}
