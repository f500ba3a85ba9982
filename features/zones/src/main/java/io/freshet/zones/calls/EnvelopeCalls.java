// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.rpc.ErrorCodes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries {@link BrokerCalls} in ENVELOPE requests on the inter-broker listener, which require {@code ClusterAction}. */
public final class EnvelopeCalls implements BrokerCalls, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EnvelopeCalls.class);
    /** This protocol counts the error kinds from 0. */
    private static final int ERROR_CODE_OFFSET = 1;
    /** An upper bound for the request header and the other fields of an envelope. */
    private static final int ENVELOPE_BYTES = 256;
    /** The code of a response whose data are the kind and message of the handler's exception. */
    private static final Errors HANDLER_FAILED = Errors.UNKNOWN_SERVER_ERROR;

    private final IntFunction<Optional<Node>> brokers;
    private final Supplier<PeerRequests> connections;
    private final int maxRequestBytes;
    private final Map<Byte, Handler> handlers = new ConcurrentHashMap<>();
    /** The client has one connection per node ID, so each target gets an ID of its own. */
    private final Map<Target, Node> nodes = new HashMap<>();

    private @Nullable PeerRequests requests;
    private boolean isClosed;

    /** Includes the address, because the client would keep using a connection to a broker's previous one. */
    private record Target(String host, int port, Subject subject) {}

    public EnvelopeCalls(FeatureContext context) {
        this(
                context.endpoints().kafka(),
                id -> Optional.ofNullable(context.metadata().image().cluster().broker(id))
                        .flatMap(broker ->
                                broker.node(context.config().brokerPeers().name())),
                () -> context.cluster().connections().apply("zones"),
                context.config().kafka().socketRequestMaxBytes());
    }

    /** @param connections called at the first call, so that a broker that makes none starts no thread */
    EnvelopeCalls(
            ApiRouter router,
            IntFunction<Optional<Node>> brokers,
            Supplier<PeerRequests> connections,
            int maxFrameBytes) {
        this.brokers = brokers;
        this.connections = connections;
        this.maxRequestBytes = maxFrameBytes - ENVELOPE_BYTES;
        router.wrap(ApiKeys.ENVELOPE, others -> request -> handle(request, others));
    }

    @Override
    public void serve(Subject subject, Handler handler) {
        handlers.put(subject.number, handler);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int brokerId, Subject subject, ByteBuffer request) {
        if (request.remaining() > maxRequestBytes) {
            // The broker would close the connection, which fails all other calls on it.
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.INVALID,
                    "A request to broker " + brokerId + " has " + request.remaining() + " bytes, and the maximum is "
                            + maxRequestBytes + "; increase socket.request.max.bytes"));
        }
        EnvelopeRequest.Builder envelope =
                EnvelopeProtocol.BROKER_CALL.wrap(List.of(ByteBuffer.wrap(new byte[] {subject.number}), request));
        return send(brokerId, brokers.apply(brokerId).orElse(null), subject, envelope);
    }

    private synchronized CompletableFuture<ByteBuffer> send(
            int brokerId, @Nullable Node broker, Subject subject, EnvelopeRequest.Builder envelope) {
        if (broker == null || isClosed) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.UNAVAILABLE, "Broker " + brokerId + " is currently unreachable; retry"));
        }
        if (requests == null) {
            requests = connections.get();
        }
        Node node = nodes.computeIfAbsent(
                new Target(broker.host(), broker.port(), subject),
                target -> new Node(-1 - nodes.size(), target.host, target.port));
        return requests.send(node, envelope).handle((response, error) -> {
            if (error != null) {
                throw notDelivered(brokerId, error);
            }
            return read((EnvelopeResponse) response, brokerId);
        });
    }

    /** Only a failed authentication is not a {@link FreshetException}, and it precedes the request. */
    private static FreshetException notDelivered(int brokerId, Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        return new FreshetException(
                cause instanceof FreshetException known ? known.kind() : ErrorKind.UNAVAILABLE,
                "A request to broker " + brokerId + " failed: " + cause.getMessage(),
                cause);
    }

    private static ByteBuffer read(EnvelopeResponse response, int brokerId) {
        ByteBuffer data = response.responseData();
        if (response.error() == Errors.NONE && data != null) {
            return data;
        }
        if (response.error() == HANDLER_FAILED && data != null && data.hasRemaining()) {
            throw new FreshetException(
                    ErrorCodes.kindOf(data.get() + ERROR_CODE_OFFSET),
                    UTF_8.decode(data).toString());
        }
        if (response.error() == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "Broker " + brokerId
                            + " denied the request; grant this broker's principal ClusterAction on the cluster");
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Broker " + brokerId + " returned error " + response.error() + "; check its log");
    }

    private void handle(KafkaRequest request, RequestHandler others) {
        EnvelopeRequest envelope = (EnvelopeRequest) request.body();
        if (envelope.requestData().remaining() < 2 || !EnvelopeProtocol.BROKER_CALL.matches(envelope)) {
            others.handle(request);
            return;
        }
        ByteBuffer data = EnvelopeProtocol.BROKER_CALL.unwrap(envelope);
        Handler handler = handlers.getOrDefault(data.get(), body -> {
            throw new FreshetException(
                    ErrorKind.INVALID, "Unknown subject; make sure that all nodes run the same version");
        });
        CompletableFuture<EnvelopeResponse> result = CompletableFuture.completedFuture(data.slice())
                .thenCompose(handler::handle)
                .handle((body, error) -> error == null ? success(body) : failure(FreshetException.of(error)));
        AsyncResponses.whenDone(request, result, response -> response);
    }

    /** Direct memory may be released before the response is written. */
    private static EnvelopeResponse success(ByteBuffer body) {
        ByteBuffer data = body.isDirect()
                ? ByteBuffer.allocate(body.remaining()).put(body.duplicate()).flip()
                : body.slice();
        return new EnvelopeResponse(data, Errors.NONE);
    }

    private static EnvelopeResponse failure(FreshetException error) {
        if (error.kind() == ErrorKind.INTERNAL) {
            LOG.error("Unexpected error while handling a request from another broker", error);
        }
        ByteBuffer message = UTF_8.encode(String.valueOf(error.getMessage()));
        return new EnvelopeResponse(
                ByteBuffer.allocate(1 + message.remaining())
                        .put((byte) (ErrorCodes.codeOf(error.kind()) - ERROR_CODE_OFFSET))
                        .put(message)
                        .flip(),
                HANDLER_FAILED);
    }

    @Override
    public void close() {
        PeerRequests opened;
        synchronized (this) {
            isClosed = true;
            opened = requests;
        }
        if (opened != null) {
            opened.close();
        }
    }
}
