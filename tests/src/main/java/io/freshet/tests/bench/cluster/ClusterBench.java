// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.tests.bench.WriteClock;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the loads and failovers of three nodes, then adds a fourth and moves half of the partitions of a filled topic to it.
 *
 * @param gib the size of that topic; 0 omits the move
 * @param failures how often each kind of failure is caused
 * @param results receives each figure with its name
 */
public record ClusterBench(Optional<Loads> loads, double gib, int failures, ObjDoubleConsumer<String> results) {
    private static final String TOPIC = "filled";
    private static final int PARTITIONS = 100;
    private static final String LOADED_TOPIC = "loaded";
    private static final int LOADED_PARTITIONS = 18;
    private static final String SERVICES_TOPIC = "services";
    private static final int SERVICES_PARTITIONS = 120;
    private static final int RECORD_BYTES = 16_384;

    /** The pattern is repeated, so that a compressing file system holds a large topic in little space. */
    private static final int PATTERN_BYTES = 512;

    private static final int BATCH_BYTES = 1 << 20;
    private static final long GIB = 1L << 30;
    private static final Duration CALM = Duration.ofSeconds(10);

    /** Runs on topics with replication factor 3 and {@code min.insync.replicas=2}. */
    public interface Loads {
        void run(List<ServerProcess> brokers, String topic, String servicesTopic) throws Exception;
    }

    public void measureKafka(Path libraries, Path directory) throws Exception {
        try (Nodes nodes = new Nodes(KafkaProcess.prepareCluster(
                KafkaProcess.Setup.forBenchmark(libraries, "1g"), directory, Nodes.COUNT))) {
            measure(nodes);
        }
    }

    public void measureFreshet(
            Path distribution, Path directory, Map<String, String> settings, Map<String, String> environment)
            throws Exception {
        Cluster cluster = Cluster.of(directory, Nodes.COUNT)
                .distribution(distribution)
                .settings(settings)
                .settings(Map.of("balance.enabled", "false"))
                .nodeSettings(node -> Map.of("broker.rack", "rack-" + node.id() % Nodes.VOTERS))
                .environment(Map.of("KAFKA_HEAP_OPTS", System.getenv().getOrDefault("KAFKA_HEAP_OPTS", "")))
                .environment(environment)
                .prepare();
        try (Nodes nodes = new Nodes(cluster.ids().stream().map(cluster::node).toList())) {
            measure(nodes);
        }
    }

    private void measure(Nodes nodes) throws Exception {
        for (int id = 1; id <= Nodes.VOTERS; id++) {
            nodes.get(id).launch();
        }
        try (ClusterAdmin admin = new ClusterAdmin(nodes.bootstrap())) {
            admin.awaitBrokers(Nodes.VOTERS);
            if (loads.isPresent()) {
                createReplicated(admin, LOADED_TOPIC, LOADED_PARTITIONS);
                createReplicated(admin, SERVICES_TOPIC, SERVICES_PARTITIONS);
                loads.get().run(nodes.processes().subList(0, Nodes.VOTERS), LOADED_TOPIC, SERVICES_TOPIC);
                admin.delete(SERVICES_TOPIC);
                admin.delete(LOADED_TOPIC); // a killed Kafka broker would have to recover it
            }
            if (failures > 0) {
                Failovers.measure(nodes, admin, failures, results);
            }
            if (gib > 0) {
                expand(nodes, admin);
            }
        }
    }

    private static void createReplicated(ClusterAdmin admin, String topic, int partitions) throws Exception {
        admin.create(topic, Nodes.assignment(partitions, Nodes.VOTERS), Map.of("min.insync.replicas", "2"));
        admin.awaitPreferred(topic);
    }

    private void expand(Nodes nodes, ClusterAdmin admin) throws Exception {
        admin.create(TOPIC, Nodes.assignment(PARTITIONS, 1), Map.of());
        fill(nodes);
        try (WriteClock clock = new WriteClock(nodes.bootstrap(), TOPIC, PARTITIONS, Duration.ofMillis(100))) {
            nodes.get(Nodes.COUNT).launch();
            admin.awaitBrokers(Nodes.COUNT);
            Thread.sleep(CALM.toMillis());
            double before = mibIn(nodes.get(Nodes.COUNT).directory());
            List<Integer> moved =
                    IntStream.range(0, PARTITIONS / 2).map(i -> 2 * i).boxed().toList();
            long moving = System.nanoTime();
            admin.moveTo(TOPIC, moved, Nodes.COUNT);
            clock.mark();
            clock.awaitAll();
            results.accept("Move half of " + gib + " GiB to a new broker (s)", secondsSince(moving));
            results.accept(
                    "Data copied to its disk (MiB)",
                    mibIn(nodes.get(Nodes.COUNT).directory()) - before);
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
                producer.send(new ProducerRecord<>(TOPIC, (int) (i / run % PARTITIONS), null, value));
            }
            producer.flush();
        }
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
