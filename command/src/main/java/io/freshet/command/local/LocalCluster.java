// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.local;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.WalKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.config.ServerConfigs;

/**
 * The nodes in one directory: {@code fleet.properties} lists their ports, {@code node-N} holds the files of node N, and {@code objects} is
 * the shared store unless a bucket is configured. The first three nodes are voters (only the first if there are fewer).
 */
public final class LocalCluster {
    private static final int FIRST_PORT = 15_000;
    private static final int PORTS = 15_000;
    private static final int LAST_PORT = 65_535;

    private static final String FILE = "fleet.properties";
    private static final int MAX_NODES = 32;
    private static final int VOTERS = 3;

    /** The settings that an added node must not share with the first. */
    private static final Set<String> OF_ONE_NODE = Set.of(
            "process.roles",
            "node.id",
            "listeners",
            "advertised.listeners",
            "log.dirs",
            "metadata.log.dir",
            ServerConfigs.BROKER_RACK_CONFIG,
            FreshetKeys.HTTP_LISTENER,
            FreshetKeys.WAL_PATH,
            FreshetKeys.CACHE_DISK_PATH);

    private final Path directory;
    private final String clusterId;
    private final List<LocalClusterNode> nodes;

    private LocalCluster(Path directory, String clusterId, List<LocalClusterNode> nodes) {
        this.directory = directory;
        this.clusterId = clusterId;
        this.nodes = List.copyOf(nodes);
    }

    /** Whether {@code directory} contains a local cluster. */
    public static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(FILE));
    }

    /**
     * Creates a local cluster in {@code directory}. Chooses and saves its ports, but starts nothing. The caller must format the nodes'
     * metadata directories.
     *
     * @param firstPort the first node's client port, which the others follow; 0 for any free ports
     * @param settings overrides of the local cluster's defaults for all nodes; {@code storage.uri} specifies a bucket
     */
    public static LocalCluster create(Path directory, int brokers, int firstPort, Map<String, String> settings) {
        return create(directory, brokers, new FirstPorts(firstPort, 0), settings, LocalZones.NONE);
    }

    /** The same with a choice of the HTTP listeners' ports and of zones. With zones, routing is on unless the settings disable it. */
    public static LocalCluster create(
            Path directory, int brokers, FirstPorts first, Map<String, String> settings, LocalZones zones) {
        return create(directory, brokers, first, settings, id -> LocalClusterNode.Hosts.LOCAL, zones);
    }

    /** The same for nodes in separate networks; {@code hosts} maps each node id to its address. */
    public static LocalCluster create(
            Path directory,
            int brokers,
            int firstPort,
            Map<String, String> settings,
            IntFunction<LocalClusterNode.Hosts> hosts) {
        return create(directory, brokers, new FirstPorts(firstPort, 0), settings, hosts, LocalZones.NONE);
    }

    /** Ports of the first node, for clients and for health and metrics; the other nodes' follow. 0: any free ones. */
    public record FirstPorts(int clients, int http) {
        private void require(int brokers) {
            boolean isTooHigh = Math.max(clients, http) + brokers - 1 > LAST_PORT;
            boolean isShared = clients != 0 && http != 0 && Math.abs(clients - http) < brokers;
            if (isTooHigh || isShared) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        brokers + " brokers use consecutive ports starting at --port " + clients + " and --http-port "
                                + http + ", but these ranges "
                                + (isShared
                                        ? "overlap: choose ports that are at least " + brokers + " apart"
                                        : "exceed " + LAST_PORT));
            }
        }

        private boolean take(int port, int brokers) {
            return isWithin(port, clients, brokers) || isWithin(port, http, brokers);
        }

        private static boolean isWithin(int port, int first, int count) {
            return port >= first && port < first + count;
        }
    }

    private static LocalCluster create(
            Path directory,
            int brokers,
            FirstPorts first,
            Map<String, String> settings,
            IntFunction<LocalClusterNode.Hosts> hosts,
            LocalZones zones) {
        Map<String, String> all = new LinkedHashMap<>(settings);
        if (!zones.names().isEmpty()) {
            all.putIfAbsent("zone.routing", "on");
        }
        if (brokers < VOTERS) {
            // The only voter would take the default of a single node, which cannot fail over.
            all.putIfAbsent(WalKeys.WAL_LANE, WalKeys.S3);
        }
        if (WalKeys.S3.equals(all.get(WalKeys.WAL_LANE))) {
            all.putIfAbsent(WalKeys.WAL_LANES, WalKeys.S3);
        }
        return new LocalCluster(
                        directory.toAbsolutePath().normalize(),
                        Uuid.randomUuid().toString(),
                        List.of())
                .extend(brokers, first, all, hosts, zones);
    }

    /** Adds brokers that are not voters, with the settings of the first node. The caller formats them. */
    public LocalCluster growTo(int brokers, FirstPorts first, LocalZones zones) {
        Map<String, String> settings = node(1).settings();
        settings.keySet().removeAll(OF_ONE_NODE);
        return extend(brokers, first, settings, id -> LocalClusterNode.Hosts.LOCAL, zones);
    }

    private LocalCluster extend(
            int brokers,
            FirstPorts first,
            Map<String, String> settings,
            IntFunction<LocalClusterNode.Hosts> hosts,
            LocalZones zones) {
        if (brokers < 1 || brokers > MAX_NODES) {
            throw new FreshetException(
                    ErrorKind.INVALID, "A local cluster must have 1 to " + MAX_NODES + " brokers, not " + brokers);
        }
        first.require(brokers);
        zones.requireBrokers(brokers);
        int voters = nodes.isEmpty() && brokers >= VOTERS ? VOTERS : 1;
        Set<Integer> assigned = nodes.stream()
                .flatMap(node -> Stream.of(node.port(), node.controllerPort(), node.httpPort()))
                .collect(Collectors.toSet());
        List<Integer> free = freePorts(3 * brokers, port -> !first.take(port, brokers) && !assigned.contains(port));
        List<LocalClusterNode> all = new ArrayList<>(nodes);
        for (int i = nodes.size(); i < brokers; i++) {
            all.add(new LocalClusterNode(
                    i + 1,
                    directory.resolve("node-" + (i + 1)),
                    i < voters,
                    Uuid.randomUuid(),
                    hosts.apply(i + 1),
                    first.clients == 0 ? free.get(3 * i) : first.clients + i,
                    i < voters ? free.get(3 * i + 1) : 0,
                    first.http == 0 ? free.get(3 * i + 2) : first.http + i));
        }
        LocalCluster cluster = new LocalCluster(directory, clusterId, all);
        cluster.write(all.subList(nodes.size(), brokers), settings, zones);
        return cluster;
    }

    /** The zones of the nodes, in the order of the nodes. */
    public LocalZones zones() {
        return new LocalZones(nodes.stream()
                .map(LocalClusterNode::zone)
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .toList());
    }

    /** INVALID if {@code zones} would move a node to another zone, or leave a zone without a node. */
    public void requireZones(LocalZones zones, int brokers) {
        zones.requireBrokers(brokers);
        for (LocalClusterNode node : nodes) {
            if (!node.zone().equals(zones.of(node.id()))) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "Node " + node.id() + " of the local cluster in " + directory
                                + (node.zone().isEmpty() ? " has no zone" : " is in zone " + node.zone())
                                + ", but --zones assigns it to " + zones.of(node.id())
                                + ": omit --zones, or specify another --data directory");
            }
        }
    }

    /** Reads the local cluster in a directory; fails with INVALID if there is none. */
    public static LocalCluster read(Path directory) {
        Path home = directory.toAbsolutePath().normalize();
        Properties values = new Properties();
        try (Reader reader = Files.newBufferedReader(home.resolve(FILE), StandardCharsets.UTF_8)) {
            values.load(reader);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "No local cluster found in " + home + " (cannot read " + FILE
                            + "): start one with freshet up --brokers N --data " + home,
                    e);
        }
        List<LocalClusterNode> nodes = new ArrayList<>();
        for (int id = 1; values.containsKey("node." + id + ".port"); id++) {
            int controllerPort = number(values, id, "controller.port");
            nodes.add(new LocalClusterNode(
                    id,
                    home.resolve("node-" + id),
                    controllerPort != 0,
                    Uuid.fromString(values.getProperty("node." + id + ".directory.id", "")),
                    new LocalClusterNode.Hosts(
                            values.getProperty("node." + id + ".host", LocalClusterNode.Hosts.LOCAL.clients()),
                            values.getProperty(
                                    "node." + id + ".controller.host", LocalClusterNode.Hosts.LOCAL.controllers())),
                    number(values, id, "port"),
                    controllerPort,
                    number(values, id, "http.port")));
        }
        return new LocalCluster(home, values.getProperty("cluster.id", ""), nodes);
    }

    private static int number(Properties values, int id, String name) {
        return Integer.parseInt(values.getProperty("node." + id + "." + name, "0"));
    }

    /**
     * Returns distinct unused ports below the ephemeral range. Nodes connect to each other during startup, so an outgoing connection could
     * otherwise take a node's port before the node binds it, or even connect to itself.
     */
    private static List<Integer> freePorts(int count, IntPredicate isAllowed) {
        List<ServerSocket> sockets = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        int next = FIRST_PORT + (int) Randomness.secure().nextLong(PORTS);
        try {
            for (int tried = 0; tried < PORTS && ports.size() < count; tried++) {
                try {
                    if (isAllowed.test(next)) {
                        sockets.add(new ServerSocket(next, 1, InetAddress.getLoopbackAddress()));
                        ports.add(next);
                    }
                } catch (BindException inUse) {
                    // the next one
                }
                next = FIRST_PORT + (next + 1 - FIRST_PORT) % PORTS;
            }
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot find " + count + " free ports: " + e.getMessage(), e);
        }
        if (ports.size() < count) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Only " + ports.size() + " ports in the range " + FIRST_PORT + " to " + (FIRST_PORT + PORTS - 1)
                            + " are free, but " + count + " are required; stop the processes that use them");
        }
        return ports;
    }

    private void write(List<LocalClusterNode> added, Map<String, String> settings, LocalZones zones) {
        try {
            Files.createDirectories(directory);
            for (LocalClusterNode node : added) {
                Files.createDirectories(node.dataDirectory());
                Properties own = new Properties();
                own.putAll(settingsOf(node));
                own.putAll(settings);
                if (node.id() != 1) {
                    own.remove(FreshetKeys.REGISTRY_LISTENER); // only one node can bind that address
                }
                if (!zones.names().isEmpty()) {
                    own.put(ServerConfigs.BROKER_RACK_CONFIG, zones.of(node.id()));
                }
                store(node.propertiesFile(), own, "Node " + node.id() + " of a local cluster");
            }
            Properties values = new Properties();
            values.setProperty("cluster.id", clusterId);
            for (LocalClusterNode node : nodes) {
                values.setProperty(
                        "node." + node.id() + ".directory.id",
                        node.directoryId().toString());
                values.setProperty("node." + node.id() + ".host", node.hosts().clients());
                values.setProperty(
                        "node." + node.id() + ".controller.host", node.hosts().controllers());
                values.setProperty("node." + node.id() + ".port", Integer.toString(node.port()));
                values.setProperty("node." + node.id() + ".controller.port", Integer.toString(node.controllerPort()));
                values.setProperty("node." + node.id() + ".http.port", Integer.toString(node.httpPort()));
            }
            store(directory.resolve(FILE), values, "The nodes of the local cluster started by freshet up --brokers");
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot write the local cluster's files in " + directory + ": " + e.getMessage(),
                    e);
        }
    }

    private static void store(Path file, Properties values, String comment) throws IOException {
        try (Writer writer = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
            values.store(writer, comment);
        }
    }

    private Map<String, String> settingsOf(LocalClusterNode node) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("process.roles", node.roles());
        values.put("node.id", Integer.toString(node.id()));
        String controller = node.isVoter() ? ",CONTROLLER://" + node.controller() : "";
        values.put("listeners", "PLAINTEXT://" + node.bootstrap() + controller);
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put(
                "controller.quorum.bootstrap.servers",
                voters().stream().map(LocalClusterNode::controller).collect(Collectors.joining(",")));
        values.put("log.dirs", node.dataDirectory().toString());
        values.put(FreshetKeys.HTTP_LISTENER, node.http());
        values.put(FreshetKeys.STORAGE_URI, directory.resolve("objects").toUri().toString());
        return values;
    }

    public Path directory() {
        return directory;
    }

    public String clusterId() {
        return clusterId;
    }

    /** By their numbers, from 1 on. */
    public List<LocalClusterNode> nodes() {
        return nodes;
    }

    public List<LocalClusterNode> voters() {
        return nodes.stream().filter(LocalClusterNode::isVoter).toList();
    }

    /** The arguments of {@code kafka-storage.sh} for formatting a node's metadata directory. */
    public List<String> formatArguments(LocalClusterNode node) {
        List<String> arguments = new ArrayList<>(List.of(
                "format",
                "--cluster-id",
                clusterId,
                "--config",
                node.propertiesFile().toString()));
        if (!node.isVoter()) {
            arguments.add("--no-initial-controllers");
        } else if (voters().size() == 1) {
            arguments.add("--standalone");
        } else {
            arguments.add("--initial-controllers");
            arguments.add(voters().stream()
                    .map(voter -> voter.id() + "@" + voter.controller() + ":" + voter.directoryId())
                    .collect(Collectors.joining(",")));
        }
        return arguments;
    }

    /** INVALID if there is no such node. */
    public LocalClusterNode node(int id) {
        if (id < 1 || id > nodes.size()) {
            throw new FreshetException(
                    ErrorKind.INVALID, "No node " + id + " in " + directory + ": its nodes are 1 to " + nodes.size());
        }
        return nodes.get(id - 1);
    }

    /** What clients put into {@code bootstrap.servers}. */
    public String bootstrap() {
        return nodes.stream().map(LocalClusterNode::bootstrap).collect(Collectors.joining(","));
    }
}
