// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.bench.cluster.Volume;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.cluster.ClusterPlan;
import io.freshet.tests.kit.cluster.NodeNetwork;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import io.freshet.tests.nemesis.PrivateNetwork;
import io.freshet.tests.random.DayPlan.Event;
import io.freshet.tests.random.DayPlan.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** The nodes of a bad day, of Freshet or of Apache Kafka, with their disks, links and store. Events of different nodes may run concurrently. */
final class DayCluster implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    /** As in Kubernetes, a node that takes longer to stop is killed. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private static final List<Fault> REJECTIONS = List.of(Fault.SLOW_DOWN, Fault.GONE, Fault.DENIED);

    final Cluster cluster;
    private final DayPlan plan;
    private final @Nullable PrivateNetwork network;
    private final Store store;
    private final Closeable storeAddress;
    private final List<Volume> volumes = new ArrayList<>();
    private final Set<Integer> withEvent = ConcurrentHashMap.newKeySet();
    private int firstController;

    /**
     * Formats the nodes, but starts none.
     *
     * @param network null to use the loopback interface, on which no link can be cut
     */
    DayCluster(DayPlan plan, boolean isKafka, Path directory, @Nullable PrivateNetwork network)
            throws IOException, InterruptedException {
        this.plan = plan;
        this.network = network;
        store = Store.inMemory(ServerSocketFactory.getDefault()).latency(StoreLatency.likeS3(plan.seed()));
        storeAddress = network == null ? () -> {} : store.addAddress(network.storeHost());
        String library = Files.createDirectories(directory).resolve("volume.so").toString();
        Command.exec(120, Map.of(), List.of("gcc", "-O2", "-shared", "-fPIC", "-o", library, "bench/volume.c"))
                .requireSuccess();
        ClusterPlan nodes = Cluster.of(directory, plan.nodes())
                .settings(Map.of(
                        "storage.uri",
                        network == null ? store.uri() : store.uri().replace("127.0.0.1", network.storeHost()),
                        "offsets.topic.replication.factor",
                        "" + plan.replicationFactor(),
                        "offsets.topic.num.partitions",
                        "" + plan.brokers(),
                        "group.initial.rebalance.delay.ms",
                        "0"))
                .nodeSettings(this::settings)
                .environment(Store.CREDENTIALS)
                .environment(Map.of("LD_PRELOAD", library));
        if (network != null) {
            nodes.in(onOneLink(network));
        }
        cluster = isKafka ? prepareKafka(nodes) : nodes.prepare();
        for (int id : cluster.ids()) {
            volumes.add(new Volume(cluster.node(id)));
        }
        volumes.forEach(Volume::includeAllFiles);
    }

    private Map<String, String> settings(LocalClusterNode node) {
        Map<String, String> settings = new HashMap<>();
        if (plan.hasRacks()) {
            settings.put("broker.rack", "rack" + node.id() % 3);
        }
        if (plan.hasDedicatedControllers() && node.isVoter()) {
            settings.put("process.roles", "controller");
            settings.put("listeners", "CONTROLLER://" + node.hosts().controllers() + ":" + node.controllerPort());
        }
        return settings;
    }

    /** All listeners use the peers' link, so that a cut also stops replication. */
    private static NodeNetwork onOneLink(PrivateNetwork network) {
        return new NodeNetwork() {
            @Override
            public LocalClusterNode.Hosts hosts(int node) {
                String address = network.hosts(node).controllers();
                return new LocalClusterNode.Hosts(address, address);
            }

            @Override
            public List<String> launcher(int node) {
                return network.launcher(node);
            }
        };
    }

    /** Kafka ignores Freshet's keys. Its storage tool runs in this JVM, which saves a JVM start per node. */
    private static Cluster prepareKafka(ClusterPlan nodes) throws IOException, InterruptedException {
        Path jars = FreshetProcess.distribution().resolve("lib/tools");
        List<URL> urls = new ArrayList<>();
        try (Stream<Path> files = Files.list(jars)) {
            for (Path jar : files.toList()) {
                urls.add(jar.toUri().toURL());
            }
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader kafka =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(kafka);
            return nodes.startedBy(KafkaProcess.Setup.forTest(jars).java("kafka.Kafka"))
                    .settings(Map.of("min.insync.replicas", "2", "log.cleaner.dedupe.buffer.size", "4194304"))
                    .formattedBy(arguments -> {
                        try {
                            kafka.loadClass("kafka.tools.StorageTool")
                                    .getMethod("execute", String[].class, PrintStream.class)
                                    .invoke(
                                            null,
                                            arguments.toArray(String[]::new),
                                            new PrintStream(OutputStream.nullOutputStream()));
                        } catch (ReflectiveOperationException e) {
                            throw new IOException("Kafka's storage tool failed with " + arguments, e);
                        }
                    })
                    .prepare();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Starts the nodes, and waits for the election that determines their ranks. */
    void start() {
        cluster.ids().forEach(cluster::start);
        firstController = Awaitility.await("the election")
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast("A node has exited", () -> !cluster.crashed().isEmpty())
                .until(cluster::controller, OptionalInt::isPresent)
                .orElseThrow();
    }

    /** Six nodes rotate together, so that the same ranks share a rack on both systems. */
    int id(int rank) {
        int rotated = (firstController - 1 + rank) % DayPlan.VOTERS + 1;
        return rank < DayPlan.VOTERS
                ? rotated
                : plan.nodes() == DayPlan.MAX_NODES ? DayPlan.VOTERS + rotated : rank + 1;
    }

    /** Begins the event, and ends it when {@code duration} returns. */
    void run(Event event, Tasks.Action duration) throws Exception {
        List<Integer> ids = event.ranks().stream().map(this::id).toList();
        List<Integer> held = event.kind() == Kind.CUT_LINK ? List.of() : ids;
        withEvent.addAll(held);
        set(event, ids, true);
        try {
            duration.run();
        } finally {
            set(event, ids, false);
            withEvent.removeAll(held);
        }
    }

    private void set(Event event, List<Integer> ids, boolean isActive) throws IOException, InterruptedException {
        switch (event.kind()) {
            case STOP, CRASH -> {
                ServerProcess node = cluster.node(ids.get(0));
                if (!isActive) {
                    node.launch();
                } else if (event.kind() == Kind.STOP) {
                    node.stop(STOP_TIMEOUT);
                } else {
                    node.kill();
                }
            }
            case FREEZE -> cluster.node(ids.get(0)).signal(isActive ? "STOP" : "CONT");
            case SLOW_DISK ->
                volumes.get(ids.get(0) - 1).delaySyncs(Duration.ofMillis(isActive ? event.syncDelayMs() : 0));
            case FULL_DISK -> volumes.get(ids.get(0) - 1).setFull(isActive);
            case CUT_LINK -> {
                PrivateNetwork links =
                        Objects.requireNonNull(network, "Run this seed with tests/bad-day.sh, because it cuts links");
                for (int other : ids.subList(1, ids.size())) {
                    if (isActive) {
                        links.block(ids.get(0), other);
                        links.block(other, ids.get(0));
                    } else {
                        links.unblock(ids.get(0), other);
                        links.unblock(other, ids.get(0));
                    }
                }
            }
            case SLOW_STORE -> store.latency(isActive ? StoreLatency.overloaded() : StoreLatency.likeS3(plan.seed()));
            case SILENT_STORE -> store.inject(isActive ? Fault.HANGS : Fault.NONE);
            case REJECTING_STORE ->
                store.inject(isActive ? REJECTIONS.get(Math.floorMod(plan.seed(), REJECTIONS.size())) : Fault.NONE);
        }
    }

    /** Restarts the nodes that have exited, as a supervisor does, and returns how many of them did not have a full disk. */
    int restartExited() {
        List<Integer> exited = new ArrayList<>(cluster.crashed());
        exited.removeAll(withEvent);
        exited.forEach(id -> cluster.node(id).launch());
        plan.events().stream()
                .filter(event -> event.kind() == Kind.FULL_DISK)
                .forEach(event -> exited.removeAll(List.of(id(event.ranks().get(0)))));
        return exited.size();
    }

    @Override
    public void close() throws IOException {
        try (store;
                storeAddress) {
            cluster.close();
        }
    }
}
