// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import io.freshet.broker.partition.CleanablePartition;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.compact.BatchTransform;
import io.freshet.storage.compact.StreamRewriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites blocks of batches so that only the {@link RetainedRecords} are left. A segment can first be scanned up to its first change.
 * Its rewrite then reuses those results, because the filter must see each batch only once. Used by one thread at a time.
 */
final class CleanedBatches implements BatchTransform, StreamRewriter.Visitor {
    private final RetainedRecords survivors;
    private final BatchFilter filter;
    private int unchangedBlocks;
    private @Nullable ByteBuffer firstChange;
    private long startOffset;
    private long endOffset;
    private long cleanedEndOffset;

    CleanedBatches(RetainedRecords survivors, int maxDecompressedBytes, CleaningMeters meters) {
        this.survivors = survivors;
        this.filter = new BatchFilter(survivors, maxDecompressedBytes, result -> {
            meters.recordsRead.increment(result.messagesRead());
            meters.recordsRemoved.increment(result.messagesRead() - result.messagesRetained());
            meters.bytesRead.increment(result.bytesRead());
            meters.bytesRemoved.increment(result.bytesRead() - result.bytesRetained());
        });
    }

    /**
     * Sets the offset range of the next segment to be written.
     *
     * @param newCleanedEndOffset the partition's cleaned end offset to store in the trailer, or 0 to leave it unchanged. Only the last
     *     segment of a pass may set it, because its commit implies that all earlier ones are committed.
     */
    void begin(long newStartOffset, long newEndOffset, long newCleanedEndOffset) {
        unchangedBlocks = 0;
        startOffset = newStartOffset;
        endOffset = newEndOffset;
        cleanedEndOffset = newCleanedEndOffset;
    }

    @Override
    public boolean batches(ByteBuffer batches) {
        ByteBuffer filtered = filter.apply(batches);
        if (filtered.equals(batches)) {
            unchangedBlocks++;
        } else {
            firstChange = filtered;
        }
        return firstChange == null;
    }

    boolean hasFoundChange() {
        return firstChange != null;
    }

    @Override
    public ByteBuffer apply(ByteBuffer batches) {
        if (unchangedBlocks > 0) {
            unchangedBlocks--;
            return batches;
        }
        ByteBuffer known = firstChange;
        firstChange = null;
        return known != null ? known : filter.apply(batches);
    }

    /** An aborted transaction's entry stays as long as its marker does. */
    @Override
    public SegmentCheckpoint checkpoint(SegmentCheckpoint merged) {
        List<AbortedTransaction> kept = merged.abortedTransactions().stream()
                .filter(transaction -> transaction.lastOffset() >= startOffset
                        && transaction.lastOffset() < endOffset
                        && !survivors.isRemovedMarker(transaction.lastOffset()))
                .distinct()
                .toList();
        long cleaned = Math.max(cleanedEndOffset, CleanablePartition.cleanedEndOffset(merged));
        return CleanablePartition.checkpointWith(merged, cleaned, kept);
    }

    @Override
    public boolean changesBatches() {
        return true;
    }
}
