// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.StoredRange;
import io.freshet.storage.StreamLog.StreamRead;
import java.nio.ByteBuffer;
import java.util.List;

/** Where the records are that follow the previous extent of a message and cover {@code offsetCount} offsets. */
record Extent(long offsetCount, Location location) {
    /** The places that a reader can get records from. */
    sealed interface Location {}

    /** The record batches themselves. The buffer is read without changing its position. */
    record Inline(ByteBuffer batches) implements Location {}

    /**
     * A slot of the owner's S3 WAL or express WAL.
     *
     * @param epochAge the partition's leader epoch minus the one under which the records were appended
     */
    record Slot(boolean isExpress, long number, int sizeBytes, int epochAge) implements Location {}

    /** A committed segment. */
    record Segment(StreamSegment segment) implements Location {}

    /** Refers to a range in the object store. */
    static Location locationOf(StoredRange range, int leaderEpoch) {
        return range instanceof StoredRange.InSlot slot
                ? new Slot(slot.isExpress(), slot.slot(), slot.slotSizeBytes(), leaderEpoch - slot.leaderEpoch())
                : new Segment(((StoredRange.InSegment) range).segment());
    }

    static long offsetCount(List<Extent> extents) {
        return extents.stream().mapToLong(Extent::offsetCount).sum();
    }

    static long inlineBytes(List<Extent> extents) {
        long sum = 0;
        for (Extent extent : extents) {
            sum += extent.location instanceof Inline inline ? inline.batches.remaining() : 0;
        }
        return sum;
    }

    static Inline inline(StreamRead ownedRead) {
        ByteBuffer copy = ByteBuffer.allocate(ownedRead.sizeBytes());
        ownedRead.batches().forEach(bytes -> copy.put(bytes.view()));
        ownedRead.release();
        return new Inline(copy.flip());
    }
}
