// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.PerfTools.Latency;
import io.freshet.tests.bench.PerfTools.Transfer;
import io.freshet.tests.bench.ThroughputLoads.Client;
import io.freshet.tests.bench.cluster.ClusterBench;
import io.freshet.tests.kit.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The loads of {@link HeadlineBench} on three nodes that hold three copies of each record.
 *
 * @param home the distribution
 */
record ReplicatedLoads(Path home, Column column, HeadlineLoads.Size size, HeadlineTable table)
        implements ClusterBench.Loads {
    private static final int STEADY_RATE = 5000;
    private static final String STEADY = "Three replicas, 5 MB/s";

    /** For each second of a run's nominal duration. The simulated store keeps all of them in memory. */
    private static final long UNTHROTTLED_RECORDS = 48 * 1024;

    @Override
    public void run(List<ServerProcess> brokers, String topic) throws Exception {
        ServerProcess first = brokers.get(0);
        PerfTools tools =
                new PerfTools(home, first.bootstrap(), first.directory().resolve("client.log"));
        long steady = (long) STEADY_RATE * size.seconds();
        long unthrottled = UNTHROTTLED_RECORDS * size.seconds();
        // The JIT compilers of three brokers share the cores, so the warm-up is long.
        tools.produce(topic, unthrottled, List.of());
        tools.produceAtRate(topic, steady, 7 * steady, STEADY_RATE, List.of());
        for (int round = 0; round < size.rounds(); round++) {
            double before = begin(brokers, tools);
            Latency latency = tools.produceAtRate(topic, 2 * steady, 2 * steady, STEADY_RATE, List.of());
            table.add(column, STEADY + ": p50 (ms)", 0, latency.p50Ms());
            table.add(column, STEADY + ": p99 (ms)", 0, latency.p99Ms());
            table.add(
                    column,
                    STEADY + ": CPU of all brokers (cores)",
                    2,
                    (cpuSeconds(brokers) - before) / (4 * size.seconds()));
        }
        for (int round = 0; round < size.rounds(); round++) {
            for (Client client : Client.values()) {
                String name = "Three replicas, " + (client == Client.DEFAULT ? "default client" : "128 KiB batches");
                double before = begin(brokers, tools);
                Transfer transfer = tools.produce(topic, unthrottled, client.settings);
                table.add(column, name + " (MiB/s)", 1, transfer.mib() / transfer.seconds());
                table.add(
                        column,
                        name + ": CPU of all brokers (s/GiB)",
                        1,
                        (cpuSeconds(brokers) - before) / transfer.gib());
            }
        }
    }

    /** Flushes what earlier runs left in the page cache, and returns the CPU time so far. */
    private static double begin(List<ServerProcess> brokers, PerfTools tools) throws Exception {
        Commands.run(List.of("sync"), Map.of(), tools.log());
        return cpuSeconds(brokers);
    }

    private static double cpuSeconds(List<ServerProcess> brokers) {
        return brokers.stream().mapToDouble(ServerProcess::cpuSeconds).sum();
    }
}
