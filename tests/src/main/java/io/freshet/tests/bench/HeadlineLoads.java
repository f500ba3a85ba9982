// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.PerfTools.Latency;
import io.freshet.tests.bench.PerfTools.Transfer;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The single-broker loads of {@link HeadlineBench}. Used by one thread. */
final class HeadlineLoads {
    private static final int PARTITIONS = 16;
    private static final int LATENCY_RECORDS_PER_SECOND = 1000;
    private static final int CALIBRATION_RECORDS_PER_SECOND = 2000;
    private static final List<String> LARGE_BATCHES = List.of("batch.size=131072");
    private static final double IDLE_CORES = 0.1;
    private static final int MAX_SETTLE_SECONDS = 10;
    private static final String LARGE = "large-batches";
    private static final String DEFAULTS = "default-client";
    private static final String LATENCY = "latency";

    private final ServerProcess server;
    private final PerfTools tools;
    private final Size size;
    private final BiConsumer<String, String> report;

    /**
     * How much to measure.
     *
     * @param rounds measured runs of each producer load
     * @param seconds approximate duration of one producer run
     * @param catchUpMib data that the consumer reads
     */
    record Size(int rounds, int seconds, int catchUpMib) {}

    private interface Load {
        Transfer run() throws IOException, InterruptedException;
    }

    /** {@code report} receives the name and the formatted value of each figure. */
    HeadlineLoads(ServerProcess server, PerfTools tools, Size size, BiConsumer<String, String> report) {
        this.server = server;
        this.tools = tools;
        this.size = size;
        this.report = report;
    }

    void run() throws Exception {
        Workloads workloads = new Workloads(server);
        for (String topic : List.of(LARGE, DEFAULTS, LATENCY)) {
            workloads.createTopic(topic, PARTITIONS, Map.of());
        }
        long defaultRecords = warmUp(DEFAULTS, List.of());
        long largeRecords = warmUp(LARGE, LARGE_BATCHES);
        settle();
        Latency latency = tools.produceAtRate(
                LATENCY, (long) LATENCY_RECORDS_PER_SECOND * size.seconds, LATENCY_RECORDS_PER_SECOND);
        report.accept("Produce latency at 1,000 records/s, p50 / p99 (ms)", latency.p50Ms() + " / " + latency.p99Ms());

        long defaultWritten = measure(
                "Produce, default client", size.rounds, () -> tools.produce(DEFAULTS, defaultRecords, List.of()));
        long written = measure(
                "Produce, 128 KiB batches", size.rounds, () -> tools.produce(LARGE, largeRecords, LARGE_BATCHES));

        // The newest third is not read: at the default size it fills Freshet's tail cache, so the read comes from
        // objects.
        long catchUpRecords = ((long) size.catchUpMib << 20) / PerfTools.RECORD_BYTES;
        long missing = catchUpRecords * 3 / 2 - written;
        if (missing > 0) {
            tools.produce(LARGE, missing, LARGE_BATCHES);
        }
        tools.consume(DEFAULTS, Math.min(defaultWritten, catchUpRecords / 2));
        settle();
        // One round only, because a second would find part of the data in Freshet's block cache.
        measure("Catch-up read", 1, () -> tools.consume(LARGE, catchUpRecords));
    }

    /** Warms up the broker and returns the number of records that it accepts in one run of the configured duration. */
    private long warmUp(String topic, List<String> settings) throws IOException, InterruptedException {
        Transfer first = tools.produce(topic, (long) CALIBRATION_RECORDS_PER_SECOND * size.seconds, settings);
        return recordsPerRun(tools.produce(topic, recordsPerRun(first), settings));
    }

    private long recordsPerRun(Transfer sample) {
        return (long) Math.ceil(sample.records() / sample.seconds() * size.seconds);
    }

    /** Reports throughput and CPU over all rounds, and returns the number of records. The CPU includes the background work that follows. */
    private long measure(String name, int rounds, Load load) throws IOException, InterruptedException {
        double cpuBefore = server.cpuSeconds();
        Transfer total = new Transfer(0, 0);
        for (int round = 0; round < rounds; round++) {
            Transfer one = load.run();
            System.out.printf(
                    Locale.ROOT,
                    "  %s: %.0f MiB in %.1f s, %.1f MiB/s%n",
                    name,
                    one.mib(),
                    one.seconds(),
                    one.mib() / one.seconds());
            total = total.plus(one);
        }
        settle();
        report.accept(name + " (MiB/s)", String.format(Locale.ROOT, "%.1f", total.mib() / total.seconds()));
        report.accept(
                name + ", broker CPU (s/GiB)",
                String.format(Locale.ROOT, "%.1f", (server.cpuSeconds() - cpuBefore) / (total.mib() / 1024)));
        return total.records();
    }

    /** Flushes the page cache and waits until the broker is nearly idle, so that one load does not disturb the next. */
    private void settle() throws IOException, InterruptedException {
        Commands.run(List.of("sync"), Map.of(), tools.log());
        for (int second = 0; second < MAX_SETTLE_SECONDS; second++) {
            double before = server.cpuSeconds();
            TimeUnit.SECONDS.sleep(1);
            if (server.cpuSeconds() - before < IDLE_CORES) {
                return;
            }
        }
    }
}
