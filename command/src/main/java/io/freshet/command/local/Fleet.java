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
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one folder: {@code fleet.properties} names their ports, {@code node-N} holds what node N keeps, {@code objects}
 * is the store that all share unless a bucket is named. The first three nodes vote (the first alone when there are fewer).
 */
public final class Fleet {
    private static final int FIRST_PORT = 15_000;
    private static final int PORTS = 15_000;
    private static final int LAST_PORT = 65_535;

    private static final String FILE = "fleet.properties";
    private static final int MOST_NODES = 32;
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

    private final Path folder;
    private final String clusterId;
    private final List<FleetNode> nodes;

    private Fleet(Path folder, String clusterId, List<FleetNode> nodes) {
        this.folder = folder;
        this.clusterId = clusterId;
        this.nodes = List.copyOf(nodes);
    }

    /** Whether {@code folder} holds a fleet. */
    public static boolean isIn(Path folder) {
        return Files.exists(folder.resolve(FILE));
    }

    /**
     * Makes a fleet in {@code folder}: its ports are chosen and written down, nothing is started. The nodes' metadata directories
     * are for the caller to format.
     *
     * @param firstPort of the first node for clients, the others follow; 0: any free ones
     * @param settings of all nodes, over the ones of the fleet; {@code storage.uri} names a bucket
     */
    public static Fleet create(Path folder, int brokers, int firstPort, Map<String, String> settings) {
        return create(folder, brokers, new FirstPorts(firstPort, 0), settings, LocalZones.NONE);
    }

    /** The same with a choice of the HTTP listeners' ports and of zones. With zones, routing is on unless the settings disable it. */
    public static Fleet create(
            Path folder, int brokers, FirstPorts first, Map<String, String> settings, LocalZones zones) {
        return create(folder, brokers, first, settings, id -> FleetNode.Hosts.LOCAL, zones);
    }

    /** The same, with nodes in networks of their own: {@code hosts} says for each id where it is reached. */
    public static Fleet create(
            Path folder, int brokers, int firstPort, Map<String, String> settings, IntFunction<FleetNode.Hosts> hosts) {
        return create(folder, brokers, new FirstPorts(firstPort, 0), settings, hosts, LocalZones.NONE);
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

    private static Fleet create(
            Path folder,
            int brokers,
            FirstPorts first,
            Map<String, String> settings,
            IntFunction<FleetNode.Hosts> hosts,
            LocalZones zones) {
        Map<String, String> all = new LinkedHashMap<>(settings);
        if (!zones.names().isEmpty()) {
            all.putIfAbsent("zone.routing", "on");
        }
        return new Fleet(folder.toAbsolutePath().normalize(), Uuid.randomUuid().toString(), List.of())
                .extend(brokers, first, all, hosts, zones);
    }

    /** Adds brokers that are not voters, with the settings of the first node. The caller formats them. */
    public Fleet growTo(int brokers, FirstPorts first, LocalZones zones) {
        Map<String, String> settings = node(1).settings();
        settings.keySet().removeAll(OF_ONE_NODE);
        return extend(brokers, first, settings, id -> FleetNode.Hosts.LOCAL, zones);
    }

    private Fleet extend(
            int brokers,
            FirstPorts first,
            Map<String, String> settings,
            IntFunction<FleetNode.Hosts> hosts,
            LocalZones zones) {
        if (brokers < 1 || brokers > MOST_NODES) {
            throw new FreshetException(
                    ErrorKind.INVALID, "A local cluster must have 1 to " + MOST_NODES + " brokers, not " + brokers);
        }
        first.require(brokers);
        zones.requireBrokers(brokers);
        int voters = nodes.isEmpty() && brokers >= VOTERS ? VOTERS : 1;
        Set<Integer> assigned = nodes.stream()
                .flatMap(node -> Stream.of(node.port(), node.controllerPort(), node.httpPort()))
                .collect(Collectors.toSet());
        List<Integer> free = freePorts(3 * brokers, port -> !first.take(port, brokers) && !assigned.contains(port));
        List<FleetNode> all = new ArrayList<>(nodes);
        for (int i = nodes.size(); i < brokers; i++) {
            all.add(new FleetNode(
                    i + 1,
                    folder.resolve("node-" + (i + 1)),
                    i < voters,
                    Uuid.randomUuid(),
                    hosts.apply(i + 1),
                    first.clients == 0 ? free.get(3 * i) : first.clients + i,
                    i < voters ? free.get(3 * i + 1) : 0,
                    first.http == 0 ? free.get(3 * i + 2) : first.http + i));
        }
        Fleet fleet = new Fleet(folder, clusterId, all);
        fleet.write(all.subList(nodes.size(), brokers), settings, zones);
        return fleet;
    }

    /** The zones of the nodes, in the order of the nodes. */
    public LocalZones zones() {
        return new LocalZones(nodes.stream()
                .map(FleetNode::zone)
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .toList());
    }

    /** INVALID if {@code zones} would move a node to another zone, or leave a zone without a node. */
    public void requireZones(LocalZones zones, int brokers) {
        zones.requireBrokers(brokers);
        for (FleetNode node : nodes) {
            if (!node.zone().equals(zones.of(node.id()))) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "Node " + node.id() + " of the local cluster in " + folder
                                + (node.zone().isEmpty() ? " has no zone" : " is in zone " + node.zone())
                                + ", but --zones assigns it to " + zones.of(node.id())
                                + ": omit --zones, or specify another --data directory");
            }
        }
    }

    /** The fleet of a folder; INVALID if there is none. */
    public static Fleet read(Path folder) {
        Path home = folder.toAbsolutePath().normalize();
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
        List<FleetNode> nodes = new ArrayList<>();
        for (int id = 1; values.containsKey("node." + id + ".port"); id++) {
            int controllerPort = number(values, id, "controller.port");
            nodes.add(new FleetNode(
                    id,
                    home.resolve("node-" + id),
                    controllerPort != 0,
                    Uuid.fromString(values.getProperty("node." + id + ".directory.id", "")),
                    new FleetNode.Hosts(
                            values.getProperty("node." + id + ".host", FleetNode.Hosts.LOCAL.clients()),
                            values.getProperty("node." + id + ".controller.host", FleetNode.Hosts.LOCAL.controllers())),
                    number(values, id, "port"),
                    controllerPort,
                    number(values, id, "http.port")));
        }
        return new Fleet(home, values.getProperty("cluster.id", ""), nodes);
    }

    /** The HTTP listeners that a command's options {@code --http} and {@code --data} select. */
    public static List<String> httpAddresses(@Nullable String http, @Nullable Path data) {
        if (http != null) {
            return List.of(http);
        }
        return data == null
                ? List.of("localhost:8080")
                : read(data).nodes().stream()
                        .map(node -> "localhost:" + node.httpPort())
                        .toList();
    }

    private static int number(Properties values, int id, String name) {
        return Integer.parseInt(values.getProperty("node." + id + "." + name, "0"));
    }

    /**
     * Ports that nobody listens on now, all different, below those that systems give to outgoing connections: one of these may else take a
     * node's port before that node listens, and even be its own peer, as nodes try to reach each other while they start.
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

    private void write(List<FleetNode> added, Map<String, String> settings, LocalZones zones) {
        try {
            Files.createDirectories(folder);
            for (FleetNode node : added) {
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
            for (FleetNode node : nodes) {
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
            store(folder.resolve(FILE), values, "The nodes of the local cluster started by freshet up --brokers");
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot write the local cluster's files in " + folder + ": " + e.getMessage(),
                    e);
        }
    }

    private static void store(Path file, Properties values, String comment) throws IOException {
        try (Writer writer = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
            values.store(writer, comment);
        }
    }

    private Map<String, String> settingsOf(FleetNode node) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("process.roles", node.roles());
        values.put("node.id", Integer.toString(node.id()));
        String controller = node.isVoter() ? ",CONTROLLER://" + node.controller() : "";
        values.put("listeners", "PLAINTEXT://" + node.bootstrap() + controller);
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put(
                "controller.quorum.bootstrap.servers",
                voters().stream().map(FleetNode::controller).collect(Collectors.joining(",")));
        values.put("log.dirs", node.dataDirectory().toString());
        values.put(FreshetKeys.HTTP_LISTENER, node.http());
        values.put(FreshetKeys.STORAGE_URI, folder.resolve("objects").toUri().toString());
        values.put(WalKeys.WAL_LANES, WalKeys.S3);
        values.put(WalKeys.WAL_LANE, WalKeys.S3);

        return values;
    }

    public Path folder() {
        return folder;
    }

    public String clusterId() {
        return clusterId;
    }

    /** By their numbers, from 1 on. */
    public List<FleetNode> nodes() {
        return nodes;
    }

    public List<FleetNode> voters() {
        return nodes.stream().filter(FleetNode::isVoter).toList();
    }

    /** What {@code kafka-storage.sh} is to be told to format a node's metadata directory. */
    public List<String> formatArguments(FleetNode node) {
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
    public FleetNode node(int id) {
        if (id < 1 || id > nodes.size()) {
            throw new FreshetException(
                    ErrorKind.INVALID, "No node " + id + " in " + folder + ": its nodes are 1 to " + nodes.size());
        }
        return nodes.get(id - 1);
    }

    /** What clients put into {@code bootstrap.servers}. */
    public String bootstrap() {
        return nodes.stream().map(FleetNode::bootstrap).collect(Collectors.joining(","));
    }
}
