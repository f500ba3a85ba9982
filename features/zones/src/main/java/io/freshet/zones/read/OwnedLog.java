// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.partition.PartitionQueries.EpochEnd;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.StoredRange;
import io.freshet.storage.StreamLog.StreamRead;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What the owner needs of a partition that it leads. The methods are those of {@link Partition} and its stream. Thread-safe. */
public interface OwnedLog {
    long streamId();

    String lane();

    long logStartOffset();

    long highWatermark();

    long lastStableOffset();

    long logEndOffset();

    default boolean isBeyondEnd(long offset) {
        return offset > logEndOffset();
    }

    /** Whether the log is a copy that may lack records of its source. */
    default boolean isIncomplete() {
        return false;
    }

    long rewriteCount();

    boolean isFailed();

    Optional<EpochEnd> epochEndOffset(int leaderEpoch);

    List<StoredRange> locate(long offset, long endOffset, int maxRanges);

    /** Reads at least one batch, and includes fillers. */
    CompletableFuture<StreamRead> read(long offset, int maxBytes, long endOffset);

    CompletableFuture<List<AbortedTransaction>> abortedTransactions(long fromOffset, long toOffset);

    /** Runs {@code listener} when the high watermark advances or the partition fails, until the result is run. */
    Runnable watch(Runnable listener);
}
