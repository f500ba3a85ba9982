// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import io.freshet.broker.partition.AbortedLookup;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.broker.partition.SourceEnd;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/** A partition that this broker leads, as one fetch reads it. */
public final class LocalSource implements FetchSource {
    private final PartitionQueries log;
    private final boolean isReadCommitted;
    /** Whether the broker cannot rule out that it has been replaced. */
    private final boolean isPrefixOnly;

    private Errors error = Errors.NONE;
    private @Nullable EpochEnd diverging;
    private int preferredReadReplica = NO_REPLICA;
    /** Created before the first read of a read_committed fetch that returns records. */
    private @Nullable AbortedLookup lookup;

    LocalSource(LedPartitions<PartitionQueries> partitions, RequestedPartition wanted) {
        FetchRequest.PartitionData fetch = wanted.fetch();
        this.log = partitions.requirePrefix(
                wanted.id().topicPartition(), wanted.id().topicId(), fetch.currentLeaderEpoch);
        this.isReadCommitted = wanted.isReadCommitted();
        this.isPrefixOnly = !partitions.mayServe(log);
        checkRange(fetch);
        if (isPrefixOnly && (error != Errors.NONE || !hasMore(fetch.fetchOffset))) {
            // The consumer must look for a later leader, instead of waiting for records here.
            throw LedPartitions.leaseIsOver(wanted.id().topicPartition());
        }
        boolean isAhead = diverging != null || (error != Errors.NONE && fetch.fetchOffset >= log.logStartOffset());
        if (isAhead && !partitions.mayServe().getAsBoolean()) {
            // The consumer may have read further from the next leader, and must not reset its position.
            throw LedPartitions.leaseIsOver(wanted.id().topicPartition());
        }
    }

    private void checkRange(FetchRequest.PartitionData fetch) {
        if (fetch.lastFetchedEpoch.isPresent()) {
            int epoch = fetch.lastFetchedEpoch.get();
            Optional<EpochEnd> end = log.epochEndOffset(epoch);
            if (end.isEmpty()) {
                error = Errors.OFFSET_OUT_OF_RANGE;
                return;
            }
            if (end.get().leaderEpoch() < epoch || end.get().endOffset() < fetch.fetchOffset) {
                diverging = end.get();
                return;
            }
        }
        if (fetch.fetchOffset < log.logStartOffset() || log.isBeyondEnd(fetch.fetchOffset)) {
            error = Errors.OFFSET_OUT_OF_RANGE;
        }
    }

    /**
     * Returns a preferred read replica instead of records, unless the fetch offset is invalid: clients return to the leader to have
     * such an error confirmed. Zone readers get nothing from a broker that serves only a prefix.
     */
    public LocalSource redirectTo(int brokerId) {
        if (error == Errors.NONE && diverging == null && !isPrefixOnly) {
            preferredReadReplica = brokerId;
        }
        return this;
    }

    /** Called before each read while the fetch holds no records of this partition. */
    void beforeFirstRead() {
        if (isReadCommitted) {
            lookup = AbortedLookup.beforeReading(log);
        }
    }

    boolean expectRead(long offset) {
        return log.expectRead(offset);
    }

    StreamRead readCached(long offset, int maxBytes) {
        return log.readCached(offset, maxBytes, limit());
    }

    @Override
    public long logStartOffset() {
        return log.logStartOffset();
    }

    @Override
    public long highWatermark() {
        return orSourceEnd(log.highWatermark());
    }

    @Override
    public long lastStableOffset() {
        return orSourceEnd(log.lastStableOffset());
    }

    /** Consumers compute their lag from a fetch response, and must not take the end of an incomplete copy for the end of the log. */
    private long orSourceEnd(long offset) {
        SourceEnd source = log.sourceEnd();
        return source != null && source.mayExceed(log.highWatermark()) ? source.offset() : offset;
    }

    @Override
    public Errors error() {
        return error;
    }

    @Override
    public @Nullable EpochEnd divergingEpoch() {
        return diverging;
    }

    @Override
    public int preferredReadReplica() {
        return preferredReadReplica;
    }

    @Override
    public boolean hasMore(long offset) {
        return offset < limit();
    }

    private long limit() {
        return isReadCommitted ? log.lastStableOffset() : log.highWatermark();
    }

    @Override
    public int maxReadBytes(long offset) {
        return log.maxReadBytes(offset);
    }

    @Override
    public CompletableFuture<StreamRead> read(long offset, int maxBytes, boolean minOneBatch) {
        return log.read(offset, maxBytes, limit(), minOneBatch);
    }

    @Override
    public CompletableFuture<Optional<List<AbortedTransaction>>> abortedTransactions(long fromOffset, long toOffset) {
        return Objects.requireNonNull(lookup).find(fromOffset, toOffset);
    }

    @Override
    public void addListener(Listener listener) {
        log.addHighWatermarkListener(listener);
    }

    @Override
    public void removeListener(Listener listener) {
        log.removeHighWatermarkListener(listener);
    }

    @Override
    public void count(int bytes, int lateBytes, Errors result) {
        log.load().topic().fetched(bytes, lateBytes, result);
        if (bytes > 0) {
            log.load().fetched(bytes);
        }
    }
}
