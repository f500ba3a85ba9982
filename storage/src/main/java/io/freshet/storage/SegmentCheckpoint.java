// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import java.util.List;

/**
 * The owner's state at the end of a segment, stored in the segment's trailer, so that a new owner opens a stream without
 * reading older records.
 *
 * @param endOffset the offset, exclusive, up to which the state has been applied: the segment ends here
 * @param epochStarts leader-epoch history from the stream's start offset on, ascending
 * @param producerState the owner's snapshot of its producers (opaque); only a summary if there are state blocks
 * @param abortedTransactions transactions whose abort marker is in this segment
 * @param stateBlocks the last blocks of the chain that ends at {@code endOffset}, oldest first; empty if the state is small. A
 *     trailer has those that were created in its segment, and {@link StreamLog#openedCheckpoint} has all, loaded.
 */
public record SegmentCheckpoint(
        long endOffset,
        List<EpochStart> epochStarts,
        byte[] producerState,
        List<AbortedTransaction> abortedTransactions,
        List<StateBlock> stateBlocks) {
    public SegmentCheckpoint {
        epochStarts = List.copyOf(epochStarts);
        abortedTransactions = List.copyOf(abortedTransactions);
        stateBlocks = List.copyOf(stateBlocks);
    }

    /** A checkpoint without state blocks. */
    public SegmentCheckpoint(
            long endOffset,
            List<EpochStart> epochStarts,
            byte[] producerState,
            List<AbortedTransaction> abortedTransactions) {
        this(endOffset, epochStarts, producerState, abortedTransactions, List.of());
    }

    public SegmentCheckpoint withStateBlocks(List<? extends StateBlock> blocks) {
        return new SegmentCheckpoint(endOffset, epochStarts, producerState, abortedTransactions, List.copyOf(blocks));
    }

    /** {@code leaderEpoch} begins at {@code startOffset}. */
    public record EpochStart(int leaderEpoch, long startOffset) {}

    /** As Kafka's transaction index: offsets inclusive. */
    public record AbortedTransaction(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}

    /** Gives the owner's state when a segment is sealed. */
    public interface Source {
        /**
         * The state at the stream's present end offset, consistent with it. Called from an upload thread; the owner takes
         * its own lock. It fails with UNAVAILABLE while the owner is opening or reopening, and a later upload retries.
         */
        SegmentCheckpoint checkpoint();

        /**
         * As {@link #checkpoint()}, but the result may have one {@link StateBlock.Loaded}.
         *
         * @param mayExtend whether the block's base may be a block in the chain of the previous result. Otherwise the result must
         *     contain the whole state.
         */
        default SegmentCheckpoint incrementalCheckpoint(boolean mayExtend) {
            return checkpoint();
        }

        /** A result of {@link #checkpoint()} is about to be uploaded in this object. Must not block. */
        default void uploading(SegmentCheckpoint checkpoint, long objectId) {}

        /**
         * The first offset of the oldest transaction that was open at {@code checkpoint}, or its end offset if none was. It is
         * negative if the checkpoint does not record that. Any thread may call it.
         */
        default long stableOffset(SegmentCheckpoint checkpoint) {
            return -1;
        }
    }
}
