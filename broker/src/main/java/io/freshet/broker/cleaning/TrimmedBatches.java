// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.compact.BatchTransform;
import io.freshet.storage.format.BatchHeader;
import io.freshet.storage.tail.BatchSlices;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Removes the records below a partition's start offset from its first segment. Used by one thread at a time. */
public final class TrimmedBatches implements BatchTransform {
    private final long startOffset;

    public TrimmedBatches(long startOffset) {
        this.startOffset = startOffset;
    }

    @Override
    public ByteBuffer apply(ByteBuffer batches) {
        int position = BatchSlices.positionEndingAfter(batches, startOffset);
        ByteBuffer rest = batches.slice(position, batches.limit() - position);
        if (!rest.hasRemaining()
                || BatchHeader.baseOffset(rest, 0) >= startOffset
                || MemoryRecords.readableRecords(rest).firstBatch().isControlBatch()
                || BatchHeader.recordCount(rest, 0) == 0) {
            return rest;
        }
        int firstBytes = BatchHeader.sizeBytes(rest, 0);
        ByteBuffer first = new BatchFilter(
                        new FromStart(), LogConfig.DEFAULT_MAX_DECOMPRESSED_MESSAGE_BYTES, result -> {})
                .apply(rest.slice(0, firstBytes));
        rest.position(firstBytes);
        return ByteBuffer.allocate(first.remaining() + rest.remaining())
                .put(first)
                .put(rest)
                .flip();
    }

    @Override
    public SegmentCheckpoint checkpoint(SegmentCheckpoint merged) {
        return merged;
    }

    @Override
    public boolean changesBatches() {
        return true;
    }

    /** Without a time, Kafka's filter sets no delete horizon. That is left to the log cleaner. */
    private final class FromStart extends MemoryRecords.RecordFilter {
        FromStart() {
            super(RecordBatch.NO_TIMESTAMP, 0);
        }

        @Override
        protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
            return new BatchRetentionResult(BatchRetention.RETAIN_EMPTY, false);
        }

        @Override
        protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
            return record.offset() >= startOffset;
        }
    }
}
