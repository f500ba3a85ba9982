// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.authentication.NodeSecurity;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.QuorumNode;
import io.freshet.server.lifecycle.Liveness;
import io.freshet.server.lifecycle.NodeRuntime;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The metadata part of a node with the role broker alone. */
final class ObservingBroker implements AutoCloseable {
    private final OpenedParts opened = new OpenedParts();
    final NodeRuntime runtime;
    final MetadataWiring wiring;
    final QuorumNode node;

    /** Starts on {@code directory}, formatting it first if it is new. */
    ObservingBroker(Path directory, int nodeId, String clusterId, String controllers) {
        this(directory, nodeId, clusterId, "controller.quorum.bootstrap.servers", controllers);
    }

    /** @param key the one that lists the controllers */
    ObservingBroker(Path directory, int nodeId, String clusterId, String key, String controllers) {
        if (!MetadataFormat.isFormatted(directory)) {
            MetadataFormat.formatObserver(directory, clusterId, nodeId, Uuid.randomUuid());
        }
        ServerConfig config = ServerConfig.of(Map.of(
                "process.roles",
                "broker",
                "node.id",
                Integer.toString(nodeId),
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "controller.listener.names",
                "CONTROLLER",
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                key,
                controllers,
                "controller.quorum.fetch.timeout.ms",
                "1200",
                "log.dirs",
                directory.toString()));
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        this.runtime = new NodeRuntime(
                Clock.system(),
                opened.add("scheduler", Threads.scheduler("test-observer")),
                Randomness.secure(),
                meters,
                opened.add("node security", NodeSecurity.of(config, Clock.system(), meters)),
                new HealthChecks(config.nodeId(), true));
        this.wiring = new MetadataWiring(config, runtime);
        this.node = wiring.launch(Optional.empty(), new Liveness(runtime.clock()), opened);
    }

    List<String> problems(String check) {
        return runtime.health().problemsOfNode().stream()
                .filter(problem -> problem.check().equals(check))
                .map(Problem::what)
                .toList();
    }

    @Override
    public void close() {
        opened.close();
    }
}
