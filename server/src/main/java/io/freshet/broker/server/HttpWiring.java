// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.api.Rights;
import io.freshet.broker.authentication.HttpTls;
import io.freshet.broker.authentication.PasswordLogins;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.http.HttpGate;
import io.freshet.broker.http.HttpLogin;
import io.freshet.broker.metrics.MetricsPages;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.console.ConsoleServer;
import io.freshet.console.HealthSource;
import io.freshet.console.StorageSource;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the HTTP listener, if it is on, and the metrics of the process that it shows.
 *
 * @param tls null for plain HTTP
 */
record HttpWiring(
        ServerConfig config, Runtime runtime, @Nullable HttpTls tls) {
    private static final Logger LOG = LoggerFactory.getLogger(HttpWiring.class);

    static HttpWiring open(ServerConfig config, Runtime runtime, OpenedParts opened) {
        HttpTls tls = config.isHttpSecured()
                ? opened.add("TLS of HTTP", HttpTls.open(config.kafka(), runtime.clock()))
                : null;
        return new HttpWiring(config, runtime, tls);
    }

    void bindProcessMetrics(OpenedParts opened) {
        new JvmMemoryMetrics().bindTo(runtime.meters());
        new JvmThreadMetrics().bindTo(runtime.meters());
        new ProcessorMetrics().bindTo(runtime.meters());
        JvmGcMetrics gc = opened.add("gc metrics", new JvmGcMetrics());
        gc.bindTo(runtime.meters());
    }

    /** The pages of metrics; whoever has more to say adds it. */
    MetricsPages metricsPages(OpenedParts opened) {
        return opened.add("metrics pages", new MetricsPages(runtime.meters(), runtime.scheduler()));
    }

    /** What all requests pass. */
    HttpGate gate(OpenedParts opened) {
        HttpLogin login = HttpLogin.of(config.kafka().getString(FreshetKeys.HTTP_LOGIN));
        return opened.add(
                "HTTP logins",
                new HttpGate(
                        login,
                        new HttpGate.Parts(
                                config.nodeId(), runtime.clock(), runtime.scheduler(), runtime.randomness(), tls)));
    }

    /** Serves pages with data from now on. */
    void serve(HttpGate gate, PasswordLogins passwords, Rights rights) {
        gate.serve(passwords, rights);
        if (gate.asksForLogin() && tls == null && !config.isHttpForThisMachine()) {
            LOG.warn(
                    "http.listener={} takes passwords from other machines without TLS: write https:// before the"
                            + " address, as docs/guides/security.md says",
                    config.httpListener());
        }
    }

    Optional<ConsoleServer> start(
            HealthSource health, StorageSource storage, MetricsPages metrics, HttpGate gate, OpenedParts opened) {
        String listener = config.httpListener();
        if (listener.isEmpty()) {
            return Optional.empty();
        }
        int colon = listener.lastIndexOf(':');
        try {
            String host = listener.substring(0, colon);
            int port = Integer.parseInt(listener.substring(colon + 1));
            ConsoleServer console = opened.add(
                    "console",
                    ConsoleServer.start(
                            new ConsoleServer.Address(host, port, tls == null ? null : tls::newEngine),
                            health,
                            () -> runtime.meters().scrape(),
                            storage,
                            gate));
            console.routes().addForPrograms("/metrics", metrics::answer);
            return Optional.of(console);
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            throw new FreshetException(
                    ErrorKind.INVALID, "http.listener=" + listener + " is not host:port, such as 127.0.0.1:8080", e);
        }
    }
}
