// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.format;

import io.freshet.common.stream.StreamSegment;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.SegmentCheckpoint.EpochStart;
import io.freshet.storage.StateBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads the trailers of one page, in order. Lengths are checked against the bytes that are left before use. */
final class TrailerDecoder {
    private final ObjectFooter footer;
    private final ByteBuffer trailers;

    private final IndexPages.Page page;
    private final int blockBase;

    /** @param blockBase is subtracted from the block numbers */
    TrailerDecoder(ObjectFooter footer, IndexPages.Page page, ByteBuffer pageBytes, int blockBase) {
        this.footer = footer;
        this.page = page;
        this.blockBase = blockBase;
        this.trailers = pageBytes.slice(0, page.trailerBytes());
    }

    List<SegmentTrailer> decode() {
        if (ObjectFormat.crc(trailers, 0, trailers.limit()) != page.trailersCrc()) {
            throw damaged("their CRC32C does not match");
        }
        List<SegmentTrailer> decoded = new ArrayList<>(page.segmentCount());
        for (int i = 0; i < page.segmentCount(); i++) {
            decoded.add(next());
        }
        if (trailers.hasRemaining()) {
            throw damaged(trailers.remaining() + " bytes are left over");
        }
        return decoded;
    }

    private SegmentTrailer next() {
        need(ObjectFormat.TRAILER_FIXED_BYTES);
        long streamId = trailers.getLong();
        long startOffset = trailers.getLong();
        long endOffset = trailers.getLong();
        long checkpointEnd = trailers.getLong();
        long dataBytes = trailers.getLong();
        int firstBlock = trailers.getInt() - blockBase;
        int blockCount = trailers.getInt();
        long minTimestampMs = trailers.getLong();
        long maxTimestampMs = trailers.getLong();
        int epochCount = trailers.getInt();
        int abortedCount = trailers.getInt();
        int producerBytes = trailers.getInt();
        if (startOffset < 0 || endOffset <= startOffset || dataBytes < 0) {
            throw damaged("offsets " + startOffset + " to " + endOffset + " with " + dataBytes + " bytes are invalid");
        }
        List<EpochStart> epochs = epochStarts(epochCount);
        List<AbortedTransaction> aborted = abortedTransactions(abortedCount);
        need(producerBytes);
        byte[] producerState = new byte[producerBytes];
        trailers.get(producerState);
        StreamSegment segment = new StreamSegment(
                streamId, startOffset, endOffset, footer.objectId(), dataBytes, minTimestampMs, maxTimestampMs);
        List<StateBlock> stateBlocks = footer.hasStateBlocks() ? stateBlocks() : List.of();
        return new SegmentTrailer(
                segment,
                firstBlock,
                blockCount,
                new SegmentCheckpoint(checkpointEnd, epochs, producerState, aborted, stateBlocks));
    }

    private List<StateBlock> stateBlocks() {
        need(Integer.BYTES);
        int count = trailers.getInt();
        need((long) count * ObjectFormat.STATE_ENTRY_BYTES);
        List<StateBlock> blocks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            StateBlock.Stored block = new StateBlock.Stored(
                    trailers.getLong(),
                    trailers.getLong(),
                    footer.objectId(),
                    trailers.getLong(),
                    trailers.getInt(),
                    trailers.getInt());
            boolean isRange = block.baseOffset() >= 0 && block.endOffset() > block.baseOffset();
            boolean isInside = block.position() >= ObjectFormat.HEADER_BYTES
                    && block.sizeBytes() > 0
                    && block.sizeBytes() <= footer.trailersPosition() - block.position();
            if (!isRange || !isInside) {
                throw damaged("the state block " + block + " is invalid");
            }
            blocks.add(block);
        }
        return blocks;
    }

    private List<EpochStart> epochStarts(int count) {
        need((long) count * ObjectFormat.EPOCH_START_BYTES);
        List<EpochStart> epochs = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            epochs.add(new EpochStart(trailers.getInt(), trailers.getLong()));
        }
        return epochs;
    }

    private List<AbortedTransaction> abortedTransactions(int count) {
        need((long) count * ObjectFormat.ABORTED_TRANSACTION_BYTES);
        List<AbortedTransaction> aborted = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            aborted.add(new AbortedTransaction(
                    trailers.getLong(), trailers.getLong(), trailers.getLong(), trailers.getLong()));
        }
        return aborted;
    }

    private void need(long bytes) {
        if (bytes < 0 || bytes > trailers.remaining()) {
            throw damaged(bytes + " bytes are declared, but " + trailers.remaining() + " remain");
        }
    }

    private RuntimeException damaged(String how) {
        return ObjectFormat.corrupt(
                footer.objectId(),
                "trailers at position " + page.position() + ", byte " + trailers.position() + ", are corrupt: " + how);
    }
}
