// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

/** The rows of one partition that a table holds. */
public final class PartitionRows {
    private final OffsetSet offsets = new OffsetSet();
    private long count;
    private long digest;
    private long duplicates;
    private long minOffset = Long.MAX_VALUE;
    private long maxOffset = -1;

    void add(long offset, long rowDigest) {
        count++;
        digest += rowDigest;
        duplicates += offsets.add(offset) ? 0 : 1;
        minOffset = Math.min(minOffset, offset);
        maxOffset = Math.max(maxOffset, offset);
    }

    public OffsetSet offsets() {
        return offsets;
    }

    public long count() {
        return count;
    }

    /** The sum of the rows' digests. */
    public long digest() {
        return digest;
    }

    /** Rows whose offset another row has already. */
    public long duplicates() {
        return duplicates;
    }

    /** Whether all rows are at offsets from {@code startOffset} up to, and without, {@code endOffset}. */
    public boolean isWithin(long startOffset, long endOffset) {
        return count == 0 || (minOffset >= startOffset && maxOffset < endOffset);
    }
}
