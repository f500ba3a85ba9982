// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static java.util.Objects.requireNonNull;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestTimeouts;
import io.freshet.broker.produce.ProducePart;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.zones.map.Routes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/** Sends the parts of a produce request to the ordinary handler and to their owners, and merges the responses. Thread-safe. */
public final class ProduceRelay implements RequestHandler {
    private static final long CONGESTED_PAUSE_MS = 50;
    private static final short ACKS_ALL = -1;
    /** How long most clients wait for a response by default. */
    private static final int USUAL_CLIENT_TIMEOUT_MS = 30_000;

    private final int brokerId;
    private final Relay relay;
    private final ProduceSplit.Topics topics;
    private final Permissions permissions;
    private final BiConsumer<Integer, Integer> onRelayed;
    private final RequestHandler ordinary;
    private final AcksZeroRequests acksZero;
    /** By connection ID. */
    private final Map<String, Paths> paths = new ConcurrentHashMap<>();

    /**
     * The paths of one connection.
     *
     * @param byOwner used only by the connection's event loop
     * @param shared completes when the connection carries batches for a second leader
     */
    private record Paths(Map<Integer, Path> byOwner, CompletableFuture<Void> shared) {}

    /**
     * The messages of one connection for one owner. A failure affects no other path.
     *
     * @param awaited the results that the client is waiting for, oldest first
     */
    private record Path(
            RelayConnection connection, AtomicInteger inFlight, Deque<CompletableFuture<ByteBuffer>> awaited) {
        Path() {
            this(new RelayConnection(), new AtomicInteger(), new ConcurrentLinkedDeque<>());
        }

        /** Fails all results, newest first. If a later batch succeeded, the retry of an earlier one would be the last in the log. */
        void timeOut(int ownerId, long timeoutMs) {
            FreshetException error = new FreshetException(
                    ErrorKind.INDETERMINATE,
                    "Broker " + ownerId + " did not acknowledge relayed records within " + timeoutMs
                            + " ms. They may still be appended; retry");
            awaited.descendingIterator().forEachRemaining(result -> result.completeExceptionally(error));
        }

        /** A message has failed, and others have no result yet. */
        boolean isDraining() {
            return connection.isBroken() && inFlight.get() > 0;
        }

        boolean hasEnded() {
            return connection.isBroken() && inFlight.get() == 0;
        }
    }

    /** @param onRelayed receives the owner and the number of record bytes of each message */
    public ProduceRelay(
            int brokerId,
            Relay relay,
            ProduceSplit.Topics topics,
            Permissions permissions,
            BiConsumer<Integer, Integer> onRelayed,
            RequestHandler ordinary) {
        this.brokerId = brokerId;
        this.relay = relay;
        this.topics = topics;
        this.permissions = permissions;
        this.onRelayed = onRelayed;
        this.ordinary = ordinary;
        this.acksZero = new AcksZeroRequests(topics);
    }

    /** The owner's side. */
    public static CompletableFuture<ByteBuffer> serve(SharedBytes message, RequestHandler ordinary, Clock clock) {
        RelayedRequest request = new RelayedRequest(message, clock.nanoTime());
        ProduceRequest body = (ProduceRequest) request.body();
        ProduceRequestData data = body.data();
        handle(ordinary, request);
        return request.response()
                .thenApply(
                        response -> RelayedResponses.encode(data, ((ProduceResponse) response).data(), body.version()));
    }

    private static void handle(RequestHandler handler, KafkaRequest request) {
        try {
            handler.handle(request);
        } catch (RuntimeException e) {
            AsyncResponses.fail(request, e);
        }
    }

    /** The relay's side. */
    @Override
    public void handle(KafkaRequest received) {
        if (!topics.hasRoutes()) {
            ordinary.handle(withoutZone(received));
            return;
        }
        KafkaRequest request = acksZero.keepingConnection(received);
        Paths known = paths.get(request.connectionId());
        ProduceSplit split = ProduceSplit.of(request, topics, permissions, ownerId -> {
            Path path = known == null ? null : known.byOwner.get(ownerId);
            return path == null || !path.isDraining();
        });
        if (split == null) {
            if (known != null) {
                known.shared.complete(null);
            }
            ordinary.handle(request);
            return;
        }
        Paths ofConnection = known == null ? register(request) : known;
        Map<Integer, Path> byOwner = ofConnection.byOwner;
        for (Map.Entry<Integer, ProduceRequestData> part : split.byOwner().entrySet()) {
            Path path = byOwner.get(part.getKey());
            if (path != null && !path.hasEnded()) {
                continue;
            }
            if (path != null && ProducePart.of(part.getValue()).stream().anyMatch(ProducePart::hasProducerId)) {
                // This request may predate the error. On a new connection the producer resends all in order, and
                // only an idempotent one does so without duplicates.
                request.disconnect("an earlier produce request could not be relayed");
                return;
            }
            byOwner.put(part.getKey(), new Path());
        }
        if (split.local() != null || byOwner.size() > 1) {
            ofConnection.shared.complete(null);
        }
        serve(request, split, ofConnection);
    }

    /** The ordinary handler makes a producer with a zone wait for its first batch, which may be at a relay. */
    private static KafkaRequest withoutZone(KafkaRequest request) {
        return request.clientZone().isEmpty()
                ? request
                : new DelegatingRequest(request) {
                    @Override
                    public String clientZone() {
                        return "";
                    }
                };
    }

    private Paths register(KafkaRequest request) {
        String connectionId = request.connectionId();
        Paths created = new Paths(new HashMap<>(), new CompletableFuture<>());
        paths.put(connectionId, created);
        request.whenDisconnected(() -> paths.remove(connectionId));
        return created;
    }

    private void serve(KafkaRequest request, ProduceSplit split, Paths ofConnection) {
        List<CompletableFuture<ProduceResponseData>> relayed = new ArrayList<>();
        int shares = split.byOwner().size();
        CompletableFuture<Void> allEnded = new CompletableFuture<>();
        try {
            split.byOwner()
                    .forEach((ownerId, data) ->
                            relayed.add(send(request, ofConnection, ownerId, data, shares, allEnded)));
        } finally {
            CompletableFuture.allOf(relayed.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((none, error) -> allEnded.complete(null));
        }
        if (split.byOwner().keySet().stream().anyMatch(relay::isCongested)) {
            request.pause(CONGESTED_PAUSE_MS);
        }
        CompletableFuture<List<ProduceResponseData>> responses = CompletableFuture.completedFuture(new ArrayList<>());
        for (CompletableFuture<ProduceResponseData> next : relayed) {
            responses = responses.thenCombine(next, (all, response) -> {
                all.add(response);
                return all;
            });
        }
        ProduceRequestData local = split.local();
        if (local != null) {
            handle(ordinary, new LocalParts(request, local, responses));
        } else if (((ProduceRequest) request.body()).acks() == 0) {
            request.respondNothing(responses.thenAccept(ProduceRelay::requireSuccess));
        } else {
            AsyncResponses.whenDone(request, responses, all -> new ProduceResponse(RelayedResponses.merge(all)));
        }
    }

    /** Never fails. */
    private CompletableFuture<ProduceResponseData> send(
            KafkaRequest request,
            Paths ofConnection,
            int ownerId,
            ProduceRequestData data,
            int shares,
            CompletableFuture<Void> allEnded) {
        short version = request.header().apiVersion();
        RelayMessage message = RelayedRequest.encode(request, data, brokerId, shares);
        onRelayed.accept(ownerId, message.recordBytes());
        Path path = requireNonNull(ofConnection.byOwner.get(ownerId));
        path.inFlight.incrementAndGet();
        CompletableFuture<ByteBuffer> result = relay.send(path.connection, ownerId, message, allEnded)
                .whenComplete((bytes, error) -> path.inFlight.decrementAndGet());
        if (data.acks() != 0) {
            request.writes(path.connection.kindOf(message, ProducePart.of(data).size()));
        }
        message.release();
        CompletableFuture<ByteBuffer> awaited = result.copy();
        path.awaited.add(awaited);
        long timeoutMs = timeoutMs(request, data);
        // A timeout causes duplicates, so it applies only if it protects the batches of other leaders.
        relay.ifLate(
                timeoutMs,
                awaited,
                () -> ofConnection.shared.thenRun(() -> {
                    if (!awaited.isDone()) {
                        path.timeOut(ownerId, timeoutMs);
                    }
                }));
        return awaited.whenComplete((bytes, error) -> path.awaited.remove(awaited))
                .thenApply(bytes -> RelayedResponses.decode(data, bytes, version))
                .exceptionally(error -> RelayedResponses.failure(data, error));
    }

    /**
     * A client that times out closes the connection, and also resends what other owners have appended. The request's timeout is also the
     * Java client's own. Other clients wait longer, and without {@code acks=all} Kafka ignores it, so an early error would cause duplicates.
     */
    private static long timeoutMs(KafkaRequest request, ProduceRequestData data) {
        int timeoutMs = data.acks() == ACKS_ALL || Routes.isJavaClient(request)
                ? RequestTimeouts.atLeast(data.timeoutMs())
                : Math.max(data.timeoutMs(), USUAL_CLIENT_TIMEOUT_MS);
        return timeoutMs * 9L / 10;
    }

    private static void requireSuccess(List<ProduceResponseData> responses) {
        for (ProduceResponseData response : responses) {
            for (TopicProduceResponse topic : response.responses()) {
                for (PartitionProduceResponse result : topic.partitionResponses()) {
                    if (result.errorCode() != Errors.NONE.code()) {
                        throw Errors.forCode(result.errorCode()).exception(result.errorMessage());
                    }
                }
            }
        }
    }

    /** What the ordinary handler sees of a request. Its outcome waits for that of the relayed parts. */
    private static final class LocalParts extends DelegatingRequest {
        private final KafkaRequest whole;
        private final ProduceRequest body;
        private final CompletableFuture<List<ProduceResponseData>> relayed;

        LocalParts(KafkaRequest whole, ProduceRequestData data, CompletableFuture<List<ProduceResponseData>> relayed) {
            super(whole);
            this.whole = whole;
            this.body = new ProduceRequest(data, whole.header().apiVersion());
            this.relayed = relayed;
        }

        @Override
        public AbstractRequest body() {
            return body;
        }

        @Override
        public void respond(AbstractResponse response) {
            AsyncResponses.whenDone(whole, relayed, all -> {
                all.add(((ProduceResponse) response).data());
                return new ProduceResponse(RelayedResponses.merge(all));
            });
        }

        @Override
        public void respondNothing(CompletableFuture<?> effect) {
            whole.respondNothing(CompletableFuture.allOf(effect, relayed.thenAccept(ProduceRelay::requireSuccess)));
        }
    }
}
