// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.SteadyLoad.Activity;
import io.freshet.tests.bench.SteadyLoad.Phase;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures what a replay of cold data by several readers does to the tail: produce and end-to-end latency of a steady load
 * before, during and after it, several times in one run. Started by {@code tests/bench/replay.sh}.
 */
public final class ReplayBench {
    private static final int COLD_PARTITIONS = 4;
    private static final int TAIL_PARTITIONS = 16;
    private static final int RECORD_BYTES = 1024;
    private static final long MIB = 1 << 20;

    private final Options options;
    private final int httpPort;
    private final int port;

    private ReplayBench(Options options) throws IOException {
        this.options = options;
        this.port = Ports.free();
        this.httpPort = Ports.free();
    }

    /**
     * @param home the distribution
     * @param work an empty data directory
     * @param mib cold data
     * @param readers the number of concurrent replays
     * @param replayRate MiB/s of all readers together; 0 for no limit
     * @param tailRate MiB/s of the steady load
     * @param lingerMs of the steady load's producer
     * @param seconds length of the phases before and after
     * @param nice priority of the replaying process, 0 to 19
     * @param rounds how many topics are replayed, one after the other, with a phase without a replay around each
     */
    private record Options(
            Path home,
            Path work,
            long mib,
            int readers,
            double replayRate,
            double tailRate,
            int lingerMs,
            int seconds,
            int nice,
            int rounds) {}

    /** Arguments: the components of {@link Options} in their order. */
    public static void main(String[] a) throws Exception {
        Options options = new Options(
                Path.of(a[0]),
                Path.of(a[1]),
                Long.parseLong(a[2]),
                Integer.parseInt(a[3]),
                Double.parseDouble(a[4]),
                Double.parseDouble(a[5]),
                Integer.parseInt(a[6]),
                Integer.parseInt(a[7]),
                Integer.parseInt(a[8]),
                Integer.parseInt(a[9]));
        Files.createDirectories(options.work());
        new ReplayBench(options).run();
    }

    private void run() throws Exception {
        try (ServerProcess server = startServer()) {
            Workloads on = new Workloads(server);
            on.createTopic("warm", COLD_PARTITIONS, Map.of());
            on.fill("warm", 256 * MIB);
            for (int round = 1; round <= options.rounds(); round++) {
                on.createTopic("cold-" + round, COLD_PARTITIONS, Map.of());
                on.fill("cold-" + round, options.mib() * MIB);
            }
        }
        dropPageCache(options.work().resolve("data/objects"));
        try (ServerProcess server = startServer()) {
            Workloads on = new Workloads(server);
            on.createTopic("tail", TAIL_PARTITIONS, Map.of());
            replay(server, "warm", 2, 0);
            try (TailLoad tail = new TailLoad(
                    server.bootstrap(),
                    "tail",
                    TAIL_PARTITIONS,
                    (int) (options.tailRate() * MIB / RECORD_BYTES),
                    options.lingerMs())) {
                Thread.sleep(Duration.ofSeconds(options.seconds()).toMillis());
                measure(server, tail);
            }
        }
    }

    private void measure(ServerProcess server, TailLoad tail) throws Exception {
        SteadyLoad load = new SteadyLoad(server, httpPort, tail);
        List<Phase> quiet = new ArrayList<>();
        List<Phase> busy = new ArrayList<>();
        Activity pause = () -> Thread.sleep(options.seconds() * 1000L);
        quiet.add(load.phase("before", pause));
        System.out.println(Phase.TITLE);
        quiet.get(0).print();
        for (int round = 1; round <= options.rounds(); round++) {
            String topic = "cold-" + round;
            String[] replayed = new String[1];
            Phase phase = load.phase(
                    "replay", () -> replayed[0] = replay(server, topic, options.readers(), options.replayRate()));
            busy.add(phase);
            phase.print();
            String[] fields = replayed[0].split(" ", 2);
            double readMib = Double.parseDouble(fields[0]) / MIB;
            System.out.printf(
                    Locale.ROOT,
                    "  %d readers replayed %d MiB: %.0f MiB in %s s, %.0f MiB/s; the store gave %.0f MiB%n",
                    options.readers(),
                    options.mib(),
                    readMib,
                    fields[1],
                    readMib / Double.parseDouble(fields[1]),
                    phase.storeBytes() / MIB);
            quiet.add(load.phase("after", pause));
            quiet.get(round).print();
        }
        Phase.printRatios("acknowledgement p99 during a replay", quiet, busy, phase -> phase.ack()[1]);
        Phase.printRatios("end to end p99 during a replay", quiet, busy, phase -> phase.endToEnd()[1]);
        Phase.printRatios("produce in the server p99 during a replay", quiet, busy, Phase::brokerP99Ms);
    }

    private String replay(ServerProcess server, String topic, int readers, double rate)
            throws IOException, InterruptedException {
        return ReplayClient.inProcess(
                server.bootstrap(),
                topic,
                COLD_PARTITIONS,
                readers,
                rate,
                options.nice(),
                options.work().resolve("replay.log"));
    }

    private ServerProcess startServer() throws IOException, InterruptedException {
        return FreshetProcess.forBenchmark(options.home(), options.work(), port, httpPort, Map.of(), List.of());
    }

    private static void dropPageCache(Path objects) throws IOException, InterruptedException {
        try (Stream<Path> files = Files.walk(objects)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0", "status=none")
                        .start()
                        .waitFor(60, TimeUnit.SECONDS);
            }
        }
    }
}
