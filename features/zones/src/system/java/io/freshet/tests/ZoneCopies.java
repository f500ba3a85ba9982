// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.CopiesClient.Clients;
import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.nemesis.AdminFaults;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.ZoneCounters;
import io.freshet.tests.nemesis.ZoneNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.data.Percentage;

/**
 * A main program of {@link ZoneTrafficST}. It measures how often a produced byte crosses zones, on the replicated WAL or on Kafka, and
 * compares that with the assumptions of {@code freshet cost}. Each zone has one node and a {@link CopiesClient}.
 */
public final class ZoneCopies {
    /** Two thirds of the bytes of the producers, and of three consumers. */
    private static final double DEFAULT_CLIENTS = 4 * 2 / 3.0;

    private final ZoneNetwork network;
    private final Path directory;
    private final int seconds;
    private final Setup setup;
    private final SoftAssertions softly = new SoftAssertions();

    /** The cluster that is measured. */
    enum Setup {
        DEFAULT,
        THREE_COPIES,
        KAFKA
    }

    private ZoneCopies(ZoneNetwork network, Path directory, int seconds, Setup setup) {
        this.network = network;
        this.directory = directory;
        this.seconds = seconds;
        this.setup = setup;
    }

    /** Arguments: the distribution, an empty directory, the seconds of a phase, the {@link Setup}. */
    public static void main(String[] arguments) {
        Enclosed.endWithParent();
        int code = 0;
        try {
            ZoneCopies run = new ZoneCopies(
                    ZoneNetwork.create(),
                    Path.of(arguments[1]),
                    Integer.parseInt(arguments[2]),
                    Setup.valueOf(arguments[3]));
            if (run.setup == Setup.KAFKA) {
                run.measureKafka(Path.of(arguments[0]));
            } else {
                run.measureFreshet(Path.of(arguments[0]));
            }
            run.softly.assertAll();
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            code = 1;
        }
        System.out.flush();
        System.exit(code);
    }

    static String rack(int zone) {
        return "zone-" + zone;
    }

    /** The command that runs a main class in a zone. */
    static List<String> java(ZoneNetwork network, int zone, String classPath, String... arguments) {
        List<String> command = new ArrayList<>(network.launcher(zone));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath));
        command.addAll(List.of(arguments));
        return command;
    }

    private void measureKafka(Path distribution) throws Exception {
        ZoneKafka.launch(network, distribution.resolve("lib/tools"), directory);
        String bootstrap = ZoneKafka.bootstrap(1);
        createTopics(bootstrap);
        measure(bootstrap, Clients.LOCAL_PRODUCERS_ALONE, 2, () -> 0L);
        measure(bootstrap, Clients.DEFAULT, 2 + DEFAULT_CLIENTS, () -> 0L);
        measure(bootstrap, Clients.ALL_LOCAL, 2, () -> 0L);
    }

    private void measureFreshet(Path distribution) throws Exception {
        Map<String, String> settings =
                new HashMap<>(Map.of("balance.enabled", "false", "broker.session.timeout.ms", "30000"));
        if (setup == Setup.THREE_COPIES) {
            settings.put("wal.replicated.copies", "3");
        }
        Cluster cluster = Cluster.of(directory.resolve("cluster"), ZoneNetwork.ZONES)
                .distribution(distribution)
                .settings(settings)
                .in(network)
                .nodeSettings(node -> Map.of("broker.rack", rack(node.id())))
                .start();
        String bootstrap = cluster.bootstrap();
        createTopics(bootstrap);
        int copies = setup == Setup.THREE_COPIES ? 2 : 1;
        Callable<Long> reported = () -> reportedBytes(cluster);
        Crossings alone = measure(bootstrap, Clients.LOCAL_PRODUCERS_ALONE, copies, reported);
        measure(bootstrap, Clients.DEFAULT, copies + DEFAULT_CLIENTS, reported);
        AdminFaults.setRouting(cluster, "strict");
        Crossings local = measure(bootstrap, Clients.ALL_LOCAL, 2, reported);
        for (Crossings each : List.of(alone, local)) {
            softly.assertThat(each.reported)
                    .as("the cost report")
                    .isCloseTo(each.kernel, Percentage.withPercentage(15));
        }
        softly.assertThat(Incidents.takeExcept()).isEmpty();
    }

    /** The copies of the WAL in the cost report, and the other record bytes that are known to have crossed. */
    private static long reportedBytes(Cluster cluster) throws IOException {
        try (InputStream body =
                URI.create("http://" + cluster.http(1) + "/api/cost").toURL().openStream()) {
            return new ObjectMapper()
                            .readTree(body)
                            .at("/walStores/0/requests/writtenBytes")
                            .asLong()
                    + ZoneCounters.of(cluster).crossed();
        }
    }

    private static void createTopics(String bootstrap) throws Exception {
        Map<Integer, List<Integer>> replicas = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            await().atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .until(() -> admin.describeCluster().nodes().get().size() == ZoneNetwork.ZONES);
            admin.createTopics(Arrays.stream(Clients.values())
                            .map(clients -> new NewTopic(clients.name(), replicas))
                            .toList())
                    .all()
                    .get();
        }
    }

    /** Bytes between zones for each byte of the produced values. */
    private record Crossings(double kernel, double reported) {}

    private Crossings measure(String bootstrap, Clients clients, double expected, Callable<Long> reportedBytes)
            throws Exception {
        List<Process> processes = new ArrayList<>();
        try {
            for (int zone = 1; zone <= ZoneNetwork.ZONES; zone++) {
                List<String> command = java(
                        network,
                        zone,
                        System.getProperty("java.class.path"),
                        CopiesClient.class.getName(),
                        bootstrap,
                        Integer.toString(zone),
                        clients.name());
                processes.add(new ProcessBuilder(command)
                        .redirectError(
                                directory.resolve(clients + "-" + zone + ".log").toFile())
                        .start());
            }
            exchange(processes, 5); // consumers follow redirects, and the WALs learn their latency
            long reportedBefore = reportedBytes.call();
            long kernelBefore = network.crossedBytes();
            double bytes = exchange(processes, seconds);
            Crossings crossings = new Crossings(
                    (network.crossedBytes() - kernelBefore) / bytes, (reportedBytes.call() - reportedBefore) / bytes);
            System.out.printf(
                    Locale.ROOT,
                    "%s cluster, %s clients: %.0f MB crossed zones %.3f times; %.3f reported, %.3f planned%n",
                    setup,
                    clients,
                    bytes / 1e6,
                    crossings.kernel,
                    crossings.reported,
                    expected);
            // The margin is for headers, the traffic of the quorum, and third copies after delays.
            softly.assertThat(crossings.kernel).as("%s", clients).isBetween(expected - 0.01, 1.1 * expected + 0.1);
            return crossings;
        } finally {
            processes.forEach(process -> process.destroyForcibly().onExit().join());
        }
    }

    /** Returns the bytes of the values. */
    private static double exchange(List<Process> processes, int seconds) throws Exception {
        int records = seconds * CopiesClient.RECORDS_PER_SECOND;
        for (Process process : processes) {
            process.getOutputStream().write((records + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        }
        for (Process process : processes) {
            boolean isDone = CompletableFuture.supplyAsync(
                            () -> process.inputReader(UTF_8).lines().anyMatch("done"::equals))
                    .get(seconds + 120L, TimeUnit.SECONDS);
            assertThat(isDone).as("the client has finished").isTrue();
        }
        return (double) processes.size() * records * CopiesClient.VALUE_BYTES;
    }
}
