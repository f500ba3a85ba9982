// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs the same loads against Freshet, Kafka, and Kafka with an fsync per append, taking turns, and prints each figure's
 * median and its ratio to Kafka. Started by {@code tests/bench/run.sh}.
 */
public final class Bench {
    /** On two busy cores the JIT compiler takes a third of a broker's CPU for this long. */
    private static final Duration TLS_WARM_UP = Duration.ofSeconds(80);

    private static final int TLS_SAMPLES = 5;

    private static final Set<String> ALL = Set.of(
            "produce1",
            "produce16",
            "default1",
            "default16",
            "latency",
            "tail",
            "endtoend",
            "catchup",
            "fsync1",
            "fsync16",
            "transactions",
            "share",
            "tls");
    private static final String PROTOCOLS = "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT";
    private static final Set<String> SERVERS = Set.of("kafka", "freshet");
    private static final Map<String, String> LARGE_BATCHES = Map.of("linger.ms", "5", "batch.size", "131072");
    private static final int TEN_MB_PER_SECOND = 10_240;

    private final Launcher launcher;
    private final int rounds;
    private final Duration duration;
    private final long catchUpBytes;
    private final Map<String, Map<String, List<Double>>> figures = new LinkedHashMap<>();

    private Bench(Launcher launcher, int rounds, Duration duration, long catchUpBytes) {
        this.launcher = launcher;
        this.rounds = rounds;
        this.duration = duration;
        this.catchUpBytes = catchUpBytes;
    }

    /** Arguments: distribution, Kafka's jars, working directory, rounds, seconds, catch-up MiB, and lists of loads, servers and overrides. */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 9) {
            throw new IllegalArgumentException("Run tests/bench/run.sh");
        }
        Path work = Path.of(arguments[2]);
        Files.createDirectories(work);
        Launcher launcher = new Launcher(
                Path.of(arguments[0]),
                Path.of(arguments[1]),
                work,
                TlsAccess.create(work),
                Ports.free(),
                arguments[8].isEmpty() ? List.of() : List.of(arguments[8].split(",", -1)));
        Bench bench = new Bench(
                launcher,
                Integer.parseInt(arguments[3]),
                Duration.ofSeconds(Long.parseLong(arguments[4])),
                Long.parseLong(arguments[5]) << 20);
        Set<String> loads = arguments[6].equals("all") ? ALL : Set.copyOf(Arrays.asList(arguments[6].split(",")));
        Set<String> servers = arguments[7].equals("all") ? SERVERS : Set.copyOf(Arrays.asList(arguments[7].split(",")));
        bench.run(loads, servers);
        bench.report();
    }

    private void run(Set<String> loads, Set<String> servers) throws Exception {
        for (int round = 0; round < rounds; round++) {
            for (String kind : round % 2 == 0 ? List.of("kafka", "freshet") : List.of("freshet", "kafka")) {
                if (!servers.contains(kind)) {
                    continue;
                }
                try (ServerProcess server = launcher.start(kind)) {
                    Workloads on = new Workloads(server);
                    warmUp(on, round);
                    measure(on, kind, round, loads);
                    if (loads.contains("tls")) {
                        measureTls(on, new Workloads(server, launcher.overTls()), kind, round);
                    }
                }
                launcher.clean(kind);
            }
        }
    }

    private void warmUp(Workloads on, int round) throws Exception {
        String topic = "warm-up-" + round;
        on.createTopic(topic, 4, Map.of());
        on.produceAtFullSpeed(topic, duration, Map.of());
        on.produceAtFullSpeed(topic, duration, LARGE_BATCHES);
        on.catchUp(topic, 4, 64 << 20);
        on.deleteTopic(topic);
    }

    private void measure(Workloads on, String kind, int round, Set<String> loads) throws Exception {
        for (int partitions : new int[] {1, 16}) {
            if (loads.contains("produce" + partitions)) {
                String topic = "produce-" + partitions + "-" + round;
                on.createTopic(topic, partitions, Map.of());
                note(
                        "produce, 128 KiB batches, " + partitions + " p",
                        kind,
                        on.produceAtFullSpeed(topic, duration, LARGE_BATCHES));
                on.deleteTopic(topic);
            }
            if (loads.contains("default" + partitions)) {
                String topic = "default-" + partitions + "-" + round;
                on.createTopic(topic, partitions, Map.of());
                note(
                        "produce, 16 KiB batches, " + partitions + " p",
                        kind,
                        on.produceAtFullSpeed(topic, duration, Map.of()));
                on.deleteTopic(topic);
            }
            if (loads.contains("fsync" + partitions)) {
                // Freshet always syncs acknowledged data; Kafka must be configured to do so.
                String topic = "fsync-" + partitions + "-" + round;
                on.createTopic(topic, partitions, kind.equals("kafka") ? Map.of("flush.messages", "1") : Map.of());
                note(
                        "produce, fsynced, 128 KiB, " + partitions + " p",
                        kind,
                        on.produceAtFullSpeed(topic, duration, LARGE_BATCHES));
                on.deleteTopic(topic);
            }
        }
        if (loads.contains("latency")) {
            on.createTopic("latency-" + round, 16, Map.of());
            note("produce at 10 MB/s, 16 p", kind, on.produceAtRate("latency-" + round, TEN_MB_PER_SECOND, duration));
        }
        if (loads.contains("tail")) {
            on.createTopic("tail-" + round, 16, Map.of());
            note("end to end at 10 MB/s, 16 p", kind, on.tailAtRate("tail-" + round, 16, TEN_MB_PER_SECOND, duration));
        }
        if (loads.contains("endtoend")) {
            on.createTopic("endtoend-" + round, 1, Map.of());
            note("end to end, one at a time", kind, on.endToEnd("endtoend-" + round, 0, 3000));
        }
        if (loads.contains("transactions")) {
            for (int records : new int[] {1, 10, 100}) {
                String topic = "transactions-" + records + "-" + round;
                on.createTopic(topic, 1, Map.of());
                note("transactions of " + records, kind, on.transactions(topic, records, duration));
            }
        }
        if (loads.contains("share")) {
            String topic = "share-" + round;
            on.createTopic(topic, 4, Map.of());
            on.fill(topic, catchUpBytes / 4);
            on.share(topic, "warm-up", catchUpBytes / 4);
            note(
                    "share group reads " + (catchUpBytes >> 22) + " MiB, 4 p",
                    kind,
                    on.share(topic, "measured", catchUpBytes / 4));
            on.deleteTopic(topic);
        }
        if (loads.contains("catchup")) {
            on.createTopic("catchup-" + round, 4, Map.of());
            note("fill of " + (catchUpBytes >> 20) + " MiB, 4 p", kind, on.fill("catchup-" + round, catchUpBytes));
            note("catch-up of " + (catchUpBytes >> 20) + " MiB", kind, on.catchUp("catchup-" + round, 4, catchUpBytes));
        }
    }

    private void measureTls(Workloads plain, Workloads tls, String kind, int round) throws Exception {
        String topic = "tls-" + round;
        tls.createTopic(topic + "-read", 4, Map.of());
        tls.fill(topic + "-read", catchUpBytes);
        compareTls(
                "catch-up of " + (catchUpBytes >> 20) + " MiB",
                kind,
                plain,
                tls,
                on -> on.catchUp(topic + "-read", 4, catchUpBytes));
        tls.deleteTopic(topic + "-read");
        tls.createTopic(topic, 16, Map.of());
        for (Duration passed = Duration.ZERO; passed.compareTo(TLS_WARM_UP) < 0; passed = passed.plus(duration)) {
            tls.produceAtFullSpeed(topic, duration, LARGE_BATCHES);
        }
        compareTls(
                "produce, 128 KiB batches, 16 p",
                kind,
                plain,
                tls,
                on -> on.produceAtFullSpeed(topic, duration, LARGE_BATCHES));
        tls.deleteTopic(topic);
    }

    private interface Load {
        Map<String, Double> run(Workloads on) throws Exception;
    }

    private void compareTls(String name, String kind, Workloads plain, Workloads tls, Load load) throws Exception {
        // Until the JIT compiler has got to them, the JDK's ciphers cost several times as much.
        load.run(tls);
        for (int i = 0; i < TLS_SAMPLES; i++) {
            note("TLS: " + name, kind, load.run(tls));
        }
        note("no TLS: " + name, kind, load.run(plain));
    }

    private void note(String load, String kind, Map<String, Double> results) {
        new TreeMap<>(results).forEach((figure, value) -> {
            System.out.printf(
                    Locale.ROOT,
                    "%s %-34s %-18s %-8s %10.2f  load %s%n",
                    Instant.now(),
                    load,
                    figure,
                    kind,
                    value,
                    hostLoad());
            figures.computeIfAbsent(load + " | " + figure, key -> new LinkedHashMap<>())
                    .computeIfAbsent(kind, key -> new ArrayList<>())
                    .add(value);
        });
    }

    /** The machine's one-minute load average. Results measured under unrelated load are unreliable. */
    private static String hostLoad() {
        return String.format(
                Locale.ROOT,
                "%.1f",
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    private void report() {
        System.out.println();
        System.out.printf("%-34s %-18s %10s %10s %8s%n", "load", "figure (median)", "kafka", "freshet", "ratio");
        figures.forEach((name, byKind) -> {
            double kafka = median(byKind.getOrDefault("kafka", List.of()));
            double freshet = median(byKind.getOrDefault("freshet", List.of()));
            String[] parts = name.split(" \\| ", 2);
            System.out.printf(
                    Locale.ROOT,
                    "%-34s %-18s %10.2f %10.2f %8.2f%n",
                    parts[0],
                    parts[1],
                    kafka,
                    freshet,
                    freshet / kafka);
        });
    }

    private static double median(List<Double> values) {
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
    }

    /** Starts either server with its own data directory. */
    private record Launcher(
            Path freshetHome, Path kafkaLib, Path work, TlsAccess tls, int tlsPort, List<String> overrides) {
        /** How clients reach the listener with TLS of the server that runs. */
        Map<String, String> overTls() {
            Map<String, String> access = new LinkedHashMap<>(tls.client());
            access.put("bootstrap.servers", "127.0.0.1:" + tlsPort);
            return access;
        }

        ServerProcess start(String kind) throws IOException, InterruptedException {
            return kind.equals("kafka") ? startKafka() : startFreshet();
        }

        private ServerProcess startFreshet() throws IOException, InterruptedException {
            int port = Ports.free();
            List<String> command = new ArrayList<>();
            Map<String, String> settings = new LinkedHashMap<>(tls.server());
            settings.put(
                    "listeners",
                    "PLAINTEXT://127.0.0.1:" + port + ",SSL://127.0.0.1:" + tlsPort + ",CONTROLLER://127.0.0.1:0");
            settings.put("listener.security.protocol.map", PROTOCOLS);
            settings.put("undo.retention.ms", "0"); // each round deletes its topics to free the disk
            settings.forEach((key, value) -> command.addAll(List.of("--override", key + "=" + value)));
            overrides.forEach(each -> command.addAll(List.of("--override", each)));
            return FreshetProcess.forBenchmark(freshetHome, work.resolve("freshet"), port, 0, Map.of(), command);
        }

        private ServerProcess startKafka() throws IOException, InterruptedException {

            Map<String, String> settings = new LinkedHashMap<>(tls.server());
            settings.put("listeners", "SSL://127.0.0.1:" + tlsPort);
            settings.put("listener.security.protocol.map", PROTOCOLS);
            return KafkaProcess.start(KafkaProcess.Setup.forBenchmark(kafkaLib, "2g"), work.resolve("kafka"), settings);
        }

        void clean(String kind) throws IOException {
            Commands.delete(work.resolve(kind));
        }
    }
}
