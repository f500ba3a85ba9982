// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.tests.bench.Commands;
import io.freshet.tests.bench.MachineCpu;
import io.freshet.tests.bench.TailLoad;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import javax.net.ServerSocketFactory;

/**
 * Measures the replicated WAL and Apache Kafka on simulated disks. Each cluster starts with three nodes and grows to six. Started by
 * {@code tests/bench/replicas.sh}.
 */
public final class ReplicasBench {
    private static final String KAFKA = "kafka";
    private static final int NODES = 6;
    private static final int RACKS = 3;
    private static final double MIB = 1 << 20;
    private static final Duration SLOW_SYNC = Duration.ofMillis(200);
    private static final int STEADY_RECORDS_PER_SECOND = 300;

    /** WALs move to their planned replicas in this time. */
    private static final Duration SETTLING = Duration.ofSeconds(12);

    private static final Duration WARM_UP = Duration.ofSeconds(5);

    private final Options options;
    private final String server;
    private final List<String> results;
    private final List<Volume> volumes = new ArrayList<>();

    private record Options(
            Path home, Path work, List<String> parts, double diskMib, int seconds, Map<String, String> overrides) {}

    private ReplicasBench(Options options, String server, List<String> results) {
        this.options = options;
        this.server = server;
        this.results = results;
    }

    /** Arguments: the distribution, the directory for data, and the script's SERVERS, PARTS, DISK_MIB, SECONDS_EACH and OVERRIDES. */
    public static void main(String[] arguments) throws Exception {
        Map<String, String> overrides = new HashMap<>();
        for (String setting : arguments[6].split(",", -1)) {
            if (!setting.isEmpty()) {
                overrides.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
            }
        }
        Options options = new Options(
                Path.of(arguments[0]),
                Path.of(arguments[1]),
                List.of(arguments[3].split(",", -1)),
                Double.parseDouble(arguments[4]),
                Integer.parseInt(arguments[5]),
                overrides);
        List<String> results = new ArrayList<>();
        try {
            for (String server : arguments[2].split(",", -1)) {
                ReplicasBench bench = new ReplicasBench(options, server, results);
                if (!server.equals(KAFKA)) {
                    bench.measureFreshet();
                } else if (options.parts.contains("throughput")) {
                    bench.measureKafka();
                }
            }
        } finally {
            System.out.println("\n" + String.join("\n", results));
        }
    }

    private void measureKafka() throws Exception {
        Path directory = options.work.resolve(server);
        KafkaProcess.Setup setup = KafkaProcess.Setup.forTest(options.home.resolve("lib/tools"));
        try (Nodes nodes = new Nodes(KafkaProcess.prepareCluster(setup, directory, NODES));
                ClusterAdmin admin = new ClusterAdmin(nodes.bootstrap())) {
            for (int count : List.of(Nodes.VOTERS, NODES)) {
                growTo(count, nodes, admin);
                throughput(nodes, admin);
            }
        }
        Commands.delete(directory);
    }

    private void measureFreshet() throws Exception {
        try (Store store = Store.inMemory(ServerSocketFactory.getDefault()).latency(StoreLatency.likeS3(7));
                Cluster cluster = Cluster.of(options.work.resolve("copies-" + server), NODES)
                        .distribution(options.home)
                        .settings(Map.of(
                                "storage.uri",
                                store.uri(),
                                "balance.enabled",
                                "false",
                                "wal.replicated.copies",
                                server))
                        .settings(options.overrides)
                        .nodeSettings(node -> Map.of("broker.rack", "rack" + node.id() % RACKS))
                        .environment(Store.CREDENTIALS)
                        .environment(Map.of("KAFKA_HEAP_OPTS", "-Xms256m -Xmx640m -XX:MaxDirectMemorySize=3g"))
                        .prepare();
                Nodes nodes =
                        new Nodes(cluster.ids().stream().map(cluster::node).toList());
                ClusterAdmin admin = new ClusterAdmin(nodes.bootstrap())) {
            boolean hasThroughput = options.parts.contains("throughput");
            boolean hasDepartures = options.parts.contains("departures") && server.equals("2");
            growTo(Nodes.VOTERS, nodes, admin);
            if (hasThroughput) {
                throughput(nodes, admin);
            }
            if (options.parts.contains("slow")) {
                slowReplica(nodes, admin);
            }
            if (hasThroughput || hasDepartures) {
                growTo(NODES, nodes, admin);
                Thread.sleep(SETTLING.toMillis());
            }
            if (hasThroughput) {
                throughput(nodes, admin);
            }
            if (hasDepartures) {
                Departures departures = new Departures(cluster, admin, store, this::report);
                departures.destroy(NODES);
                Thread.sleep(SETTLING.toMillis());
                departures.leave(NODES - 1);
            }
        }
    }

    private void growTo(int count, Nodes nodes, ClusterAdmin admin) throws Exception {
        List<ServerProcess> added = nodes.processes().subList(volumes.size(), count);
        for (ServerProcess node : added) {
            volumes.add(new Volume(node));
            node.launch();
        }
        admin.awaitBrokers(
                count,
                () -> added.stream().filter(ServerProcess::hasCrashed).forEach(node -> {
                    throw new AssertionError(node.describe("has exited"));
                }));
    }

    /** Each running node leads two partitions, whose replicas are in three racks. Returns the number of partitions. */
    private int createTopic(String topic, ClusterAdmin admin) throws Exception {
        int count = volumes.size();
        admin.create(
                topic,
                IntStream.range(0, 2 * count)
                        .mapToObj(partition -> IntStream.range(0, RACKS)
                                .mapToObj(i -> (partition + i) % count + 1)
                                .toList())
                        .toList(),
                Map.of("min.insync.replicas", "2"));
        admin.awaitPreferred(topic);
        return 2 * count;
    }

    private void throughput(Nodes nodes, ClusterAdmin admin) throws Exception {
        String topic = "throughput-" + volumes.size();
        int partitions = createTopic(topic, admin);
        volumes.forEach(volume -> volume.limit((long) (options.diskMib * MIB)));
        try (SaturatingLoad load = new SaturatingLoad(nodes.bootstrap(), topic, partitions)) {
            while (load.acknowledgedBytes() < partitions * MIB / 2) {
                Thread.sleep(100);
            }
            Thread.sleep(WARM_UP.toMillis());
            long beganNanos = System.nanoTime();
            long bytesBefore = load.acknowledgedBytes();
            long diskBytesBefore = diskBytes();
            double cpuBefore = MachineCpu.allSeconds();
            Thread.sleep(options.seconds * 1000L);
            double seconds = (System.nanoTime() - beganNanos) / 1e9;
            double mib = (load.acknowledgedBytes() - bytesBefore) / MIB / seconds;
            double diskMib = (diskBytes() - diskBytesBefore) / MIB / seconds;
            report(String.format(
                    Locale.ROOT,
                    "%d nodes: %.2f disks (%.1f MiB/s); %.2f bytes written per byte, disks %.0f%% busy, %.1f cores busy",
                    volumes.size(),
                    mib / options.diskMib,
                    mib,
                    diskMib / mib,
                    100 * diskMib / options.diskMib / volumes.size(),
                    (MachineCpu.allSeconds() - cpuBefore) / seconds));
        }
        volumes.forEach(volume -> volume.limit(Long.MAX_VALUE));
    }

    private long diskBytes() {
        return volumes.stream().mapToLong(Volume::writtenBytes).sum();
    }

    /** The second phase includes the moment at which the replica becomes slow. */
    private void slowReplica(Nodes nodes, ClusterAdmin admin) throws Exception {
        int partitions = createTopic("steady", admin);
        try (TailLoad load = new TailLoad(nodes.bootstrap(), "steady", partitions, STEADY_RECORDS_PER_SECOND, 0)) {
            Thread.sleep(WARM_UP.toMillis());
            for (Duration delay : List.of(Duration.ZERO, SLOW_SYNC)) {
                load.beginPhase();
                volumes.get(0).delaySyncs(delay);
                Thread.sleep(options.seconds * 1000L);
                TailLoad.Latencies latencies = load.endPhase();
                report(String.format(
                        Locale.ROOT,
                        "syncs of one replica delayed by %d ms: p50 %.1f ms, p99 %.1f ms, %.2f%% above 50 ms",
                        delay.toMillis(),
                        latencies.ackMs()[0],
                        latencies.ackMs()[1],
                        latencies.ackPercentAbove50Ms()));
            }
            volumes.get(0).delaySyncs(Duration.ZERO);
        }
    }

    private void report(String result) {
        String line = (server.equals(KAFKA) ? "Apache Kafka" : server + " copies") + ", " + result;
        System.out.printf("%tT %s%n", LocalTime.now(), line);
        results.add(line);
    }
}
