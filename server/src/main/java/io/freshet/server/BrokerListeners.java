// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.peers.Recipient;
import io.freshet.metadata.QuorumNode;
import io.freshet.protocol.KafkaServer;
import io.freshet.protocol.RequestHandler;
import io.freshet.protocol.ReservedPorts;
import io.freshet.server.lifecycle.StartGate;
import io.freshet.server.quorum.ControllerListener;
import io.freshet.server.quorum.ReplicaGate;
import io.freshet.server.quorum.ReplicaMembers;
import java.util.Set;

/**
 * Opens and closes the Kafka listeners of a registered broker. They refuse connections while it cannot serve clients, except for the
 * inter-broker listener if other brokers need the WAL replica through it.
 */
final class BrokerListeners implements AutoCloseable {
    private final NetworkWiring network;
    private final ReservedPorts ports;
    private final QuorumNode node;
    private final int nodeId;
    private final String interBroker;
    private final StartGate clients = new StartGate();
    private final KafkaServer server;

    BrokerListeners(NetworkWiring network, ReservedPorts ports, MetadataWiring metadata, QuorumNode node) {
        this.network = network;
        this.ports = ports;
        this.node = node;
        this.nodeId = network.config().nodeId();
        this.interBroker = network.config().brokerPeers().name();
        this.server = network.start(new ReplicaGate(
                new Recipient(node.clusterId(), nodeId),
                () -> ControllerListener.features(node),
                metadata.replica(),
                metadata.checkpoints(),
                metadata.permissions(),
                clients));
    }

    /** Must precede the sealing of earlier WALs, or brokers that start together wait for each other. */
    void openToReplicas(boolean offersReplica) {
        if (!isVoter() && (offersReplica || holdsRecords())) {
            server.reserveForBulk(interBroker);
            network.listen(server, ports, listener -> listener.name().equals(interBroker));
        }
    }

    KafkaServer openToClients(RequestHandler apis) {
        clients.open(apis);
        network.listen(server, ports, listener -> true);
        return server;
    }

    /** Blocks until their requests have completed. Any thread. */
    void closeToClients() {
        server.closeToClients(!isVoter() && holdsRecords() ? Set.of(interBroker) : Set.of());
        clients.close();
    }

    private boolean isVoter() {
        return node.voter(nodeId).isPresent();
    }

    private boolean holdsRecords() {
        return !node.fault().isDone()
                && (!ReplicaMembers.ownersUsing(nodeId, node.manifests().wals()).isEmpty()
                        || ReplicaMembers.stagedOn(nodeId, node.catalog()) > 0);
    }

    @Override
    public void close() {
        server.close();
    }
}
