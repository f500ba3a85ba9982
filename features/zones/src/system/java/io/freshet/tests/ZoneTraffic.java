// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.cluster.ClusterPlan;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.nemesis.AdminFaults;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.ZoneCounters;
import io.freshet.tests.nemesis.ZoneNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.GroupState;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.data.Percentage;

/**
 * The main program of {@link ZoneTrafficST}. Broker n is in zone n. Clients declare zone a by marks in {@code client.id} and zone b by a
 * listener, and those of zone c are recognized by their network. Three consumers use only {@code client.rack}.
 */
public final class ZoneTraffic {
    private static final List<String> RACKS = List.of("", "a", "b", "c");
    private static final int PARTITIONS = 9;
    private static final int RECORDS_PER_TICK = 32;
    private static final double MIB = 1 << 20;

    /** Fixed, because the namespaces belong to this run alone. */
    private static final int ZONE_B_PORT = 9192;

    private final ZoneNetwork network;
    private final Cluster cluster;
    private final int seconds;
    private final ZoneClients clients = new ZoneClients();
    private final SoftAssertions softly = new SoftAssertions();

    /**
     * The bytes of one phase. Written and read bytes are those of the records' values.
     *
     * @param remoteReads read from partitions that are led in another zone
     * @param remoteTails the same, but counted once per zone
     */
    private record Phase(
            long written, long read, long remoteReads, long remoteTails, long kernel, ZoneCounters metric) {}

    private ZoneTraffic(ZoneNetwork network, Cluster cluster, int seconds) {
        this.network = network;
        this.cluster = cluster;
        this.seconds = seconds;
    }

    /** Arguments: the distribution, an empty directory, the seconds of a phase. The kernel ends all child processes with this one. */
    public static void main(String[] arguments) {
        Enclosed.endWithParent();
        int code = 0;
        try {
            Path directory = Path.of(arguments[1]);
            ZoneNetwork network = ZoneNetwork.create();
            Store s3 = Store.start(directory.resolve("s3"), "zones", ZoneNetwork.STORE_HOST);
            Map<String, String> settings = Map.of(
                    "storage.uri", s3.uri("zones"),
                    "wal.lanes", "s3,block",
                    "balance.enabled", "false",
                    "broker.session.timeout.ms", "30000", // 13 processes may starve a broker of CPU
                    "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ZONE_B:PLAINTEXT",
                    "zone.listeners", "ZONE_B:b",
                    "zone.networks", ZoneNetwork.address(3) + "/32:c");
            ClusterPlan plan = Cluster.of(directory.resolve("cluster"), ZoneNetwork.ZONES)
                    .distribution(Path.of(arguments[0]))
                    .settings(settings)
                    .environment(s3.credentials());
            Cluster cluster =
                    plan.in(network).nodeSettings(ZoneTraffic::settingsOf).start();
            new ZoneTraffic(network, cluster, Integer.parseInt(arguments[2])).run(directory);
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            code = 1;
        }
        System.out.flush();
        System.exit(code);
    }

    private static Map<String, String> settingsOf(LocalClusterNode node) {
        String listeners = "PLAINTEXT://%1$s:%2$d,ZONE_B://%1$s:%3$d,CONTROLLER://%1$s:%4$d"
                .formatted(ZoneNetwork.address(node.id()), node.port(), ZONE_B_PORT, node.controllerPort());
        return Map.of("broker.rack", RACKS.get(node.id()), "listeners", listeners);
    }

    private void run(Path directory) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(Stream.of("s3", "block").map(ZoneTraffic::topic).toList())
                    .all()
                    .get();
            for (int zone = 1; zone <= ZoneNetwork.ZONES; zone++) {
                for (String group : ZoneClients.GROUPS) {
                    clients.start(group, zone, command(group, zone), directory.resolve(group + "-" + zone + ".log"));
                }
            }
        }
        awaitStableGroups();
        Phase off = measure("off", "s3");
        assertAbout("off: two thirds of the writes", off.metric.get("produce"), off.written * 2 / 3, 10);
        assertAbout("off: two thirds of the reads", off.metric.get("fetch"), off.read * 2 / 3, 10);
        assertAbout("off: the kernel", off.kernel, (off.written + off.read) * 2 / 3, 10);

        Phase strict = measure("strict", "s3");
        softly.assertThat(strict.kernel)
                .as("strict: 1% of the bytes written")
                .isLessThanOrEqualTo(strict.written / 100);
        softly.assertThat(strict.metric.crossed()).as("strict: the metric").isZero();

        Phase on = measure("on", "s3");
        softly.assertThat(on.metric.direct())
                .as("on: clients stay in their zones")
                .isZero();

        Phase block = measure("strict", "block");
        assertAbout("block: the tail crosses once per zone", block.kernel, block.remoteTails, 3);
        softly.assertThat(block.remoteTails).as("block: consumers share tails").isLessThan(block.remoteReads * 9 / 10);

        softly.assertThat(Incidents.takeExcept()).isEmpty();
        softly.assertAll();
    }

    private void awaitStableGroups() {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(clients::assertAlive)
                    .ignoreExceptions()
                    .until(() -> admin.describeConsumerGroups(ZoneClients.GROUPS).all().get().values().stream()
                            .allMatch(group -> group.groupState() == GroupState.STABLE
                                    && group.members().size() == ZoneNetwork.ZONES));
        }
    }

    private void assertAbout(String what, long actual, long expected, int percent) {
        softly.assertThat(actual).as(what).isCloseTo(expected, Percentage.withPercentage(percent));
    }

    private static NewTopic topic(String lane) {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int leader = leader(partition);
            replicas.put(partition, List.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1));
        }
        return new NewTopic(lane, replicas).configs(Map.of("wal.lane", lane));
    }

    /** With range and with round-robin assignment, each member of a group gets one partition of each broker. */
    private static int leader(int partition) {
        return (partition + partition / 3) % 3 + 1;
    }

    private List<String> command(String group, int zone) {
        List<String> command = new ArrayList<>(network.launcher(zone));
        command.addAll(
                switch (group) {
                    case "java" ->
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-Xmx256m",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ZoneJavaClient.class.getName());
                    case "librdkafka" ->
                        List.of(
                                ZoneTrafficST.PYTHON,
                                ForeignClients.SCRIPTS.resolve("zone_client.py").toString());
                    default ->
                        List.of("node", ForeignClients.kafkajs("zones.js").toString());
                });
        String rack = RACKS.get(zone);
        String name = group + "-" + zone;
        String mark = Map.of("java", "freshet_az", "librdkafka", "ws_az", "kafkajs", "automq_az")
                .get(group);
        String clientId = zone == 1 ? name + "," + mark + "=" + rack : name;
        String bootstrap = zone == 2 ? ZoneNetwork.address(zone) + ":" + ZONE_B_PORT : cluster.bootstrap(zone);
        command.addAll(List.of(name, bootstrap, clientId));
        boolean isByRack = List.of("java-1", "librdkafka-1", "java-2").contains(name);
        command.addAll(isByRack ? List.of(cluster.bootstrap(zone), name, rack) : List.of(bootstrap, clientId, ""));
        return command;
    }

    private Phase measure(String routing, String topic) throws Exception {
        if (!routing.equals("off")) { // the first phase has the default
            AdminFaults.setRouting(cluster, routing);
        }
        clients.exchange(topic, 4, RECORDS_PER_TICK / 8); // the running clients follow the change
        awaitStableGroups();
        ZoneCounters metricBefore = ZoneCounters.of(cluster);
        long kernelBefore = network.crossedBytes();
        long beganNanos = System.nanoTime();
        Map<ZoneClients.Read, Long> reads = clients.exchange(topic, seconds, RECORDS_PER_TICK);
        long kernel = network.crossedBytes() - kernelBefore;
        double tookSeconds = (System.nanoTime() - beganNanos) / 1e9;
        Phase phase = phase(reads, kernel, ZoneCounters.of(cluster).since(metricBefore));
        System.out.printf(
                Locale.ROOT,
                "%s, %s WAL: %.1f MiB written and %.1f MiB read in %.1f s; kernel %.2f MiB = %.2f%% of written = %.2f%% of"
                        + " written and read; metric %.2f MiB %s; remote reads %.1f MiB, once per zone %.1f MiB%n",
                routing,
                topic,
                phase.written / MIB,
                phase.read / MIB,
                tookSeconds,
                kernel / MIB,
                100.0 * kernel / phase.written,
                100.0 * kernel / (phase.written + phase.read),
                phase.metric.crossed() / MIB,
                phase.metric.bytes(),
                phase.remoteReads / MIB,
                phase.remoteTails / MIB);
        // The metric counts records only. The kernel adds headers to them, and the calls that carry no records.
        long counted = phase.metric.crossed();
        softly.assertThat(kernel)
                .as("%s, %s WAL: the kernel against the metric", routing, topic)
                .isBetween(counted, counted + counted / 50 + phase.written / 100);
        return phase;
    }

    private static Phase phase(Map<ZoneClients.Read, Long> reads, long kernel, ZoneCounters metric) {
        long read = 0;
        long remote = 0;
        Map<List<Integer>, Long> tails = new HashMap<>();
        for (var entry : reads.entrySet()) {
            ZoneClients.Read by = entry.getKey();
            long bytes = entry.getValue() * ZoneClients.VALUE_BYTES;
            read += bytes;
            if (by.zone() != leader(by.partition())) {
                remote += bytes;
                tails.merge(List.of(by.zone(), by.partition()), bytes, Math::max);
            }
        }
        long tailBytes = tails.values().stream().mapToLong(Long::longValue).sum();
        return new Phase(read / ZoneClients.GROUPS.size(), read, remote, tailBytes, kernel, metric);
    }
}
