// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.partition.PartitionLog;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.storage.StreamLog.StreamRead;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Identifies the last batch of a copy, to check that the source's log still continues it. */
record LastBatch(long baseOffset, long endOffset, long crc, long maxTimestampMs) {
    /** Empty if the log has no record at its last offset. */
    static CompletableFuture<Optional<LastBatch>> of(PartitionLog log, long endOffset) {
        return read(
                log,
                endOffset,
                batch -> new LastBatch(batch.baseOffset(), batch.nextOffset(), batch.checksum(), batch.maxTimestamp()));
    }

    boolean isIdenticalTo(RecordBatch source) {
        return source.nextOffset() == endOffset && source.checksum() == crc && source.baseOffset() == baseOffset;
    }

    /**
     * Compares record by record, for a batch that one side has converted, recompressed or compacted.
     *
     * @param source the first batch that the source returns for the last offset
     */
    CompletableFuture<Boolean> matches(PartitionLog log, RecordBatch source) {
        if (source.baseOffset() >= endOffset) {
            return CompletableFuture.completedFuture(true); // Log compaction has removed the batch there.
        }
        if (source.nextOffset() != endOffset) {
            return CompletableFuture.completedFuture(false);
        }
        return read(log, endOffset, copy -> haveEqualRecords(copy, source)).thenApply(equal -> equal.orElse(true));
    }

    /** Only at the offsets that both have. */
    static boolean haveEqualRecords(RecordBatch copy, RecordBatch source) {
        // The key is the type of a marker. The feed's markers have the time and the epoch of the source's coordinator.
        boolean areMarkers = copy.isControlBatch() && source.isControlBatch();
        boolean comparesTimes = copy.timestampType() == TimestampType.CREATE_TIME
                && source.timestampType() == TimestampType.CREATE_TIME;
        try (CloseableIterator<Record> ours = copy.streamingIterator(BufferSupplier.NO_CACHING);
                CloseableIterator<Record> theirs = source.streamingIterator(BufferSupplier.NO_CACHING)) {
            Record other = null;
            while (ours.hasNext()) {
                Record record = ours.next();
                while ((other == null || other.offset() < record.offset()) && theirs.hasNext()) {
                    other = theirs.next();
                }
                if (other != null
                        && other.offset() == record.offset()
                        && !(areMarkers
                                ? Objects.equals(record.key(), other.key())
                                : areEqual(record, other, comparesTimes))) {
                    return false;
                }
            }
        }
        return copy.isControlBatch() == source.isControlBatch();
    }

    private static boolean areEqual(Record a, Record b, boolean comparesTimes) {
        return Objects.equals(a.key(), b.key())
                && Objects.equals(a.value(), b.value())
                && Arrays.equals(a.headers(), b.headers())
                && (!comparesTimes || a.timestamp() == b.timestamp());
    }

    private static <T> CompletableFuture<Optional<T>> read(
            PartitionLog log, long endOffset, Function<RecordBatch, T> reader) {
        if (endOffset <= log.logStartOffset()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return log.read(endOffset - 1, 1, endOffset, true).thenApply(read -> first(read, reader));
    }

    private static <T> Optional<T> first(StreamRead read, Function<RecordBatch, T> reader) {
        try {
            return read.batches().stream()
                    .findFirst()
                    .map(SharedBytes::view)
                    .map(ByteBuffer::slice)
                    .map(bytes -> reader.apply(MemoryRecords.readableRecords(bytes)
                            .batches()
                            .iterator()
                            .next()));
        } finally {
            read.release();
        }
    }
}
