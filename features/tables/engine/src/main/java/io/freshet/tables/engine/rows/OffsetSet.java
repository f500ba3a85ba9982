// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** Offsets of one partition, at one bit each. */
public final class OffsetSet {
    private static final int CHUNK_BITS = 20;

    private final Map<Long, BitSet> chunks = new HashMap<>();

    /** Whether {@code offset} was not in it yet. */
    public boolean add(long offset) {
        BitSet chunk = chunks.computeIfAbsent(offset >> CHUNK_BITS, ignored -> new BitSet());
        int bit = bit(offset);
        boolean isNew = !chunk.get(bit);
        chunk.set(bit);
        return isNew;
    }

    public boolean contains(long offset) {
        BitSet chunk = chunks.get(offset >> CHUNK_BITS);
        return chunk != null && chunk.get(bit(offset));
    }

    /** How many there are from {@code startOffset} on. */
    public long countFrom(long startOffset) {
        long first = startOffset >> CHUNK_BITS;
        long count = 0;
        for (Map.Entry<Long, BitSet> chunk : chunks.entrySet()) {
            if (chunk.getKey() >= first) {
                int from = chunk.getKey() == first ? bit(startOffset) : 0;
                count += chunk.getValue().get(from, 1 << CHUNK_BITS).cardinality();
            }
        }
        return count;
    }

    private static int bit(long offset) {
        return (int) (offset & ((1 << CHUNK_BITS) - 1));
    }
}
