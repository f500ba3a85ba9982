// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.broker.partition.TransactionVerifier.Producer;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.Listener;
import io.freshet.wal.Urgency;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager.TransactionSupportedOperation;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Writes a coordinator's records to its state partition. An append returns its offsets immediately and the coordinator proceeds, but it
 * responds to clients only after the high watermark has passed those offsets.
 *
 * <p>While the partition may not be served, appends are rejected and the high watermark is not reported. A write that becomes durable
 * during that time completes when the lease is renewed or extended, or times out.
 *
 * <p>Called by the coordinator's threads, one at a time per partition. Listeners are kept in a concurrent map, keyed by partition and
 * listener.
 */
public final class LogPartitionWriter implements PartitionWriter {
    private final PartitionLogs partitions;
    private final Function<String, LogConfig> topicConfigs;
    private final TransactionVerifier transactions;
    private final Consumer<PartitionLog> onFailed;
    private final Function<TopicPartition, Urgency> urgencies;
    private final Map<ListenerKey, Registration> registrations = new ConcurrentHashMap<>();

    /**
     * @param transactions consulted before the first record of a transaction is written
     * @param onFailed called when a partition's last appends will never become durable
     */
    public LogPartitionWriter(
            PartitionLogs partitions,
            Function<String, LogConfig> topicConfigs,
            TransactionVerifier transactions,
            Consumer<PartitionLog> onFailed) {
        this(partitions, topicConfigs, transactions, onFailed, partition -> Urgency.AWAITED);
    }

    /** @param urgencies whether clients wait for the current write to a partition, if it is outside a transaction */
    public LogPartitionWriter(
            PartitionLogs partitions,
            Function<String, LogConfig> topicConfigs,
            TransactionVerifier transactions,
            Consumer<PartitionLog> onFailed,
            Function<TopicPartition, Urgency> urgencies) {
        this.urgencies = urgencies;
        this.partitions = partitions;
        this.topicConfigs = topicConfigs;
        this.transactions = transactions;
        this.onFailed = onFailed;
    }

    /** As in Kafka, this does nothing if the partition has just closed, because the resignation follows. */
    @Override
    public void registerListener(TopicPartition partition, Listener listener) {
        partitions.ownedLog(partition).ifPresent(log -> {
            Registration registration = new Registration(log, new Bridge(partition, listener));
            registrations.put(new ListenerKey(partition, listener), registration);
            log.addHighWatermarkListener(registration.bridge);
        });
    }

    @Override
    public void deregisterListener(TopicPartition partition, Listener listener) {
        Registration registration = registrations.remove(new ListenerKey(partition, listener));
        if (registration != null) {
            registration.log.removeHighWatermarkListener(registration.bridge);
            registration.bridge.close();
        }
    }

    @Override
    public LogConfig config(TopicPartition partition) {
        return topicConfigs.apply(partition.topic());
    }

    /** The coordinator reuses the memory of {@code records} as soon as this returns, so the partition is given a copy. */
    @Override
    public long append(
            TopicPartition partition, VerificationGuard guard, MemoryRecords records, short transactionVersion) {
        ByteBuffer copy = ByteBuffer.allocate(records.sizeInBytes());
        copy.put(records.buffer().duplicate()).flip();
        PartitionLog log = open(partition);
        long endOffset = log.append(
                        MemoryRecords.readableRecords(copy),
                        SharedBytes.unpooled(copy),
                        new AppendParams(AppendOrigin.COORDINATOR, guard, transactionVersion))
                .endOffset();
        log.expedite(records.firstBatch().isTransactional() ? Urgency.AWAITED : urgencies.apply(partition));
        return endOffset;
    }

    /** Asked before offsets are committed inside a transaction; {@code apiVersion} is that of TxnOffsetCommit. */
    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition partition, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        TransactionSupportedOperation support =
                AddPartitionsToTxnManager.txnOffsetCommitRequestVersionToTransactionSupportedOperation(apiVersion);
        VerificationGuard guard;
        try {
            guard = open(partition)
                    .beginVerification(producerId, producerEpoch, RecordBatch.NO_SEQUENCE, support.supportsEpochBump);
        } catch (RuntimeException e) {
            // The coordinator translates only the failures of the future into errors that clients retry.
            return CompletableFuture.failedFuture(e);
        }
        if (guard.equals(VerificationGuard.SENTINEL)) {
            return CompletableFuture.completedFuture(guard);
        }
        return transactions
                .verify(new Producer(transactionalId, producerId, producerEpoch), List.of(partition), support)
                .thenApply(errors -> {
                    Errors error = errors.getOrDefault(partition, Errors.NONE);
                    if (error != Errors.NONE) {
                        throw error.exception();
                    }
                    return guard;
                });
    }

    /** The share coordinator forgets what newer records have made useless. */
    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long deleteBeforeOffset) {
        return open(partition) instanceof PartitionQueries log
                ? log.trim(deleteBeforeOffset)
                : CompletableFuture.failedFuture(
                        new IllegalStateException("The log start offset of " + partition + " cannot be advanced"));
    }

    private PartitionLog open(TopicPartition partition) {
        return partitions.log(partition).orElseThrow(() -> notLeader(partition));
    }

    private NotLeaderOrFollowerException notLeader(TopicPartition partition) {
        return partitions.ownedLog(partition).isEmpty()
                ? new NotLeaderOrFollowerException("This broker is not the leader of " + partition)
                : LedPartitions.leaseIsOver(partition);
    }

    private record ListenerKey(TopicPartition partition, Listener listener) {}

    private record Registration(PartitionLog log, Bridge bridge) {}

    /** Reports the high watermark while the partition may be served. Its fields are guarded by its lock. */
    private final class Bridge implements PartitionLog.HighWatermarkListener {
        private final TopicPartition partition;
        private final Listener listener;
        private long durableOffset;
        private boolean isWaiting;
        private boolean isClosed;

        Bridge(TopicPartition partition, Listener listener) {
            this.partition = partition;
            this.listener = listener;
        }

        @Override
        public void onHighWatermark(PartitionLog log, long highWatermark) {
            synchronized (this) {
                durableOffset = Math.max(durableOffset, highWatermark);
                if (isClosed || isWaiting) {
                    return;
                }
                if (partitions.mayServe(log)) {
                    report();
                    return;
                }
                isWaiting = true;
            }
            partitions.whenServing(() -> resume(log));
        }

        private void resume(PartitionLog log) {
            synchronized (this) {
                isWaiting = false;
            }
            onHighWatermark(log, 0);
        }

        /** The runtime would apply a late report to the coordinator of the next term. */
        synchronized void close() {
            isClosed = true;
        }

        private void report() {
            try {
                listener.onHighWatermarkUpdated(partition, durableOffset);
            } catch (NotCoordinatorException closed) {
                // During shutdown the coordinator stops before the log, so nothing waits for these records.
            }
        }

        @Override
        public void onFailed(PartitionLog log) {
            onFailed.accept(log);
        }
    }
}
