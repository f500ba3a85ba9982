// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import io.freshet.broker.partition.KafkaTime;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.rpc.ConnectionSettings;
import io.freshet.rpc.ConnectionSettings.Growing;
import io.freshet.rpc.SendFailure;
import io.freshet.rpc.SendLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** The connections to the brokers of a source. Thread-safe; see {@link SourceChannel#send} for the contract. */
final class SourceConnections implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 128 << 20;
    private static final int MAX_IN_FLIGHT = 5;
    private static final int REQUEST_TIMEOUT_MS = 30_000;
    private static final Growing CONNECT_TIMEOUT = new Growing(5_000, 10_000);
    private static final Growing RECONNECT_BACKOFF = new Growing(50, 1_000);
    private static final long IDLE_MS = 300_000;
    private static final SendLoop.Timeouts TIMEOUTS =
            new SendLoop.Timeouts(SendLoop.Timeouts.NEVER, SendLoop.Timeouts.NEVER);

    private final SendLoop loop;
    /** The network client keeps one connection for each node ID, so each route gets an ID of its own. Guarded by this. */
    private final Map<Route, Node> nodes = new HashMap<>();

    private record Route(String host, int port, int connection) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    SourceConnections(String threadName, AdminClientConfig config, Clock clock) {
        String clientId = config.getString(AdminClientConfig.CLIENT_ID_CONFIG);
        ConnectionSettings settings = new ConnectionSettings(
                clientId,
                MAX_IN_FLIGHT,
                MAX_RESPONSE_BYTES,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                REQUEST_TIMEOUT_MS,
                IDLE_MS,
                CONNECT_TIMEOUT,
                RECONNECT_BACKOFF,
                true);
        Time time = new KafkaTime(clock);
        ChannelBuilder security = ClientUtils.createChannelBuilder(config, time, new LogContext("[" + clientId + "] "));
        loop = new SendLoop(threadName, settings, security, time);
    }

    synchronized CompletableFuture<ClientResponse> send(Node node, int connection, AbstractRequest.Builder<?> request) {
        Route route = new Route(node.host(), node.port(), connection);
        Node target = nodes.computeIfAbsent(route, key -> new Node(-1 - nodes.size(), key.host, key.port));
        return loop.send(target, request, TIMEOUTS, response -> response, failure -> errorOf(route, request, failure));
    }

    private static FreshetException errorOf(Route route, AbstractRequest.Builder<?> request, SendFailure failure) {
        if (failure.reason() == SendFailure.Reason.CLOSED) {
            return new FreshetException(failure.kind(), "The connection to the source was closed; retry");
        }
        if (failure.wasSent()) {
            return new FreshetException(
                    failure.kind(),
                    "The source broker " + route + " did not respond to a " + request.apiKey().name
                            + " request; check the source and the network");
        }
        RuntimeException cause = failure.cause();
        if (cause == null) {
            return new FreshetException(
                    failure.kind(),
                    "Cannot connect to the source broker " + route
                            + "; check that it is running, and the link's security settings");
        }
        return failure.reason() == SendFailure.Reason.UNSUPPORTED_VERSION
                ? new FreshetException(
                        ErrorKind.INVALID,
                        "The source broker " + route + " does not support a request that the link needs ("
                                + cause.getMessage() + "); links need Kafka 2.1 or later")
                : new FreshetException(
                        ErrorKind.DENIED,
                        "Authentication with the source broker " + route + " failed (" + cause.getMessage()
                                + "); check the link's credentials");
    }

    @Override
    public void close() {
        loop.initiateClose();
    }
}
