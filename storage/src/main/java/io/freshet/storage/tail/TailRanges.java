// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.tail;

import io.freshet.storage.StoredRange;
import io.freshet.wal.WriteAheadLog;
import java.util.ArrayList;
import java.util.List;

/** Groups the durable entries of a tail by where they are stored. The caller holds the tail's lock. */
final class TailRanges {
    /** A range in memory ends when it has reached this size, which bounds the time under the lock. */
    private static final int MEMORY_RANGE_BYTES = 1 << 20;

    private TailRanges() {}

    static List<StoredRange> of(TailBatches entries, long offset, long endOffset, int maxRanges) {
        List<StoredRange> ranges = new ArrayList<>();
        int index = entries.indexEndingAfter(offset);
        while (ranges.size() < maxRanges && startsBelow(entries, index, endOffset)) {
            TailEntry first = entries.get(index++);
            WriteAheadLog wal = first.wal();
            int slotSizeBytes = wal == null ? 0 : wal.slotSizeBytes(first.lsn());
            int sizeBytes = first.payloadSizeBytes();
            while (startsBelow(entries, index, endOffset)
                    && entries.get(index).isOnLaneOf(first)
                    && (slotSizeBytes > 0
                            ? isInSameSegment(first, entries.get(index))
                            : sizeBytes < MEMORY_RANGE_BYTES)) {
                sizeBytes += entries.get(index++).payloadSizeBytes();
            }
            long start = first.baseOffset();
            long end = entries.get(index - 1).endOffset();
            ranges.add(
                    wal == null || slotSizeBytes == 0
                            ? new StoredRange.InMemory(start, end, sizeBytes)
                            : new StoredRange.InSlot(
                                    start,
                                    end,
                                    sizeBytes,
                                    first.leaderEpoch(),
                                    wal.isExpress(),
                                    first.lsn(),
                                    slotSizeBytes,
                                    first.lsn() < wal.endLsn()));
        }
        return ranges;
    }

    private static boolean startsBelow(TailBatches entries, int index, long endOffset) {
        return index < entries.count() && entries.get(index).baseOffset() < endOffset;
    }

    private static boolean isInSameSegment(TailEntry first, TailEntry next) {
        return next.lsn() == first.lsn() && next.leaderEpoch() == first.leaderEpoch();
    }
}
