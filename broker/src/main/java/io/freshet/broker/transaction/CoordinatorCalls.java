// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataNode;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.transaction.AddPartitionsToTxnManager.TransactionSupportedOperation;

/**
 * Asks the coordinator of a transaction about partitions: the one in this process without a detour, others over the network.
 *
 * @param listener the one on which brokers reach each other
 */
public record CoordinatorCalls(
        int nodeId, String listener, MetadataNode metadata, TransactionCoordination local, BrokerRequests peers)
        implements TransactionVerifier {
    @Override
    public CompletableFuture<Map<TopicPartition, Errors>> verify(
            Producer producer, Collection<TopicPartition> partitions, TransactionSupportedOperation support) {
        Set<TopicPartition> requested = Set.copyOf(partitions);
        int coordinator = coordinatorOf(producer.transactionalId());
        CompletableFuture<Map<TopicPartition, Errors>> response = coordinator == nodeId
                ? queryLocally(producer, requested, support)
                : query(coordinator, producer, requested, support);
        return response.handle((errors, failure) -> {
            Map<TopicPartition, Errors> known = new HashMap<>();
            for (TopicPartition partition : requested) {
                Errors error = failure == null
                        ? errors.getOrDefault(partition, Errors.NONE)
                        : Errors.forException(FreshetException.unwrap(failure));
                known.put(partition, forProducer(error, support));
            }
            return known;
        });
    }

    private int coordinatorOf(String transactionalId) {
        TopicImage topic = metadata.image().topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
        PartitionRegistration partition =
                topic == null ? null : topic.partitions().get(local.partitionFor(transactionalId));
        return partition == null ? -1 : partition.leader;
    }

    private CompletableFuture<Map<TopicPartition, Errors>> queryLocally(
            Producer producer, Set<TopicPartition> partitions, TransactionSupportedOperation support) {
        // The caller may be served under an extended lease that does not cover the coordinator.
        if (local.isSuspended(producer.transactionalId())) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
        ProducerIdAndEpoch present = new ProducerIdAndEpoch(producer.producerId(), producer.epoch());
        return support.supportsEpochBump
                ? local.addPartitions(producer.transactionalId(), present, partitions, TransactionVersion.TV_2)
                        .thenApply(done -> Map.of())
                : local.verify(producer.transactionalId(), present, partitions);
    }

    private CompletableFuture<Map<TopicPartition, Errors>> query(
            int coordinator, Producer producer, Set<TopicPartition> partitions, TransactionSupportedOperation support) {
        BrokerRegistration broker = metadata.image().cluster().broker(coordinator);
        Node node = broker == null ? null : broker.node(listener).orElse(null);
        if (node == null) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
        AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
        for (TopicPartition partition : partitions) {
            AddPartitionsToTxnTopic topic = topics.find(partition.topic());
            if (topic == null) {
                topic = new AddPartitionsToTxnTopic().setName(partition.topic());
                topics.add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        AddPartitionsToTxnTransactionCollection transactions = new AddPartitionsToTxnTransactionCollection();
        transactions.add(new AddPartitionsToTxnTransaction()
                .setTransactionalId(producer.transactionalId())
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setVerifyOnly(!support.supportsEpochBump)
                .setTopics(topics));
        return peers.send(node, AddPartitionsToTxnRequest.Builder.forBroker(transactions))
                .handle((response, failure) -> {
                    if (failure != null) {
                        throw Errors.NETWORK_EXCEPTION.exception();
                    }
                    AddPartitionsToTxnResponse result = (AddPartitionsToTxnResponse) response;
                    Errors whole = Errors.forCode(result.data().errorCode());
                    if (whole != Errors.NONE) {
                        throw whole.exception();
                    }
                    return result.errors().getOrDefault(producer.transactionalId(), Map.of());
                });
    }

    /** Producers know a fenced epoch by another name here, and old ones do not know of transactions that can be aborted. */
    private static Errors forProducer(Errors error, TransactionSupportedOperation support) {
        return switch (error) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case TRANSACTION_ABORTABLE ->
                support == TransactionSupportedOperation.DEFAULT_ERROR ? Errors.INVALID_TXN_STATE : error;
            case NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, UNKNOWN_TOPIC_OR_PARTITION ->
                Errors.COORDINATOR_NOT_AVAILABLE;
            default -> error;
        };
    }
}
