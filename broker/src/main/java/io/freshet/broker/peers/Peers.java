// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import io.freshet.common.BoundedResponse;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.log.PeerRequests;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/** Asks all brokers that serve, this one without a detour. Safe for use by many threads; never blocks. */
public final class Peers implements AutoCloseable {
    /** A broker that takes longer is omitted, because the caller is waiting for a response. */
    private static final long TIMEOUT_MS = 7_000;

    /** For the responses of all other brokers to one {@link #queryAll}. */
    private static final int MAX_COLLECTED_BYTES = 2 * BoundedResponse.MAX_BYTES;

    /** The subject of {@link #probe}. */
    public static final String PROBE = "probe";

    private final Self self;
    private final MetadataNode metadata;
    private final Scheduler scheduler;
    private final Supplier<PeerRequests> connections;
    private @Nullable PeerRequests opened;
    private boolean isClosed;

    /**
     * This broker.
     *
     * @param listener the one on which brokers reach each other
     */
    public record Self(int nodeId, String listener, Function<PeerRequest, CompletableFuture<Object>> handler) {}

    /** @param connections opens the way to others; called once, when it is first needed */
    public Peers(Self self, MetadataNode metadata, Scheduler scheduler, Supplier<PeerRequests> connections) {
        this.self = self;
        this.metadata = metadata;
        this.scheduler = scheduler;
        this.connections = connections;
    }

    /**
     * The results of querying the brokers.
     *
     * @param byBroker the responses
     * @param silent the reasons why the other brokers did not respond
     */
    public record Responses<T>(Map<Integer, T> byBroker, Map<Integer, String> silent) {
        /** The results before any broker has responded. */
        public static <T> Responses<T> none() {
            return new Responses<>(Map.of(), Map.of());
        }

        public boolean isNone() {
            return byBroker.isEmpty() && silent.isEmpty();
        }
    }

    /** Asks all brokers that are not fenced. Always completes, within seconds. A broker whose response exceeds its share of the heap is silent. */
    public <T> CompletableFuture<Responses<T>> queryAll(PeerRequest request, Class<T> type) {
        Responses<T> responses = new Responses<>(new TreeMap<>(), new TreeMap<>());
        List<BrokerRegistration> brokers = metadata.image().cluster().brokers().values().stream()
                .filter(broker -> !broker.fenced() || broker.id() == self.nodeId)
                .toList();
        PeerRequest limited = new PeerRequest(
                request.about(), request.parameters(), MAX_COLLECTED_BYTES / Math.max(1, brokers.size() - 1));
        CompletableFuture<?>[] requested = brokers.stream()
                .map(broker -> query(broker.id(), limited, type).handle((response, error) -> {
                    synchronized (responses) {
                        if (error == null) {
                            responses.byBroker.put(broker.id(), response);
                        } else {
                            responses.silent.put(
                                    broker.id(),
                                    String.valueOf(FreshetException.of(error).getMessage()));
                        }
                    }
                    return broker;
                }))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(requested).thenApply(done -> responses);
    }

    /** Queries one broker; fails with UNAVAILABLE or INDETERMINATE if it does not respond in time. */
    public <T> CompletableFuture<T> query(int brokerId, PeerRequest request, Class<T> type) {
        CompletableFuture<T> response = brokerId == self.nodeId
                ? self.handler.apply(request).thenApply(type::cast)
                : queryOther(brokerId, request, type);
        Scheduler.Cancellable timeout = scheduler.schedule(
                TIMEOUT_MS,
                () -> response.completeExceptionally(new FreshetException(
                        ErrorKind.INDETERMINATE,
                        "Broker " + brokerId + " did not respond within " + TIMEOUT_MS / 1000 + " s")));
        response.whenComplete((value, error) -> timeout.cancel());
        return response;
    }

    /**
     * Sends a request over the network, even to this broker, and returns the error of its response. Older brokers respond with
     * an error because they do not know the subject.
     */
    public CompletableFuture<Errors> probe(int brokerId) {
        return send(brokerId, PeerRequest.about(PROBE)).thenApply(EnvelopeResponse::error);
    }

    private <T> CompletableFuture<T> queryOther(int brokerId, PeerRequest request, Class<T> type) {
        return send(brokerId, request).thenApply(response -> read(response, brokerId, type));
    }

    private CompletableFuture<EnvelopeResponse> send(int brokerId, PeerRequest request) {
        BrokerRegistration broker = metadata.image().cluster().broker(brokerId);
        Node node = broker == null ? null : broker.node(self.listener).orElse(null);
        PeerRequests requests = node == null ? null : requests();
        if (node == null || requests == null) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.UNAVAILABLE, "Broker " + brokerId + " is currently unreachable; retry"));
        }
        return requests.send(node, new Recipient(metadata.clusterId(), brokerId).envelope(request))
                .thenApply(EnvelopeResponse.class::cast);
    }

    public static <T> T read(EnvelopeResponse response, int brokerId, Class<T> type) {
        if (response.error() == Recipient.WRONG_NODE) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Another node responds at the address of broker " + brokerId
                            + "; correct its advertised.listeners");
        }
        if (response.error() == Errors.MESSAGE_TOO_LARGE) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The response of broker " + brokerId + " is too large; increase the heap of the brokers");
        }
        if (response.error() != Errors.NONE || response.responseData() == null) {
            // A broker that does not know the subject responds with INVALID_REQUEST and logs nothing.
            String advice = response.error() == Errors.INVALID_REQUEST
                    ? "upgrade it if it runs an earlier release, or check its log"
                    : "check its log";
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Broker " + brokerId + " returned error " + response.error() + "; " + advice);
        }
        return PeerRequest.decode(response.responseData(), type);
    }

    private synchronized @Nullable PeerRequests requests() {
        if (opened == null && !isClosed) {
            opened = connections.get();
        }
        return opened;
    }

    @Override
    public void close() {
        PeerRequests requests;
        synchronized (this) {
            isClosed = true;
            requests = opened;
        }
        // Outside the lock, because the dependents of the requests that fail now may send others.
        if (requests != null) {
            requests.close();
        }
    }
}
