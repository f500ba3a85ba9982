// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.link.source.SourceChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/**
 * {@link Coordinators} over the network. It uses the first transaction protocol, in which a client adds partitions itself, because only
 * that writes a marker for a transaction without records. Thread-safe.
 */
final class RemoteCoordinators implements Coordinators {
    /** The default of transaction.max.timeout.ms, and the default of producers for a source with a lower limit. */
    private static final int LONG_TIMEOUT_MS = 900_000;

    private static final int SHORT_TIMEOUT_MS = 60_000;
    private static final int CONNECTIONS = 4;
    private static final int ATTEMPTS = 25;
    private static final long BACKOFF_STEP_MS = 5;

    private final Channel channel;
    private final Node anyBroker;
    private final Map<String, Node> known;
    private final Scheduler scheduler;
    private final Runnable wake;

    /** See {@link SourceChannel#send}. */
    interface Channel {
        CompletableFuture<ClientResponse> send(Node node, int connection, AbstractRequest.Builder<?> request);
    }

    /**
     * @param known the coordinators by transactional ID; a concurrent map that outlives this object
     * @param wake runs after each result
     */
    RemoteCoordinators(Channel channel, Node anyBroker, Map<String, Node> known, Scheduler scheduler, Runnable wake) {
        this.channel = channel;
        this.anyBroker = anyBroker;
        this.known = known;
        this.scheduler = scheduler;
        this.wake = wake;
    }

    @Override
    public CompletableFuture<Session> recover(String id) {
        var request = new DescribeTransactionsRequest.Builder(
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)));
        return reported(id, send(id, request).thenCompose(response -> {
            var state = ((DescribeTransactionsResponse) response)
                    .data()
                    .transactionStates()
                    .get(0);
            if (state.errorCode() != Errors.TRANSACTIONAL_ID_NOT_FOUND.code()) {
                requireSuccess(id, Errors.forCode(state.errorCode()));
            }
            return "Ongoing".equals(state.transactionState())
                    ? CompletableFuture.completedFuture(
                            new Session(id, state.producerId(), state.producerEpoch(), true))
                    : initialize(id, LONG_TIMEOUT_MS);
        }));
    }

    private CompletableFuture<Session> initialize(String id, int timeoutMs) {
        var request = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(timeoutMs);
        return send(id, new InitProducerIdRequest.Builder(request)).thenCompose(sent -> {
            InitProducerIdResponse response = (InitProducerIdResponse) sent;
            if (response.error() == Errors.INVALID_TRANSACTION_TIMEOUT && timeoutMs > SHORT_TIMEOUT_MS) {
                return initialize(id, SHORT_TIMEOUT_MS);
            }
            requireSuccess(id, response.error());
            return CompletableFuture.completedFuture(new Session(
                    id, response.data().producerId(), response.data().producerEpoch(), false));
        });
    }

    @Override
    public CompletableFuture<Session> begin(Session session, TopicPartition partition) {
        return change(
                session.withOpen(true),
                AddPartitionsToTxnRequest.Builder.forClient(
                        session.transactionalId(), session.producerId(), session.producerEpoch(), List.of(partition)));
    }

    @Override
    public CompletableFuture<Session> end(Session session, boolean commits) {
        var request = new EndTxnRequestData()
                .setTransactionalId(session.transactionalId())
                .setProducerId(session.producerId())
                .setProducerEpoch(session.producerEpoch())
                .setCommitted(commits);
        return change(session.withOpen(false), new EndTxnRequest.Builder(request, false));
    }

    private CompletableFuture<Session> change(Session next, AbstractRequest.Builder<?> request) {
        String id = next.transactionalId();
        return reported(id, send(id, request).thenApply(response -> {
            requireSuccess(id, errorOf(response));
            return next;
        }));
    }

    private CompletableFuture<Session> reported(String id, CompletableFuture<Session> result) {
        result.whenComplete((session, error) -> {
            if (error != null) {
                known.remove(id);
            }
            wake.run();
        });
        return result;
    }

    private CompletableFuture<AbstractResponse> send(String id, AbstractRequest.Builder<?> request) {
        return coordinator(id).thenCompose(node -> send(node, id, request, 1));
    }

    /** Repeats a request that had no effect because the coordinator was busy. */
    private CompletableFuture<AbstractResponse> send(
            Node node, String id, AbstractRequest.Builder<?> request, int attempt) {
        return channel.send(node, 1 + Math.floorMod(id.hashCode(), CONNECTIONS), request)
                .thenCompose(sent -> {
                    if (attempt == ATTEMPTS || !mustRetry(sent.responseBody())) {
                        return CompletableFuture.completedFuture(sent.responseBody());
                    }
                    CompletableFuture<Boolean> pause = new CompletableFuture<>();
                    scheduler.schedule(attempt * BACKOFF_STEP_MS, () -> pause.complete(true));
                    return pause.thenCompose(over -> send(node, id, request, attempt + 1));
                });
    }

    /**
     * InitProducerId is never retried. The coordinator may be busy beginning a transaction for an earlier request, and the retry would abort
     * that with an extra marker. Recovery waits for an ending transaction by describing it instead.
     */
    private static boolean mustRetry(AbstractResponse response) {
        if (response instanceof DescribeTransactionsResponse described
                && described.data().transactionStates().stream()
                        .anyMatch(state -> state.transactionState().startsWith("Prepare"))) {
            return true;
        }
        Errors error = errorOf(response);
        return !(response instanceof InitProducerIdResponse)
                && (error == Errors.CONCURRENT_TRANSACTIONS || error == Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    private CompletableFuture<Node> coordinator(String id) {
        Node cached = known.get(id);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        var request = new FindCoordinatorRequestData()
                .setKeyType(FindCoordinatorRequest.CoordinatorType.TRANSACTION.id())
                .setKey(id);
        return send(anyBroker, id, new FindCoordinatorRequest.Builder(request), 1)
                .thenApply(response -> {
                    var found =
                            ((FindCoordinatorResponse) response).coordinators().get(0);
                    requireSuccess(id, Errors.forCode(found.errorCode()));
                    Node node = new Node(found.nodeId(), found.host(), found.port());
                    known.put(id, node);
                    return node;
                });
    }

    private static Errors errorOf(AbstractResponse response) {
        return response.errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE)
                .findFirst()
                .orElse(Errors.NONE);
    }

    private static void requireSuccess(String id, Errors error) {
        if (error == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "The link's user may not write transactions to the source; grant it Write on the transactional IDs"
                            + " with the prefix " + FeedTransactions.PREFIX + " there");
        }
        if (error != Errors.NONE) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The source returned " + error + " for transactional ID " + id
                            + "; check its brokers if this persists");
        }
    }
}
