// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.RequestWatch;
import io.freshet.protocol.ResponseMemory;
import io.freshet.protocol.SlicedRecords;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * One partition of one fetch: what was asked, and what has been read so far. Reads continue where the last one ended, so
 * that waiting for more never reads anything twice. Written by one thread at a time: the pass of its {@link PendingFetch},
 * or the one read of that pass.
 */
final class PartitionFetch implements RequestWatch.FetchedPartition {
    private static final Throwable NO_MEMORY = new TimeoutException("The memory for responses is exhausted");
    private static final Throwable READ_ABANDONED = new TimeoutException("The read does not complete");
    private static final Throwable NO_RECORDS = new TimeoutException("The response is empty although records exist");

    private final RequestedPartition wanted;
    private final ResponseMemory.Account memory;
    private final List<SharedBytes> slices = new ArrayList<>();
    private @Nullable FetchSource source;
    private Errors error = Errors.NONE;
    private List<FetchResponseData.AbortedTransaction> aborted = List.of();
    private long nextOffset;
    private int sizeBytes;
    private int lateBytes;
    private boolean isFull;
    private boolean wasFirst;
    private volatile boolean isReading;
    private @Nullable Throwable cause;

    PartitionFetch(RequestedPartition wanted, ResponseMemory.Account memory) {
        this.memory = memory;
        this.wanted = wanted;
        this.nextOffset = wanted.fetch().fetchOffset;
    }

    /** Finds the partition and checks the request against it. A failed check becomes this partition's error. */
    void open(Predicate<String> isReadable, Function<RequestedPartition, FetchSource> sources) {
        if (id().topic() == null) {
            error = Errors.UNKNOWN_TOPIC_ID;
        } else if (!isReadable.test(id().topic())) {
            error = Errors.TOPIC_AUTHORIZATION_FAILED;
        } else {
            open(sources);
        }
    }

    private void open(Function<RequestedPartition, ? extends FetchSource> sources) {
        try {
            source = sources.apply(wanted);
            error = source.error();
        } catch (RuntimeException e) {
            source = null;
            fail(e);
        }
    }

    private void fail(Throwable failure) {
        cause = failure;
        error = KafkaErrors.recordCodeOf(failure);
    }

    /** Checks a local partition again, because it may have moved during a wait. Records that were read stay in the response. */
    void reopen(Function<RequestedPartition, LocalSource> local) {
        if (source instanceof LocalSource && !isDecided() && sizeBytes == 0) {
            open(local);
        }
    }

    /** Whether the response is known without waiting for records. */
    boolean isDecided() {
        return source == null
                || error != Errors.NONE
                || source.divergingEpoch() != null
                || source.preferredReadReplica() != FetchSource.NO_REPLICA;
    }

    /** Whether there is no such partition, or none for this caller. Consumers may ask for long for one that was deleted. */
    boolean isUnknown() {
        return error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                || error == Errors.UNKNOWN_TOPIC_ID
                || error == Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    @Nullable
    FetchSource source() {
        return source;
    }

    @Override
    public TopicIdPartition id() {
        return wanted.id();
    }

    @Override
    public long fetchOffset() {
        return wanted.fetch().fetchOffset;
    }

    @Override
    public boolean isReading() {
        return isReading;
    }

    @Override
    public boolean isServed() {
        return sizeBytes > 0 || (!isDecided() && !hasUnreadRecords());
    }

    private boolean hasUnreadRecords() {
        return source instanceof LocalSource local ? local.hasMore(nextOffset) : opened().isLoading(nextOffset);
    }

    @Override
    public @Nullable Throwable failure(boolean isResponseEmpty) {
        if (error != Errors.NONE) {
            return cause != null ? cause : error.exception();
        }
        if (isDecided() || (isFull && !wasFirst && !isResponseEmpty)) {
            return null;
        }
        if (memory.wasDenied()) {
            return NO_MEMORY;
        }
        return isReading ? READ_ABANDONED : NO_RECORDS;
    }

    Errors error() {
        return error;
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    /** Whether a batch was left out because of a limit. */
    boolean isFull() {
        return isFull;
    }

    /** Whether there are records that the reader may see and that have not been read. */
    boolean hasMore() {
        return !isDecided() && !isFull && opened().hasMore(nextOffset);
    }

    boolean isLoading() {
        return !isDecided() && opened().isLoading(nextOffset);
    }

    boolean isCold() {
        return source != null && source.isCold(nextOffset) && !isFull && !isDecided();
    }

    private FetchSource opened() {
        if (source == null) {
            throw new IllegalStateException("No partition is open for " + id());
        }
        return source;
    }

    /**
     * What the next read may add to a response with room for {@code budgetBytes}. A read in flight is charged this amount, so without
     * the source's bound, a few partitions with small segments would use up the whole response.
     */
    int roomBytes(int budgetBytes) {
        int roomBytes = Math.max(0, Math.min(wanted.fetch().maxBytes - sizeBytes, budgetBytes));
        return roomBytes == 0 ? 0 : Math.min(roomBytes, opened().maxReadBytes(nextOffset));
    }

    void markFull() {
        isFull = true;
    }

    /** Begins to read on; complete at once for the tail. */
    CompletableFuture<StreamRead> read(int maxBytes, boolean minOneBatch) {
        isReading = true;
        wasFirst |= minOneBatch;
        try {
            if (sizeBytes == 0 && source instanceof LocalSource local) {
                local.beforeFirstRead();
            }
            return opened().read(nextOffset, maxBytes, minOneBatch);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Announces the next read. Returns whether its records are being read ahead. */
    boolean expectRead() {
        return source instanceof LocalSource local && hasMore() && local.expectRead(nextOffset);
    }

    /** Whether the consumer is waiting for this partition: it has an error, or records in the tail, where reads have no bound. */
    boolean isUrgent() {
        if (isDecided()) {
            return !isUnknown();
        }
        return (sizeBytes > 0 || hasMore()) && opened().maxReadBytes(nextOffset) == Integer.MAX_VALUE;
    }

    /** Whether a quarter of the partition's limit is unused, and there are records for it. */
    boolean wantsMore() {
        return hasMore() && sizeBytes < wanted.fetch().maxBytes * 3L / 4;
    }

    /** Continues with cached records of one segment, within the partition's limit and {@code budgetBytes}. Returns their size. */
    int takeCached(int budgetBytes) {
        boolean hasRoom = FetchPlan.isWorthFilling(sizeBytes, wanted.fetch().maxBytes);
        if (!(source instanceof LocalSource local) || !hasRoom || isDecided() || !local.hasMore(nextOffset)) {
            return 0;
        }
        if (sizeBytes == 0) {
            local.beforeFirstRead();
        }
        StreamRead read = local.readCached(nextOffset, Math.min(wanted.fetch().maxBytes - sizeBytes, budgetBytes));
        int before = sizeBytes;
        // A cache miss does not show that the partition is full.
        if (!read.batches().isEmpty()) {
            take(read, null, false);
        }
        return sizeBytes - before;
    }

    /** Like {@link #take}, for a read that did not complete immediately because its data was not in memory. */
    void takeLate(@Nullable StreamRead read, @Nullable Throwable failure, boolean minOneBatch) {
        int before = sizeBytes;
        take(read, failure, minOneBatch);
        lateBytes += sizeBytes - before;
    }

    /** Takes over what a read gave, or its failure. */
    void take(@Nullable StreamRead read, @Nullable Throwable failure, boolean minOneBatch) {
        isReading = false;
        if (failure != null || read == null) {
            if (sizeBytes == 0) {
                fail(failure == null ? Errors.UNKNOWN_SERVER_ERROR.exception() : failure);
            }
            isFull = true;
        } else if (read.batches().isEmpty() && read.endOffset() >= nextOffset) {
            nextOffset = read.endOffset(); // for example, log compaction has left nothing up to there
        } else if (read.batches().isEmpty()) {
            isFull = !minOneBatch;
        } else {
            int readBytes = read.sizeBytes();
            if (slices.addAll(memory.keep(read.batches(), readBytes))) {
                sizeBytes += readBytes;
                nextOffset = read.endOffset();
            } else {
                isFull = true;
            }
        }
    }

    /** Looks up the aborted transactions of what was read; complete when {@link #response} may be called. */
    CompletableFuture<Void> prepareResponse() {
        if (!wanted.isReadCommitted() || sizeBytes == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return opened().abortedTransactions(wanted.fetch().fetchOffset, nextOffset)
                .thenAccept(found -> {
                    if (found.isPresent()) {
                        aborted = found.get().stream()
                                .map(PartitionFetch::toKafka)
                                .toList();
                    } else {
                        // Log compaction has rewritten the records that were read. The consumer fetches them again.
                        release();
                    }
                })
                .exceptionally(failure -> {
                    release();
                    fail(failure);
                    return null;
                });
    }

    private static FetchResponseData.AbortedTransaction toKafka(AbortedTransaction transaction) {
        return new FetchResponseData.AbortedTransaction()
                .setProducerId(transaction.producerId())
                .setFirstOffset(transaction.firstOffset());
    }

    /** Returns the response, which takes ownership of the slices. */
    FetchResponseData.PartitionData response() {
        if (error != Errors.NONE || source == null) {
            return FetchResponse.partitionResponse(id().partition(), error);
        }
        FetchResponseData.PartitionData response = new FetchResponseData.PartitionData()
                .setPartitionIndex(id().partition())
                .setLastStableOffset(source.lastStableOffset())
                .setHighWatermark(source.highWatermark())
                .setLogStartOffset(source.logStartOffset())
                .setPreferredReadReplica(source.preferredReadReplica())
                .setAbortedTransactions(wanted.isReadCommitted() ? aborted : null)
                .setRecords(slices.isEmpty() ? MemoryRecords.EMPTY : new SlicedRecords(slices));
        EpochEnd divergence = source.divergingEpoch();
        if (divergence != null) {
            response.setDivergingEpoch(new FetchResponseData.EpochEndOffset()
                    .setEpoch(divergence.leaderEpoch())
                    .setEndOffset(divergence.endOffset()));
        }
        return response;
    }

    /** Counts the response in the partition's traffic. */
    void count() {
        if (source != null) {
            source.count(sizeBytes, lateBytes, error);
        }
    }

    /** Gives back what was read. */
    void release() {
        slices.forEach(SharedBytes::release);
        slices.clear();
        nextOffset = fetchOffset();
        sizeBytes = 0;
        lateBytes = 0;
    }
}
