// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.config.PeerListener;
import io.freshet.broker.config.RenewableValues;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.Problem;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Threads.SchedulerThread;
import io.freshet.protocol.Caller;
import io.freshet.protocol.KafkaRequest;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * What the listeners of a node and its connections to other nodes share: the TLS material of each listener, which one thread keeps
 * current, and the set of the node's own connections. Safe for use by many threads.
 */
public final class NodeSecurity implements AutoCloseable {
    private static final long REFRESH_PERIOD_MS = 2_000;

    private final AbstractConfig config;
    private final ProvidedValues provided;
    private final Function<String, TlsUse> uses;
    private final Clock clock;
    private final MeterRegistry meters;
    private final OwnConnections ownConnections = new OwnConnections();
    private final Map<Key, ListenerTls> opened = new ConcurrentHashMap<>();

    /** Started with the first TLS listener. */
    private volatile @Nullable SchedulerThread thread;

    /** A Kafka listener can have the same name as the HTTP listener. */
    private record Key(String listener, SecurityProtocol protocol) {}

    private NodeSecurity(
            AbstractConfig config,
            RenewableValues providers,
            Function<String, TlsUse> uses,
            Clock clock,
            MeterRegistry meters) {
        this.config = config;
        this.provided = new ProvidedValues(config, providers, clock);
        this.uses = uses;
        this.clock = clock;
        this.meters = meters;
    }

    /** For a node. No file is read before a listener needs it. */
    public static NodeSecurity of(ServerConfig config, Clock clock, MeterRegistry meters) {
        return new NodeSecurity(config.kafka(), config.renewable(), name -> useOf(config, name), clock, meters);
    }

    /** For listeners that serve only clients, and are configured without config providers. */
    public static NodeSecurity forClients(AbstractConfig config, Clock clock, MeterRegistry meters) {
        return new NodeSecurity(config, RenewableValues.NONE, name -> TlsUse.FOR_CLIENTS, clock, meters);
    }

    private static TlsUse useOf(ServerConfig config, String listener) {
        if (listener.equals(config.controllerPeers().name())) {
            boolean isServed = hostOf(config.quorum().listeners(), listener).isPresent();
            return new TlsUse(
                    isServed,
                    true,
                    hostOf(config.advertisedControllerListeners(), listener).orElse(null));
        }
        if (config.quorum().isBroker() && listener.equals(config.brokerPeers().name())) {
            return new TlsUse(
                    true,
                    true,
                    hostOf(config.advertisedListeners(Map.of(listener, 0)), listener)
                            .orElse(null));
        }
        return TlsUse.FOR_CLIENTS;
    }

    private static Optional<String> hostOf(List<Endpoint> endpoints, String listener) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.listener().equals(listener))
                .map(endpoint -> endpoint.host() == null ? "" : endpoint.host())
                .findFirst();
    }

    AbstractConfig config() {
        return config;
    }

    OwnConnections ownConnections() {
        return ownConnections;
    }

    /** Whether {@code caller} is this node, connected to its own listener. */
    public boolean isSelf(Caller caller) {
        return caller instanceof KafkaRequest request && ownConnections.contains(request.connectionId());
    }

    /** The material for connections to other nodes; empty if {@code listener} does not use TLS. */
    Optional<ListenerTls> tlsOf(PeerListener listener) {
        SecurityProtocol protocol = listener.protocol();
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL
                ? Optional.of(tlsOf(listener.name(), protocol))
                : Optional.empty();
    }

    /**
     * The material of a listener, which is loaded on the first call.
     *
     * @throws FreshetException INVALID if it cannot be used
     */
    synchronized ListenerTls tlsOf(String listener, SecurityProtocol protocol) {
        Key key = new Key(listener, protocol);
        ListenerTls tls = opened.get(key);
        if (tls == null) {
            Map<String, Object> values = ListenerValues.of(config, new ListenerName(listener));
            String clientAuth =
                    protocol == SecurityProtocol.SSL ? null : ListenerValues.ownClientAuth(config, listener);
            if (clientAuth != null) {
                values.put(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG, clientAuth);
            }
            tls = ListenerTls.open(listener, uses.apply(listener), () -> provided.applyTo(values, listener), clock);
            opened.put(key, tls);
            measure(tls);
            if (thread == null) {
                SchedulerThread started = Threads.scheduler("freshet-certificates");
                started.scheduleRepeatedly(
                        REFRESH_PERIOD_MS, () -> opened.values().forEach(ListenerTls::refresh));
                thread = started;
            }
        }
        return tls;
    }

    private void measure(ListenerTls tls) {
        gauge("freshet.tls.certificate.expiry.seconds", tls, tls::secondsUntilExpiry);
        gauge("freshet.tls.certificate.validity.seconds", tls, tls::validitySeconds);
        gauge("freshet.tls.renewal.rejected", tls, () -> tls.isRenewalRejected() ? 1 : 0);
    }

    private void gauge(String name, ListenerTls tls, Supplier<Number> value) {
        Gauge.builder(name, value).tag("listener", tls.listener()).register(meters);
    }

    /** Rejected renewals and certificates that expire soon. */
    public List<Problem> problems() {
        return opened.values().stream()
                .flatMap(tls -> tls.problems().stream())
                .sorted(Comparator.comparing(Problem::what))
                .toList();
    }

    /**
     * Reloads the listeners that {@code settings} refer to. Fails with INVALID if a value differs from the node's configuration, or if the
     * material is rejected.
     *
     * @param settings keystore and truststore settings with the prefix of a listener
     * @param validateOnly whether to compare the values only
     */
    public CompletableFuture<Void> reload(Map<String, String> settings, boolean validateOnly) {
        SchedulerThread refreshing = thread;
        if (refreshing == null) {
            return CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.INVALID, "This node has no listener that uses TLS"));
        }
        return CompletableFuture.runAsync(
                () -> {
                    provided.invalidate();
                    List<ListenerTls> affected = settings.entrySet().stream()
                            .map(setting -> requireConfigured(setting.getKey(), setting.getValue()))
                            .distinct()
                            .toList();
                    if (!validateOnly) {
                        affected.forEach(ListenerTls::reload);
                    }
                },
                task -> refreshing.schedule(0, task));
    }

    private ListenerTls requireConfigured(String key, String value) {
        for (ListenerTls tls : opened.values()) {
            String prefix = new ListenerName(tls.listener()).configPrefix();
            if (key.startsWith(prefix)) {
                String name = key.substring(prefix.length());
                Object configured = tls.settings().read().get(name);
                String text = configured instanceof Password secret ? secret.value() : String.valueOf(configured);
                if (text.equals(value.trim()) || provided.isVariable(name, value)) {
                    return tls;
                }
                throw new FreshetException(
                        ErrorKind.INVALID,
                        key + " can be set dynamically only to its value in the configuration file, which reloads the"
                                + " certificates. Replace the configured files, or change the configuration file and"
                                + " restart the node.");
            }
        }
        throw new FreshetException(ErrorKind.INVALID, key + " does not refer to a listener of this node that uses TLS");
    }

    @Override
    public void close() {
        SchedulerThread refreshing = thread;
        if (refreshing != null) {
            refreshing.close();
        }
        opened.values().forEach(ListenerTls::close);
    }
}
