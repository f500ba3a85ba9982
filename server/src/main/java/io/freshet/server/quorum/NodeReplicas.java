// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalEpochs;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.mirror.QuorumRestore;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/** Finds the replicas of voters on their controller listeners, and those of other brokers on their inter-broker listeners. */
public final class NodeReplicas implements Replicas, AutoCloseable {
    private static final long UNUSED_MS = TimeUnit.MINUTES.toMillis(3);
    private static final int MAX_EVENTS = 100;

    private final int nodeId;
    private final QuorumNode node;
    private final Replica own;
    private final boolean wantsThreeCopies;
    /** Null on a dedicated controller, which has no credentials for that listener. */
    private final @Nullable String interBroker;

    private final ReplicaConnections connections;
    private final Scheduler.Cancellable sweep;
    private final Queue<String> events = new ArrayBlockingQueue<>(MAX_EVENTS);

    /** @param own the replica of this node, which needs no connection */
    public NodeReplicas(ServerConfig config, QuorumNode node, Replica own, NodeRuntime runtime) {
        this.nodeId = config.nodeId();
        this.node = node;
        this.own = own;
        this.wantsThreeCopies = config.kafka().getInt(WalKeys.WAL_REPLICATED_COPIES) == 3;
        this.interBroker = config.quorum().isBroker() ? config.brokerPeers().name() : null;
        this.connections = new ReplicaConnections(
                node.clusterId(),
                nodeId,
                isVoter -> PeerConnections.to(
                        isVoter ? config.controllerPeers() : config.brokerPeers(), runtime.security()),
                runtime.clock());
        this.sweep = runtime.scheduler().scheduleRepeatedly(UNUSED_MS, connections::closeUnused);
    }

    @Override
    public ReplicaNodes nodes() {
        return ReplicaMembers.of(node.image(), node.voterIds(), node.manifests()::member);
    }

    @Override
    public boolean sendsThreeCopies() {
        return wantsThreeCopies || FreshetVersion.of(node.image()) < FreshetVersion.BROKER_REPLICAS;
    }

    /** A restore skips offsets. Its mirror can lack the seal of an earlier WAL, whose end is then only in the object store. */
    @Override
    public boolean endsInQuorum(long walEpoch) {
        MetadataImage image = node.image();
        return FreshetVersion.of(image) >= FreshetVersion.END_IN_QUORUM
                && image.offset() - WalEpochs.registration(walEpoch) < QuorumRestore.SKIPPED_OFFSETS;
    }

    @Override
    public void addEvent(String text) {
        events.offer(text);
    }

    @Override
    public Optional<String> pollEvent() {
        return Optional.ofNullable(events.poll());
    }

    @Override
    public Replica of(int id) {
        Optional<Node> voter = node.voter(id);
        if (voter.isPresent()) {
            return id == nodeId
                    ? own
                    : connections.to(id, voter.get().host(), voter.get().port(), true);
        }
        MetadataImage image = node.image();
        BrokerRegistration broker = image.cluster().broker(id);
        if (broker == null) {
            // The tables can show a registration before the image does.
            boolean isRegistering = node.manifests()
                    .member(id)
                    .filter(member -> member.brokerEpoch() > image.offset())
                    .isPresent();
            throw isRegistering
                    ? new FreshetException(ErrorKind.UNAVAILABLE, "Broker " + id + " is registering")
                    : Replicas.notAMember(id);
        }
        if (id == nodeId) {
            return own;
        }
        Endpoint endpoint = interBroker == null ? null : broker.listeners().get(interBroker);
        if (endpoint == null) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Broker " + id + " does not advertise the inter-broker listener of node " + nodeId
                            + "; set inter.broker.listener.name to the same value on all brokers");
        }
        return connections.to(id, endpoint.host(), endpoint.port(), false);
    }

    @Override
    public void close() {
        sweep.cancel();
        connections.close();
    }
}
