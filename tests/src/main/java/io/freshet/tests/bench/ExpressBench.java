// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.Workloads.Load;
import io.freshet.tests.bench.cluster.ClusterBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Compares the produce latency, the requests and the failover time of the WALs. Started by {@code tests/bench/express.sh}. */
public final class ExpressBench {
    private static final int PARTITIONS = 16;
    private static final int PRODUCERS = 4;
    private static final String TITLE = """
            | WAL | MiB/s | produce p50 ms | p99 ms | WAL p50 ms | p99 ms | slots/s | WAL PUT/GiB | GET/GiB | cores: broker | machine |
            |---|---|---|---|---|---|---|---|---|---|---|""";

    private final Options options;
    private final List<String> latencies = new ArrayList<>();
    private final List<String> failovers = new ArrayList<>();

    /** The script describes the components. */
    private record Options(
            Path home,
            Path work,
            List<String> parts,
            int mibPerSecond,
            Duration length,
            Duration warmUp,
            int kills,
            String lingerMs,
            List<String> overrides) {}

    /** The cluster's object store, and three fast stores of which the first is in the brokers' zone. */
    private record Stores(ModelStore main, List<ModelStore> fast) implements AutoCloseable {
        static Stores start() throws IOException {
            List<ModelStore> fast = new ArrayList<>();
            for (int zone = 0; zone < 3; zone++) {
                fast.add(new ModelStore(StoreLatency.likeS3Express(11 + zone, zone > 0)));
            }
            return new Stores(new ModelStore(StoreLatency.likeS3(7)), fast);
        }

        String expressUris() {
            return fast.stream().map(ModelStore::uri).collect(Collectors.joining(","));
        }

        long sum(ToLongFunction<ModelStore> count) {
            return count.applyAsLong(main) + fast.stream().mapToLong(count).sum();
        }

        @Override
        public void close() throws IOException {
            main.close();
            for (ModelStore store : fast) {
                store.close();
            }
        }
    }

    private ExpressBench(Options options) {
        this.options = options;
    }

    /** Arguments: the components of {@link Options} in their order, lists with commas, durations in seconds. */
    public static void main(String[] a) throws Exception {
        Commands.killChildrenOnExit();
        ExpressBench bench = new ExpressBench(new Options(
                Path.of(a[0]).toAbsolutePath(),
                Path.of(a[1]).toAbsolutePath(),
                List.of(a[2].split(",", -1)),
                Integer.parseInt(a[3]),
                Duration.ofSeconds(Long.parseLong(a[4])),
                Duration.ofSeconds(Long.parseLong(a[5])),
                Integer.parseInt(a[6]),
                a[7],
                a[8].isEmpty() ? List.of() : List.of(a[8].split(",", -1))));
        for (String part : bench.options.parts) {
            bench.run(part);
        }
        bench.report();
    }

    private void run(String part) throws Exception {
        Path directory = Files.createDirectories(options.work.resolve(part));
        try (Stores stores = Stores.start()) {
            switch (part) {
                case "lanes" -> lanes(stores, directory);
                case "fast-s3" -> fastS3(stores, directory);
                case "failover-s3" -> failover(stores, directory, "s3");
                case "failover-express" -> failover(stores, directory, "express");
                default -> throw new IllegalArgumentException("Unknown part " + part + "; see tests/bench/express.sh");
            }
        }
        System.gc(); // frees the objects of the stores
    }

    private void lanes(Stores stores, Path directory) throws Exception {
        Map<String, String> settings =
                Map.of("wal.lanes", "block,s3,express", "wal.lane", "block", "wal.express.uris", stores.expressUris());
        try (Broker broker = new Broker(stores, directory, settings)) {
            broker.warmUp("block", options.warmUp.dividedBy(6));
            broker.warmUp("express", options.warmUp);
            broker.measure("express", "express");
            broker.measure("block", "block");
            broker.measure("s3", "s3");
            stores.fast.get(0).stop();
            broker.measure("express, one store gone", "express");
        }
    }

    private void fastS3(Stores stores, Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "wal.lanes",
                "s3",
                "wal.lane",
                "s3",
                "wal.s3.uri",
                stores.fast.get(0).uri(),
                "wal.s3.pacing",
                "fast");
        try (Broker broker = new Broker(stores, directory, settings)) {
            broker.warmUp("s3", options.warmUp);
            broker.measure("s3 on one fast store", "s3");
        }
    }

    private void failover(Stores stores, Path directory, String lane) throws Exception {
        Map<String, String> settings =
                new HashMap<>(Map.of("storage.uri", stores.main.uri(), "wal.lanes", lane, "wal.lane", lane));
        if (lane.equals("express")) {
            settings.put("wal.express.uris", stores.expressUris());
        }
        options.overrides.stream().map(each -> each.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
        Map<String, String> environment = new HashMap<>(StoreProcess.credentials());
        environment.put("KAFKA_HEAP_OPTS", "-Xms256m -Xmx512m -XX:MaxDirectMemorySize=1g");
        Samples ms = new Samples();
        ClusterBench.failoverMs(options.home, directory, settings, environment, options.kills)
                .forEach(ms::add);
        failovers.add("| " + lane + " | " + ms.text(0) + " |");
    }

    private void report() {
        if (!latencies.isEmpty()) {
            System.out.printf("%n%s%n%s%n", TITLE, String.join("\n", latencies));
        }
        if (!failovers.isEmpty()) {
            System.out.printf(
                    "%n| WAL | %s |%n|---|---|%n%s%n%nThe client has retry.backoff.ms=20 (maximum 50) and"
                            + " reconnect.backoff.ms=20 (maximum 100), and sends to each partition every 50 ms.%n",
                    ClusterBench.LAST_PARTITION_MS, String.join("\n", failovers));
        }
    }

    /** One broker, with a new topic for each load. */
    private final class Broker implements AutoCloseable {
        private final Stores stores;
        private final int httpPort = ServerProcess.freePort();
        private final ServerProcess server;
        private final Workloads workloads;
        private int topics;

        Broker(Stores stores, Path directory, Map<String, String> settings) throws IOException, InterruptedException {
            List<String> arguments = new ArrayList<>(List.of("--bucket", stores.main.uri()));
            settings.forEach((key, value) -> arguments.add("--override=" + key + "=" + value));
            options.overrides.forEach(each -> arguments.add("--override=" + each));
            this.stores = stores;
            this.server = ServerProcess.up(
                    options.home, directory, ServerProcess.freePort(), httpPort, StoreProcess.credentials(), arguments);
            this.workloads = new Workloads(server);
        }

        void warmUp(String lane, Duration length) throws Exception {
            produce(createTopic(lane), length);
        }

        private String createTopic(String lane) throws Exception {
            String topic = lane + "-" + ++topics;
            workloads.createTopic(topic, PARTITIONS, Map.of("wal.lane", lane));
            return topic;
        }

        private Load produce(String topic, Duration length) {
            return workloads.produceAtRate(
                    topic,
                    options.mibPerSecond * 1024,
                    length,
                    PRODUCERS,
                    Map.of("linger.ms", options.lingerMs, "batch.size", "131072"));
        }

        void measure(String name, String lane) throws Exception {
            String topic = createTopic(lane);
            ServerMetrics before = ServerMetrics.of(httpPort);
            long writes = stores.sum(ModelStore::walWrites);
            long reads = stores.sum(ModelStore::walReads);
            double brokerCpu = server.cpuSeconds();
            double machineCpu = MachineCpu.allSeconds();
            Load load = produce(topic, options.length);
            ServerMetrics after = ServerMetrics.of(httpPort);
            String timer =
                    lane.equals("block") ? "freshet_wal_write_seconds" : "freshet_wal_" + lane + "_latency_seconds";
            String row = String.format(
                    Locale.ROOT,
                    "| %s | %.1f | %.1f | %.1f | %.1f | %.1f | %.1f | %.0f | %.0f | %.2f | %.2f |",
                    name,
                    load.mibPerSecond(),
                    load.figures().get("p50 ms"),
                    load.figures().get("p99 ms"),
                    after.quantileMs(before, timer, 0.5),
                    after.quantileMs(before, timer, 0.99),
                    (after.sum(timer + "_count") - before.sum(timer + "_count")) / load.seconds(),
                    (stores.sum(ModelStore::walWrites) - writes) / load.gib(),
                    (stores.sum(ModelStore::walReads) - reads) / load.gib(),
                    (server.cpuSeconds() - brokerCpu) / load.seconds(),
                    (MachineCpu.allSeconds() - machineCpu) / load.seconds());
            System.out.println(row);
            latencies.add(row);
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
