// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.format;

import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Writes trailers, index and footer (byte tables: {@link ObjectFormat}). */
final class TailLayout {
    /** A reader's first request covers a tail of this size. */
    private static final int MAX_UNPAGED_BYTES = 128 << 10;

    private static final int PAGE_BYTES = 64 << 10;

    private TailLayout() {}

    /** {@code dataEnd} is the position after the last data block or state block; the result is the rest of the object. */
    static ByteBuffer encode(
            long objectId,
            int brokerId,
            long dataEnd,
            List<BlockEntry> blocks,
            List<SegmentTrailer> segments,
            boolean allowsPages) {
        boolean hasStateBlocks = segments.stream()
                .anyMatch(segment -> !segment.checkpoint().stateBlocks().isEmpty());
        boolean isPaged =
                allowsPages && sizeBytes(segments, hasStateBlocks) + ObjectFormat.FOOTER_BYTES > MAX_UNPAGED_BYTES;
        boolean listsStateBlocks = hasStateBlocks || isPaged;
        List<List<SegmentTrailer>> contents = isPaged ? paginate(segments) : List.of(segments);
        int directoryBytes = isPaged ? contents.size() * IndexPages.ENTRY_BYTES : 0;
        ByteBuffer tail = ByteBuffer.allocate(
                Math.toIntExact(sizeBytes(segments, listsStateBlocks) + directoryBytes + ObjectFormat.FOOTER_BYTES));
        List<IndexPages.Page> pages = new ArrayList<>();
        long statePosition = dataBlocksEnd(blocks);
        int block = 0;
        for (List<SegmentTrailer> content : contents) {
            int start = tail.position();
            int firstBlock = block;
            for (SegmentTrailer segment : content) {
                putTrailer(tail, segment);
                block += segment.blockCount();
                if (listsStateBlocks) {
                    statePosition = putStateEntries(tail, segment.checkpoint().stateBlocks(), statePosition);
                }
            }
            int entries = tail.position();
            blocks.subList(firstBlock, block).forEach(entry -> putEntry(tail, entry));
            pages.add(new IndexPages.Page(
                    dataEnd + start,
                    firstBlock,
                    content.isEmpty() ? 0 : content.get(0).segment().streamId(),
                    entries - start,
                    content.size(),
                    block - firstBlock,
                    ObjectFormat.crc(tail, start, entries - start),
                    ObjectFormat.crc(tail, entries, tail.position() - entries)));
        }
        int indexStart = isPaged ? tail.position() : pages.get(0).trailerBytes();
        if (isPaged) {
            pages.forEach(page -> page.put(tail));
        }
        int unpagedVersion = hasStateBlocks ? ObjectFormat.STATE_BLOCKS_VERSION : ObjectFormat.VERSION;
        new ObjectFooter(
                        objectId,
                        brokerId,
                        isPaged ? ObjectFormat.PAGED_VERSION : unpagedVersion,
                        dataEnd + tail.capacity(),
                        dataEnd,
                        dataEnd + indexStart,
                        blocks.size(),
                        segments.size(),
                        isPaged ? 0 : pages.get(0).trailersCrc(),
                        ObjectFormat.crc(tail, indexStart, tail.position() - indexStart))
                .put(tail);
        return tail.flip();
    }

    /** A stream is never divided, so a page is larger only because of its last stream. */
    private static List<List<SegmentTrailer>> paginate(List<SegmentTrailer> segments) {
        List<List<SegmentTrailer>> pages = new ArrayList<>();
        int start = 0;
        long pageBytes = 0;
        for (int i = 0; i < segments.size(); i++) {
            long sizeBytes = sizeBytes(segments.subList(i, i + 1), true);
            if (i > 0
                    && pageBytes + sizeBytes > PAGE_BYTES
                    && segments.get(i).segment().streamId()
                            != segments.get(i - 1).segment().streamId()) {
                pages.add(segments.subList(start, i));
                start = i;
                pageBytes = 0;
            }
            pageBytes += sizeBytes;
        }
        pages.add(segments.subList(start, segments.size()));
        return pages;
    }

    /** The trailers and index entries of {@code segments}. */
    private static long sizeBytes(List<SegmentTrailer> segments, boolean hasStateBlocks) {
        long sum = 0;
        for (SegmentTrailer segment : segments) {
            sum += trailerBytes(segment.checkpoint(), hasStateBlocks)
                    + (long) segment.blockCount() * ObjectFormat.INDEX_ENTRY_BYTES;
        }
        return sum;
    }

    static long dataBlocksEnd(List<BlockEntry> blocks) {
        return blocks.isEmpty()
                ? ObjectFormat.HEADER_BYTES
                : blocks.get(blocks.size() - 1).endPosition();
    }

    private static int trailerBytes(SegmentCheckpoint checkpoint, boolean hasStateBlocks) {
        long size = ObjectFormat.TRAILER_FIXED_BYTES
                + (long) checkpoint.epochStarts().size() * ObjectFormat.EPOCH_START_BYTES
                + (long) checkpoint.abortedTransactions().size() * ObjectFormat.ABORTED_TRANSACTION_BYTES
                + checkpoint.producerState().length;
        if (hasStateBlocks) {
            size += Integer.BYTES + (long) checkpoint.stateBlocks().size() * ObjectFormat.STATE_ENTRY_BYTES;
        }
        return Math.toIntExact(size);
    }

    private static void putTrailer(ByteBuffer target, SegmentTrailer trailer) {
        SegmentCheckpoint checkpoint = trailer.checkpoint();
        target.putLong(trailer.segment().streamId())
                .putLong(trailer.segment().startOffset())
                .putLong(trailer.segment().endOffset())
                .putLong(checkpoint.endOffset())
                .putLong(trailer.segment().sizeBytes())
                .putInt(trailer.firstBlock())
                .putInt(trailer.blockCount())
                .putLong(trailer.segment().minTimestampMs())
                .putLong(trailer.segment().maxTimestampMs())
                .putInt(checkpoint.epochStarts().size())
                .putInt(checkpoint.abortedTransactions().size())
                .putInt(checkpoint.producerState().length);
        for (SegmentCheckpoint.EpochStart epoch : checkpoint.epochStarts()) {
            target.putInt(epoch.leaderEpoch()).putLong(epoch.startOffset());
        }
        for (SegmentCheckpoint.AbortedTransaction aborted : checkpoint.abortedTransactions()) {
            target.putLong(aborted.producerId())
                    .putLong(aborted.firstOffset())
                    .putLong(aborted.lastOffset())
                    .putLong(aborted.lastStableOffset());
        }
        target.put(checkpoint.producerState());
    }

    /** Returns the position after the blocks, the first of which is at {@code position}. */
    private static long putStateEntries(ByteBuffer target, List<StateBlock> blocks, long position) {
        long next = position;
        target.putInt(blocks.size());
        for (StateBlock block : blocks) {
            target.putLong(block.baseOffset())
                    .putLong(block.endOffset())
                    .putLong(next)
                    .putInt(block.sizeBytes())
                    .putInt(block.crc());
            next += block.sizeBytes();
        }
        return next;
    }

    private static void putEntry(ByteBuffer target, BlockEntry block) {
        target.putLong(block.streamId())
                .putLong(block.baseOffset())
                .putLong(block.endOffset())
                .putLong(block.position())
                .putLong(block.recordCount())
                .putLong(block.maxTimestampMs())
                .putInt(block.sizeBytes())
                .putInt(block.dataCrc());
    }
}
