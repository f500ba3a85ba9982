// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.partition.PartitionLog;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;

/**
 * Maps log offsets to byte positions. Kafka's share partitions compare the fetch position with the log end position to check whether the
 * minimum number of bytes is available. Counting continues from the highest requested offset, over batches that are usually in memory.
 * Where counting is impossible, a new segment begins, which Kafka treats as enough data for every fetch before it.
 *
 * <p>Thread-safe.
 */
final class BytePositions {
    /** Stands before each other place. */
    private static final long SEGMENT_FAR_BEHIND = 0;

    /** Positions are integers; this one leaves as much room before it as behind it. */
    private static final int FIRST_POSITION = 1 << 30;

    private static final int MAX_COUNTED_BYTES = 64 << 20;

    private static final int UNKNOWN = -1;

    private final PartitionLog log;
    private long segment = SEGMENT_FAR_BEHIND;
    private long newestOffset = -1;
    private int newestPosition;

    BytePositions(PartitionLog log) {
        this.log = log;
    }

    /** The place of a fetch of which nothing is known but that it is behind. */
    static LogOffsetMetadata farBehind(long offset) {
        return new LogOffsetMetadata(offset, SEGMENT_FAR_BEHIND, 0);
    }

    /** The position of {@code offset}, which is {@code sizeBytes} before {@code endOffset}. */
    synchronized LogOffsetMetadata before(long offset, long endOffset, int sizeBytes) {
        if (endOffset >= newestOffset) {
            advance(endOffset);
            if (sizeBytes < newestPosition) {
                return new LogOffsetMetadata(offset, segment, newestPosition - sizeBytes);
            }
        }
        return farBehind(offset);
    }

    /** The place of an end of the log. */
    synchronized LogOffsetMetadata end(long endOffset) {
        if (endOffset >= newestOffset) {
            advance(endOffset);
        }
        // Behind by a moment, if another thread has seen a later end: its place is as good.
        return new LogOffsetMetadata(endOffset, segment, newestPosition);
    }

    private void advance(long endOffset) {
        int between = newestOffset < 0 ? UNKNOWN : sizeBetween(newestOffset, endOffset);
        if (between == UNKNOWN || newestPosition > Integer.MAX_VALUE - between) {
            segment++;
            newestPosition = FIRST_POSITION;
        } else {
            newestPosition += between;
        }
        newestOffset = endOffset;
    }

    private int sizeBetween(long offset, long endOffset) {
        if (offset == endOffset) {
            return 0;
        }
        CompletableFuture<Integer> size = log.read(offset, MAX_COUNTED_BYTES, endOffset, false)
                .thenApply(read -> {
                    try {
                        return read.endOffset() >= endOffset ? read.sizeBytes() : UNKNOWN;
                    } finally {
                        read.release();
                    }
                })
                .exceptionally(failure -> UNKNOWN);
        return size.getNow(UNKNOWN);
    }
}
