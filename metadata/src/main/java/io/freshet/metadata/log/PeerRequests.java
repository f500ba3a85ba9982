// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.rpc.ConnectionSettings;
import io.freshet.rpc.SendLoop;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Sends requests that are not Raft's own to other nodes. Safe for use by many threads; one thread
 * sends, receives and completes futures, so that dependents must not block.
 */
public final class PeerRequests implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;
    private static final SendLoop.Timeouts TIMEOUTS = new SendLoop.Timeouts(TIMEOUT_MS, SendLoop.Timeouts.NEVER);

    private final SendLoop loop;
    private final ConnectionIds ids = new ConnectionIds();

    private PeerRequests(ChannelBuilder connections, ConnectionSettings settings, Clock clock) {
        loop = new SendLoop("freshet-peer-requests", settings, connections, new ClockTime(clock));
    }

    /**
     * Starts the thread. Connections are opened on demand.
     *
     * @param connections creates connections to one listener of other nodes, with the TLS and SASL that it requires; closed with this
     *     object
     * @param clientId identifies this client in the logs of other nodes
     * @param maxInFlight the maximum number of in-flight requests per connection
     */
    public static PeerRequests open(ChannelBuilder connections, String clientId, int maxInFlight, Clock clock) {
        return new PeerRequests(connections, PeerSockets.settings(clientId, maxInFlight, TIMEOUT_MS, true), clock);
    }

    /**
     * The same for requests that a listener takes and does not list among its APIs; they go out in their newest version.
     * A node that does not take them ends the connection.
     */
    public static PeerRequests openUnlisted(ChannelBuilder connections, String clientId, int maxInFlight, Clock clock) {
        return new PeerRequests(connections, PeerSockets.settings(clientId, maxInFlight, TIMEOUT_MS, false), clock);
    }

    /**
     * Sends {@code request} to {@code to}.
     *
     * @return the response, errors inside it; fails with INDETERMINATE if none came in 10 s, or the connection was lost, or
     *     could not be made
     */
    public CompletableFuture<AbstractResponse> send(
            Node to, AbstractRequest.Builder<? extends AbstractRequest> request) {
        return loop.send(ids.of(to), request, TIMEOUTS, ClientResponse::responseBody, failure -> {
            RuntimeException cause = failure.cause();
            return cause != null
                    ? cause
                    : new FreshetException(
                            ErrorKind.INDETERMINATE,
                            "No response to " + request.apiKey() + " from node " + to
                                    + ": the connection was lost or could not be established; retry");
        });
    }

    /** Fails the requests that are in flight. */
    @Override
    public void close() {
        loop.close();
    }
}
