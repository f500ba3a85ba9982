// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures what an open console with live views of a busy topic does to those who write to it: latencies of a steady load without and with
 * them in turn, in one run. Started by {@code tests/bench/tails.sh}.
 */
public final class TailsBench {
    private static final int PARTITIONS = 16;
    private static final int RECORDS_PER_MIB = 1024;

    private TailsBench() {}

    /** Arguments: distribution, data directory, live views, MiB/s, linger.ms, seconds of a phase, rounds. */
    public static void main(String[] a) throws Exception {
        Path work = Path.of(a[1]);
        int tails = Integer.parseInt(a[2]);
        int recordsPerSecond = (int) (Double.parseDouble(a[3]) * RECORDS_PER_MIB);
        long phaseMs = Integer.parseInt(a[5]) * 1000L;
        int rounds = Integer.parseInt(a[6]);
        Files.createDirectories(work);
        int httpPort = Ports.free();
        try (ServerProcess server =
                FreshetProcess.forBenchmark(Path.of(a[0]), work, Ports.free(), httpPort, Map.of(), List.of())) {
            new Workloads(server).createTopic("tail", PARTITIONS, Map.of());
            try (TailLoad load =
                    new TailLoad(server.bootstrap(), "tail", PARTITIONS, recordsPerSecond, Integer.parseInt(a[4]))) {
                watch(httpPort, tails, phaseMs); // both sides run warm before anything counts
                new SteadyLoad(server, httpPort, load)
                        .compare("tails", () -> watch(httpPort, tails, phaseMs), phaseMs, rounds);
            }
        }
    }

    private static void watch(int httpPort, int tails, long phaseMs) throws Exception {
        try (LiveTails views = new LiveTails(httpPort, "tail", tails)) {
            Thread.sleep(phaseMs);
            System.out.printf(Locale.ROOT, "  %d live views showed %d records%n", tails, views.end());
        }
    }
}
