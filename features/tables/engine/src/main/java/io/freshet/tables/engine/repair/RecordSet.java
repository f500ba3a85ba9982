// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.rows.RowPlace;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** A set of records, at one bit for each offset. */
final class RecordSet {
    private static final int CHUNK_BITS = 16;

    private final Map<RowPlace, BitSet> chunks = new HashMap<>();

    void add(RowPlace place) {
        chunks.computeIfAbsent(chunk(place), key -> new BitSet()).set(bit(place));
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

    private static RowPlace chunk(RowPlace place) {
        return new RowPlace(place.partition(), place.offset() >> CHUNK_BITS);
    }

    private static int bit(RowPlace place) {
        return (int) (place.offset() & ((1 << CHUNK_BITS) - 1));
    }
}
