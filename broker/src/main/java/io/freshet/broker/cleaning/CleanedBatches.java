// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import io.freshet.broker.partition.CleanablePartition;
import io.freshet.broker.partition.HeaderCountGuard;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.compact.BatchTransform;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Rewrites blocks of batches so that only the {@link RetainedRecords} are left. Batches keep their base and last offsets,
 * sequences and leader epochs; Kafka's library does it. Used by one thread at a time.
 */
final class CleanedBatches implements BatchTransform {
    private final RetainedRecords survivors;
    private final int maxDecompressedBytes;
    private final CleaningMeters meters;
    private final BufferSupplier buffers = BufferSupplier.create();
    private long startOffset;
    private long endOffset;
    private long cleanedEndOffset;

    CleanedBatches(RetainedRecords survivors, int maxDecompressedBytes, CleaningMeters meters) {
        this.survivors = survivors;
        this.maxDecompressedBytes = maxDecompressedBytes;
        this.meters = meters;
    }

    /**
     * Sets the offset range of the next segment to be written.
     *
     * @param newCleanedEndOffset the partition's cleaned end offset to store in the trailer, or 0 to leave it unchanged. Only the last
     *     segment of a pass may set it, because its commit implies that all earlier ones are committed.
     */
    void begin(long newStartOffset, long newEndOffset, long newCleanedEndOffset) {
        startOffset = newStartOffset;
        endOffset = newEndOffset;
        cleanedEndOffset = newCleanedEndOffset;
    }

    @Override
    public ByteBuffer apply(ByteBuffer batches) {
        MemoryRecords records = MemoryRecords.readableRecords(batches.slice());
        ByteBufferOutputStream out = new ByteBufferOutputStream(records.sizeInBytes());
        int position = batches.position();
        try {
            // One batch at a time: Kafka's filter skips the remaining batches when its output outgrows the buffer.
            for (MutableRecordBatch batch : records.batches()) {
                if (HeaderCountGuard.in(batch)) {
                    filterPacked(batch, out);
                } else {
                    MemoryRecords one = MemoryRecords.readableRecords(batches.slice(position, batch.sizeInBytes()));
                    out.write(filter(one, maxDecompressedBytes).buffer());
                }
                position += batch.sizeInBytes();
            }
        } catch (KafkaException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "Failed to read record batches for log compaction: " + e.getMessage(), e);
        }
        return out.buffer().flip();
    }

    private void filterPacked(MutableRecordBatch batch, ByteBufferOutputStream out) {
        long maxBytes = Math.min(
                LogConfig.DEFAULT_MAX_DECOMPRESSED_MESSAGE_BYTES,
                (long) maxDecompressedBytes + HeaderCountGuard.PACKING_BYTES);
        for (MutableRecordBatch left :
                filter(HeaderCountGuard.pack(batch), (int) maxBytes).batches()) {
            out.write(HeaderCountGuard.unpack(left).buffer());
        }
    }

    private MemoryRecords filter(MemoryRecords batch, int maxRecordBytes) {
        MemoryRecords.FilterResult result =
                batch.filterTo(survivors, ByteBuffer.allocate(batch.sizeInBytes()), buffers, maxRecordBytes);
        meters.recordsRead.increment(result.messagesRead());
        meters.recordsRemoved.increment(result.messagesRead() - result.messagesRetained());
        meters.bytesRead.increment(result.bytesRead());
        meters.bytesRemoved.increment(result.bytesRead() - result.bytesRetained());
        return MemoryRecords.readableRecords(result.outputBuffer().flip());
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
