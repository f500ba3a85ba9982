// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.ServerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Measures a steady load in phases, one after the other: alone, and beside what may disturb it. */
record SteadyLoad(ServerProcess server, int httpPort, TailLoad tail) {
    private static final String PRODUCE = "freshet_network_produce_seconds";
    private static final String STORE_READ = "freshet_objectstore_bytes_total{op=\"read\"";

    interface Activity {
        void run() throws Exception;
    }

    /** Figures of one phase; latencies are p50, p99 and p99.9 in ms. */
    record Phase(
            String name,
            double seconds,
            double[] ack,
            double[] endToEnd,
            double brokerMeanMs,
            double brokerP99Ms,
            double serverCores,
            double otherCores,
            double storeBytes) {
        static final String TITLE = "phase        s | ack p50    p99  p99.9 ms | e2e p50    p99  p99.9 ms |"
                + " in server mean    p99 ms | cores: server, strangers";

        void print() {
            System.out.printf(
                    Locale.ROOT,
                    "%-7s %6.1f | %7.2f %6.2f %6.2f    | %7.2f %6.2f %6.2f    | %14.3f %6.2f    | %13.2f %10.2f%n",
                    name,
                    seconds,
                    ack[0],
                    ack[1],
                    ack[2],
                    endToEnd[0],
                    endToEnd[1],
                    endToEnd[2],
                    brokerMeanMs,
                    brokerP99Ms,
                    serverCores,
                    otherCores);
        }

        /** Each round's 99th percentile by the mean of those before and after, and by the one before. */
        static void printRatios(String what, List<Phase> quiet, List<Phase> busy, ToDoubleFunction<Phase> p99) {
            List<Double> around = new ArrayList<>();
            List<Double> before = new ArrayList<>();
            for (int i = 0; i < busy.size(); i++) {
                double during = p99.applyAsDouble(busy.get(i));
                double first = p99.applyAsDouble(quiet.get(i));
                before.add(during / first);
                around.add(2 * during / (first + p99.applyAsDouble(quiet.get(i + 1))));
            }
            System.out.printf(
                    Locale.ROOT,
                    "%s / mean of before and after: median %.2f of %s; / before: median %.2f of %s%n",
                    what,
                    median(around),
                    texts(around),
                    median(before),
                    texts(before));
        }

        private static double median(List<Double> values) {
            List<Double> sorted = values.stream().sorted().toList();
            return sorted.get(sorted.size() / 2);
        }

        private static String texts(List<Double> values) {
            return values.stream()
                    .map(value -> String.format(Locale.ROOT, "%.2f", value))
                    .collect(Collectors.joining(" "));
        }
    }

    /** Phases without and with {@code activity} in turn; prints each, and the ratios of their 99th percentiles. */
    void compare(String name, Activity activity, long calmMs, int rounds) throws Exception {
        List<Phase> calm = new ArrayList<>();
        List<Phase> busy = new ArrayList<>();
        System.out.println(Phase.TITLE);
        for (int round = 0; round <= rounds; round++) {
            calm.add(phase("calm", () -> Thread.sleep(calmMs)));
            calm.get(round).print();
            if (round < rounds) {
                busy.add(phase(name, activity));
                busy.get(round).print();
            }
        }
        Phase.printRatios("acknowledgement p99 with " + name, calm, busy, phase -> phase.ack()[1]);
        Phase.printRatios("end to end p99 with " + name, calm, busy, phase -> phase.endToEnd()[1]);
        Phase.printRatios("produce in the server p99 with " + name, calm, busy, Phase::brokerP99Ms);
    }

    /** What the load sees while {@code activity} runs. */
    Phase phase(String name, Activity activity) throws Exception {
        ServerMetrics before = ServerMetrics.of(httpPort);
        double cpu = server.cpuSeconds();
        double ownCpu = MachineCpu.ownSeconds();
        double allCpu = MachineCpu.allSeconds();
        long begin = System.nanoTime();
        tail.beginPhase();
        activity.run();
        TailLoad.Latencies latencies = tail.endPhase();
        double seconds = (System.nanoTime() - begin) / 1e9;
        double serverCpu = server.cpuSeconds() - cpu;
        double otherCpu = MachineCpu.allSeconds() - allCpu - (MachineCpu.ownSeconds() - ownCpu) - serverCpu;
        ServerMetrics after = ServerMetrics.of(httpPort);
        double count = after.sum(PRODUCE + "_count") - before.sum(PRODUCE + "_count");
        return new Phase(
                name,
                seconds,
                latencies.ackMs(),
                latencies.endToEndMs(),
                (after.sum(PRODUCE + "_sum") - before.sum(PRODUCE + "_sum")) / count * 1000,
                after.quantileMs(before, PRODUCE, 0.99),
                serverCpu / seconds,
                otherCpu / seconds,
                after.sum(STORE_READ) - before.sum(STORE_READ));
    }
}
