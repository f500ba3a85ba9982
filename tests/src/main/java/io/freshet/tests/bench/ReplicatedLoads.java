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
import java.util.concurrent.Callable;

/**
 * The loads of {@link HeadlineBench} on three nodes, with the default settings of the Java client and of librdkafka.
 *
 * @param home the distribution
 */
record ReplicatedLoads(Path home, Column column, HeadlineLoads.Size size, HeadlineTable table)
        implements ClusterBench.Loads {
    /** Three brokers and a client must not saturate two cores. */
    private static final int STEADY_RATE = 1000;

    private static final int SERVICES_RATE = 500;

    /** Longer than the replicated WAL waits with an upload. */
    private static final Duration REST = Duration.ofSeconds(11);

    private static final String SERVICES = "Three nodes, services";
    private static final String STEADY = "Three nodes, 1 MB/s, ";

    /** For each second of a run's nominal duration. The simulated store keeps all of them in memory. */
    private static final long UNTHROTTLED_RECORDS = 48 * 1024;

    @Override
    public void run(List<ServerProcess> brokers, String topic, String servicesTopic) throws Exception {
        ServerProcess first = brokers.get(0);
        PerfTools tools =
                new PerfTools(home, first.bootstrap(), first.directory().resolve("client.log"));
        long steady = (long) STEADY_RATE * size.seconds();
        long unthrottled = UNTHROTTLED_RECORDS * size.seconds();
        // The JIT compilers of three brokers share the cores, so the warm-up is long.
        tools.produce(topic, unthrottled, List.of());
        tools.produceAtRate(topic, steady, 7 * steady, STEADY_RATE, List.of());
        for (int round = 0; round < size.rounds(); round++) {
            begin(brokers, tools);
            Latency java = tools.produceAtRate(topic, 2 * steady, 2 * steady, STEADY_RATE, List.of());
            addLatency(STEADY + "Java", java.p50Ms(), java.p99Ms());
            begin(brokers, tools);
            LibrdkafkaRun librdkafka = LibrdkafkaRun.produce(first.bootstrap(), topic, 2 * steady, STEADY_RATE);
            addLatency(STEADY + "librdkafka", librdkafka.p50Ms(), librdkafka.p99Ms());
        }
        measureServices(brokers, tools, servicesTopic);
        for (int round = 0; round < size.rounds(); round++) {
            measure("Java producer", REST, brokers, tools, () -> tools.produce(topic, unthrottled, List.of()));
            measure(
                    "librdkafka producer",
                    REST,
                    brokers,
                    tools,
                    () -> new Transfer(
                            unthrottled,
                            LibrdkafkaRun.produce(first.bootstrap(), topic, unthrottled, Integer.MAX_VALUE)
                                    .seconds()));
        }
        for (int round = 0; round < size.rounds(); round++) {
            measure(
                    "Java consumer",
                    Duration.ZERO,
                    brokers,
                    tools,
                    () -> tools.consume(topic, 2 * unthrottled * size.rounds()));
        }
        for (int round = 0; round < size.rounds(); round++) {
            double before = begin(brokers, tools);
            Threads.pause(REST);
            table.add(
                    column,
                    "Three nodes, idle: CPU of all brokers (cores)",
                    2,
                    (cpuSeconds(brokers) - before) / REST.toSeconds());
        }
    }

    private void measureServices(List<ServerProcess> brokers, PerfTools tools, String topic) throws Exception {
        long records = 2L * SERVICES_RATE * size.seconds();
        LibrdkafkaRun.services(tools.bootstrap(), topic, 3 * records, SERVICES_RATE);
        for (int round = 0; round < size.rounds(); round++) {
            double before = begin(brokers, tools);
            LibrdkafkaRun run = LibrdkafkaRun.services(tools.bootstrap(), topic, records, SERVICES_RATE);
            addLatency(SERVICES + ", from send to receipt", run.p50Ms(), run.p99Ms());
            table.add(
                    column,
                    SERVICES + ": CPU of all brokers (cores)",
                    2,
                    (cpuSeconds(brokers) - before) / run.seconds());
        }
    }

    private void addLatency(String load, double p50Ms, double p99Ms) {
        table.add(column, load + ": p50 (ms)", 0, p50Ms);
        table.add(column, load + ": p99 (ms)", 0, p99Ms);
    }

    /** @param rest how long the CPU time still counts after the load */
    private void measure(
            String client, Duration rest, List<ServerProcess> brokers, PerfTools tools, Callable<Transfer> load)
            throws Exception {
        double before = begin(brokers, tools);
        Transfer transfer = load.call();
        Threads.pause(rest);
        String name = "Three nodes, " + client;
        table.add(column, name + " (MiB/s)", 1, transfer.mib() / transfer.seconds());
        table.add(column, name + ": CPU of all brokers (s/GiB)", 1, (cpuSeconds(brokers) - before) / transfer.gib());
    }

    /** Flushes what earlier runs left in the page cache, and returns the CPU time so far. */
    private static double begin(List<ServerProcess> brokers, PerfTools tools) throws Exception {
        Commands.run(List.of("sync"), Map.of(), tools.log());
        return cpuSeconds(brokers);
    }

    /** Without the JIT compilers, which stay busy for minutes if three brokers share two cores. */
    private static double cpuSeconds(List<ServerProcess> brokers) throws IOException {
        double seconds = 0;
        for (ServerProcess broker : brokers) {
            seconds += MachineCpu.secondsWithoutCompilers(broker.handle().pid());
        }
        return seconds;
    }
}
