// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.tests.bench.Commands;
import io.freshet.tests.bench.WriteClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kills one of three brokers, then adds a fourth and moves half or all of the partitions of a filled topic to it. Runs Freshet and
 * Apache Kafka with the same clients and prints their figures and ratios.
 *
 * <p>Arguments: the unpacked distribution, the directory with Kafka's jars, a working directory, the GiB and partitions of the filled
 * topic, the number of kills, the servers ({@code all} or a list of {@code kafka}, {@code freshet}), Kafka's session timeout in ms (0 for
 * its default), and the partitions to move ({@code half} or {@code all}).
 */
public final class ClusterBench {
    public static final String LAST_PARTITION_MS = "kill -9 until the last partition accepts writes, ms";
    public static final String HALF_MOVED_SECONDS = "time to move half of the partitions, s";

    private static final String TOPIC = "filled";
    private static final String KILLED = "killed";
    private static final int KILLED_PARTITIONS = 99;
    private static final int RECORD_BYTES = 16_384;
    private static final int PATTERN_BYTES =
            512; // repeated: a file system that compresses holds a large topic in little room
    private static final int BATCH_BYTES = 1 << 20;
    private static final long GIB = 1L << 30;
    private static final Duration CALM = Duration.ofSeconds(10);
    private static final Duration WRITES_BEFORE_KILL = Duration.ofSeconds(3);

    private final double gib;
    private final int partitions;
    private final int rounds;
    private final boolean movesAll;
    private final Map<String, Map<String, Double>> figures = new LinkedHashMap<>();

    /** {@code gib} and {@code partitions} describe the topic that is moved; {@code rounds} is the number of broker failures. */
    public ClusterBench(double gib, int partitions, int rounds, boolean movesAll) {
        this.gib = gib;
        this.partitions = partitions;
        this.rounds = rounds;
        this.movesAll = movesAll;
    }

    public static void main(String[] arguments) throws Exception {
        Path work = Path.of(arguments[2]).toAbsolutePath();
        ClusterBench bench = new ClusterBench(
                Double.parseDouble(arguments[3]),
                Integer.parseInt(arguments[4]),
                Integer.parseInt(arguments[5]),
                arguments[8].equals("all"));
        String servers = arguments[6];
        int sessionMs = Integer.parseInt(arguments[7]);
        for (String kind : List.of("freshet", "kafka")) {
            if (servers.equals("all") || List.of(servers.split(",", -1)).contains(kind)) {
                Path directory = Files.createDirectories(work.resolve(kind));
                try (Nodes nodes = kind.equals("kafka")
                        ? new KafkaNodes(Path.of(arguments[1]), directory, "-Xms256m -Xmx1g", sessionMs)
                        : new FreshetNodes(
                                Path.of(arguments[0]).toAbsolutePath(),
                                directory,
                                Map.of(),
                                Map.of("KAFKA_HEAP_OPTS", "-Xms256m -Xmx512m -XX:MaxDirectMemorySize=512m"))) {
                    bench.measure(nodes);
                }
                Commands.delete(directory);
            }
        }
        bench.report();
    }

    /** Measures Apache Kafka with its default heap and settings, and returns the figures by name. */
    public Map<String, Double> measureKafka(Path libraries, Path directory) throws Exception {
        try (Nodes nodes = new KafkaNodes(libraries, directory, "-Xms1g -Xmx1g", 0)) {
            return measure(nodes);
        }
    }

    /** Measures Freshet with the given settings and environment variables, and returns the figures by name. */
    public Map<String, Double> measureFreshet(
            Path distribution, Path directory, Map<String, String> settings, Map<String, String> environment)
            throws Exception {
        try (Nodes nodes = new FreshetNodes(distribution, directory, settings, environment)) {
            return measure(nodes);
        }
    }

    /** Only kills brokers, each after a few seconds of writes. Returns {@link #LAST_PARTITION_MS} of each round. */
    public static List<Long> failoverMs(
            Path distribution,
            Path directory,
            Map<String, String> settings,
            Map<String, String> environment,
            int rounds)
            throws Exception {
        try (Nodes nodes = new FreshetNodes(distribution, directory, settings, environment);
                ClusterAdmin admin = start(nodes)) {
            return new ClusterBench(0, 0, rounds, false).kill(nodes, admin, WRITES_BEFORE_KILL);
        }
    }

    private static ClusterAdmin start(Nodes nodes) throws IOException {
        for (int id = 1; id <= Nodes.VOTERS; id++) {
            nodes.start(id);
        }
        return new ClusterAdmin(nodes.bootstrap());
    }

    private Map<String, Double> measure(Nodes nodes) throws Exception {
        try (ClusterAdmin admin = start(nodes)) {
            if (rounds > 0) {
                kill(nodes, admin, Duration.ZERO);
                admin.awaitBrokers(Nodes.VOTERS);
                admin.awaitPreferred(KILLED);
            }
            admin.awaitBrokers(Nodes.VOTERS);
            expand(nodes, admin);
        }
        Map<String, Double> results = new LinkedHashMap<>();
        figures.forEach((figure, byKind) -> results.put(figure, byKind.getOrDefault(nodes.kind(), Double.NaN)));
        return results;
    }

    /** Restarts the last victim without waiting for it. */
    private List<Long> kill(Nodes nodes, ClusterAdmin admin, Duration writes) throws Exception {
        admin.awaitBrokers(Nodes.VOTERS);
        admin.create(KILLED, replicasOnAll(), Map.of("min.insync.replicas", "2"));
        List<Long> worst = new ArrayList<>();
        List<Long> median = new ArrayList<>();
        try (WriteClock clock = new WriteClock(nodes.bootstrap(), KILLED, KILLED_PARTITIONS, Duration.ofMillis(50))) {
            for (int round = 0; round < rounds; round++) {
                admin.awaitBrokers(Nodes.VOTERS);
                admin.awaitPreferred(KILLED);
                clock.mark();
                clock.awaitAll();
                Thread.sleep(writes.toMillis());
                int victim = admin.otherThanController();
                clock.mark();
                nodes.kill(victim);
                clock.awaitAll();
                List<Long> times = IntStream.range(0, KILLED_PARTITIONS)
                        .filter(partition -> leaderOf(partition) == victim)
                        .mapToObj(clock::firstMs)
                        .sorted()
                        .toList();
                worst.add(times.get(times.size() - 1));
                median.add(times.get(times.size() / 2));
                System.out.printf(
                        "%s: kill -9 of broker %d, which led %d partitions: no writes for %d ms (median), %d ms (longest)%n",
                        nodes.kind(), victim, times.size(), median.get(round), worst.get(round));
                nodes.start(victim);
            }
        }
        note(nodes, "kill -9 until the median partition accepts writes, ms", middle(median));
        note(nodes, LAST_PARTITION_MS, middle(worst));
        return worst;
    }

    private static int leaderOf(int partition) {
        return partition % Nodes.VOTERS + 1;
    }

    private static List<List<Integer>> replicasOnAll() {
        return IntStream.range(0, KILLED_PARTITIONS)
                .mapToObj(partition -> IntStream.range(0, Nodes.VOTERS)
                        .mapToObj(i -> leaderOf(partition + i))
                        .toList())
                .toList();
    }

    private void expand(Nodes nodes, ClusterAdmin admin) throws Exception {
        admin.create(
                TOPIC,
                IntStream.range(0, partitions)
                        .mapToObj(partition -> List.of(leaderOf(partition)))
                        .toList(),
                Map.of());
        fill(nodes);
        try (WriteClock clock =
                new WriteClock(nodes.bootstrap(), TOPIC, partitions, Duration.ofMillis(Math.max(100, partitions)))) {
            clock.awaitAll();
            clock.mark();
            Thread.sleep(CALM.toMillis());
            note(nodes, "produce p99 before the move, ms", clock.latencyMs(99));
            long begin = System.nanoTime();
            nodes.start(Nodes.COUNT);
            admin.awaitBrokers(Nodes.COUNT);
            note(nodes, "time for a new broker to join, s", secondsSince(begin));
            double before = mibIn(nodes.directory(Nodes.COUNT));
            List<Integer> moved = IntStream.range(0, partitions)
                    .filter(i -> movesAll || i % 2 == 0)
                    .boxed()
                    .toList();
            clock.mark();
            long moving = System.nanoTime();
            admin.moveTo(TOPIC, moved, Nodes.COUNT);
            note(nodes, movesAll ? "time to move all partitions, s" : HALF_MOVED_SECONDS, secondsSince(moving));
            clock.awaitAll();
            note(nodes, "produce p99 during the move, ms", clock.latencyMs(99));
            note(nodes, "maximum produce latency during the move, ms", clock.latencyMs(100));
            note(nodes, "data copied to the new broker's disk, MiB", mibIn(nodes.directory(Nodes.COUNT)) - before);
        }
    }

    private void fill(Nodes nodes) {
        long records = (long) (gib * GIB / RECORD_BYTES);
        byte[] pattern = new byte[PATTERN_BYTES];
        new Random(1).nextBytes(pattern);
        byte[] value = new byte[RECORD_BYTES];
        for (int at = 0; at < RECORD_BYTES; at += PATTERN_BYTES) {
            System.arraycopy(pattern, 0, value, at, PATTERN_BYTES);
        }
        long begin = System.nanoTime();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        nodes.bootstrap(),
                        "acks",
                        "all",
                        "batch.size",
                        Integer.toString(BATCH_BYTES),
                        "linger.ms",
                        "50",
                        "max.request.size",
                        Integer.toString(4 * BATCH_BYTES),
                        "buffer.memory",
                        "134217728"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            int run = BATCH_BYTES / RECORD_BYTES
                    - 1; // what fits a batch goes to one partition: small batches would make a large topic slow to fill
            for (long i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(TOPIC, (int) (i / run % partitions), null, value));
            }
            producer.flush();
        }
        System.out.printf(Locale.ROOT, "%s: %.1f GiB written in %.0f s%n", nodes.kind(), gib, secondsSince(begin));
    }

    private void note(Nodes nodes, String figure, double value) {
        System.out.printf(Locale.ROOT, "%s: %s: %.2f%n", nodes.kind(), figure, value);
        figures.computeIfAbsent(figure, name -> new TreeMap<>()).put(nodes.kind(), value);
    }

    private void report() {
        System.out.printf("%n| figure | Kafka | Freshet | Freshet ÷ Kafka |%n|---|---|---|---|%n");
        figures.forEach((figure, byKind) -> {
            Double kafka = byKind.get("kafka");
            Double freshet = byKind.get("freshet");
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %s | %s | %s |%n",
                    figure,
                    kafka == null ? "–" : String.format(Locale.ROOT, "%.2f", kafka),
                    freshet == null ? "–" : String.format(Locale.ROOT, "%.2f", freshet),
                    kafka == null || freshet == null ? "–" : String.format(Locale.ROOT, "%.4f", freshet / kafka));
        });
    }

    private static double middle(List<Long> values) {
        List<Long> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        return sorted.get(sorted.size() / 2);
    }

    private static double secondsSince(long beginNanos) {
        return (System.nanoTime() - beginNanos) / (double) TimeUnit.SECONDS.toNanos(1);
    }

    /** The disk usage of a directory, which accounts for Kafka's sparse index files. */
    private static double mibIn(Path directory) throws IOException {
        Process du = new ProcessBuilder("du", "-sk", directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String response = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Long.parseLong(response.split("\\s", 2)[0]) / 1024.0;
    }
}
