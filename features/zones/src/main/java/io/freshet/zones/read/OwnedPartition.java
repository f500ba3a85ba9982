// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.broker.partition.SourceEnd;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StoredRange;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An open partition as an {@link OwnedLog}. The simulation overrides methods to plant bugs. */
public class OwnedPartition implements OwnedLog {
    private final Partition partition;

    public OwnedPartition(Partition partition) {
        this.partition = partition;
    }

    @Override
    public long streamId() {
        return partition.stream().streamId();
    }

    @Override
    public String lane() {
        return partition.stream().lane();
    }

    @Override
    public long logStartOffset() {
        return partition.logStartOffset();
    }

    @Override
    public boolean isBeyondEnd(long offset) {
        return partition.isBeyondEnd(offset);
    }

    @Override
    public boolean isIncomplete() {
        SourceEnd source = partition.sourceEnd();
        return source != null && source.mayExceed(partition.highWatermark());
    }

    @Override
    public long highWatermark() {
        return partition.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return partition.lastStableOffset();
    }

    @Override
    public long logEndOffset() {
        return partition.logEndOffset();
    }

    @Override
    public long rewriteCount() {
        return partition.rewriteCount();
    }

    @Override
    public boolean isFailed() {
        return partition.isFailed();
    }

    @Override
    public Optional<EpochEnd> epochEndOffset(int leaderEpoch) {
        return partition.epochEndOffset(leaderEpoch);
    }

    @Override
    public List<StoredRange> locate(long offset, long endOffset, int maxRanges) {
        return partition.stream().locate(offset, endOffset, maxRanges);
    }

    @Override
    public CompletableFuture<StreamRead> read(long offset, int maxBytes, long endOffset) {
        return partition.stream().read(offset, maxBytes, endOffset, true);
    }

    @Override
    public CompletableFuture<List<AbortedTransaction>> abortedTransactions(long fromOffset, long toOffset) {
        return partition.abortedTransactions(fromOffset, toOffset);
    }

    @Override
    public Runnable watch(Runnable listener) {
        PartitionLog.HighWatermarkListener added = new PartitionLog.HighWatermarkListener() {
            @Override
            public void onHighWatermark(PartitionLog log, long highWatermark) {
                listener.run();
            }

            @Override
            public void onFailed(PartitionLog log) {
                listener.run();
            }
        };
        partition.addHighWatermarkListener(added);
        return () -> partition.removeHighWatermarkListener(added);
    }
}
