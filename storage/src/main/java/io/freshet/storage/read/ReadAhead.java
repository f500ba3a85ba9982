// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.read;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.cache.BlockCache;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.format.BlockEntry;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import io.freshet.storage.read.SequentialReaders.Sequence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests blocks before sequential readers need them, across the boundaries of objects. A reader's window doubles with each read,
 * up to its share: all windows together stay within a quarter of the recently loaded blocks that the cache retains, so that no block is
 * evicted before its reader arrives. Safe for use by many threads.
 */
final class ReadAhead {
    /** Each further segment costs a request for its index, however small it is. */
    private static final int MAX_SEGMENTS = 16;

    /** A larger block is worth a request of its own. */
    private static final int MAX_SHARED_BLOCK_BYTES = 512 << 10;

    private final BlockCache cache;
    private final IndexCache indexes;
    private final SequentialReaders readers;
    private final long maxWindowBytes;

    /** Where a read ended. */
    record Cursor(long nextOffset, int block, int position) {}

    ReadAhead(BlockCache cache, IndexCache indexes, Clock clock, long maxWindowBytes) {
        this.cache = cache;
        this.indexes = indexes;
        this.readers = new SequentialReaders(clock);
        this.maxWindowBytes = maxWindowBytes;
    }

    /** The reader whose previous read ended at {@code offset}; null for one that has jumped there. */
    @Nullable
    Sequence resume(long streamId, long offset) {
        return readers.at(streamId, offset);
    }

    CatchUpGoal goal(long streamId, long offset, long logEndOffset) {
        Sequence previous = readers.at(streamId, offset);
        return previous == null
                ? new CatchUpGoal(logEndOffset, offset)
                : previous.goal().advance(offset, logEndOffset);
    }

    /** Counts a reader at {@code offset} before its first read. Returns whether blocks have been requested ahead of it. */
    boolean expect(long streamId, long offset) {
        Sequence sequence = readers.expect(streamId, offset);
        return sequence != null && sequence.aheadBytes() > 0;
    }

    /** The bytes that one reader may have in the cache before it reads them. */
    long shareBytes() {
        return cache.config().readAheadBytes() / 4 / Math.max(1, readers.count());
    }

    /**
     * Whether a small block should be added to a request for its neighbor. The limit is twice a window, so that the first of many
     * partitions to reach a bundle also loads it for those that follow.
     */
    boolean isNeededSoon(BlockEntry block) {
        return maxWindowBytes > 0
                && block.sizeBytes() <= MAX_SHARED_BLOCK_BYTES
                && readers.reachesWithin(block, Math.min(maxWindowBytes, 2 * shareBytes()));
    }

    /** Called after a read of {@code readBytes} from {@code segment}. Requests what a sequential reader needs next. */
    void advance(
            @Nullable Sequence previous,
            ReadRequest request,
            ObjectIndex index,
            SegmentTrailer segment,
            Cursor at,
            int readBytes) {
        long windowBytes = 0;
        long aheadBytes = 0;
        if (previous != null) {
            long doubled = 2 * Math.max(previous.windowBytes(), readBytes);
            windowBytes = Math.min(doubled, Math.min(maxWindowBytes, shareBytes()));
            aheadBytes = Math.max(0, previous.aheadBytes() - readBytes);
        }
        // The window is refilled in large steps, because each request has a price.
        long stepBytes = Math.min(windowBytes / 2, cache.config().maxLoadBytes());
        if (windowBytes > 0 && aheadBytes <= Math.max(readBytes, windowBytes - stepBytes)) {
            aheadBytes = new Refill(windowBytes, stepBytes, request.following()).from(index, segment, at);
        }
        readers.moved(
                request.streamId(),
                request.offset(),
                at.nextOffset(),
                new Sequence(index.objectId(), at.block(), at.position(), windowBytes, aheadBytes, request.goal()),
                at.block() >= segment.endBlock() && request.following().isEmpty());
    }

    /** One pass over a reader's window. It skips the blocks that are cached or in flight. */
    private final class Refill {
        private final long windowBytes;
        private final long stepBytes;
        private final List<StreamSegment> following;
        private long coveredBytes;

        Refill(long windowBytes, long stepBytes, List<StreamSegment> following) {
            this.stepBytes = stepBytes;
            this.windowBytes = windowBytes;
            this.following = following.subList(0, Math.min(following.size(), MAX_SEGMENTS));
        }

        /** Returns how many bytes ahead of the reader have been requested. */
        long from(ObjectIndex index, SegmentTrailer segment, Cursor at) {
            // A partly read block is in memory already, and is not part of the window.
            boolean isPartlyRead = at.position() > ObjectFormat.BLOCK_HEADER_BYTES;
            int block = isPartlyRead ? at.block() + 1 : at.block();
            int restBytes = isPartlyRead ? index.blocks().get(at.block()).sizeBytes() - at.position() : 0;
            boolean continues = request(index, segment, block);
            // Indexes are opened a window earlier than their blocks.
            long distanceBytes = bytesFrom(index, segment, block);
            for (StreamSegment next : following) {
                if (distanceBytes > 2 * windowBytes) {
                    break;
                }
                distanceBytes += next.sizeBytes();
                ObjectIndex opened = indexes.openAhead(next.objectId(), next.streamId());
                continues = continues && opened != null && request(opened, next);
            }
            return restBytes + coveredBytes;
        }

        private boolean request(ObjectIndex index, StreamSegment segment) {
            return index.segment(segment.streamId(), segment.startOffset())
                    .map(trailer -> request(index, trailer, index.blockAt(trailer, segment.startOffset())))
                    .orElse(false);
        }

        /** Returns whether the rest of the segment has been requested. */
        private boolean request(ObjectIndex index, SegmentTrailer segment, int fromBlock) {
            int end = fromBlock;
            // Small segments get half of the window, which leaves a margin for neighbors that are one segment behind.
            boolean isShared = bytesFrom(index, segment, segment.firstBlock()) <= MAX_SHARED_BLOCK_BYTES
                    && segment.endBlock() - segment.firstBlock() == 1;
            long roomBytes = (isShared ? windowBytes / 2 : windowBytes) - coveredBytes;
            while (end < segment.endBlock() && index.blocks().get(end).sizeBytes() <= roomBytes) {
                roomBytes -= index.blocks().get(end++).sizeBytes();
            }
            if (end < segment.endBlock()) {
                // Ending on a whole step avoids a small request for the remainder.
                long stepBlocks =
                        Math.max(1, stepBytes / index.blocks().get(end).sizeBytes());
                end = (int) Math.max(fromBlock, end - (end - segment.firstBlock()) % stepBlocks);
            }
            int requested = cache.prefetch(index, fromBlock, end, ReadAhead.this::isNeededSoon);
            coveredBytes += bytesFrom(index, segment, fromBlock) - bytesFrom(index, segment, requested);
            return requested >= segment.endBlock();
        }
    }

    private static long bytesFrom(ObjectIndex index, SegmentTrailer segment, int block) {
        return block >= segment.endBlock()
                ? 0
                : index.blocks().get(segment.endBlock() - 1).endPosition()
                        - index.blocks().get(block).position();
    }
}
