// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.authentication.HttpMechanisms;
import io.freshet.broker.authentication.HttpTls;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.HttpHostNames;
import io.freshet.broker.config.HttpTokenSettings;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import io.freshet.broker.http.HttpAuthenticationMode;
import io.freshet.broker.http.HttpGate;
import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.Permission;
import io.freshet.broker.http.RegistryRoutes;
import io.freshet.broker.metrics.MetricsEndpoints;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.http.AllowedHosts;
import io.freshet.http.ConsoleServer;
import io.freshet.http.HealthSource;
import io.freshet.server.lifecycle.NodeRuntime;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP side of a node: its gate, its routes, its metrics, and the listeners of {@code http.listener} and {@code registry.listener}. */
final class HttpWiring {
    private static final Logger LOG = LoggerFactory.getLogger(HttpWiring.class);

    private final ServerConfig config;
    private final MetricsEndpoints metrics;
    private final HttpGate gate;
    private final HttpRoutes routes;
    private final RegistryRoutes registryRoutes;
    private final Optional<ConsoleServer> listener;
    private final Optional<ConsoleServer> registryListener;
    private final AtomicBoolean isComplete = new AtomicBoolean();

    record NodeStatus(int nodeId, List<Problem> problems) {}

    private HttpWiring(ServerConfig config, NodeRuntime runtime, HealthSource health, OpenedParts opened) {
        this.config = config;
        HttpTls tls = config.isHttpSecured() || config.isRegistrySecured() ? HttpTls.open(runtime.security()) : null;
        bindProcessMetrics(runtime.meters(), opened);
        this.metrics = opened.add("metrics endpoints", new MetricsEndpoints(runtime.meters(), runtime.scheduler()));
        this.gate = opened.add(
                "HTTP authentication",
                new HttpGate(
                        HttpAuthenticationMode.of(config.kafka().getString(FreshetKeys.HTTP_LOGIN)),
                        new HttpGate.Parts(
                                config.nodeId(), runtime.clock(), runtime.scheduler(), runtime.randomness(), tls)));
        this.routes = HttpRoutes.create(gate, isComplete::get);
        metrics.addTo(routes);
        serveProblems(runtime.health());
        this.registryRoutes = new RegistryRoutes(config.quorum().isBroker());
        registryRoutes.addTo(routes);
        this.listener = config.httpListener().isEmpty()
                ? Optional.empty()
                : Optional.of(opened.add(
                        "HTTP listener",
                        ConsoleServer.start(
                                address(config.httpListener(), config.isHttpSecured() ? tls : null),
                                health,
                                routes.router())));
        this.registryListener = config.registryListener().isEmpty()
                ? Optional.empty()
                : Optional.of(opened.add(
                        "schema registry listener",
                        ConsoleServer.startApi(
                                FreshetKeys.REGISTRY_LISTENER,
                                address(config.registryListener(), tls),
                                health,
                                registryRoutes.newRouter(gate))));
        listener.ifPresent(server -> bindListenerMetrics(runtime.meters(), FreshetKeys.HTTP_LISTENER, server));
        registryListener.ifPresent(
                server -> bindListenerMetrics(runtime.meters(), FreshetKeys.REGISTRY_LISTENER, server));
    }

    /** Serves the probes, the metrics and the console's files. Other paths get 503 until their routes are added. */
    static HttpWiring start(ServerConfig config, NodeRuntime runtime, HealthSource health, OpenedParts opened) {
        Gauge.builder(
                        "freshet.node.ready",
                        health,
                        source -> source.notReadyReasons().isEmpty() ? 1 : 0)
                .strongReference(true)
                .register(runtime.meters());
        return new HttpWiring(config, runtime, health, opened);
    }

    /** Unlike the status of the cluster, this needs neither a broker nor a complete start. */
    private void serveProblems(HealthChecks checks) {
        routes.get("/api/status/node", Permission.DESCRIBE_CLUSTER, call -> {
            List<Problem> problems = checks.problemsOfNode().stream()
                    .map(problem -> problem.shownTo(call.permissions()::seesTopic))
                    .toList();
            return CompletableFuture.completedFuture(HttpRoutes.json(200, new NodeStatus(config.nodeId(), problems)));
        });
    }

    private static void bindProcessMetrics(MeterRegistry meters, OpenedParts opened) {
        new JvmMemoryMetrics().bindTo(meters);
        new JvmThreadMetrics().bindTo(meters);
        new ProcessorMetrics().bindTo(meters);
        opened.add("gc metrics", new JvmGcMetrics()).bindTo(meters);
    }

    private static void bindListenerMetrics(MeterRegistry meters, String key, ConsoleServer server) {
        Tags tags = Tags.of("listener", key);
        meters.gauge("freshet.http.connections", tags, server, ConsoleServer::openConnections);
        meters.gauge("freshet.http.waiting", tags, server, ConsoleServer::waitingConnections);
        meters.more().counter("freshet.http.rejected", tags, server, ConsoleServer::rejectedRequests);
    }

    private ConsoleServer.Address address(String listener, @Nullable HttpTls tls) {
        int colon = listener.lastIndexOf(':');
        try {
            String host = listener.substring(0, colon);
            return new ConsoleServer.Address(
                    host,
                    Integer.parseInt(listener.substring(colon + 1)),
                    tls == null ? null : tls::newEngine,
                    new AllowedHosts(HttpHostNames.of(config, host), gate::isAnonymous));
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            throw new FreshetException(
                    ErrorKind.INVALID, "http.listener=" + listener + " is not host:port, such as 127.0.0.1:8080", e);
        }
    }

    /** Starts to authenticate and authorize requests. */
    void serve(HttpMechanisms mechanisms, Permissions permissions) {
        gate.serve(mechanisms, HttpTokenSettings.of(config.kafka()), permissions);
        if (!gate.requiresAuthentication()
                && !mechanisms.bearers().isEmpty()
                && (listener.isPresent() || registryListener.isPresent())) {
            LOG.warn(
                    "The HTTP listener does not authenticate users; set http.login=required to require OAUTHBEARER tokens there too");
        }
        if (gate.requiresAuthentication() && !config.isHttpSecured() && !config.isHttpForThisMachine()) {
            warnOfCleartext(FreshetKeys.HTTP_LISTENER, config.httpListener());
        }
        if (gate.requiresAuthentication() && !config.isRegistrySecured() && !config.isRegistryForThisMachine()) {
            warnOfCleartext(FreshetKeys.REGISTRY_LISTENER, config.registryListener());
        }
    }

    private static void warnOfCleartext(String key, String address) {
        LOG.warn(
                "{}={} accepts passwords from other hosts without TLS; prefix the address with https://"
                        + " (see docs/guides/http-security.md)",
                key,
                address);
    }

    /** All routes have been added: unknown paths now get 404. */
    void complete() {
        isComplete.set(true);
    }

    MetricsEndpoints metrics() {
        return metrics;
    }

    HttpGate gate() {
        return gate;
    }

    HttpRoutes routes() {
        return routes;
    }

    RegistryRoutes registryRoutes() {
        return registryRoutes;
    }

    Optional<ConsoleServer> registryListener() {
        return registryListener;
    }

    Optional<ConsoleServer> listener() {
        return listener;
    }
}
