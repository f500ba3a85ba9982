// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.TimeSeries.Figure;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Checks that one broker's metadata, heap, compaction backlog and latency level off under a long load with retention, that its session does
 * not expire, and that consumers read every record. Started by {@code tests/bench/steady-state.sh}.
 */
public final class SteadyStateBench {
    private static final double MIB = 1 << 20;
    private static final int SAMPLES = 60;
    private static final int MIN_SAMPLE_SECONDS = 10;
    private static final int CHECKS_PER_RETENTION = 15;
    private static final double MIN_SHARE_OF_RATE = 0.97;

    /** The steady state is expected after this many retention periods. */
    private static final double WARM_UP = 4.0 / 3;

    private final ServerProcess server;
    private final int httpPort;
    private final Path work;
    private final NumberedLoad.Shape shape;
    private final NumberedLoad load;
    private final TimeSeries series;
    private boolean hasFailed;

    private SteadyStateBench(ServerProcess server, int httpPort, Path work, NumberedLoad.Shape shape) {
        this.server = server;
        this.httpPort = httpPort;
        this.work = work;
        this.shape = shape;
        this.load = new NumberedLoad(shape);
        this.series = new TimeSeries(List.of(
                new Figure("manifest_rows", "Manifest rows", shape.partitions()),
                new Figure("rocksdb_mib", "RocksDB on disk (MiB)", 8),
                new Figure("small_segments", "Small segments", shape.partitions()),
                new Figure("backlog_segments", "Compaction backlog (segments)", shape.partitions()),
                new Figure("produce_p99_ms", "Produce p99 (ms)", 25),
                new Figure("live_heap_mib", "Live heap (MiB)", 8)));
    }

    /** Arguments: distribution, work directory, duration in s, retention in s, MiB/s, partitions, producers, options of the server. */
    public static void main(String[] a) throws Exception {
        Path work = Files.createDirectories(Path.of(a[1]));
        Duration duration = Duration.ofSeconds(Long.parseLong(a[2]));
        Duration retention = Duration.ofSeconds(Long.parseLong(a[3]));
        if (duration.compareTo(retention.multipliedBy(2)) < 0) {
            throw new IllegalArgumentException("DURATION_S must be at least twice RETENTION_S");
        }
        List<String> options = new ArrayList<>(List.of(
                "--override", "log.retention.check.interval.ms=" + retention.toMillis() / CHECKS_PER_RETENTION));
        options.addAll(List.of(a).subList(7, a.length));
        Commands.killChildrenOnExit();
        int httpPort = Ports.free();
        SteadyStateBench bench;
        try (ServerProcess server =
                FreshetProcess.forBenchmark(Path.of(a[0]), work, Ports.free(), httpPort, Map.of(), options)) {
            NumberedLoad.Shape shape = new NumberedLoad.Shape(
                    server.bootstrap(),
                    "steady",
                    Integer.parseInt(a[5]),
                    Integer.parseInt(a[6]),
                    Double.parseDouble(a[4]) * MIB);
            bench = new SteadyStateBench(server, httpPort, work, shape);
            bench.run(duration, retention);
        }
        if (!bench.hasFailed) {
            Commands.delete(work.resolve("data"));
        }
        System.out.println((bench.hasFailed ? "FAILED" : "PASSED") + "; the samples and the chart are in " + work);
        System.exit(bench.hasFailed ? 1 : 0);
    }

    private void run(Duration duration, Duration retention) throws Exception {
        createTopic(retention);
        CompletableFuture<String> writing = CompletableFuture.supplyAsync(
                () -> {
                    load.write(duration);
                    return "all records were acknowledged";
                },
                SteadyStateBench::startThread);
        CompletableFuture<String> tailing = read(reader -> reader.tail(load, writing));
        CompletableFuture<String> replaying = read(reader -> reader.replay(retention.dividedBy(2), writing));
        sample(duration, retention, CompletableFuture.anyOf(writing, tailing, replaying));

        Map<String, CompletableFuture<String>> clients =
                Map.of("producers", writing, "tailing consumer", tailing, "replaying consumer", replaying);
        boolean isAborted = clients.values().stream().anyMatch(CompletableFuture::isCompletedExceptionally);
        clients.forEach((name, client) -> {
            if (client.isDone() || !isAborted) {
                checkClient(name, client);
            }
        });
        double rate = load.acknowledgedBytes() / (double) duration.toSeconds();
        check(
                rate >= MIN_SHARE_OF_RATE * shape.bytesPerSecond(),
                String.format(Locale.ROOT, "throughput: %.1f MiB/s", rate / MIB));
        for (TimeSeries.Trend trend : series.trendsAfter(WARM_UP * retention.toSeconds())) {
            check(
                    trend.isLevel(),
                    String.format(
                            Locale.ROOT,
                            "%s: %.1f, then %.1f",
                            trend.figure().title(),
                            trend.earlier(),
                            trend.later()));
        }
        checkServer();
    }

    private void createTopic(Duration retention) throws ExecutionException, InterruptedException {
        NewTopic topic = new NewTopic(shape.topic(), shape.partitions(), (short) 1)
                .configs(Map.of("retention.ms", Long.toString(retention.toMillis())));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", shape.bootstrap()))) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private CompletableFuture<String> read(Function<NumberedReader, String> reading) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (NumberedReader reader = new NumberedReader(shape)) {
                        return reading.apply(reader);
                    }
                },
                SteadyStateBench::startThread);
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "steady-client");
        thread.setDaemon(true);
        thread.start();
    }

    /** Samples until the load ends or a client fails. Both files are complete after each sample. */
    private void sample(Duration duration, Duration retention, CompletableFuture<?> ended)
            throws IOException, InterruptedException {
        String title = String.format(
                Locale.ROOT,
                "One broker, %,d partitions, %d producers, %.0f MiB/s; retention begins at the dashed line",
                shape.partitions(),
                shape.producers(),
                shape.bytesPerSecond() / MIB);
        Path csv = Files.writeString(work.resolve("samples.csv"), series.csvHeader());
        System.out.print(series.csvHeader());
        long periodSeconds = Math.max(MIN_SAMPLE_SECONDS, duration.toSeconds() / SAMPLES);
        long beginNs = System.nanoTime();
        for (long seconds = periodSeconds; seconds <= duration.toSeconds(); seconds += periodSeconds) {
            long waitNs = beginNs + TimeUnit.SECONDS.toNanos(seconds) - System.nanoTime();
            if (ended.handle((result, error) -> true)
                    .completeOnTimeout(false, waitNs, TimeUnit.NANOSECONDS)
                    .join()) {
                return;
            }
            ServerMetrics metrics = ServerMetrics.of(httpPort);
            String line = series.add(
                    (double) seconds,
                    metrics.max("freshet_metadata_segments"),
                    rocksDbBytes() / MIB,
                    metrics.max("freshet_compaction_small_segments"),
                    metrics.max("freshet_compaction_backlog_segments"),
                    load.p99Ms(),
                    liveHeapBytes() / MIB);
            load.resetLatency(); // excludes the pause that measuring the heap has caused
            System.out.print(line);
            Files.writeString(csv, line, StandardOpenOption.APPEND);
            Files.writeString(work.resolve("chart.svg"), series.svg(title, (double) duration.toSeconds(), (double)
                    retention.toSeconds()));
        }
    }

    private long rocksDbBytes() throws IOException {
        try (Stream<Path> files = Files.list(work.resolve("data/manifests"))) {
            return files.map(Path::toFile).mapToLong(File::length).sum();
        }
    }

    /** The total of a class histogram, which follows a full collection. */
    private long liveHeapBytes() throws IOException, InterruptedException {
        Path histogram = work.resolve("heap.txt");
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Commands.run(List.of(jcmd, Long.toString(server.pid()), "GC.class_histogram"), Map.of(), histogram);
        String text = Files.readString(histogram).strip();
        return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
    }

    private void checkClient(String name, CompletableFuture<String> client) {
        try {
            check(true, name + ": " + client.join());
        } catch (CompletionException e) {
            check(false, name + ": " + e.getMessage());
            e.printStackTrace();
        }
    }

    private void checkServer() throws IOException, InterruptedException {
        List<String> log = Files.readAllLines(server.logFile());
        long sessions =
                log.stream().filter(line -> line.contains("Fencing broker")).count();
        long leases = log.stream()
                .filter(line -> line.contains("The lease of broker"))
                .count();
        check(sessions == 0, "expired sessions: " + sessions + " (expired leases: " + leases + ")");
        long deleted = (long) ServerMetrics.of(httpPort).sum("freshet_retention_segments_total");
        check(deleted > 0, "segments deleted by retention: " + deleted);
        System.out.printf(
                Locale.ROOT, "     CPU: broker %.0f s, clients %.0f s%n", server.cpuSeconds(), MachineCpu.ownSeconds());
    }

    private void check(boolean holds, String description) {
        hasFailed |= !holds;
        System.out.println((holds ? "ok   " : "FAIL ") + description);
    }
}
