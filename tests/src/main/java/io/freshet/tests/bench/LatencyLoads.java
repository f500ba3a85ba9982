// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.objectstore.ListPrices;
import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.PerfTools.Latency;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** The loads of {@link HeadlineBench} that produce at a fixed rate. Used by one thread. */
final class LatencyLoads {
    private static final String TOPIC = "steady";
    private static final int LOW_RATE = 1000;
    private static final int STEADY_RATE = 10_000;
    private static final int POLL_MS = 100;

    private static final long SECONDS_PER_MONTH = TimeUnit.HOURS.toSeconds(ListPrices.HOURS_PER_MONTH);
    private static final String STEADY = "Produce 10 MB/s";
    private static final String P99 = ": p99 (ms)";
    private static final String AFTER_DELETION = STEADY + " after writes and deletions" + P99;
    private static final String DELETED_OBJECTS = "freshet_storage_reaper_deleted_total";

    private final Turns turns;
    private final HeadlineTable table;
    private final HeadlineLoads.Size size;

    private interface Load {
        Latency run(HeadlineServer server) throws Exception;
    }

    LatencyLoads(Turns turns, HeadlineTable table, HeadlineLoads.Size size) {
        this.turns = turns;
        this.table = table;
        this.size = size;
    }

    void lowRate() throws Exception {
        long records = (long) LOW_RATE * size.seconds();
        measure(
                "Produce 1 MB/s",
                LOW_RATE,
                records / 3 + records,
                server -> server.tools().produceAtRate(TOPIC, records / 3, records, LOW_RATE, List.of()));
    }

    void fresh() throws Exception {
        measure(STEADY, STEADY_RATE, warmUpRecords() + steadyRecords(), this::produceSteadily);
    }

    /** @param records all that {@code load} writes, including its warm-up */
    private void measure(String name, int rate, long records, Load load) throws Exception {
        turns.take(size.rounds(), ThroughputLoads.ALL, (server, round) -> {
            server.createTopicIfAbsent(TOPIC, ThroughputLoads.PARTITIONS);
            double before = server.walDollars();
            Latency latency = load.run(server);
            table.add(server.column(), name + ": p50 (ms)", 0, latency.p50Ms());
            table.add(server.column(), name + P99, 0, latency.p99Ms());
            if (!ThroughputLoads.ON_DISK.contains(server.column())) {
                double dollarsPerSecond = (server.walDollars() - before) / records * rate;
                table.add(
                        server.column(),
                        name + ": WAL requests ($ per month)",
                        0,
                        dollarsPerSecond * SECONDS_PER_MONTH);
            }
        });
    }

    /**
     * Each turn writes a new topic and then deletes it, with the topics that the same round of the other loads wrote, as the measured
     * window opens. The server removes their files within that window.
     */
    void afterDeletion() throws Exception {
        turns.take(size.rounds(), ThroughputLoads.ON_DISK, this::writeDeleteAndMeasure);
        table.addRatio("Produce p99 after writes and deletions / fresh server", AFTER_DELETION, STEADY + P99);
    }

    private void writeDeleteAndMeasure(HeadlineServer server, int round) throws Exception {
        Column column = server.column();
        String written = "deleted-" + round;
        String ofRound = ".*-" + round;
        server.createTopicIfAbsent(TOPIC, ThroughputLoads.PARTITIONS);
        server.createTopicIfAbsent(written, ThroughputLoads.PARTITIONS);
        ThroughputLoads.Client.LARGE_BATCHES.produce(server, written, size.seconds());
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", server.tools().bootstrap()))) {
            long warmUpEnd = countRecords(admin) + warmUpRecords();
            FutureTask<Latency> producer = new FutureTask<>(() -> produceSteadily(server));
            new Thread(producer, "steady-producer").start();
            while (!producer.isDone() && countRecords(admin) < warmUpEnd) {
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            }
            double objects = column == Column.KAFKA ? 0 : server.metric(DELETED_OBJECTS);
            admin.deleteTopics(server.topics(ofRound)).all().get();
            table.add(column, AFTER_DELETION, 0, producer.get().p99Ms());
            double gib = (double) server.records(ofRound) * PerfTools.RECORD_BYTES / (1 << 30);
            table.add(column, "Topics deleted as that window opens (GiB)", 1, gib);
            if (column != Column.KAFKA) {
                table.add(column, "Objects deleted during that window", 0, server.metric(DELETED_OBJECTS) - objects);
            }
        }
    }

    private static long countRecords(Admin admin) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetSpec> ends = IntStream.range(0, ThroughputLoads.PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(
                        partition -> new TopicPartition(TOPIC, partition), key -> OffsetSpec.latest()));
        return admin.listOffsets(ends).all().get().values().stream()
                .mapToLong(ListOffsetsResultInfo::offset)
                .sum();
    }

    private long warmUpRecords() {
        return (long) STEADY_RATE * size.seconds() * 2 / 3;
    }

    /** By default the window lasts 10 s. */
    private long steadyRecords() {
        return (long) STEADY_RATE * size.seconds() * 5 / 3;
    }

    /** With its default batch size, one producer does not reach this rate on the S3 WAL. */
    private Latency produceSteadily(HeadlineServer server) throws Exception {
        return server.tools()
                .produceAtRate(
                        TOPIC,
                        warmUpRecords(),
                        steadyRecords(),
                        STEADY_RATE,
                        ThroughputLoads.Client.LARGE_BATCHES.settings);
    }
}
