// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.broker.partition.OpenTransaction;
import io.freshet.metadata.MetadataNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the transaction coordinators about open transactions. A partition knows producer ids but not transactional ids, so every broker
 * that leads a partition of {@code __transaction_state} is asked. Safe for use by many threads; does not block.
 *
 * @param listener the inter-broker listener
 */
public record StatusQueries(
        int nodeId, String listener, MetadataNode metadata, TransactionCoordination local, BrokerRequests peers) {
    private static final Logger LOG = LoggerFactory.getLogger(StatusQueries.class);

    /** Receives a transaction's status by its index in the query, on any thread. */
    interface Listener {
        void accept(int index, TransactionStatus status);
    }

    /** @param isSupported false if the broker runs a version that does not know the query */
    private record Reply(StatusReport report, boolean isSupported) {}

    /** The response of {@code coordinator} to another broker's query; empty if the request is not such a query. */
    public static Optional<CompletableFuture<AbstractResponse>> respond(
            TransactionCoordination coordinator, AddPartitionsToTxnRequest request) {
        return TransactionTags.queryOf(request)
                .map(query -> coordinator.statusOf(query).thenApply(TransactionTags::response));
    }

    /**
     * Reports each status as soon as it is known, so that a failed broker delays only its own producers. A transaction is UNKNOWN only if
     * all partitions of {@code __transaction_state} were searched. While an older broker leads one of them, it counts as OPEN instead.
     * Nothing is reported for the others.
     */
    void query(List<OpenTransaction> transactions, Listener statuses) {
        MetadataImage image = metadata.image();
        TopicImage topic = image.topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
        Map<Integer, PartitionRegistration> partitions = topic == null ? Map.of() : topic.partitions();
        Set<Integer> leaders = new TreeSet<>();
        partitions.values().forEach(partition -> leaders.add(partition.leader));
        CompletableFuture<Reply> all =
                CompletableFuture.completedFuture(new Reply(StatusReport.empty(transactions.size()), true));
        for (int leader : leaders) {
            CompletableFuture<Reply> reply = query(image, leader, transactions).thenApply(given -> {
                forEach(given.report, (index, status) -> {
                    if (status != TransactionStatus.UNKNOWN) {
                        statuses.accept(index, status);
                    }
                });
                return given;
            });
            all = all.thenCombine(reply, (a, b) -> new Reply(a.report.merge(b.report), a.isSupported && b.isSupported));
        }
        all.thenAccept(reply -> {
                    boolean isComplete = reply.report.searched().containsAll(partitions.keySet());
                    forEach(reply.report, (index, status) -> {
                        if (status == TransactionStatus.UNKNOWN && (isComplete || !reply.isSupported)) {
                            statuses.accept(index, isComplete ? TransactionStatus.UNKNOWN : TransactionStatus.OPEN);
                        }
                    });
                })
                .exceptionally(failure -> {
                    LOG.error("Failed to reconcile open transactions with their coordinators", failure);
                    return null;
                });
    }

    private static void forEach(StatusReport report, Listener listener) {
        for (int i = 0; i < report.statuses().size(); i++) {
            listener.accept(i, report.statuses().get(i));
        }
    }

    private CompletableFuture<Reply> query(MetadataImage image, int leader, List<OpenTransaction> transactions) {
        if (leader == nodeId) {
            return local.statusOf(transactions).thenApply(report -> new Reply(report, true));
        }
        StatusReport nothing = StatusReport.empty(transactions.size());
        BrokerRegistration broker = image.cluster().broker(leader);
        Node node =
                broker == null || broker.fenced() ? null : broker.node(listener).orElse(null);
        if (node == null) {
            return CompletableFuture.completedFuture(new Reply(nothing, true));
        }
        return peers.send(node, TransactionTags.query(transactions))
                .thenApply(AddPartitionsToTxnResponse.class::cast)
                .thenApply(response -> TransactionTags.reportOf(response, transactions.size())
                        .map(report -> new Reply(report, true))
                        .orElseGet(() -> new Reply(nothing, response.data().errorCode() != Errors.NONE.code())))
                .exceptionally(failure -> {
                    LOG.debug("Failed to ask broker {} about open transactions", leader, failure);
                    return new Reply(nothing, true);
                });
    }
}
