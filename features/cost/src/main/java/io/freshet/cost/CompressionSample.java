// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.partition.PartitionLog;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.storage.StreamLog.StreamRead;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Tries on a partition's newest batches what compression would do. Looks at memory only. */
final class CompressionSample {
    private static final int SAMPLE_BYTES = 256 << 10;
    /** Batches further back than that are not looked for. */
    private static final int RECORDS_BACK = 1_000;

    private CompressionSample() {}

    /** The share that zstd would leave, 0 to 1; 1 if it is compressed already or nothing is in memory. */
    static double shareLeft(PartitionLog partition) {
        long end = partition.highWatermark();
        long from = Math.max(partition.logStartOffset(), end - RECORDS_BACK);
        if (from >= end) {
            return 1;
        }
        CompletableFuture<StreamRead> read = partition.read(from, SAMPLE_BYTES, end, true);
        if (!read.isDone()) {
            read.thenAccept(StreamRead::release);
            return 1;
        }
        if (read.isCompletedExceptionally()) {
            return 1;
        }
        StreamRead found = read.getNow(StreamRead.EMPTY);
        try {
            long before = 0;
            long after = 0;
            for (SharedBytes bytes : found.batches()) {
                for (MutableRecordBatch batch :
                        MemoryRecords.readableRecords(bytes.view()).batches()) {
                    before += batch.sizeInBytes();
                    after += Math.min(
                            batch.sizeInBytes(),
                            batch.compressionType() == CompressionType.NONE ? compressed(batch) : batch.sizeInBytes());
                }
            }
            return before == 0 ? 1 : (double) after / before;
        } finally {
            found.release();
        }
    }

    private static int compressed(MutableRecordBatch batch) {
        ByteBuffer whole = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(whole);
        ByteBufferOutputStream target = new ByteBufferOutputStream(batch.sizeInBytes());
        try (OutputStream zstd = Compression.zstd().build().wrapForOutput(target, RecordBatch.CURRENT_MAGIC_VALUE)) {
            zstd.write(whole.array(), 0, whole.position());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return target.position();
    }
}
