// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.buffer.SharedBytes;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.wal.Urgency;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/** One partition that this broker leads. Safe for use by many threads; nothing blocks on I/O. */
public interface PartitionLog {
    TopicIdPartition id();

    int leaderEpoch();

    long logStartOffset();

    /** End of what is durable: consumers see nothing at or above it. */
    long highWatermark();

    long lastStableOffset();

    long logEndOffset();

    /** Retention, log compaction and DeleteRecords must leave the records from this offset on alone. */
    default long keptFrom() {
        return Long.MAX_VALUE;
    }

    /** Null unless the partition is {@link WriteMode#COPIED}. */
    default @Nullable SourceEnd sourceEnd() {
        return null;
    }

    /** Whether a consumer at {@code offset} is out of range because it is ahead. One that is only ahead of a copy waits for it. */
    default boolean isBeyondEnd(long offset) {
        if (offset <= logEndOffset()) {
            return false;
        }
        SourceEnd source = sourceEnd();
        // The copy may have been completed and switched since the first comparison.
        return source == null ? offset > logEndOffset() : !source.mayReach(offset);
    }

    /** Records that the source has the records below {@code endOffset}. It has no effect unless the partition is copied. */
    default void sourceHas(long endOffset) {
        SourceEnd source = sourceEnd();
        if (source != null) {
            source.reported(endOffset);
        }
    }

    /** False after a failure and during a handover, when another broker may already be the leader. */
    default boolean acceptsAppends() {
        return true;
    }

    /** Whether no other broker can lead the partition, before it has fenced this broker's WALs, or lose its acknowledged records. */
    default boolean isGuardedByFence() {
        return false;
    }

    /**
     * Validates the batches, assigns offsets in place, and hands them to the stream. Offsets are final when this returns;
     * {@link Appended#durable()} completes when the WAL has them. Throws Kafka's ApiException of the failure (corrupt,
     * too large, out of order sequence, not leader, …); then nothing was appended.
     *
     * @param records v2 batches; written in place
     * @param memory the bytes of {@code records}; kept by reference until uploaded and evicted
     */
    Appended append(MemoryRecords records, SharedBytes memory, AppendParams params);

    /** Reports to the partition's WAL whether a client waits for the appends so far. */
    default void expedite(Urgency urgency) {}

    /**
     * Starts verifying that the producer's transaction includes this partition. The returned guard permits one append after the transaction
     * coordinator confirms, and becomes invalid if the transaction ends first. Returns SENTINEL if the partition already knows the
     * transaction, so that no verification is needed. Throws InvalidProducerEpochException for a stale epoch.
     *
     * @param sequence of the batch that is to be appended
     * @param addsPartitions whether the partition is added to the transaction by this verification
     */
    VerificationGuard beginVerification(long producerId, short producerEpoch, int sequence, boolean addsPartitions);

    /**
     * Whole batches from {@code offset} on, none at or above {@code maxOffset} (a high watermark, an LSO, or the log end).
     * Fails with Kafka's OffsetOutOfRangeException below the log start or above the log end.
     */
    CompletableFuture<StreamRead> read(long offset, int maxBytes, long maxOffset, boolean minOneBatch);

    /** Called after each advance of the high watermark, on the thread that advanced it; must be short and never block. */
    void addHighWatermarkListener(HighWatermarkListener listener);

    void removeHighWatermarkListener(HighWatermarkListener listener);

    /** Hears of the high watermark, and that this partition will accept nothing more. */
    interface HighWatermarkListener {
        void onHighWatermark(PartitionLog log, long highWatermark);

        /** The WAL failed or ownership was lost: appends not yet durable never will be acknowledged. */
        void onFailed(PartitionLog log);
    }

    /**
     * What an append was given.
     *
     * @param baseOffset offset of the first record
     * @param endOffset offset after the last record
     * @param logAppendTimeMs broker time if the topic uses LogAppendTime, else −1
     * @param logStartOffset log start at the time of the append
     * @param durable completes with the end offset when durable; fails with a retriable Kafka ApiException otherwise
     * @param duplicate whether the batch had been appended before (the offsets are the first append's)
     */
    record Appended(
            long baseOffset,
            long endOffset,
            long logAppendTimeMs,
            long logStartOffset,
            CompletableFuture<Long> durable,
            boolean duplicate) {}

    /** Keeps {@code cause} as the partition's {@link LastFailure}. */
    default void noteFailure(Throwable cause) {}
}
