// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.tests.bench.WriteClock;
import io.freshet.tests.kit.ServerProcess;
import java.time.Duration;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;

/** Fails one of three nodes at a time, and measures the time until all partitions accept writes again. */
final class Failovers {
    private static final String TOPIC = "failover";
    private static final int PARTITIONS = 99;
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(50);
    private static final Duration WRITES_BEFORE_FAILURE = Duration.ofSeconds(10);

    private enum Failure {
        KILLED_BROKER("Failover: killed broker (s)", "KILL", false),
        KILLED_CONTROLLER("Failover: killed active controller (s)", "KILL", true),
        /** Like a lost machine, a frozen process neither responds nor closes its connections. */
        LOST_MACHINE("Failover: lost machine of the active controller (s)", "STOP", true);

        private final String figure;
        private final String signal;
        private final boolean isController;

        Failure(String figure, String signal, boolean isController) {
            this.figure = figure;
            this.signal = signal;
            this.isController = isController;
        }
    }

    private Failovers() {}

    /** Causes each failure {@code rounds} times, and leaves the cluster whole. */
    static void measure(Nodes nodes, ClusterAdmin admin, int rounds, ObjDoubleConsumer<String> results)
            throws Exception {
        admin.create(TOPIC, Nodes.assignment(PARTITIONS, Nodes.VOTERS), Map.of("min.insync.replicas", "2"));
        try (WriteClock clock = new WriteClock(nodes.bootstrap(), TOPIC, PARTITIONS, WRITE_INTERVAL)) {
            for (int round = 0; round < rounds; round++) {
                for (Failure failure : Failure.values()) {
                    clock.mark();
                    clock.awaitAll();
                    Thread.sleep(WRITES_BEFORE_FAILURE.toMillis());
                    results.accept(failure.figure, outageMs(failure, nodes, admin, clock) / 1000.0);
                    admin.awaitBrokers(Nodes.VOTERS);
                    admin.awaitPreferred(TOPIC);
                }
            }
        }
    }

    private static long outageMs(Failure failure, Nodes nodes, ClusterAdmin admin, WriteClock clock) throws Exception {
        int controller = admin.activeController();
        int victim = failure.isController ? controller : controller % Nodes.VOTERS + 1;
        ServerProcess process = nodes.get(victim);
        process.unwatch();
        process.signal(failure.signal);
        clock.mark();
        clock.awaitAll();
        process.close();
        process.launch();
        return IntStream.range(0, PARTITIONS).mapToLong(clock::firstMs).max().orElseThrow();
    }
}
