// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.cluster.ClusterBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures Apache Kafka, Freshet's block WAL and Freshet's S3 WAL with their default settings and prints one column for each. Started
 * by {@code tests/bench/headline.sh}.
 */
public final class HeadlineBench {
    private static final long LATENCY_SEED = 7;
    private static final int MOVED_TOPIC_PARTITIONS = 100;
    private static final String FAILOVER = "kill -9 of a broker until all its partitions accept writes (s)";

    private final Options options;
    private final Map<String, Map<Column, String>> figures = new LinkedHashMap<>();

    private enum Column {
        KAFKA,
        BLOCK,
        S3
    }

    /**
     * @param home the distribution
     * @param storeClassPath the class path of the S3 server
     * @param moveGib size of the topic of which half is moved
     * @param kills the number of times that a broker is killed
     */
    private record Options(
            Path home,
            Path kafkaLibraries,
            String storeClassPath,
            Path work,
            HeadlineLoads.Size size,
            double moveGib,
            int kills) {}

    private HeadlineBench(Options options) {
        this.options = options;
    }

    /** Arguments: the components of {@link Options} in order, then comma-separated lists of the columns and of the parts. */
    public static void main(String[] arguments) throws Exception {
        HeadlineBench bench = new HeadlineBench(new Options(
                Path.of(arguments[0]),
                Path.of(arguments[1]),
                arguments[2],
                Path.of(arguments[3]).toAbsolutePath(),
                new HeadlineLoads.Size(
                        Integer.parseInt(arguments[4]), Integer.parseInt(arguments[5]), Integer.parseInt(arguments[6])),
                Double.parseDouble(arguments[7]),
                Integer.parseInt(arguments[8])));
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        for (String part : arguments[10].split(",", -1)) {
            for (String column : arguments[9].split(",", -1)) {
                bench.measure(part, Column.valueOf(column.toUpperCase(Locale.ROOT)));
            }
        }
        bench.printTable();
    }

    private void measure(String part, Column column) throws Exception {
        Path directory = Files.createDirectories(
                options.work.resolve(part + "-" + column.name().toLowerCase(Locale.ROOT)));
        System.out.printf("%tT %s, %s%n", LocalTime.now(), column, part);
        // Only the S3 WAL needs an S3 server; try-with-resources skips a null resource.
        try (StoreProcess store = column == Column.S3 ? startStore(directory) : null) {
            String bucket = store == null ? "" : store.uri();
            switch (part) {
                case "broker" -> measureBroker(column, directory, bucket);
                case "cluster" -> measureCluster(column, directory, bucket);
                default -> throw new IllegalArgumentException("Unknown part " + part + "; use broker or cluster");
            }
        }
        Commands.delete(directory);
    }

    private StoreProcess startStore(Path directory) throws IOException {
        return StoreProcess.start(
                options.storeClassPath, directory.resolve("s3"), directory.resolve("s3.log"), LATENCY_SEED);
    }

    private void measureBroker(Column column, Path directory, String bucket) throws Exception {
        int port = ServerProcess.freePort();
        try (ServerProcess server = switch (column) {
            case KAFKA ->
                new KafkaServer(options.kafkaLibraries, "1g")
                        .start(directory, port, ServerProcess.freePort(), Map.of());
            case BLOCK -> ServerProcess.up(options.home, directory, port, 0);
            case S3 ->
                ServerProcess.up(
                        options.home,
                        directory,
                        port,
                        0,
                        StoreProcess.credentials(),
                        List.of("--wal", "s3", "--bucket", bucket));
        }) {
            PerfTools tools = new PerfTools(options.home, server.bootstrap(), directory.resolve("client.log"));
            new HeadlineLoads(server, tools, options.size, (figure, value) -> record(column, figure, value)).run();
        }
    }

    private void measureCluster(Column column, Path directory, String bucket) throws Exception {
        // A block WAL on a local disk has no failover to measure.
        boolean failsOver = column != Column.BLOCK;
        ClusterBench cluster =
                new ClusterBench(options.moveGib, MOVED_TOPIC_PARTITIONS, failsOver ? options.kills : 0, false);
        Map<String, Double> results = switch (column) {
            case KAFKA -> cluster.measureKafka(options.kafkaLibraries, directory);
            case BLOCK ->
                cluster.measureFreshet(
                        options.home, directory, Map.of("wal.lanes", "block", "wal.lane", "block"), Map.of());
            case S3 ->
                cluster.measureFreshet(
                        options.home, directory, Map.of("storage.uri", bucket), StoreProcess.credentials());
        };
        double failoverSeconds = results.getOrDefault(ClusterBench.LAST_PARTITION_MS, Double.NaN) / 1000;
        record(
                column,
                FAILOVER,
                failsOver ? String.format(Locale.ROOT, "%.1f", failoverSeconds) : "waits for the broker");
        record(
                column,
                "Move half of " + options.moveGib + " GiB to a new broker (s)",
                String.format(Locale.ROOT, "%.2f", results.getOrDefault(ClusterBench.HALF_MOVED_SECONDS, Double.NaN)));
    }

    private void record(Column column, String figure, String value) {
        System.out.printf("%tT %s: %s: %s%n", LocalTime.now(), column, figure, value);
        figures.computeIfAbsent(figure, name -> new EnumMap<>(Column.class)).put(column, value);
    }

    private void printTable() {
        System.out.printf("%n| Figure | Apache Kafka | Freshet, block WAL | Freshet, S3 WAL |%n|---|---|---|---|%n");
        figures.forEach((figure, values) -> {
            System.out.print("| " + figure + " |");
            for (Column column : Column.values()) {
                System.out.print(" " + values.getOrDefault(column, "–") + " |");
            }
            System.out.println();
        });
    }
}
