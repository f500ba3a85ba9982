// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cleaning;

import io.freshet.broker.partition.HeaderCountGuard;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Removes records from batches, which keep their base and last offsets, sequences and leader epochs. Used by one thread at a time. */
final class BatchFilter {
    private final MemoryRecords.RecordFilter survivors;
    private final int maxDecompressedBytes;
    private final Consumer<MemoryRecords.FilterResult> onResult;
    private final BufferSupplier buffers = BufferSupplier.create();

    BatchFilter(
            MemoryRecords.RecordFilter survivors,
            int maxDecompressedBytes,
            Consumer<MemoryRecords.FilterResult> onResult) {
        this.survivors = survivors;
        this.maxDecompressedBytes = maxDecompressedBytes;
        this.onResult = onResult;
    }

    ByteBuffer apply(ByteBuffer batches) {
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
        onResult.accept(result);
        return MemoryRecords.readableRecords(result.outputBuffer().flip());
    }
}
