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
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Three running nodes and a fourth that can be added, and the measurements that change them. Used by one thread. */
public final class ClusterBench implements AutoCloseable {
    /** Both have replication factor 3 and {@code min.insync.replicas=2}. */
    public static final String LOADED_TOPIC = "loaded";

    public static final String SERVICES_TOPIC = "services";

    private static final String TOPIC = "filled";
    private static final int PARTITIONS = 100;
    private static final int LOADED_PARTITIONS = 18;
    private static final int SERVICES_PARTITIONS = 120;
    private static final int RECORD_BYTES = 16_384;

    /** The pattern is repeated, so that a compressing file system holds a large topic in little space. */
    private static final int PATTERN_BYTES = 512;

    private static final int BATCH_BYTES = 1 << 20;
    private static final long GIB = 1L << 30;
    private static final Duration CALM = Duration.ofSeconds(10);

    private final Nodes nodes;
    private final TlsListeners tls;
    private final ClusterAdmin admin;

    private ClusterBench(List<ServerProcess> processes, TlsListeners tls) throws Exception {
        this.nodes = new Nodes(processes);
        this.tls = tls;
        brokers().forEach(ServerProcess::launch);
        this.admin = new ClusterAdmin(nodes.bootstrap());
        admin.awaitBrokers(Nodes.VOTERS);
        createReplicated(LOADED_TOPIC, LOADED_PARTITIONS);
        createReplicated(SERVICES_TOPIC, SERVICES_PARTITIONS);
    }

    public static ClusterBench startKafka(Path libraries, Path directory) throws Exception {
        TlsListeners tls = TlsListeners.create(directory);
        return new ClusterBench(
                KafkaProcess.prepareCluster(
                        KafkaProcess.Setup.forBenchmark(libraries, "1g"),
                        directory,
                        Nodes.COUNT,
                        id -> tls.settings(id, "")),
                tls);
    }

    public static ClusterBench startFreshet(
            Path distribution, Path directory, Map<String, String> settings, Map<String, String> environment)
            throws Exception {
        TlsListeners tls = TlsListeners.create(directory);
        Cluster cluster = Cluster.of(directory.resolve("nodes"), Nodes.COUNT)
                .distribution(distribution)
                .settings(settings)
                .settings(Map.of("balance.enabled", "false"))
                .nodeSettings(node -> {
                    Map<String, String> own =
                            tls.settings(node.id(), node.settings().get("listeners") + ",");
                    own.put("broker.rack", "rack-" + node.id() % Nodes.VOTERS);
                    return own;
                })
                .environment(Map.of("KAFKA_HEAP_OPTS", System.getenv().getOrDefault("KAFKA_HEAP_OPTS", "")))
                .environment(environment)
                .prepare();
        return new ClusterBench(cluster.ids().stream().map(cluster::node).toList(), tls);
    }

    public List<ServerProcess> brokers() {
        return nodes.processes().subList(0, Nodes.VOTERS);
    }

    public String tlsBootstrap() {
        return tls.address(1);
    }

    /**
     * Deletes the topics of the loads and measures failovers. Then adds the fourth node, and moves half of a filled topic to it.
     *
     * @param failures how often each kind of failure is caused
     * @param gib the size of that topic; 0 omits the move
     * @param results receives each figure with its name
     */
    public void measureChanges(int failures, double gib, ObjDoubleConsumer<String> results) throws Exception {
        admin.delete(SERVICES_TOPIC);
        admin.delete(LOADED_TOPIC); // a killed Kafka broker would have to recover it
        if (failures > 0) {
            Failovers.measure(nodes, admin, failures, results);
        }
        if (gib > 0) {
            expand(gib, results);
        }
    }

    @Override
    public void close() {
        admin.close();
        nodes.close();
    }

    private void createReplicated(String topic, int partitions) throws Exception {
        admin.create(topic, Nodes.assignment(partitions, Nodes.VOTERS), Map.of("min.insync.replicas", "2"));
        admin.awaitPreferred(topic);
    }

    private void expand(double gib, ObjDoubleConsumer<String> results) throws Exception {
        admin.create(TOPIC, Nodes.assignment(PARTITIONS, 1), Map.of());
        fill(gib);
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

    private void fill(double gib) {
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
