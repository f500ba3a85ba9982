// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Measures the throughput, the commits and the lag of one table. Started by {@code tests/bench/tables.sh}. */
public final class TableWritersBench {
    private static final String TOPIC = "orders";
    private static final String ROWS = "freshet_table_rows_total";
    private static final String COMMITTING = "freshet_table_committing_seconds";
    private static final String TASKS = "freshet_table_tasks_total{result=\"committed\"";
    private static final String AGE = "freshet_table_event_to_visible_seconds";
    private static final String NO_PROGRESS = "The table does not advance; see freshet.log in the data directory";
    private static final long POLL_MS = 200;
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int LIGHT_RATE = 500;

    /** One for each core of a small broker. */
    private static final int WRITERS_PER_BROKER = 2;

    private final Admin admin;
    private final JsonOrders orders;
    private final int httpPort;
    private final int phaseSeconds;
    private int tables;

    private TableWritersBench(Admin admin, JsonOrders orders, int httpPort, int phaseSeconds) {
        this.admin = admin;
        this.orders = orders;
        this.httpPort = httpPort;
        this.phaseSeconds = phaseSeconds;
    }

    /** Arguments: distribution, data directory, measurement, seconds of a phase, rows, rows per second, lag in ms, whether the writer has its own process. */
    public static void main(String[] a) throws Exception {
        Path work = Files.createDirectories(Path.of(a[1]));
        int httpPort = Ports.free();
        List<String> options = List.of(
                "--override=table.writer.process=" + a[7],
                "--override=table.writer.slots=" + (a[2].equals("committer") ? JsonOrders.PARTITIONS : 2));
        try (ServerProcess server =
                        FreshetProcess.forBenchmark(Path.of(a[0]), work, Ports.free(), httpPort, Map.of(), options);
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()));
                JsonOrders orders = new JsonOrders(server.bootstrap())) {
            TableWritersBench bench = new TableWritersBench(admin, orders, httpPort, Integer.parseInt(a[3]));
            bench.createTopic(TOPIC);
            switch (a[2]) {
                case "writers" -> bench.throughput(Long.parseLong(a[4]));
                case "committer" -> bench.committer();
                case "lag" -> bench.lag(Integer.parseInt(a[5]), Long.parseLong(a[6]));
                default -> throw new IllegalArgumentException("Unknown measurement " + a[2]);
            }
        }
    }

    private void createTopic(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, JsonOrders.PARTITIONS, (short) 1)
                        .configs(Map.of("table.value.format", "json"))))
                .all()
                .get();
    }

    /** Publishes the topic to a new table, after the metrics of the previous one are gone. */
    private void newTable(int minWriters, int maxWriters, long lagMs) throws Exception {
        TablesBench.set(admin, TOPIC, Map.of("table.enable", "false"));
        await(metrics -> metrics.sum(ROWS) == 0);
        TablesBench.set(
                admin,
                TOPIC,
                Map.of(
                        "table.enable", "true",
                        "table.name", TOPIC + "_" + ++tables,
                        "table.lag.ms", Long.toString(lagMs),
                        "table.writers.min", Integer.toString(minWriters),
                        "table.writers.max", Integer.toString(maxWriters)));
    }

    private ServerMetrics await(Predicate<ServerMetrics> condition) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < TIMEOUT_NANOS) {
            ServerMetrics metrics = ServerMetrics.of(httpPort);
            if (condition.test(metrics)) {
                return metrics;
            }
            Thread.sleep(POLL_MS);
        }
        throw new IllegalStateException(NO_PROGRESS);
    }

    private void throughput(long rows) throws Exception {
        orders.produce(TOPIC, rows, Integer.MAX_VALUE);
        catchUp("warm-up", 2, rows);
        double one = 0;
        double two = 0;
        for (int round = 1; round <= 2; round++) {
            one += catchUp("round " + round, 1, rows) / 2;
            two += catchUp("round " + round, 2, rows) / 2;
        }
        print("mean: one writer %.0f rows/s, two writers %.0f rows/s, ratio %.2f", one, two, two / one);
    }

    /** Returns the rows per second after the first commit, which always has one writer. */
    private double catchUp(String name, int writers, long rows) throws Exception {
        newTable(writers, writers, 4_000);
        double first = await(metrics -> metrics.sum(ROWS) > 0).sum(ROWS);
        if (first >= rows) {
            throw new IllegalStateException("The first commit has all rows; increase ROWS");
        }
        long beganNanos = System.nanoTime();
        double beganCpu = MachineCpu.allSeconds();
        ServerMetrics last = await(metrics -> metrics.sum(ROWS) >= rows);
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        print(
                "%s, %d writers: %.0f rows/s for %.1f s; %.0f commits, %.0f tasks; %.2f cores busy",
                name,
                writers,
                (rows - first) / seconds,
                seconds,
                last.sum(COMMITTING + "_count"),
                last.sum(TASKS),
                (MachineCpu.allSeconds() - beganCpu) / seconds);
        return (rows - first) / seconds;
    }

    /** The mean of some commits. */
    private record Commit(double writers, double ms) {}

    /** Short phases in a symmetric order cancel the drift that the JIT compiler causes. */
    private void committer() throws Exception {
        for (int writers : List.of(2, 16)) {
            String limit = Integer.toString(writers);
            createTopic(TOPIC + writers);
            TablesBench.set(
                    admin,
                    TOPIC + writers,
                    Map.of(
                            "table.enable",
                            "true",
                            "table.lag.ms",
                            "200",
                            "table.writers.min",
                            limit,
                            "table.writers.max",
                            limit));
            commits("warm-up", writers, 2 * phaseSeconds);
        }
        List<Commit> points = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            for (int writers : List.of(2, 16, 16, 2)) {
                points.add(commits("measured", writers, Math.max(1, phaseSeconds / 3)));
            }
        }
        double meanWriters = points.stream().mapToDouble(Commit::writers).sum() / points.size();
        double meanMs = points.stream().mapToDouble(Commit::ms).sum() / points.size();
        double perWriterMs = points.stream()
                        .mapToDouble(point -> (point.writers - meanWriters) * (point.ms - meanMs))
                        .sum()
                / points.stream()
                        .mapToDouble(point -> Math.pow(point.writers - meanWriters, 2))
                        .sum();
        double fixedMs = meanMs - perWriterMs * meanWriters;
        print("least squares: %.1f ms per commit + %.2f ms per writer", fixedMs, perWriterMs);
        if (perWriterMs <= 0) {
            print("The cost of a writer is below the noise of this run; increase SECONDS_EACH");
            return;
        }
        for (int brokers : List.of(10, 100)) {
            double ms = fixedMs + perWriterMs * brokers * WRITERS_PER_BROKER;
            print(
                    "calculated for %d brokers with %d writers each: %.0f ms per commit; the writers work %.1f%% of"
                            + " the time in rounds of 10 s",
                    brokers, WRITERS_PER_BROKER, ms, 100 * 10_000 / (10_000 + ms));
        }
    }

    private Commit commits(String name, int writers, int seconds) throws Exception {
        ServerMetrics before = await(metrics -> metrics.sum(ROWS) >= orders.count());
        orders.produce(TOPIC + writers, (long) seconds * LIGHT_RATE, LIGHT_RATE);
        ServerMetrics after = await(metrics -> metrics.sum(ROWS) >= orders.count());
        double count = after.sum(COMMITTING + "_count") - before.sum(COMMITTING + "_count");
        Commit mean = new Commit(
                (after.sum(TASKS) - before.sum(TASKS)) / count,
                (after.sum(COMMITTING + "_sum") - before.sum(COMMITTING + "_sum")) * 1000 / count);
        print("%s: %.0f commits with %.1f writers take %.1f ms each", name, count, mean.writers, mean.ms);
        return mean;
    }

    /** The same producer writes to a topic without a table before and afterward. */
    private void lag(int rate, long lagMs) throws Exception {
        createTopic("plain");
        newTable(1, 0, lagMs);
        long phaseRows = (long) phaseSeconds * rate;
        double warmUp = produce(TOPIC, 3 * phaseRows, rate, new ArrayList<>());
        print("warm-up: produce p99 %.1f ms", warmUp);
        double before = produce("plain", 3 * phaseRows / 2, rate, new ArrayList<>());
        List<Double> ages = new ArrayList<>();
        double during = produce(TOPIC, 5 * phaseRows, rate, ages);
        double after = produce("plain", 3 * phaseRows / 2, rate, new ArrayList<>());
        Collections.sort(ages);
        print(
                "%d rows/s, table.lag.ms=%d: age of a commit's oldest record: median %.1f s, maximum %.1f s (%d"
                        + " samples; the maximum bounds the p99 of all records)",
                rate, lagMs, ages.get(ages.size() / 2), ages.get(ages.size() - 1), ages.size());
        print(
                "produce p99: %.1f ms with the table, %.1f ms before and %.1f ms afterward; ratio %.2f",
                during, before, after, 2 * during / (before + after));
    }

    /** Returns the producer's p99 in ms once the table has all rows. Collects the ages of the commits in seconds. */
    private double produce(String topic, long rows, int rate, List<Double> ages) throws Exception {
        ServerMetrics before = ServerMetrics.of(httpPort);
        double allRows = before.sum(ROWS) + (topic.equals(TOPIC) ? rows : 0);
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(rows / rate) + TIMEOUT_NANOS;
        CompletableFuture<Double> p99 = CompletableFuture.supplyAsync(() -> orders.produce(topic, rows, rate));
        while (!p99.isDone() || before.sum(ROWS) < allRows) {
            if (p99.isCompletedExceptionally() || System.nanoTime() - endNanos > 0) {
                p99.getNow(0.0);
                throw new IllegalStateException(NO_PROGRESS);
            }
            Thread.sleep(5 * POLL_MS);
            ServerMetrics after = ServerMetrics.of(httpPort);
            addAge(before, after, ages);
            before = after;
        }
        return p99.get();
    }

    private static void addAge(ServerMetrics before, ServerMetrics after, List<Double> ages) {
        double commits = after.sum(AGE + "_count") - before.sum(AGE + "_count");
        if (commits > 0) {
            ages.add((after.sum(AGE + "_sum") - before.sum(AGE + "_sum")) / commits);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
