// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.partition.FillerBatches;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.net.PooledBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Turns fetched batches into appends that continue a log without a gap. Used by one thread, for one response. */
final class CopiedBatches {
    /** An append is larger only if a single batch is. */
    private static final int MAX_APPEND_BYTES = 1 << 20;

    private final Consumer<SharedBytes> appender;
    private final CleanedTransactions cleaned;
    private final List<RecordBatch> pending = new ArrayList<>();
    private long appendedEndOffset;
    private long endOffset;
    private int pendingBytes;

    /** @param appender retains the bytes if it needs them */
    CopiedBatches(long logEndOffset, CleanedTransactions cleaned, Consumer<SharedBytes> appender) {
        this.cleaned = cleaned;
        this.appender = appender;
        this.appendedEndOffset = logEndOffset;
        this.endOffset = logEndOffset;
    }

    /** Ignores a batch that the log already has. Throws if its CRC is wrong, or if the log ends inside it. */
    void add(RecordBatch fetched) {
        if (fetched.nextOffset() <= endOffset) {
            return;
        }
        if (!fetched.isValid()) {
            flush();
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "The source's batch that ends at offset " + fetched.lastOffset()
                            + " has a wrong CRC; elect another leader for the partition there, or delete the records");
        }
        RecordBatch batch =
                fetched.magic() < RecordBatch.MAGIC_VALUE_V2 ? converted(fetched) : cleaned.restored(fetched);
        if (batch.baseOffset() < endOffset) {
            throw new DivergedException(batch.baseOffset(), "the copy ends inside one of the source's batches");
        }
        while (endOffset < batch.baseOffset()) {
            RecordBatch marker = cleaned.markerFor(endOffset);
            if (marker == null) {
                break;
            }
            put(marker);
        }
        cleaned.onAppend(batch);
        put(batch);
    }

    private void put(RecordBatch batch) {
        int sizeBytes = FillerBatches.sizeBytes(endOffset, batch.baseOffset()) + batch.sizeInBytes();
        if (pendingBytes + sizeBytes > MAX_APPEND_BYTES) {
            flush();
        }
        pending.add(batch);
        pendingBytes += sizeBytes;
        endOffset = batch.nextOffset();
        // An aborted transaction's index entry has the last stable offset at its marker, which later batches would
        // change.
        if (batch.isControlBatch()) {
            flush();
        }
    }

    /** Extends the log to {@code offset} without records. */
    void skipTo(long offset) {
        if (offset > endOffset) {
            pendingBytes += FillerBatches.sizeBytes(endOffset, offset);
            endOffset = offset;
        }
    }

    void flush() {
        if (pendingBytes == 0) {
            return;
        }
        SharedBytes bytes = new PooledBytes(pendingBytes);
        try {
            ByteBuffer out = bytes.view();
            long offset = appendedEndOffset;
            for (RecordBatch batch : pending) {
                FillerBatches.write(out, offset, batch.baseOffset());
                batch.writeTo(out);
                offset = batch.nextOffset();
            }
            FillerBatches.write(out, offset, endOffset);
            appender.accept(bytes);
        } finally {
            bytes.release();
        }
        appendedEndOffset = endOffset;
        pending.clear();
        pendingBytes = 0;
    }

    /** The messages of format v0 or v1 that the log lacks, as a v2 batch with the same offsets, timestamps and codec. */
    private RecordBatch converted(RecordBatch old) {
        boolean hasAppendTime = old.timestampType() == TimestampType.LOG_APPEND_TIME;
        List<Record> records = new ArrayList<>();
        old.forEach(records::add);
        records.removeIf(record -> record.offset() < endOffset);
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(old.sizeInBytes() + 128),
                RecordBatch.MAGIC_VALUE_V2,
                Compression.of(old.compressionType()).build(),
                hasAppendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                records.get(0).offset(),
                hasAppendTime ? old.maxTimestamp() : RecordBatch.NO_TIMESTAMP);
        records.forEach(record -> builder.appendWithOffset(record.offset(), record));
        return builder.build().batches().iterator().next();
    }
}
