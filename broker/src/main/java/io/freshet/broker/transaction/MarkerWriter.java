// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.OpenTransaction;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.WriteMode;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.wal.Urgency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/**
 * Writes the ends of transactions into the partitions that this broker leads. Committed offsets are part of transactions too: the
 * group coordinator writes the markers of its partitions itself, to apply the offsets at the same moment.
 *
 * @param partitions those that may be served now
 * @param time the clock of the markers' timestamps
 */
public record MarkerWriter(PartitionLogs partitions, GroupCoordinator groups, Time time) {
    /** Completes when each partition's marker is durable, or its error known; never fails. */
    public CompletableFuture<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker) {
        return write(marker, (partition, receipt) -> {});
    }

    /** @param receipts called for each durable marker before transaction version 2, on any thread */
    CompletableFuture<Map<TopicPartition, Errors>> write(
            TxnMarkerEntry marker, BiConsumer<TopicPartition, MarkerReceipt> receipts) {
        Map<TopicPartition, Errors> errors = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> written = new ArrayList<>();
        for (TopicPartition partition : marker.partitions()) {
            PartitionLog log = partitions.log(partition).orElse(null);
            if (log == null) {
                errors.put(partition, Errors.UNKNOWN_TOPIC_OR_PARTITION);
                continue;
            }
            if (isForRejectedWrites(log, marker)) {
                errors.put(partition, Errors.NONE);
                continue;
            }
            MarkerReceipt receipt = receiptFor(log, marker);
            written.add(write(log, marker).thenAccept(error -> {
                if (error == Errors.NONE && receipt != null) {
                    receipts.accept(partition, receipt);
                }
                errors.put(partition, error);
            }));
        }
        return CompletableFuture.allOf(written.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> errors);
    }

    /** A producer can add a copied partition to its transaction but not write to it, so there is nothing to end. */
    private static boolean isForRejectedWrites(PartitionLog log, TxnMarkerEntry marker) {
        return log instanceof Partition partition
                && partition.writeMode() == WriteMode.COPIED
                && (marker.transactionResult() == TransactionResult.ABORT
                        || partition.openTransactions().of(marker.producerId()).isEmpty());
    }

    private static @Nullable MarkerReceipt receiptFor(PartitionLog log, TxnMarkerEntry marker) {
        if (marker.transactionVersion() >= TransactionVersion.TV_2.featureLevel()
                || !(log instanceof Partition partition)) {
            return null;
        }
        return new MarkerReceipt(
                log.id().topicId(),
                log.leaderEpoch(),
                log.logEndOffset(),
                partition
                        .openTransactions()
                        .of(marker.producerId())
                        .map(OpenTransaction::firstOffset)
                        .orElse(-1L),
                marker.transactionResult() == TransactionResult.COMMIT);
    }

    /** Writes the marker to {@code log}, unless that has been closed. Never fails. */
    CompletableFuture<Errors> write(PartitionLog log, TxnMarkerEntry marker) {
        TopicPartition partition = log.id().topicPartition();
        if (!isServed(log)) {
            return CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        CompletableFuture<?> written;
        try {
            written = partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                    ? groups.completeTransaction(
                            partition,
                            marker.producerId(),
                            marker.producerEpoch(),
                            marker.coordinatorEpoch(),
                            marker.transactionResult(),
                            marker.transactionVersion())
                    : append(log, marker);
        } catch (RuntimeException e) {
            written = CompletableFuture.failedFuture(e);
        }
        return written.handle((done, failure) -> {
            if (failure != null) {
                return errorOf(failure);
            }
            // Durable, but who owns the partition now may not have it: only a promise that holds is made.
            return isServed(log) ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
        });
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isServed(PartitionLog log) {
        return partitions.log(log.id().topicPartition()).orElse(null) == log;
    }

    private CompletableFuture<Long> append(PartitionLog log, TxnMarkerEntry marker) {
        ControlRecordType type = marker.transactionResult() == TransactionResult.COMMIT
                ? ControlRecordType.COMMIT
                : ControlRecordType.ABORT;
        MemoryRecords records = MemoryRecords.withEndTransactionMarker(
                time.milliseconds(),
                marker.producerId(),
                marker.producerEpoch(),
                new EndTransactionMarker(type, marker.coordinatorEpoch()));
        CompletableFuture<Long> durable = log.append(
                        records,
                        SharedBytes.unpooled(records.buffer()),
                        new AppendParams(
                                AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL, marker.transactionVersion()))
                .durable();
        log.expedite(Urgency.AWAITED);
        return durable;
    }

    private static Errors errorOf(Throwable failure) {
        Errors error = KafkaErrors.recordCodeOf(FreshetException.unwrap(failure));
        return switch (error) {
            case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR ->
                Errors.NOT_LEADER_OR_FOLLOWER;
            default -> error;
        };
    }
}
