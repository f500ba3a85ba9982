// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.LoadGenerator.Transfer;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Measures the CPU time per GiB of one broker after another, under the load of a {@link LoadGenerator}. Started by
 * {@code tests/bench/capacity.sh}, which documents the environment variables and sets their defaults.
 */
public final class CapacityBench {
    private static final long LATENCY_SEED = 7;
    private static final long MIN_FREE_DISK_BYTES = 4L << 30;
    private static final int KAFKA_SEGMENT_BYTES = 128 << 20;

    private final List<String> servers = selection("SERVERS", "kafka", "block", "s3", "sdk", "baseline");
    private final List<String> loads = selection("LOADS", "produce", "replay", "gets");
    private final int partitions = number("PARTITIONS");
    private final int batchRecords = number("BATCH_KIB");
    private final long replayBytes = (long) number("REPLAY_MIB") << 20;
    private final long retainedBytes = (long) number("RETAINED_MIB") << 20;
    private final CapacityReport report = new CapacityReport();
    private final Path work;
    private final TlsAccess tls;
    private final CapacityMeter writes;
    private final CapacityMeter reads;

    private CapacityBench(Path work) throws IOException, InterruptedException {
        this.work = work;
        this.tls = TlsAccess.create(work);
        int warmUp = number("WARM_UP_S");
        int seconds = number("SECONDS_EACH");
        boolean isProfiling = !setting("JFR").isEmpty();
        this.writes = new CapacityMeter(work, warmUp * 2 / 3, seconds, isProfiling);
        this.reads = new CapacityMeter(work, warmUp / 3, (seconds + 1) / 2, isProfiling);
    }

    public static void main(String[] arguments) throws Exception {
        Commands.killChildrenOnExit();
        Path work = Files.createDirectories(Path.of(setting("WORK")).toAbsolutePath());
        System.exit(new CapacityBench(work).run() ? 0 : 1);
    }

    /** Continues after the failure of a server, and returns whether all succeeded. */
    private boolean run() throws IOException {
        List<String> failed = new ArrayList<>();
        for (String server : servers) {
            Path directory = Files.createDirectories(work.resolve(server));
            try {
                switch (server) {
                    case "kafka" -> runKafka(directory);
                    case "block" -> runFreshet(server, directory, List.of());
                    default -> runOnS3(server, directory);
                }
            } catch (Exception | AssertionError e) {
                failed.add(server);
                e.printStackTrace();
            }
            Path data = directory.resolve("data");
            if (Files.exists(data)) {
                Commands.delete(data);
            }
        }
        report.printSummary();
        System.out.println("\nFreshet's overrides: " + overrides());
        failed.forEach(server -> System.out.println(server + " FAILED; see " + work.resolve(server)));
        return failed.isEmpty();
    }

    private void runKafka(Path directory) throws Exception {
        Map<String, String> settings = Map.of(
                "log.segment.bytes", Integer.toString(KAFKA_SEGMENT_BYTES),
                "log.initial.task.delay.ms", "0",
                "log.retention.check.interval.ms", "2000",
                "log.segment.delete.delay.ms", "1000");
        try (ServerProcess broker = KafkaProcess.start(
                KafkaProcess.Setup.forBenchmark(Path.of(setting("KAFKA_LIB")), "1g"), directory, settings)) {
            runLoads("kafka", broker, () -> 0.0);
        }
    }

    private void runOnS3(String server, Path directory) throws Exception {
        try (Store store = Store.inMemory(tls.serverSockets()).latency(StoreLatency.likeS3(LATENCY_SEED))) {
            String uri = store.uri() + (server.equals("sdk") ? "&client=sdk" : "");
            runFreshet(server, directory, List.of("--wal", "s3", "--bucket", uri));
            if (loads.contains("gets") && !server.equals("baseline")) {
                List<String> jvm = new ArrayList<>(tls.trustOptions());
                jvm.addAll(words("KAFKA_HEAP_OPTS"));
                try (var plain = new PlainReadsProcess(uri, replayBytes, jvm, directory.resolve("gets.log"))) {
                    String name = server + "-gets";
                    report.add(
                            name,
                            reads.measure(name, plain.pid(), () -> 0.0, hasTime -> new Transfer(plain.read(), 0)));
                }
            }
        }
    }

    private void runFreshet(String server, Path directory, List<String> storeOptions) throws Exception {
        List<String> options = new ArrayList<>(storeOptions);
        overrides().forEach((key, value) -> options.add("--override=" + key + "=" + value));
        Map<String, String> environment = new HashMap<>(Store.CREDENTIALS);
        environment.put("KAFKA_OPTS", setting("KAFKA_OPTS") + " " + String.join(" ", tls.trustOptions()));
        // Nothing is written to the distribution.
        environment.put("FRESHET_CLASS_ARCHIVE", "off");
        environment.put("LOG_DIR", directory.toString());
        Path home = Path.of(setting(server.equals("baseline") ? "BASELINE" : "DIST"));
        int httpPort = Ports.free();
        try (ServerProcess broker =
                FreshetProcess.forBenchmark(home, directory, Ports.free(), httpPort, environment, options)) {
            runLoads(
                    server,
                    broker,
                    () -> ServerMetrics.of(httpPort).sum("freshet_objectstore_bytes_total{op=\"read\""));
        }
    }

    /** Object compaction starts at random times, so a short measurement would include an arbitrary part of it. */
    private static Map<String, String> overrides() {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("storage.compaction.enable", "false");
        values.put("log.retention.check.interval.ms", "2000");
        values.put("storage.delete.grace.ms", "1000");
        values.put("log.initial.task.delay.ms", "0");
        for (String override : words("OVERRIDES")) {
            String[] pair = override.split("=", 2);
            if (pair.length < 2) {
                throw new IllegalArgumentException("OVERRIDES contains '" + override + "'; use key=value");
            }
            values.put(pair[0], pair[1]);
        }
        return values;
    }

    /** The replayed topic is written first, so it is in the oldest objects, and the other topic displaces it from the tail cache. */
    private void runLoads(String server, ServerProcess broker, Callable<Double> storeReadBytes) throws Exception {
        try (LoadGenerator cold = createTopic(broker, "replay", -1, batchRecords);
                LoadGenerator hot = createTopic(broker, "produce", retainedBytes / partitions, batchRecords)) {
            cold.produce(replayBytes);
            cold.verifyEndOffsets();
            long writtenBytes = 0;
            if (loads.contains("produce")) {
                sendSmallRequests(broker);
                String name = server + "-produce";
                var result = writes.measure(
                        name,
                        broker.pid(),
                        storeReadBytes,
                        hasTime -> hot.produceWhile(() -> {
                            requireDiskSpace();
                            return hasTime.getAsBoolean();
                        }));
                hot.verifyEndOffsets();
                report.add(name, result);
                writtenBytes = result.transfer().bytes();
            }
            if (loads.contains("replay")) {
                hot.produce(retainedBytes - writtenBytes);
                String name = server + "-replay";
                report.add(name, reads.measure(name, broker.pid(), storeReadBytes, hasTime -> cold.replay()));
            }
        }
    }

    /** The JIT compiler's thresholds count calls, which large requests take minutes to reach. */
    private void sendSmallRequests(ServerProcess broker) throws Exception {
        try (LoadGenerator small = createTopic(broker, "warm-up", 1, 1)) {
            small.produceWhile(CapacityMeter.timer(number("WARM_UP_S") / 3));
        }
    }

    private LoadGenerator createTopic(ServerProcess broker, String topic, long retentionBytes, int records)
            throws Exception {
        new Workloads(broker).createTopic(topic, partitions, Map.of("retention.bytes", Long.toString(retentionBytes)));
        return new LoadGenerator(broker.bootstrap(), topic, partitions, number("PRODUCERS"), records);
    }

    private void requireDiskSpace() {
        if (work.toFile().getUsableSpace() < MIN_FREE_DISK_BYTES) {
            throw new IllegalStateException("The disk of " + work + " is almost full; set WORK to a larger one");
        }
    }

    private static String setting(String name) {
        return System.getenv().getOrDefault(name, "");
    }

    private static List<String> words(String name) {
        return Stream.of(setting(name).split(" ", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private static int number(String name) {
        if (!setting(name).matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(name + " is '" + setting(name) + "'; use a positive integer");
        }
        return Integer.parseInt(setting(name));
    }

    private static List<String> selection(String name, String... known) {
        List<String> selected = List.of(setting(name).split(",", -1));
        if (!List.of(known).containsAll(selected)) {
            throw new IllegalArgumentException(name + " is '" + setting(name) + "'; select from " + List.of(known));
        }
        return selected;
    }
}
