// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.log.ClockTime;
import io.freshet.rpc.ConnectionSettings;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.rpc.SendLoop;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeResponse;

/**
 * A broker's connections to the replicas, on the controller listener. Each voter has its own thread, so that a slow name lookup or
 * handshake delays no other.
 */
public final class VoterReplicas implements Replicas, AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;
    /** A sent request ends only with its response or its connection, because the socket reads the caller's buffers. */
    private static final SendLoop.Timeouts TIMEOUTS = new SendLoop.Timeouts(TIMEOUT_MS, SendLoop.Timeouts.NEVER);

    private final int nodeId;
    private final QuorumNode node;
    private final Optional<Replica> own;
    private final Supplier<ChannelBuilder> security;
    private final Clock clock;
    private final Map<Integer, Remote> remotes = new ConcurrentHashMap<>();

    private boolean isClosed;

    private record Remote(Node address, SendLoop loop, Replica replica) {}

    /** @param own the replica of this node, which needs no connection */
    public VoterReplicas(
            int nodeId, QuorumNode node, Optional<Replica> own, Supplier<ChannelBuilder> security, Clock clock) {
        this.nodeId = nodeId;
        this.node = node;
        this.own = own;
        this.security = security;
        this.clock = clock;
    }

    @Override
    public ReplicaNodes nodes() {
        return new ReplicaNodes(
                node.voterIds().stream()
                        .sorted()
                        .map(id -> new ReplicaNodes.Node(id, ReplicaNodes.Role.CONTROLLER, null))
                        .toList(),
                Map.of());
    }

    @Override
    public Replica of(int voterId) {
        Node address = node.voter(voterId).orElseThrow(() -> Replicas.notAMember(voterId));
        if (voterId == nodeId && own.isPresent()) {
            return own.get();
        }
        Remote known = remotes.get(voterId);
        return (known != null && known.address.equals(address) ? known : connect(address)).replica;
    }

    private synchronized Remote connect(Node address) {
        if (isClosed) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "This node is shutting down");
        }
        Remote known = remotes.get(address.id());
        if (known != null) {
            if (known.address.equals(address)) {
                return known;
            }
            known.loop.initiateClose();
        }
        SendLoop loop =
                new SendLoop("freshet-wal-voter-" + address.id(), settings(), security.get(), new ClockTime(clock));
        // The network client keeps one connection for each ID.
        Node forReads = new Node(Integer.MAX_VALUE - address.id(), address.host(), address.port());
        Remote remote = new Remote(
                address,
                loop,
                new ReplicaProtocol.Client(
                        node.clusterId(), address.id(), connection(loop, address), connection(loop, forReads)));
        remotes.put(address.id(), remote);
        return remote;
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

    private static FreshetException unavailable(Node voter, String reason) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE, "A request to " + voter.host() + ":" + voter.port() + " failed: " + reason);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        remotes.values().forEach(remote -> remote.loop.close());
    }
}
