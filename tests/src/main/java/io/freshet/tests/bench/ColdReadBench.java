// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.store.Requests;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.kit.store.StoreLatency;
import io.freshet.tests.kit.store.StoreRequest.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;

/**
 * Reads a cold topic from a store with simulated S3 latency: whole replays, in turn with plain parallel reads of the same objects, and
 * single fetches at random offsets. Started by {@code tests/bench/coldread.sh}.
 */
public final class ColdReadBench {
    private static final String TOPIC = "cold";

    /** Read first after each start, so that the broker's code is compiled and its cache is full of other data. */
    private static final String WARM_UP_TOPIC = "warm-up";

    private static final long MAX_WARM_UP_BYTES = 1L << 30;
    private static final long LATENCY_SEED = 7;
    private static final String REPLAY = "replay";
    private static final String FIRST = "first";
    private static final double MIB = 1 << 20;
    private static final double GIB = 1 << 30;

    private final Options options;
    private final Store store;
    private final Samples speedRatios = new Samples();
    private final Samples cpuRatios = new Samples();
    private int httpPort;

    /** @param home the distribution */
    private record Options(Path home, Path work, long bytes, int partitions, int rounds, Set<String> parts) {}

    /** Throughput, and the CPU seconds per GiB of the process that reads from the store. */
    private record Figure(double mibPerSecond, double cpu) {}

    private ColdReadBench(Options options, Store store) {
        this.options = options;
        this.store = store;
    }

    /** Arguments: the distribution, data directory, MiB, partitions, rounds, comma-separated parts. */
    public static void main(String[] a) throws Exception {
        Path work = Files.createDirectories(Path.of(a[1]));
        Set<String> parts = Set.of(a[5].split(",", -1));
        if (!Set.of(REPLAY, FIRST).containsAll(parts)) {
            throw new IllegalArgumentException("Unknown part in " + a[5] + "; use replay or first");
        }
        Options options = new Options(
                Path.of(a[0]), work, Long.parseLong(a[2]) << 20, Integer.parseInt(a[3]), Integer.parseInt(a[4]), parts);
        Commands.killChildrenOnExit();
        System.setProperty("aws.accessKeyId", Store.CREDENTIALS.get("AWS_ACCESS_KEY_ID"));
        System.setProperty("aws.secretAccessKey", Store.CREDENTIALS.get("AWS_SECRET_ACCESS_KEY"));
        try (Store store = Store.forkForBenchmark(work.resolve("s3")).latency(StoreLatency.likeS3(LATENCY_SEED));
                PlainReads plain = new PlainReads(store.uri())) {
            new ColdReadBench(options, store).run(plain);
        }
    }

    private void run(PlainReads plain) throws Exception {
        fillUnlessPresent();
        List<ObjectStat> objects = plain.oldestObjects(options.bytes);
        long largest = objects.stream().mapToLong(ObjectStat::sizeBytes).max().orElseThrow();
        System.out.printf(
                "%d MiB in %d partitions and %d objects of up to %d MiB%n",
                options.bytes >> 20, options.partitions, objects.size(), largest >> 20);
        FirstFetches first = new FirstFetches(store, options.partitions, options.bytes, largest);
        if (options.parts.contains(REPLAY)) {
            plain.read(plain.oldestObjects(warmUpBytes()));
        }
        for (int round = 0; round < options.rounds; round++) {
            if (options.parts.contains(REPLAY)) {
                Figure baseline = measure("plain reads", this::readerCpuSeconds, () -> plain.read(objects));
                System.out.println();
                Figure replay = replay();
                speedRatios.add(replay.mibPerSecond / baseline.mibPerSecond);
                cpuRatios.add(replay.cpu / baseline.cpu);
            }
            if (options.parts.contains(FIRST)) {
                try (ServerProcess server = startServer();
                        FetchConnection connection = warmUpAndConnect(server)) {
                    first.measure(connection);
                }
            }
        }
        if (speedRatios.size() > 0) {
            System.out.printf("replay / plain reads: throughput %s, CPU %s%n", speedRatios.text(2), cpuRatios.text(2));
        }
        if (options.parts.contains(FIRST)) {
            first.printSummary();
        }
    }

    /** The measured topic is written first, so it is in the oldest objects and shares only its last one with the other topic. */
    private void fillUnlessPresent() throws Exception {
        Path marker = options.work.resolve("filled");
        String size = "MIB=" + (options.bytes >> 20) + " PARTITIONS=" + options.partitions;
        if (Files.exists(marker)) {
            if (!Files.readString(marker).equals(size)) {
                throw new IllegalArgumentException("The stored data was written with " + Files.readString(marker)
                        + "; use these values or unset KEEP");
            }
            return;
        }
        try (ServerProcess server = startServer()) {
            Workloads on = new Workloads(server);
            on.createTopic(TOPIC, options.partitions, Map.of());
            on.fillEvenly(TOPIC, options.partitions, options.bytes);
            on.createTopic(WARM_UP_TOPIC, options.partitions, Map.of());
            on.fillEvenly(WARM_UP_TOPIC, options.partitions, warmUpBytes());
        }
        Files.writeString(marker, size);
        Commands.run(List.of("sync"), Map.of(), options.work.resolve("sync.log"));
    }

    private long warmUpBytes() {
        return Math.min(options.bytes, MAX_WARM_UP_BYTES);
    }

    private Figure replay() throws Exception {
        try (ServerProcess server = startServer();
                FetchConnection connection = warmUpAndConnect(server)) {
            double readerCpu = readerCpuSeconds();
            Figure figure =
                    measure(REPLAY, server::cpuSeconds, () -> ReplayClient.readAll(connection, options.partitions, 0));
            System.out.printf(
                    Locale.ROOT,
                    "; %.1f MiB per fetch; reader %.2f CPU s/GiB; broker peak RSS %.0f MiB, block cache reserved %.0f MiB%n",
                    options.bytes / MIB / connection.fetchCount(),
                    (readerCpuSeconds() - readerCpu) / (options.bytes / GIB),
                    peakResidentBytes(server) / MIB,
                    ServerMetrics.of(httpPort).sum("freshet_blockcache_reserved_bytes") / MIB);
            return figure;
        }
    }

    private double storeCpuSeconds() {
        return MachineCpu.processSeconds(store.pid()) + store.frontendCpuSeconds();
    }

    private double readerCpuSeconds() {
        return MachineCpu.ownSeconds() - store.frontendCpuSeconds();
    }

    /** Runs {@code read}, which returns a number of bytes, and prints its figures without ending the line. */
    private Figure measure(String name, DoubleSupplier cpuSeconds, Callable<Long> read) throws Exception {
        store.resetRequests();
        double storeCpu = storeCpuSeconds();
        double cpu = cpuSeconds.getAsDouble();
        long begin = System.nanoTime();
        long bytes = read.call();
        double seconds = (System.nanoTime() - begin) / 1e9;
        Figure figure = new Figure(bytes / MIB / seconds, (cpuSeconds.getAsDouble() - cpu) / (bytes / GIB));
        double storeCpuPerGib = (storeCpuSeconds() - storeCpu) / (bytes / GIB);
        Requests requests = store.requests();
        System.out.printf(
                Locale.ROOT,
                "%s: %.0f MiB in %.1f s, %.0f MiB/s, %.2f CPU s/GiB; %d GET, %d HEAD, %.0f MiB from the store;"
                        + " S3 server %.2f CPU s/GiB",
                name,
                bytes / MIB,
                seconds,
                figure.mibPerSecond,
                figure.cpu,
                requests.count("data", Kind.GET),
                requests.count("data", Kind.HEAD),
                requests.bytes("data", Kind.GET) / MIB,
                storeCpuPerGib);
        return figure;
    }

    private FetchConnection warmUpAndConnect(ServerProcess server) throws IOException, InterruptedException {
        try (FetchConnection connection = new FetchConnection(server.bootstrap(), WARM_UP_TOPIC)) {
            ReplayClient.readAll(connection, options.partitions, 0);
        }
        return new FetchConnection(server.bootstrap(), TOPIC);
    }

    private ServerProcess startServer() throws IOException, InterruptedException {
        httpPort = Ports.free();
        return FreshetProcess.forBenchmark(
                options.home,
                options.work,
                Ports.free(),
                httpPort,
                Store.CREDENTIALS,
                List.of("--bucket", store.uri(), "--override=storage.compaction.enable=false"));
    }

    private static long peakResidentBytes(ServerProcess server) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + server.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .sum();
    }
}
