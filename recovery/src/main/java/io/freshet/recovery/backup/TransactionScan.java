// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.partition.ProducerSnapshots;
import io.freshet.broker.partition.ProducerSnapshots.Transactional;
import io.freshet.common.stream.StreamState;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.server.CoordinatorHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.metadata.PartitionRegistration;

/** Reads the producer states and {@code __transaction_state} of a point. Used once, by one thread. */
final class TransactionScan {
    private final MirroredState state;
    private final RestoredLogs logs;
    private long nextOffset;

    private TransactionScan(MirroredState state, RestoredLogs logs) {
        this.state = state;
        this.logs = logs;
    }

    /** @param config stands in for that of the original brokers */
    static CompleteTransactions run(MirroredState state, RestoredLogs logs, ServerConfig config) {
        TransactionScan scan = new TransactionScan(state, logs);
        List<Long> coordinators = logs.streams(Topic.TRANSACTION_STATE_TOPIC_NAME);
        boolean isNeeded =
                !coordinators.isEmpty() && state.manifests().members().stream().anyMatch(scan::mayHoldRecords);
        long timeMs = state.summary().lastChangeMs();
        CompleteTransactions transactions = new CompleteTransactions(
                isNeeded ? scan.partitions() : Map.of(),
                timeMs - CoordinatorHistory.durationMs(config),
                timeMs - config.kafka().getInt(TransactionLogConfig.PRODUCER_ID_EXPIRATION_MS_CONFIG));
        if (isNeeded) {
            boolean isKept = CoordinatorHistory.isKept(state.image());
            for (MemberState member : state.manifests().members()) {
                if (isKept ? CoordinatorHistory.isBehind(state.manifests(), member) : scan.mayHoldRecords(member)) {
                    transactions.mayBeBehind(member.brokerId(), member.lanes().lateSinceMs());
                }
            }
            coordinators.forEach(streamId -> scan.replay(streamId, transactions));
        }
        return transactions;
    }

    private boolean mayHoldRecords(MemberState member) {
        return member.lanes().mayHoldBlock()
                || !state.manifests().wals(member.brokerId()).stream().allMatch(WalState::isFreed);
    }

    private Map<TopicPartition, OutputPartition> partitions() {
        Manifests manifests = state.manifests();
        Map<TopicPartition, OutputPartition> partitions = new HashMap<>();
        logs.forEachProducerState((streamId, snapshots) -> {
            Map<Long, Transactional> producers = new HashMap<>();
            snapshots.forEach(snapshot -> ProducerSnapshots.transactional(snapshot)
                    .forEach(producer -> producers.putIfAbsent(producer.producerId(), producer)));
            StreamState stream = logs.stream(streamId);
            boolean isEmptied = stream.endOffset() > 0 && stream.startOffset() == stream.endOffset();
            Map<Long, Optional<Marker>> markers = new HashMap<>();
            int brokerId = brokerOf(streamId);
            partitions.put(
                    manifests.partition(streamId).orElseThrow(),
                    new OutputPartition(
                            brokerId,
                            manifests
                                    .member(brokerId)
                                    .filter(owner -> owner.hasEnded()
                                            ? owner.lanes().mayHoldBlock()
                                            : owner.lanes().isLate())
                                    .isPresent(),
                            isEmptied ? Long.MAX_VALUE : manifests.maxTimestampMs(streamId, 0, stream.endOffset()),
                            producers,
                            producerId -> markers.computeIfAbsent(producerId, id -> lastMarker(streamId, id))));
        });
        return partitions;
    }

    private int brokerOf(long streamId) {
        TopicPartition name = state.manifests().partition(streamId).orElseThrow();
        PartitionRegistration partition =
                logs.topics().getPartition(logs.topics().getTopic(name.topic()).id(), name.partition());
        return partition.hasLeader() ? partition.leader : partition.replicas[0];
    }

    private Optional<Marker> lastMarker(long streamId, long producerId) {
        return logs.lastBatch(streamId, batch -> batch.isControlBatch() && batch.producerId() == producerId)
                .map(batch -> new Marker(batch.producerEpoch(), batch.maxTimestamp()));
    }

    private void replay(long streamId, CompleteTransactions transactions) {
        StreamState stream = logs.stream(streamId);
        int brokerId = brokerOf(streamId);
        nextOffset = 0;
        logs.forEachBatch(streamId, batch -> {
            for (Record stored : batch) {
                if (stored.offset() != nextOffset) {
                    transactions.compacted(stored.timestamp());
                }
                nextOffset = stored.offset() + 1;
                if (TransactionLog.read(stored.key(), stored.value()) instanceof TransactionLog.TxnRecord read) {
                    transactions.replay(
                            brokerId, read.transactionId(), read.metadata().prepareNoTransit());
                }
            }
        });
        if (nextOffset < stream.endOffset()) {
            transactions.compacted(state.summary().lastChangeMs());
        }
    }
}
