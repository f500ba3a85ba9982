// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.ThroughputLoads.Client;
import java.util.Set;

/** The order of the single-broker loads of {@link HeadlineBench}. */
final class HeadlineLoads {
    /** In the order in which they run: first those for a fresh server, then those that write the data for the last two. */
    enum Load {
        LATENCY,
        FRESH,
        DEFAULT16,
        LARGE,
        DEFAULT1,
        REPLAY,
        DELETION
    }

    /**
     * How much to measure.
     *
     * @param rounds measured runs of each load on each server
     * @param seconds nominal duration of one producer run
     * @param catchUpMib data that the consumer reads
     */
    record Size(int rounds, int seconds, int catchUpMib) {}

    private HeadlineLoads() {}

    static void run(Set<Load> loads, Size size, Turns turns, HeadlineTable table) throws Exception {
        ThroughputLoads throughput = new ThroughputLoads(turns, table, size);
        LatencyLoads latency = new LatencyLoads(turns, table, size);
        throughput.warmUp();
        for (Load load : loads.stream().sorted().toList()) {
            switch (load) {
                case LATENCY -> latency.lowRate();
                case FRESH -> latency.fresh();
                case DEFAULT16 ->
                    throughput.produceToManyPartitions("Produce, default client, 16 partitions", Client.DEFAULT);
                case LARGE -> throughput.produceToManyPartitions("Produce, 128 KiB batches", Client.LARGE_BATCHES);
                case DEFAULT1 -> throughput.produceToOnePartition("Produce, default client, 1 partition");
                case REPLAY -> throughput.replay();
                case DELETION -> latency.afterDeletion();
            }
            turns.finish();
        }
    }
}
