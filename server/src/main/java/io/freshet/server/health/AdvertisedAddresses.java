// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.Problem;
import io.freshet.metadata.MetadataNode;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the advertised addresses of this broker that lead to another node. An unreachable address is not a problem, because it may
 * work only from the clients' network. Thread-safe.
 */
public final class AdvertisedAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddresses.class);

    private final ServerConfig config;
    private final MetadataNode metadata;
    private volatile Set<Endpoint> misdirected = Set.of();
    private List<Problem> logged = List.of();

    public AdvertisedAddresses(ServerConfig config, MetadataNode metadata, MeterRegistry meters) {
        this.config = config;
        this.metadata = metadata;
        Gauge.builder("freshet.listeners.misdirected", () -> problems().size()).register(meters);
    }

    /** Blocks. Must be called regularly, by one thread. */
    public void probe() {
        misdirected = advertised().stream()
                .filter(address -> !config.clientListeners().contains(address) && !requiresCertificate(address))
                .filter(address -> IdentityProbe.reachesAnotherNode(address, metadata.clusterId(), config.nodeId()))
                .collect(Collectors.toSet());
        List<Problem> problems = problems();
        problems.stream()
                .filter(problem -> !logged.contains(problem))
                .forEach(problem ->
                        LOG.warn("Clients may not reach this broker: {}. {}", problem.what(), problem.advice()));
        logged = problems;
    }

    /** The probe has no certificate, and would count as a failed authentication. */
    private boolean requiresCertificate(Endpoint address) {
        String key = BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG;
        String general = address.securityProtocol() == SecurityProtocol.SSL
                ? config.kafka().getString(key)
                : "";
        return "required"
                .equalsIgnoreCase(config.values()
                        .getOrDefault(new ListenerName(address.listener()).configPrefix() + key, general)
                        .strip());
    }

    private Collection<Endpoint> advertised() {
        BrokerRegistration own = metadata.image().cluster().broker(config.nodeId());
        return own == null ? List.of() : own.listeners().values();
    }

    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        for (Endpoint address : advertised()) {
            metadata.image().cluster().brokers().values().stream()
                    .filter(other -> other.id() != config.nodeId() && !other.fenced())
                    .filter(other -> other.listeners().values().stream()
                            .anyMatch(same ->
                                    same.port() == address.port() && same.host().equalsIgnoreCase(address.host())))
                    .findFirst()
                    .map(other -> "which broker " + other.id() + " advertises too")
                    .or(() -> Optional.of("where another node responds").filter(text -> misdirected.contains(address)))
                    .ifPresent(why -> problems.add(Problem.error(
                            "address/" + address.listener(),
                            "listener " + address.listener() + " advertises " + address.host() + ":" + address.port()
                                    + ", " + why,
                            "Give each broker its own address in advertised.listeners")));
        }
        return problems;
    }
}
