// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import io.freshet.common.stream.StreamSegment;

/** Where a range of durable records of a stream can be read. */
public sealed interface StoredRange {
    long endOffset();

    /** In a committed segment, which every broker can read. */
    record InSegment(StreamSegment segment) implements StoredRange {
        @Override
        public long endOffset() {
            return segment.endOffset();
        }
    }

    /**
     * In a slot of this registration's S3 WAL or express WAL. The slot is deleted soon after its records are committed.
     *
     * @param sizeBytes of the records in this range
     * @param leaderEpoch under which they were appended
     * @param isSlotComplete false while the WAL is still acknowledging other entries of the slot
     */
    record InSlot(
            long startOffset,
            long endOffset,
            int sizeBytes,
            int leaderEpoch,
            boolean isExpress,
            long slot,
            int slotSizeBytes,
            boolean isSlotComplete)
            implements StoredRange {}

    /** Only this broker can read the records: they are in its block WAL, or were recovered from an earlier WAL. */
    record InMemory(long startOffset, long endOffset, int sizeBytes) implements StoredRange {}
}
