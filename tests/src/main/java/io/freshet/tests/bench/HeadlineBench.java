// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.HeadlineLoads.Load;
import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.cluster.ClusterBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Measures Apache Kafka, Freshet's block WAL and Freshet's S3 WAL with their default settings and prints one column for each. Started
 * by {@code tests/bench/headline.sh}.
 */
public final class HeadlineBench {
    private static final long LATENCY_SEED = 7;
    private static final int MOVED_TOPIC_PARTITIONS = 100;
    private static final String FAILOVER = "kill -9 of a broker until all its partitions accept writes (s)";

    private final Options options;
    private final HeadlineTable table = new HeadlineTable();

    private enum Part {
        BROKER,
        CLUSTER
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
            int kills,
            Set<Column> columns,
            Set<Part> parts,
            Set<Load> loads) {}

    private HeadlineBench(Options options) {
        this.options = options;
    }

    /** Arguments: the components of {@link Options} in order, with sets as comma-separated lists. */
    public static void main(String[] arguments) throws Exception {
        Options options = new Options(
                Path.of(arguments[0]),
                Path.of(arguments[1]),
                arguments[2],
                Path.of(arguments[3]).toAbsolutePath(),
                new HeadlineLoads.Size(
                        Integer.parseInt(arguments[4]), Integer.parseInt(arguments[5]), Integer.parseInt(arguments[6])),
                Double.parseDouble(arguments[7]),
                Integer.parseInt(arguments[8]),
                parse(Column.class, "SERVERS", arguments[9]),
                parse(Part.class, "PARTS", arguments[10]),
                parse(Load.class, "LOADS", arguments[11]));
        Commands.killChildrenOnExit();
        new HeadlineBench(options).run();
    }

    private static <E extends Enum<E>> Set<E> parse(Class<E> type, String variable, String list) {
        Set<E> values = EnumSet.noneOf(type);
        for (String name : list.split(",", -1)) {
            try {
                values.add(Enum.valueOf(type, name.toUpperCase(Locale.ROOT)));
            } catch (IllegalArgumentException e) {
                String known = Arrays.toString(type.getEnumConstants()).toLowerCase(Locale.ROOT);
                throw new IllegalArgumentException("Unknown value '" + name + "' in " + variable + "; use " + known, e);
            }
        }
        return values;
    }

    private void run() throws Exception {
        try {
            if (options.parts.contains(Part.BROKER)) {
                measureBrokers();
            }
            if (options.parts.contains(Part.CLUSTER)) {
                for (Column column : options.columns) {
                    measureCluster(column);
                }
            }
        } finally {
            table.print();
        }
    }

    private void measureBrokers() throws Exception {
        Path directory = Files.createDirectories(options.work.resolve("broker"));
        System.out.printf("%tT Starting the servers%n", LocalTime.now());
        List<HeadlineServer> servers = new ArrayList<>();
        // Only the S3 WAL needs an S3 server; try-with-resources skips a null resource.
        try (StoreProcess store = options.columns.contains(Column.S3) ? startStore(directory) : null) {
            try {
                for (Column column : options.columns) {
                    Path own = Files.createDirectories(directory.resolve(name(column)));
                    servers.add(HeadlineServer.start(column, options.home, options.kafkaLibraries, own, store));
                }
                System.out.printf("%tT Warming up%n", LocalTime.now());
                Turns turns = new Turns(servers, directory.resolve("sync.log"));
                HeadlineLoads.run(options.loads, options.size, turns, table, store);
            } finally {
                servers.forEach(HeadlineServer::close);
            }
        }
        Commands.delete(directory);
    }

    private void measureCluster(Column column) throws Exception {
        Path directory = Files.createDirectories(options.work.resolve("cluster-" + name(column)));
        System.out.printf("%tT %s, cluster%n", LocalTime.now(), column);
        // A block WAL on a local disk has no failover to measure.
        boolean failsOver = column != Column.BLOCK;
        ClusterBench cluster =
                new ClusterBench(options.moveGib, MOVED_TOPIC_PARTITIONS, failsOver ? options.kills : 0, false);
        Map<String, Double> results = switch (column) {
            case KAFKA -> cluster.measureKafka(options.kafkaLibraries, directory);
            case BLOCK ->
                cluster.measureFreshet(
                        options.home, directory, Map.of("wal.lanes", "block", "wal.lane", "block"), Map.of());
            case S3 -> {
                try (StoreProcess store = startStore(directory)) {
                    yield cluster.measureFreshet(
                            options.home, directory, Map.of("storage.uri", store.uri()), StoreProcess.credentials());
                }
            }
        };
        if (failsOver) {
            table.add(column, FAILOVER, 1, results.getOrDefault(ClusterBench.LAST_PARTITION_MS, Double.NaN) / 1000);
        }
        table.add(
                column,
                "Move half of " + options.moveGib + " GiB to a new broker (s)",
                2,
                results.getOrDefault(ClusterBench.HALF_MOVED_SECONDS, Double.NaN));
        Commands.delete(directory);
    }

    private StoreProcess startStore(Path directory) throws IOException {
        return StoreProcess.start(
                options.storeClassPath, directory.resolve("bucket"), directory.resolve("s3.log"), LATENCY_SEED);
    }

    private static String name(Column column) {
        return column.name().toLowerCase(Locale.ROOT);
    }
}
