// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.QuorumConfig;

/**
 * A node's role in the metadata quorum.
 *
 * @param isBroker whether it serves clients
 * @param isController whether it is a voter or may become one
 * @param listenerName the controllers' listener through which this node reaches them, as in the voter set
 * @param listeners controller listeners to bind; none if this node is not a controller, or if its controller listener has port 0, which
 *     makes it a permanent single-node quorum
 * @param advertised the same listeners as advertised to other nodes
 * @param advertisedHost where other nodes reach this controller on {@code listenerName}
 * @param advertisedPort likewise
 * @param bootstrapServers {@code host:port} of controllers to ask for the leader
 * @param firstVoters the voters in {@code controller.quorum.voters}, as in Kafka 3 configurations; none if it is not set
 * @param logOverrides {@code controller.quorum.*} and {@code metadata.*} keys of the configuration
 */
public record QuorumSettings(
        boolean isBroker,
        boolean isController,
        String listenerName,
        List<Endpoint> listeners,
        List<Endpoint> advertised,
        String advertisedHost,
        int advertisedPort,
        List<String> bootstrapServers,
        List<VoterAddress> firstVoters,
        Map<String, String> logOverrides) {
    private static final String BROKER = "broker";
    private static final String CONTROLLER = "controller";
    private static final String DEFAULT_HOST = "localhost";
    private static final int DEFAULT_PORT = 9093;
    private static final String NAMES = "controller.listener.names";

    /** Where the others reach a voter. */
    public record VoterAddress(int nodeId, String host, int port) {}

    public QuorumSettings {
        listeners = List.copyOf(listeners);
        advertised = List.copyOf(advertised);
        bootstrapServers = List.copyOf(bootstrapServers);
        firstVoters = List.copyOf(firstVoters);
        logOverrides = Map.copyOf(logOverrides);
    }

    /**
     * Checks the keys together, with Kafka's words where Kafka has the rule.
     *
     * @param listeners all of {@code listeners}
     * @param advertised all of {@code advertised.listeners}
     * @throws FreshetException INVALID, naming the key
     */
    static QuorumSettings of(KafkaSettings kafka, List<Endpoint> listeners, List<Endpoint> advertised) {
        Set<String> roles = roles(kafka);
        boolean isBroker = roles.contains(BROKER);
        boolean isController = roles.contains(CONTROLLER);
        List<String> names = kafka.controllerListenerNames();
        List<Endpoint> controllers = listeners.stream()
                .filter(endpoint -> names.contains(endpoint.listener()))
                .toList();
        checkSession(kafka);
        List<VoterAddress> voters = firstVoters(kafka, isController);
        List<String> servers = servers(kafka, voters);
        if (isController) {
            checkController(names, listeners, controllers, isBroker);
        } else {
            checkBrokerOnly(kafka, names, controllers);
        }
        Optional<Endpoint> own = controllers.stream()
                .filter(endpoint -> endpoint.listener().equals(names.get(0)))
                .findFirst();
        Optional<Endpoint> advertisedEndpoint = own.map(bound -> advertisedEndpoint(bound, advertised));
        boolean isBound = own.isPresent() && own.get().port() != 0;
        if (isController && !isBound && !isBroker) {
            throw invalid(
                    "The controller listener of a controller-only node must not use port 0 because the other nodes"
                            + " in the quorum must know its port");
        }
        return new QuorumSettings(
                isBroker,
                isController,
                names.get(0),
                isBound ? controllers : List.of(),
                isBound
                        ? controllers.stream()
                                .map(bound -> advertisedEndpoint(bound, advertised))
                                .toList()
                        : List.of(),
                isBound ? advertisedEndpoint.map(Endpoint::host).orElse("") : DEFAULT_HOST,
                isBound ? advertisedEndpoint.map(Endpoint::port).orElse(DEFAULT_PORT) : DEFAULT_PORT,
                servers,
                voters,
                overrides(kafka));
    }

    private static Endpoint advertisedEndpoint(Endpoint bound, List<Endpoint> advertised) {
        Endpoint advertisedEndpoint = advertised.stream()
                .filter(one -> one.listener().equals(bound.listener()))
                .findFirst()
                .orElse(bound);
        return new Endpoint(
                advertisedEndpoint.listener(),
                advertisedEndpoint.securityProtocol(),
                advertisedEndpoint.host() == null ? "" : routable(advertisedEndpoint.host()),
                advertisedEndpoint.port());
    }

    private static Set<String> roles(KafkaSettings kafka) {
        Set<String> roles = new TreeSet<>(kafka.getList("process.roles"));
        if (roles.isEmpty()) {
            throw invalid("process.roles must be set. Use broker,controller for a combined node.");
        }
        return roles;
    }

    private static void checkSession(KafkaSettings kafka) {
        for (String key : List.of(
                KRaftConfigs.BROKER_HEARTBEAT_INTERVAL_MS_CONFIG, KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG)) {
            if (kafka.getInt(key) < 1) {
                throw invalid(key + "=" + kafka.getInt(key)
                        + " would expire every broker session immediately. Set it to at least 1 ms, or remove"
                        + " it.");
            }
        }
    }

    private static List<VoterAddress> firstVoters(KafkaSettings kafka, boolean isController) {
        List<String> given = kafka.getList(QuorumConfig.QUORUM_VOTERS_CONFIG);
        List<VoterAddress> voters = QuorumConfig.parseVoterConnections(given).entrySet().stream()
                .map(voter -> new VoterAddress(
                        voter.getKey(),
                        voter.getValue().getHostString(),
                        voter.getValue().getPort()))
                .sorted(Comparator.comparingInt(VoterAddress::nodeId))
                .toList();
        boolean isAmong = voters.stream().anyMatch(voter -> voter.nodeId() == kafka.nodeId());
        if (!voters.isEmpty() && isAmong != isController) {
            throw invalid("controller.quorum.voters=" + String.join(",", given)
                    + (isAmong ? " includes" : " does not include")
                    + " node " + kafka.nodeId() + ", but its process.roles "
                    + (isController ? "includes" : "does not include")
                    + " controller. Correct controller.quorum.voters, node.id or process.roles.");
        }
        return voters;
    }

    /** Controllers to ask for the leader; a file of Kafka 3 names the voters instead. */
    private static List<String> servers(KafkaSettings kafka, List<VoterAddress> voters) {
        List<String> servers = kafka.getList(QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG);
        if (servers.isEmpty() && !voters.isEmpty()) {
            return voters.stream()
                    .map(voter -> voter.host() + ":" + voter.port())
                    .toList();
        }
        if (servers.isEmpty()) {
            throw invalid(
                    "If using process.roles, controller.quorum.bootstrap.servers must contain the set of bootstrap controllers,"
                            + " such as localhost:9093");
        }
        try {
            QuorumConfig.parseBootstrapServers(servers);
        } catch (ConfigException e) {
            throw invalid("Failed to parse controller.quorum.bootstrap.servers: " + e.getMessage());
        }
        return servers;
    }

    private static void checkController(
            List<String> names, List<Endpoint> listeners, List<Endpoint> controllers, boolean isBroker) {
        if (controllers.isEmpty()) {
            throw invalid(
                    NAMES + " must contain at least one value appearing in the 'listeners' configuration when running"
                            + " the KRaft controller role");
        }
        if (!names.stream()
                .allMatch(name -> listeners.stream()
                        .anyMatch(endpoint -> endpoint.listener().equals(name)))) {
            throw invalid(NAMES
                    + " must only contain values appearing in the 'listeners' configuration when running the KRaft"
                    + " controller role");
        }
        if (!isBroker && controllers.size() != listeners.size()) {
            throw invalid("The listeners config must only contain KRaft controller listeners from " + NAMES
                    + " when process.roles=controller");
        }
    }

    private static void checkBrokerOnly(KafkaSettings kafka, List<String> names, List<Endpoint> controllers) {
        if (names.isEmpty()) {
            throw invalid(NAMES + " must contain at least one value when running KRaft with just the broker role");
        }
        if (!controllers.isEmpty()) {
            throw invalid(NAMES
                    + " must not contain a value appearing in the 'listeners' configuration when running KRaft with"
                    + " just the broker role");
        }
        if (kafka.getBoolean(QuorumConfig.QUORUM_AUTO_JOIN_ENABLE_CONFIG)) {
            throw invalid(QuorumConfig.QUORUM_AUTO_JOIN_ENABLE_CONFIG
                    + " is only supported when process.roles contains the" + " 'controller' role.");
        }
    }

    /** An address of all interfaces is no address for others; the empty host stands for this machine's name. */
    private static String routable(String host) {
        return host.equals("0.0.0.0") || host.equals("::") ? "" : host;
    }

    private static Map<String, String> overrides(KafkaSettings kafka) {
        List<String> known = new ArrayList<>(QuorumConfig.CONFIG_DEF.names());
        known.addAll(MetadataLogConfig.CONFIG_DEF.names());
        known.remove(QuorumConfig.QUORUM_VOTERS_CONFIG);
        known.remove(QuorumConfig.QUORUM_BOOTSTRAP_SERVERS_CONFIG);
        Map<String, String> overrides = new TreeMap<>();
        Map<String, Object> originals = kafka.originals();
        for (String key : known) {
            Object value = originals.get(key);
            if (value != null) {
                overrides.put(key, value.toString());
            }
        }
        return overrides;
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }

    /** The addresses in {@link #bootstrapServers}, not resolved. */
    public List<InetSocketAddress> bootstrapAddresses() {
        return QuorumConfig.parseBootstrapServers(bootstrapServers);
    }
}
