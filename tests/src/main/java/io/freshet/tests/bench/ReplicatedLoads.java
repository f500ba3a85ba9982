// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.common.runtime.Threads;
import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.PerfTools.Latency;
import io.freshet.tests.bench.PerfTools.Transfer;
import io.freshet.tests.bench.cluster.ClusterBench;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The loads of {@link HeadlineBench} on three nodes, with the default settings of the Java client and of librdkafka. The clusters take turns
 * in each round, because the machine's speed changes over minutes. CPU is that of all brokers.
 *
 * @param home the distribution
 */
record ReplicatedLoads(Path home, Map<Column, ClusterBench> clusters, HeadlineLoads.Size size, HeadlineTable table) {
    /** Three brokers and a client must not saturate two cores. */
    private static final int STEADY_RATE = 1000;

    private static final int SERVICES_RATE = 500;

    /** Longer than the replicated WAL waits with an upload. */
    private static final Duration REST = Duration.ofSeconds(11);

    /** For each second of a run's nominal duration. The simulated store keeps all of them in memory. */
    private static final long UNTHROTTLED_RECORDS = 48 * 1024;

    private static final Duration SETTLE_STEP = Duration.ofMillis(500);
    private static final int MAX_SETTLE_STEPS = 20;
    private static final double IDLE_CORES = 0.4;
    private static final String TOPIC = ClusterBench.LOADED_TOPIC;

    private interface Turn {
        void run(Column column, ClusterBench cluster, PerfTools tools) throws Exception;
    }

    private interface Load {
        Transfer run(ClusterBench cluster, PerfTools tools) throws Exception;
    }

    void measureAll() throws Exception {
        long records = UNTHROTTLED_RECORDS * size.seconds();
        take(1, (column, cluster, tools) -> tools.produce(TOPIC, records, List.of()));
        measureServices();
        measureSteady();
        measure("Java producer", REST, (cluster, tools) -> tools.produce(TOPIC, records, List.of()));
        measure(
                "librdkafka producer",
                REST,
                (cluster, tools) -> new Transfer(
                        records,
                        LibrdkafkaRun.produce(tools.bootstrap(), TOPIC, records, Integer.MAX_VALUE)
                                .seconds()));
        measure(
                "Replay by a Java consumer",
                Duration.ZERO,
                (cluster, tools) -> tools.consume(TOPIC, 2 * records * size.rounds()));
        measure(
                "librdkafka producer with TLS and LZ4",
                REST,
                (cluster, tools) -> new Transfer(
                        records,
                        LibrdkafkaRun.produceCompressedOverTls(cluster.tlsBootstrap(), TOPIC, records)
                                .seconds()));
        take(1, (column, cluster, tools) -> {
            double before = cpuSeconds(cluster);
            Threads.pause(REST);
            table.add(column, "Idle: CPU (cores)", 3, (cpuSeconds(cluster) - before) / REST.toSeconds());
        });
    }

    /** The JIT compilers of three brokers share the cores, so the warm-up is long. */
    void measureServices() throws Exception {
        long records = 2L * SERVICES_RATE * size.seconds();
        String topic = ClusterBench.SERVICES_TOPIC;
        take(
                1,
                (column, cluster, tools) ->
                        LibrdkafkaRun.services(tools.bootstrap(), topic, 3 * records, SERVICES_RATE));
        take(size.rounds(), (column, cluster, tools) -> {
            double before = cpuSeconds(cluster);
            LibrdkafkaRun run = LibrdkafkaRun.services(tools.bootstrap(), topic, records, SERVICES_RATE);
            addLatency(column, "Services, from send to receipt", run.p50Ms(), run.p99Ms());
            table.add(column, "Services: CPU (cores)", 2, (cpuSeconds(cluster) - before) / run.seconds());
        });
    }

    private void measureSteady() throws Exception {
        long records = (long) STEADY_RATE * size.seconds();
        take(size.rounds(), (column, cluster, tools) -> {
            Latency java = tools.produceAtRate(TOPIC, records, records, STEADY_RATE, List.of());
            addLatency(column, "Java producer at 1 MB/s", java.p50Ms(), java.p99Ms());
            LibrdkafkaRun librdkafka = LibrdkafkaRun.produce(tools.bootstrap(), TOPIC, records, STEADY_RATE);
            addLatency(column, "librdkafka producer at 1 MB/s", librdkafka.p50Ms(), librdkafka.p99Ms());
        });
    }

    private void addLatency(Column column, String load, double p50Ms, double p99Ms) {
        table.add(column, load + ": p50 (ms)", 1, p50Ms);
        table.add(column, load + ": p99 (ms)", 1, p99Ms);
    }

    /** @param rest how long the CPU time still counts after the load */
    private void measure(String name, Duration rest, Load load) throws Exception {
        take(size.rounds(), (column, cluster, tools) -> {
            double before = cpuSeconds(cluster);
            Transfer transfer = load.run(cluster, tools);
            Threads.pause(rest);
            table.add(column, name + " (MiB/s)", 1, transfer.mib() / transfer.seconds());
            table.add(column, name + ": CPU (s/GiB)", 1, (cpuSeconds(cluster) - before) / transfer.gib());
        });
    }

    private void take(int rounds, Turn turn) throws Exception {
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<Column, ClusterBench> cluster : clusters.entrySet()) {
                ServerProcess first = cluster.getValue().brokers().get(0);
                PerfTools tools =
                        new PerfTools(home, first.bootstrap(), first.directory().resolve("client.log"));
                settle(tools.log());
                turn.run(cluster.getKey(), cluster.getValue(), tools);
            }
        }
    }

    /** Flushes what earlier turns left in the page cache, and waits for their background work. */
    private static void settle(Path log) throws IOException, InterruptedException {
        Commands.run(List.of("sync"), Map.of(), log);
        for (int step = 0; step < MAX_SETTLE_STEPS; step++) {
            double before = MachineCpu.allSeconds();
            Threads.pause(SETTLE_STEP);
            if (MachineCpu.allSeconds() - before < IDLE_CORES * SETTLE_STEP.toMillis() / 1000) {
                return;
            }
        }
    }

    /** Without the JIT compilers, which stay busy for minutes if three brokers share two cores. */
    private static double cpuSeconds(ClusterBench cluster) throws IOException {
        double seconds = 0;
        for (ServerProcess broker : cluster.brokers()) {
            seconds += MachineCpu.secondsWithoutCompilers(broker.handle().pid());
        }
        return seconds;
    }
}
