// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.partition.Partition;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.jspecify.annotations.Nullable;

/**
 * Transactions that are open in a copy, and whose markers the source's log cleaner may have removed. Left open, they would block
 * read_committed consumers, or be committed by their producer's next marker.
 *
 * <p>Kafka removes a marker, and its entry in the index of aborted transactions, only after all batches of the transaction. So if a copied
 * batch is still in the source, the marker is yet to come. Otherwise the copied records were aborted or replaced, and an abort marker
 * hides only what the source no longer has. Used by one thread at a time, for one response.
 */
final class CleanedTransactions {
    /** By producer ID. */
    private final Map<Long, ProducerState> open = new LinkedHashMap<>();

    /** Those that do not continue in the fetched batches before the first place where a marker may be missing. */
    static CleanedTransactions suspects(Partition log, Iterable<? extends RecordBatch> batches) {
        CleanedTransactions suspects = new CleanedTransactions();
        Set<Long> continued = new HashSet<>();
        long offset = log.logEndOffset();
        for (RecordBatch batch : batches) {
            if (batch.magic() < RecordBatch.MAGIC_VALUE_V2
                    || (batch.baseOffset() > offset && offset == log.logStartOffset())) {
                break; // A partition forgets its transactions at a gap at its start.
            }
            if (batch.baseOffset() > offset || (batch.baseOffset() == offset && isEmptyMarker(batch))) {
                log.activeProducers().stream()
                        .filter(producer ->
                                producer.currentTxnStartOffset() >= 0 && !continued.contains(producer.producerId()))
                        .forEach(producer -> suspects.open.put(producer.producerId(), producer));
                break;
            }
            if (batch.isTransactional()) {
                continued.add(batch.producerId());
            }
            offset = Math.max(offset, batch.nextOffset());
        }
        return suspects;
    }

    /** The cleaner keeps the header of a producer's last batch. */
    private static boolean isEmptyMarker(RecordBatch batch) {
        return batch.isControlBatch() && Integer.valueOf(0).equals(batch.countOrNull());
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /**
     * Drops those of which the source has a batch in {@code [fromOffset, endOffset)}.
     *
     * @param source reads from the broker that sent the response, because each replica is cleaned on its own
     */
    CompletableFuture<CleanedTransactions> confirm(
            LongFunction<CompletableFuture<Records>> source, long fromOffset, long endOffset) {
        long offset = Math.max(
                fromOffset,
                open.values().stream()
                        .mapToLong(ProducerState::currentTxnStartOffset)
                        .min()
                        .orElse(endOffset));
        if (offset >= endOffset) {
            return CompletableFuture.completedFuture(this);
        }
        return source.apply(offset).thenCompose(records -> {
            long next = offset;
            for (RecordBatch batch : records.batches()) {
                ProducerState producer = open.get(batch.producerId());
                if (producer != null
                        && batch.lastOffset() >= producer.currentTxnStartOffset()
                        && batch.baseOffset() < endOffset) {
                    open.remove(batch.producerId());
                }
                next = batch.nextOffset();
            }
            if (next <= offset) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The source returned no records at offset " + offset + "; check the quota of the link's user");
            }
            return confirm(source, next, endOffset);
        });
    }

    /** The batch to append for a fetched one: itself, unless it is what the cleaner left of a marker. */
    RecordBatch restored(RecordBatch batch) {
        ProducerState producer = open.isEmpty() || !isEmptyMarker(batch) ? null : open.remove(batch.producerId());
        return producer == null ? batch : abortMarker(producer, batch.baseOffset());
    }

    /** A marker for an offset that the source no longer has; null if none is needed. */
    @Nullable
    RecordBatch markerFor(long offset) {
        return open.isEmpty()
                ? null
                : open.keySet().stream()
                        .findFirst()
                        .map(open::remove)
                        .map(producer -> abortMarker(producer, offset))
                        .orElse(null);
    }

    /** After this, an abort marker would also hide records that the source has. */
    void onAppend(RecordBatch batch) {
        if (!open.isEmpty()) {
            open.remove(batch.producerId());
        }
    }

    private static RecordBatch abortMarker(ProducerState producer, long offset) {
        return MemoryRecords.withEndTransactionMarker(
                        offset,
                        producer.lastTimestamp(),
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        producer.producerId(),
                        (short) producer.producerEpoch(),
                        new EndTransactionMarker(ControlRecordType.ABORT, Math.max(0, producer.coordinatorEpoch())))
                .batches()
                .iterator()
                .next();
    }
}
