// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.broker.admin.BrokerConfigs;
import io.freshet.broker.admin.ControlApis;
import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.ApiVersionsHandler;
import io.freshet.broker.api.AuthorizationChecks;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.SupportedFeatures;
import io.freshet.broker.authentication.AuthenticationApis;
import io.freshet.broker.authentication.ListenerSecurities;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.controller.ControllersHandler;
import io.freshet.broker.controller.EnvelopeApi;
import io.freshet.broker.controller.LeaderForwarder;
import io.freshet.broker.controller.RaftApis;
import io.freshet.broker.peers.Recipient;
import io.freshet.metadata.QuorumNode;
import io.freshet.protocol.EnabledApis;
import io.freshet.protocol.KafkaServer;
import io.freshet.protocol.KafkaServerConfig;
import io.freshet.protocol.KafkaServers;
import io.freshet.protocol.Listener;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.lifecycle.StartGate;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.wal.replica.Replica;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.server.common.FinalizedFeatures;

/**
 * The listener on which the quorum's other nodes reach this one: a server of its own, so that clients never take its memory
 * or its thread. It is bound before Raft starts and closed after it has stopped.
 */
public final class ControllerListener implements AutoCloseable {
    private static final long REQUEST_MEMORY_BYTES = 32 << 20;

    private final ServerConfig config;
    private final KafkaServer network;
    private final StartGate gate;

    private ControllerListener(ServerConfig config, KafkaServer network, StartGate gate) {
        this.config = config;
        this.network = network;
        this.gate = gate;
    }

    /** Binds the controller listeners of {@code config}; requests are turned away until {@link #serve}. */
    public static ControllerListener bind(ServerConfig config, ListenerSecurities securities, NodeRuntime runtime) {
        List<Listener> listeners = config.quorum().listeners().stream()
                .map(endpoint -> listener(endpoint, securities))
                .toList();
        KafkaServerConfig defaults = KafkaServerConfig.defaults(listeners);
        KafkaServerConfig settings = defaults.withLimits(defaults.limits()
                        .withMaxFrameBytes(ReplicaProtocol.MAX_MESSAGE_BYTES)
                        .withRequestMemoryBytes(
                                Math.min(REQUEST_MEMORY_BYTES, defaults.limits().requestMemoryBytes()))
                        .withIdleMs(config.connectionsMaxIdleMs()))
                .withSockets(defaults.sockets().withEventLoops(1));
        CompositeMeterRegistry meters = new CompositeMeterRegistry(Clock.SYSTEM, List.of(runtime.meters()));
        meters.config().meterFilter(new OwnNames());
        StartGate gate = new StartGate();
        KafkaServer network = KafkaServers.start(settings, gate, EnabledApis.controllers(), meters, runtime.clock());
        return new ControllerListener(config, network, gate);
    }

    private static Listener listener(org.apache.kafka.common.Endpoint endpoint, ListenerSecurities securities) {
        boolean isAny = endpoint.host() == null || endpoint.host().isEmpty();
        return new Listener(
                endpoint.listener(),
                isAny ? "0.0.0.0" : endpoint.host(),
                endpoint.port(),
                securities.of(endpoint.listener()));
    }

    /**
     * Starts serving requests with {@code node} for callers that {@code permissions} allow. Requests that only the leader can handle are
     * forwarded to {@code leader}.
     *
     * @param configs this node's configuration, including the dynamic values known to {@code node}
     */
    public void serve(
            QuorumNode node,
            BrokerConfigs configs,
            LeaderForwarder leader,
            Permissions permissions,
            Replica replica,
            CheckpointHolder checkpoints,
            DiskQueries disks) {
        ApiRouter router = new ApiRouter(permissions, AuthorizationChecks::ofController);
        AuthenticationApis.registerAuthentication(router);
        ControlApis.registerForControllers(router, configs, node, permissions);
        new RaftApis(node).register(router);
        envelopes(node, replica, checkpoints, disks).register(router);
        router.wrap(ApiKeys.ENVELOPE, new Recipient(node.clusterId(), config.nodeId())::guard);
        router.register(ApiKeys.DESCRIBE_CLUSTER, new ControllersHandler(node.clusterId(), leader, permissions));
        router.register(
                ApiKeys.API_VERSIONS,
                new ApiVersionsHandler(
                        router,
                        node.clusterId(),
                        config.nodeId(),
                        SupportedFeatures.ofThisVersion(),
                        () -> features(node)));
        gate.open(router);
    }

    private EnvelopeApi envelopes(QuorumNode node, Replica replica, CheckpointHolder checkpoints, DiskQueries disks) {
        HeartbeatConnections commands = new HeartbeatConnections(node);
        ReplicaProtocol.Service slots =
                new ReplicaProtocol.Service(node.clusterId(), config.nodeId(), replica, checkpoints);
        return new EnvelopeApi((request, data) -> {
            EnvelopeRequest envelope = (EnvelopeRequest) request.body();
            if (EnvelopeProtocol.BROKER_QUERY.matches(envelope)) {
                return CompletableFuture.completedFuture(disks.respond(data));
            }
            return EnvelopeProtocol.WAL_REPLICA.matches(envelope)
                    ? slots.serve(request)
                    : commands.handle(request, data);
        });
    }

    public static FinalizedFeatures features(QuorumNode node) {
        var features = node.image().features();
        return features.metadataVersion()
                .map(version -> FinalizedFeatures.of(
                        version, features.finalizedVersions(), node.image().offset()))
                .orElseGet(FinalizedFeatures::unknown);
    }

    @Override
    public void close() {
        network.close();
    }

    /** Keeps the meters of this server apart from those of the clients' server. */
    private static final class OwnNames implements MeterFilter {
        private static final String CLIENTS = "freshet.network.";
        private static final String CONTROLLERS = "freshet.controller.network.";

        @Override
        public Meter.Id map(Meter.Id id) {
            return id.getName().startsWith(CLIENTS)
                    ? id.withName(CONTROLLERS + id.getName().substring(CLIENTS.length()))
                    : id;
        }
    }
}
