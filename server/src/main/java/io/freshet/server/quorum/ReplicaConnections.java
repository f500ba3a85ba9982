// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.log.ClockTime;
import io.freshet.rpc.ConnectionSettings;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.rpc.SendLoop;
import io.freshet.wal.replica.Replica;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeResponse;

/** The connections to the replicas of other nodes. Each node has its own thread, so that a slow name lookup or handshake delays no other. */
final class ReplicaConnections implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;
    /** A sent request ends only with its response or its connection, because the socket reads the caller's buffers. */
    private static final SendLoop.Timeouts TIMEOUTS = new SendLoop.Timeouts(TIMEOUT_MS, SendLoop.Timeouts.NEVER);

    private final String clusterId;
    private final int nodeId;
    private final Security security;
    private final Clock clock;
    private final Map<Integer, Remote> remotes = new ConcurrentHashMap<>();

    private boolean isClosed;

    /** The TLS and SASL settings of the controller listener, or of the inter-broker listener. */
    interface Security {
        ChannelBuilder open(boolean isVoter);
    }

    ReplicaConnections(String clusterId, int nodeId, Security security, Clock clock) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.security = security;
        this.clock = clock;
    }

    private final class Remote {
        final Node address;
        final boolean isVoter;
        final SendLoop loop;
        final Replica replica;
        volatile boolean isUsed = true;

        Remote(Node address, boolean isVoter) {
            this.address = address;
            this.isVoter = isVoter;
            this.loop = new SendLoop(
                    "freshet-wal-node-" + address.id(),
                    settings(),
                    security.open(isVoter),
                    new ClockTime(clock),
                    isVoter ? null : ReplicaProtocol.greeting(clusterId, address.id()));
            // The network client keeps one connection for each ID.
            Node forReads = new Node(Integer.MAX_VALUE - address.id(), address.host(), address.port());
            Node forChecks = new Node(-1 - address.id(), address.host(), address.port());
            this.replica = new ReplicaProtocol.Client(
                    clusterId,
                    address.id(),
                    connection(loop, address),
                    connection(loop, forReads),
                    connection(loop, forChecks));
        }

        boolean isAt(String host, int port, boolean asVoter) {
            return address.port() == port && address.host().equals(host) && isVoter == asVoter;
        }
    }

    /** Allocates nothing if the node is known at this address. */
    Replica to(int id, String host, int port, boolean isVoter) {
        Remote remote = remotes.get(id);
        if (remote == null || !remote.isUsed || !remote.isAt(host, port, isVoter)) {
            remote = use(new Node(id, host, port), isVoter);
        }
        return remote.replica;
    }

    private synchronized Remote use(Node address, boolean isVoter) {
        if (isClosed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "This node is shutting down");
        }
        Remote known = remotes.get(address.id());
        if (known != null && known.isAt(address.host(), address.port(), isVoter)) {
            known.isUsed = true;
            return known;
        }
        Remote remote = new Remote(address, isVoter);
        remotes.put(address.id(), remote);
        if (known != null) {
            known.loop.initiateClose();
        }
        return remote;
    }

    /** Ends the connections and threads of the nodes that were not used since the previous call. Does not block. */
    synchronized void closeUnused() {
        for (Remote remote : remotes.values()) {
            if (!remote.isUsed) {
                remotes.remove(remote.address.id());
                remote.loop.initiateClose();
            }
            remote.isUsed = false;
        }
    }

    private ConnectionSettings settings() {
        return new ConnectionSettings(
                "wal-client-" + nodeId,
                100,
                ReplicaProtocol.MAX_MESSAGE_BYTES,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                TIMEOUT_MS,
                TimeUnit.MINUTES.toMillis(5),
                new ConnectionSettings.Growing(2_000, 5_000),
                new ConnectionSettings.Growing(50, 500),
                false);
    }

    private static ReplicaProtocol.Connection connection(SendLoop loop, Node to) {
        return request -> loop.send(
                to,
                EnvelopeProtocol.WAL_REPLICA.gather(request),
                TIMEOUTS,
                response -> data(to, (EnvelopeResponse) response.responseBody()),
                failure -> unavailable(to, failure.describe()));
    }

    private static ByteBuffer data(Node from, EnvelopeResponse response) {
        if (response.error() != Errors.NONE) {
            throw unavailable(from, response.error().message());
        }
        return response.responseData();
    }

    private static FreshetException unavailable(Node node, String reason) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE, "A request to " + node.host() + ":" + node.port() + " failed: " + reason);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        remotes.values().forEach(remote -> remote.loop.close());
    }
}
