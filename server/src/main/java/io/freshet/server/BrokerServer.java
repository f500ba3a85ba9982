// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.authentication.NodeSecurity;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.http.RegistryRoutes;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.http.Route;
import io.freshet.server.health.ReplicaDeparture;
import io.freshet.server.lifecycle.ControlledShutdown;
import io.freshet.server.lifecycle.EndOfService;
import io.freshet.server.lifecycle.Incarnations;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.lifecycle.Readiness;
import io.freshet.server.wal.WalDevices;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that serves clients, voter or not. {@link #start} returns when clients are served; {@link #close} uploads what the WAL holds and
 * stops everything in reverse order.
 */
public final class BrokerServer implements NodeServer {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerServer.class);
    private static final Duration MIN_CLOSE_TIMEOUT = Duration.ofSeconds(50);

    private final ServerConfig config;
    private final WalDevices walDevices;
    private final Incarnations incarnations;

    private final OpenedParts opened = new OpenedParts();
    private final NodeRuntime runtime;
    private final Readiness readiness;
    private final EndOfService endOfService;
    private final BrokerWiring.Wired wired;
    private final long startMs;
    private boolean closed;

    private BrokerServer(
            ServerConfig config,
            WalDevices walDevices,
            boolean mayFormat,
            Incarnations incarnations,
            Readiness readiness,
            EndOfService endOfService) {

        this.config = config;
        this.walDevices = walDevices;
        this.incarnations = incarnations;
        this.readiness = readiness;
        this.endOfService = endOfService;
        Clock clock = Clock.system();
        long begin = clock.nanoTime();
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        opened.add("metrics", meters::close);
        Threads.SchedulerThread scheduler = opened.add("scheduler", Threads.scheduler("freshet-scheduler"));
        readiness.liveness().watchScheduler(scheduler);
        endOfService.reportTo(readiness.liveness());
        this.runtime = new NodeRuntime(
                clock,
                scheduler,
                Randomness.secure(),
                meters,
                opened.add("node security", NodeSecurity.of(config, clock, meters)),
                readiness.checks());
        try {
            this.wired = new BrokerWiring(config, runtime, walDevices, readiness, endOfService, opened)
                    .wire(mayFormat, incarnations);
        } catch (RuntimeException | Error e) {
            try {
                endOfService.onFailedStart(e);
            } finally {
                opened.close();
            }
            throw e;
        }
        this.startMs = (clock.nanoTime() - begin) / 1_000_000;
    }

    /**
     * Starts a node in a formatted directory, or, with {@code metadata.mirror=sync}, in one that is restored from the bucket.
     * Fails with INVALID for a wrong configuration or an unformatted directory,
     * UNAVAILABLE for a port, disk or store that cannot be had, CORRUPT for a damaged WAL; then nothing is left running.
     */
    public static BrokerServer start(ServerConfig config) {
        return start(config, WalDevices.ofThisMachine());
    }

    /** The same, with another way to the block lane's device. */
    public static BrokerServer start(ServerConfig config, WalDevices walDevices) {
        return joined(config, walDevices, false, new Incarnations(), "");
    }

    /** The same; a directory that is not formatted and cannot be restored becomes that of a new cluster. */
    public static BrokerServer startOrFormat(ServerConfig config) {
        return joined(config, WalDevices.ofThisMachine(), true, new Incarnations(), "");
    }

    @Override
    public BrokerServer rejoin() {
        return joined(config, walDevices, false, incarnations, causeOf(endOfService));
    }

    private static String causeOf(EndOfService ended) {
        return ended.failure().thenApply(Throwable::getMessage).getNow("");
    }

    /** A process that stands still while it starts may come too late for its own session; then it registers once more. */
    private static BrokerServer joined(
            ServerConfig config,
            WalDevices walDevices,
            boolean mayFormat,
            Incarnations incarnations,
            String rejoinCause) {
        while (true) {
            Readiness readiness = new Readiness(Clock.system(), new HealthChecks(config.nodeId(), true));
            readiness.rejoining(rejoinCause);
            EndOfService endOfService = new EndOfService(reason -> readiness.phase("stopping: " + reason));
            try {
                return new BrokerServer(config, walDevices, mayFormat, incarnations, readiness, endOfService);
            } catch (FreshetException e) {
                if (!endOfService.mayRejoin()) {
                    throw withStoreUri(e, config);
                }
                LOG.warn("The session of broker {} expired during startup; restarting", config.nodeId());
            }
        }
    }

    /** Completes the command in the error of a WAL, which does not know the URI. */
    private static FreshetException withStoreUri(FreshetException error, ServerConfig config) {
        String message = String.valueOf(error.getMessage());
        String completed = message.replace("--bucket URI", "--bucket '" + config.storageUri() + "'");
        return completed.equals(message) ? error : new FreshetException(error.kind(), completed, error);
    }

    /** {@code host:port} list for clients' bootstrap.servers. */
    public String bootstrap() {
        return new NetworkWiring(config, runtime).bootstrap(wired.network().boundPorts());
    }

    /** {@code host:port} of the HTTP listener, if it is on. */
    public Optional<String> httpAddress() {
        String listener = config.httpListener();
        return wired.console()
                .map(console -> listener.substring(0, listener.lastIndexOf(':')) + ":" + console.boundPort());
    }

    /** The routes of the HTTP listener; empty if it is off. */
    public List<Route> httpRoutes() {
        return wired.console().map(console -> console.routes().all()).orElse(List.of());
    }

    /** {@link #httpAddress} as a URL. */
    public Optional<String> httpUrl() {
        return httpAddress().map(address -> (config.isHttpSecured() ? "https://" : "http://") + address);
    }

    /** The URL of the schema registry: its own listener if it has one, otherwise its path on the HTTP listener. */
    public Optional<String> registryUrl() {
        String listener = config.registryListener();
        return wired.registryListener()
                .map(own -> (config.isRegistrySecured() ? "https://" : "http://")
                        + listener.substring(0, listener.lastIndexOf(':') + 1)
                        + own.boundPort())
                .or(() -> httpUrl().map(url -> url + RegistryRoutes.PATH));
    }

    public String storeDescription() {
        return wired.store().describe();
    }

    /** One sentence if the metadata directory was formatted or restored by this start, else nothing. */
    public String origin() {
        return wired.origin();
    }

    public String clusterId() {
        return wired.metadata().clusterId();
    }

    @Override
    public CompletableFuture<FreshetException> failure() {
        return endOfService.failure();
    }

    /**
     * After {@link #failure}, returns whether the only cause was an expired session, so that a restart in this process rejoins the cluster.
     * False if another process has this broker's id or the metadata failed.
     */
    @Override
    public boolean mayRejoin() {
        if (!endOfService.mayRejoin() || wired.metadata().fault().isDone()) {
            return false;
        }
        BrokerRegistration known = wired.metadata().image().cluster().broker(config.nodeId());
        return known == null || known.epoch() <= wired.brokerEpoch();
    }

    /** Milliseconds from the call of {@link #start} until clients were served. */
    public long startMs() {
        return startMs;
    }

    @Override
    public MetadataImage image() {
        return wired.metadata().image();
    }

    /** Completes when the authorizer and the other metadata listeners have caught up with the current {@link #image}. */
    public CompletableFuture<Void> awaitListeners() {
        return wired.metadata().awaitOffset(image().offset());
    }

    @Override
    public String describe() {
        return "node " + config.nodeId() + " of cluster " + clusterId() + " on " + bootstrap() + ", objects in "
                + storeDescription() + ", started in " + startMs + " ms";
    }

    /** Without a handover, the last upload alone may take most of the time. */
    @Override
    public Duration closeTimeout() {
        Duration afterHandover = ControlledShutdown.timeout(config).plus(CLOSE_TIMEOUT);
        return afterHandover.compareTo(MIN_CLOSE_TIMEOUT) > 0 ? afterHandover : MIN_CLOSE_TIMEOUT;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            if (!endOfService.failure().isDone()) {
                Duration timeout = ControlledShutdown.timeout(config);
                readiness.phase(ReplicaDeparture.PHASE);
                Duration used = wired.departure().await(timeout);
                readiness.phase("stopping: partitions move to other brokers");
                if (!new ControlledShutdown(config, wired.metadata(), wired.membership(), runtime)
                        .await(timeout.minus(used))) {
                    wired.lastUpload().onFailedHandover();
                }
                readiness.phase("stopping");
            }
            opened.close();
        }
    }
}
