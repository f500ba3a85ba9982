// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the ends of transactions to the leaders of their partitions, again and again until each has taken them. Safe for use by
 * many threads; no thread waits. Nothing is sent while the broker's lease has expired and is not extended.
 */
public final class MarkerDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerDelivery.class);
    private static final Backoff BACKOFF = new Backoff(20, 1_000);

    private final int nodeId;
    private final String listener;
    private final MetadataNode metadata;
    private final MarkerWriter writer;
    private final BrokerRequests peers;
    private final Scheduler scheduler;
    private final MarkerReceipts receipts = new MarkerReceipts();
    private final AtomicLong requests = new AtomicLong();

    /** @param listener the one on which brokers reach each other */
    public MarkerDelivery(
            int nodeId,
            String listener,
            MetadataNode metadata,
            MarkerWriter writer,
            BrokerRequests peers,
            Scheduler scheduler) {
        this.nodeId = nodeId;
        this.listener = listener;
        this.metadata = metadata;
        this.writer = writer;
        this.peers = peers;
        this.scheduler = scheduler;
    }

    /** Where partitions have written the markers that this broker delivered. */
    MarkerReceipts receipts() {
        return receipts;
    }

    /** Whether the one who decided still coordinates the transaction; a cheap look. */
    @FunctionalInterface
    interface Mandate {
        boolean holds();
    }

    /**
     * Delivers the end of a transaction.
     *
     * @param ended its decided state, with all partitions
     * @return completes when all partitions know it, with false if the mandate was lost before
     */
    CompletableFuture<Boolean> deliver(String id, TxnTransitMetadata ended, int coordinatorEpoch, Mandate mandate) {
        Delivery delivery = new Delivery(id, ended, coordinatorEpoch, mandate);
        delivery.tryAll();
        return delivery.done;
    }

    /** The delivery of one transaction's markers. Each round is started by the thread that completed the previous one. */
    private final class Delivery {
        private final String id;
        private final TxnTransitMetadata ended;
        private final int coordinatorEpoch;
        private final Mandate mandate;
        private final Set<TopicPartition> missing;
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();
        private int failures;

        Delivery(String id, TxnTransitMetadata ended, int coordinatorEpoch, Mandate mandate) {
            this.id = id;
            this.ended = ended;
            this.coordinatorEpoch = coordinatorEpoch;
            this.mandate = mandate;
            this.missing = new HashSet<>(ended.topicPartitions());
        }

        void tryAll() {
            if (!mandate.holds()) {
                done.complete(false);
                return;
            }
            if (!writer.partitions().mayCoordinate(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
                // Another broker may be the coordinator by now, with a different outcome.
                writer.partitions().whenServing(() -> scheduler.schedule(0, this::tryAll));
                return;
            }
            Map<Integer, List<TopicPartition>> byLeader = byLeader();
            if (missing.isEmpty()) {
                done.complete(true);
                return;
            }
            Map<TopicPartition, Errors> errors = new ConcurrentHashMap<>();
            List<CompletableFuture<?>> responses = new ArrayList<>();
            byLeader.forEach((leader, partitions) ->
                    responses.add(send(leader, partitions).thenAccept(errors::putAll)));
            CompletableFuture.allOf(responses.toArray(new CompletableFuture<?>[0]))
                    .whenComplete((all, never) -> {
                        errors.forEach(this::take);
                        next();
                    });
        }

        private void next() {
            if (missing.isEmpty()) {
                done.complete(true);
            } else {
                scheduler.schedule(BACKOFF.delayMs(++failures), this::tryAll);
            }
        }

        /** Partitions that are gone need no end. Those without a leader wait. */
        private Map<Integer, List<TopicPartition>> byLeader() {
            Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
            missing.removeIf(partition -> {
                TopicImage topic = metadata.image().topics().getTopic(partition.topic());
                PartitionRegistration known =
                        topic == null ? null : topic.partitions().get(partition.partition());
                if (known != null && known.leader >= 0) {
                    byLeader.computeIfAbsent(known.leader, leader -> new ArrayList<>())
                            .add(partition);
                }
                return known == null;
            });
            return byLeader;
        }

        private CompletableFuture<Map<TopicPartition, Errors>> send(int leader, List<TopicPartition> partitions) {
            TxnMarkerEntry marker = new TxnMarkerEntry(
                    ended.producerId(),
                    ended.producerEpoch(),
                    coordinatorEpoch,
                    ended.txnState() == TransactionState.PREPARE_COMMIT
                            ? TransactionResult.COMMIT
                            : TransactionResult.ABORT,
                    partitions,
                    ended.clientTransactionVersion().featureLevel());
            if (leader == nodeId) {
                return writer.write(
                        marker, (partition, receipt) -> receipts.add(ended.producerId(), partition, receipt));
            }
            BrokerRegistration broker = metadata.image().cluster().broker(leader);
            Optional<Node> node = broker == null || broker.fenced() ? Optional.empty() : broker.node(listener);
            if (node.isEmpty()) {
                return CompletableFuture.completedFuture(Map.of());
            }
            WriteTxnMarkersRequest.Builder request = new WriteTxnMarkersRequest.Builder(List.of(marker));
            if (!ended.clientTransactionVersion().supportsEpochBump()) {
                TransactionTags.attach(
                        request, MarkerStamp.of(requests.incrementAndGet(), partitions, metadata.image()));
            }
            return peers.send(node.get(), request).handle((response, failure) -> {
                if (failure != null) {
                    LOG.debug(
                            "Failed to send transaction markers to broker {} for transactional id {}",
                            leader,
                            id,
                            failure);
                    return Map.of();
                }
                WriteTxnMarkersResponse written = (WriteTxnMarkersResponse) response;
                TransactionTags.forEachPartition(
                        written,
                        (producerId, partition, result) -> TransactionTags.receiptOf(result)
                                .ifPresent(receipt -> receipts.add(producerId, partition, receipt)));
                return written.errorsByProducerId().getOrDefault(ended.producerId(), Map.of());
            });
        }

        private void take(TopicPartition partition, Errors error) {
            switch (error) {
                case NONE -> missing.remove(partition);
                case INVALID_PRODUCER_EPOCH -> {
                    // The id is not given to a newer epoch before all partitions know the end: this one knew it.
                    LOG.info("Partition {} already has the transaction marker for transactional id {}", partition, id);
                    missing.remove(partition);
                }
                default ->
                    LOG.debug(
                            "Partition {} rejected the transaction marker for transactional id {}: {}",
                            partition,
                            id,
                            error);
            }
        }
    }
}
