// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.HeadlineLoads.Load;
import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.cluster.ClusterBench;
import io.freshet.tests.kit.store.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Measures Apache Kafka and each of Freshet's WALs, and prints a column for each. Started by {@code tests/bench/headline.sh}. */
public final class HeadlineBench {
    /** About what the default loads write to the replicated WAL. */
    private static final long RESERVED_BYTES = 3L << 30;

    /** These clusters run at the same time, and take turns with all loads. */
    private static final List<Column> COMPARED = List.of(Column.KAFKA, Column.REPLICATED);

    private final Options options;
    private final HeadlineTable table = new HeadlineTable();

    private enum Part {
        BROKER,
        CLUSTER
    }

    /**
     * @param home the distribution
     * @param moveGib size of the topic of which half is moved
     * @param kills how often each kind of failure is caused
     */
    private record Options(
            Path home,
            Path kafkaLibraries,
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
                Path.of(arguments[2]).toAbsolutePath(),
                new HeadlineLoads.Size(
                        Integer.parseInt(arguments[3]), Integer.parseInt(arguments[4]), Integer.parseInt(arguments[5])),
                Double.parseDouble(arguments[6]),
                Integer.parseInt(arguments[7]),
                parse(Column.class, "SERVERS", arguments[8]),
                parse(Part.class, "PARTS", arguments[9]),
                parse(Load.class, "LOADS", arguments[10]));
        Commands.killChildrenOnExit();
        // A simulated store that fails would distort the figures.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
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
                measureClusters(
                        COMPARED.stream().filter(options.columns::contains).toList());
                for (Column column : options.columns) {
                    if (!COMPARED.contains(column)) {
                        measureClusters(List.of(column));
                    }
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
        try {
            for (Column column : options.columns) {
                if (column == Column.REPLICATED) {
                    continue; // it needs three nodes
                }
                Path own = Files.createDirectories(directory.resolve(name(column)));
                servers.add(HeadlineServer.start(column, options.home, options.kafkaLibraries, own));
            }
            System.out.printf("%tT Warming up%n", LocalTime.now());
            HeadlineLoads.run(options.loads, options.size, new Turns(servers, directory.resolve("sync.log")), table);
        } finally {
            for (HeadlineServer server : servers) {
                server.close();
            }
        }
        Commands.delete(directory);
    }

    private void measureClusters(List<Column> columns) throws Exception {
        System.gc(); // Frees the objects of earlier stores.
        Path directory = Files.createDirectories(options.work.resolve("clusters"));
        Map<Column, ClusterBench> clusters = new EnumMap<>(Column.class);
        try (HeadlineStores stores = HeadlineStores.start(columns.contains(Column.REPLICATED) ? RESERVED_BYTES : 0)) {
            for (Column column : columns) {
                System.out.printf("%tT Starting the cluster of %s%n", LocalTime.now(), column);
                Path own = Files.createDirectories(directory.resolve(name(column)));
                clusters.put(
                        column,
                        column == Column.KAFKA
                                ? ClusterBench.startKafka(options.kafkaLibraries, own)
                                : ClusterBench.startFreshet(
                                        options.home, own, stores.settings(column), Store.CREDENTIALS));
            }
            ReplicatedLoads loads = new ReplicatedLoads(options.home, clusters, options.size, table);
            if (COMPARED.containsAll(columns)) {
                loads.measureAll();
            } else if (columns.contains(Column.S3)) {
                loads.measureServices();
            }
            for (Column column : columns) {
                try (ClusterBench cluster = Objects.requireNonNull(clusters.remove(column))) {
                    // A block WAL on a local disk has no failover to measure.
                    cluster.measureChanges(
                            column == Column.BLOCK ? 0 : options.kills,
                            options.moveGib,
                            (figure, value) -> table.add(column, figure, 1, value));
                }
            }
        } finally {
            clusters.values().forEach(ClusterBench::close);
        }
        Commands.delete(directory);
    }

    private static String name(Column column) {
        return column.name().toLowerCase(Locale.ROOT);
    }
}
