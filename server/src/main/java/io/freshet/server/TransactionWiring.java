// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.config.PeerListener;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.group.GroupCoordination;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.broker.producerid.ProducerIds;
import io.freshet.broker.transaction.CoordinatorCalls;
import io.freshet.broker.transaction.MarkerDelivery;
import io.freshet.broker.transaction.MarkerWriter;
import io.freshet.broker.transaction.StatusQueries;
import io.freshet.broker.transaction.TransactionCoordination;
import io.freshet.broker.transaction.TransactionParts;
import io.freshet.broker.transaction.TransactionReconciler;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.metadata.ProducerIdSpaces;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.server.lifecycle.NodeRuntime;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import org.apache.kafka.raft.KRaftConfigs;

/** Makes the coordinator of transactions, and connects it with the groups' and with other brokers. */
final class TransactionWiring {
    /** The maximum number of in-flight transaction marker requests and transaction queries per broker. */
    private static final int REQUESTS_IN_FLIGHT = 64;

    private final CoordinatorParts parts;
    private final ProducerIds producerIds;
    private final MeterRegistry meters;
    private final String listener;
    private final long sessionTimeoutMs;
    private final PeerRequests peers;
    /** An addition of partitions can wait for markers. If markers queued behind additions, two brokers could wait for each other. */
    private final PeerRequests markerPeers;

    private final TransactionCoordination coordination;

    TransactionWiring(
            ServerConfig config, NodeRuntime runtime, CoordinatorParts parts, long brokerEpoch, OpenedParts opened) {
        this.parts = parts;
        this.meters = runtime.meters();
        this.sessionTimeoutMs = config.kafka().getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG);
        this.producerIds = new ProducerIds(
                () -> parts.metadata().controller().allocateProducerIds(parts.nodeId(), brokerEpoch),
                () -> ProducerIdSpaces.currentStart(parts.metadata().image()));
        PeerListener reached = config.brokerPeers();
        this.listener = reached.name();
        Supplier<PeerRequests> client = () -> PeerRequests.open(
                PeerConnections.to(reached, runtime.security()),
                "broker-" + config.nodeId(),
                REQUESTS_IN_FLIGHT,
                runtime.clock());
        this.peers = opened.add("inter-broker client", client.get());
        this.markerPeers = opened.add("transaction marker client", client.get());
        this.coordination = opened.add("transactions", new TransactionCoordination(parts, producerIds));
    }

    /** The verifier that partitions call before accepting the first records of a transaction. */
    TransactionVerifier verifier() {
        return new CoordinatorCalls(parts.nodeId(), listener, parts.metadata(), coordination, peers::send);
    }

    TransactionParts start(Partitions partitions, GroupCoordination groups, OpenedParts opened) {
        MarkerWriter writer = new MarkerWriter(parts.partitions(), groups.coordinator(), parts.time());
        coordination.start(new MarkerDelivery(
                parts.nodeId(), listener, parts.metadata(), writer, markerPeers::send, parts.scheduler()));
        StatusQueries queries =
                new StatusQueries(parts.nodeId(), listener, parts.metadata(), coordination, peers::send);
        opened.add(
                        "transaction reconciler",
                        new TransactionReconciler(partitions::open, queries, writer, parts.scheduler(), meters))
                .start(sessionTimeoutMs);
        return new TransactionParts(coordination, producerIds, writer);
    }
}
