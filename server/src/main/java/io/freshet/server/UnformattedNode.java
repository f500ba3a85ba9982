// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.authentication.NodeSecurity;
import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.HealthChecks;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.lifecycle.Readiness;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.raft.QuorumConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network side of a node that waits to be formatted: it serves the health checks, and looks for the quorum's leader. Its Kafka
 * ports stay closed, because a restore treats an open controller port as a running controller. Each part is opened on first use.
 * Used by one thread.
 */
public final class UnformattedNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UnformattedNode.class);
    private static final Duration RESPONSE_WAIT = Duration.ofSeconds(2);

    private final ServerConfig config;
    private final OpenedParts opened = new OpenedParts();
    private final Readiness health;
    private final Map<Node, CompletableFuture<Optional<Quorum>>> inFlight = new HashMap<>();
    private @Nullable NodeRuntime runtime;
    private @Nullable PeerRequests peers;
    private boolean servesHttp;

    /**
     * What a running controller reports about its quorum.
     *
     * @param clusterId empty if the controller cannot confirm that the quorum has a leader
     */
    public record Quorum(Optional<String> clusterId) {}

    public UnformattedNode(ServerConfig config) {
        this.config = config;
        this.health = new Readiness(
                Clock.system(),
                new HealthChecks(config.nodeId(), config.quorum().isBroker()));
    }

    /** Reports {@code reason} at {@code /readyz}. */
    public void report(String reason) {
        health.phase(reason);
        if (!servesHttp) {
            servesHttp = true;
            HttpWiring.start(config, runtime(), health, opened);
        }
    }

    /**
     * The quorum of the bootstrap controllers; empty if none responds. Blocks for a few seconds. A leader that has lost its majority
     * resigns only after 1.5 fetch timeouts, so a leader counts if there is still one after that.
     */
    public Optional<Quorum> findQuorum() {
        Optional<Quorum> first = describeAll();
        if (first.flatMap(Quorum::clusterId).isEmpty()) {
            return first;
        }
        int fetchTimeoutMs = config.kafka().getInt(QuorumConfig.QUORUM_FETCH_TIMEOUT_MS_CONFIG);
        Waiting.forAMoment(Duration.ofMillis(2L * fetchTimeoutMs), new CompletableFuture<>());
        return describeAll();
    }

    private Optional<Quorum> describeAll() {
        List<InetSocketAddress> addresses = config.quorum().bootstrapAddresses();
        for (int i = 0; i < addresses.size(); i++) {
            InetSocketAddress address = addresses.get(i);
            inFlight.computeIfAbsent(new Node(-2 - i, address.getHostString(), address.getPort()), this::describe);
        }
        Waiting.forAMoment(
                RESPONSE_WAIT, CompletableFuture.allOf(inFlight.values().toArray(CompletableFuture<?>[]::new)));
        List<Node> done = inFlight.entrySet().stream()
                .filter(request -> request.getValue().isDone())
                .map(Map.Entry::getKey)
                .toList();
        List<CompletableFuture<Optional<Quorum>>> responses =
                done.stream().map(inFlight::remove).toList();
        return responses.stream()
                .flatMap(response -> response.join().stream())
                .max(Comparator.comparing(quorum -> quorum.clusterId().isPresent()));
    }

    private CompletableFuture<Optional<Quorum>> describe(Node controller) {
        DescribeClusterRequestData request =
                new DescribeClusterRequestData().setEndpointType(EndpointType.CONTROLLER.id());
        return peers().send(controller, new DescribeClusterRequest.Builder(request))
                .thenApply(response -> Optional.of(quorumOf(controller, response)))
                .exceptionally(error -> Optional.empty());
    }

    private static Quorum quorumOf(Node controller, AbstractResponse response) {
        DescribeClusterResponseData cluster = (DescribeClusterResponseData) response.data();
        if (cluster.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
            LOG.warn(
                    "The controller at {}:{} denied this node access; add its principal to super.users on every controller",
                    controller.host(),
                    controller.port());
        }
        boolean hasLeader = cluster.errorCode() == Errors.NONE.code() && cluster.controllerId() >= 0;
        return new Quorum(hasLeader ? Optional.of(cluster.clusterId()) : Optional.empty());
    }

    private PeerRequests peers() {
        if (peers == null) {
            peers = opened.add(
                    "peer client",
                    PeerRequests.open(
                            PeerConnections.to(
                                    config.controllerPeers(), runtime().security()),
                            "unformatted-node-" + config.nodeId(),
                            1,
                            Clock.system()));
        }
        return peers;
    }

    private NodeRuntime runtime() {
        if (runtime == null) {
            PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            opened.add("metrics", meters::close);
            runtime = new NodeRuntime(
                    Clock.system(),
                    opened.add("scheduler", Threads.scheduler("freshet-scheduler")),
                    Randomness.secure(),
                    meters,
                    opened.add("node security", NodeSecurity.of(config, Clock.system(), meters)),
                    health.checks());
        }
        return runtime;
    }

    @Override
    public void close() {
        opened.close();
    }
}
