// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.authentication.HttpMechanisms;
import io.freshet.broker.authentication.NodeSecurity;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.HealthChecks;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.http.HealthSource;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.admission.MetadataBootstrap;
import io.freshet.server.health.ReplicaDeparture;
import io.freshet.server.lifecycle.ControlledShutdown;
import io.freshet.server.lifecycle.EndOfService;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.lifecycle.Readiness;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that votes, or may be given a vote, and serves no clients: the metadata log, its mirror and the controller listener.
 * {@link #start} returns when its peers can reach it; a leader may come later.
 */
public final class ControllerServer implements NodeServer {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerServer.class);

    private final ServerConfig config;
    private final OpenedParts opened = new OpenedParts();
    private final Readiness readiness;
    private final EndOfService endOfService;
    private final QuorumNode node;
    private @Nullable ReplicaDeparture departure;
    private boolean closed;

    private ControllerServer(ServerConfig config, Clock clock) {
        this.config = config;
        this.readiness = new Readiness(clock, new HealthChecks(config.nodeId(), false));
        this.endOfService = new EndOfService(reason -> readiness.phase("stopping: " + reason));
        endOfService.reportTo(readiness.liveness());
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        opened.add("metrics", meters::close);
        try {
            Threads.SchedulerThread scheduler = opened.add("scheduler", Threads.scheduler("freshet-scheduler"));
            readiness.liveness().watchScheduler(scheduler);
            NodeRuntime runtime = new NodeRuntime(
                    clock,
                    scheduler,
                    Randomness.secure(),
                    meters,
                    opened.add("node security", NodeSecurity.of(config, clock, meters)),
                    readiness.checks());
            this.node = wire(runtime);
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    /**
     * Starts a controller in a formatted directory. Fails with INVALID for a wrong configuration or an unformatted directory,
     * UNAVAILABLE for a port or disk that cannot be had; then nothing is left running.
     */
    public static ControllerServer start(ServerConfig config) {
        return start(config, Clock.system());
    }

    static ControllerServer start(ServerConfig config, Clock clock) {
        return new ControllerServer(config, clock);
    }

    private QuorumNode wire(NodeRuntime runtime) {
        HttpWiring http = HttpWiring.start(config, runtime, readiness, opened);
        http.serve(HttpMechanisms.none(), Permissions.ALL);
        http.complete();
        MetadataFormat.requireFormatted(config.metadataDirectory());
        readiness.phase("waiting for the metadata quorum's leader");
        MetadataWiring wiring = new MetadataWiring(config, runtime);
        QuorumNode started = wiring.launch(mirror(runtime), readiness.liveness(), opened);
        HealthChecks.Check problems = wiring.watchNode(started, opened);
        departure = new ReplicaDeparture(
                config,
                started,
                wiring.replica(),
                opened.add("WAL replica connections", wiring.replicas(started)),
                runtime);
        JmxWiring.start(config, runtime, wiring, started, http.metrics(), opened);
        endOfService.watchMetadata(started.fault());
        started.ready()
                .thenRun(() -> wiring.faults()
                        .rejection(started.image())
                        .ifPresentOrElse(endOfService::end, () -> awaitAuthorizer(wiring, problems)));
        return started;
    }

    private void awaitAuthorizer(MetadataWiring wiring, HealthChecks.Check problems) {
        wiring.authorizerStarted()
                .thenRun(() -> {
                    readiness.checks().add(problems);
                    readiness.ready();
                })
                .exceptionally(error -> {
                    endOfService.end(FreshetException.of(error));
                    return null;
                });
    }

    /** A controller needs the object store only for the mirror, so it also starts without one. */
    private Optional<MirrorSettings> mirror(NodeRuntime runtime) {
        if (!config.values().containsKey(FreshetKeys.STORAGE_URI)) {
            if (config.metadataMirror() != MirrorMode.OFF) {
                LOG.warn(
                        "{} is not set, so the metadata is not mirrored while this controller is the leader. Set it to the brokers' value, or set {}=off",
                        FreshetKeys.STORAGE_URI,
                        FreshetKeys.METADATA_MIRROR);
            }
            return Optional.empty();
        }
        ObjectStore store;
        try {
            store = new StorageWiring(config, runtime).openUnchecked();
        } catch (FreshetException e) {
            LOG.warn("The metadata is not mirrored while this controller is the leader: {}", e.getMessage());
            return Optional.empty();
        }
        opened.add("object store", store::close);
        return Optional.of(new MetadataBootstrap(config, runtime).standBy(store));
    }

    HealthSource health() {
        return readiness;
    }

    /** This node's part of the quorum. */
    QuorumNode node() {
        return node;
    }

    @Override
    public MetadataImage image() {
        return node.image();
    }

    @Override
    public String describe() {
        return "controller " + config.nodeId() + " of cluster " + node.clusterId() + " on "
                + config.advertisedControllerHost() + ":" + config.quorum().advertisedPort();
    }

    @Override
    public CompletableFuture<FreshetException> failure() {
        return endOfService.failure();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            if (!endOfService.failure().isDone()) {
                readiness.phase(ReplicaDeparture.PHASE);
                Objects.requireNonNull(departure)
                        .await(Collections.min(List.of(ControlledShutdown.timeout(config), closeTimeout())));
                readiness.phase("stopping");
            }
            opened.close();
        }
    }
}
