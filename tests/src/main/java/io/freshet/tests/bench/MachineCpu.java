// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** CPU seconds of the machine and of this process with its ended children since their starts, from {@code /proc}. */
public final class MachineCpu {
    private static final double CLOCK_TICKS_PER_SECOND = 100;
    private static final int IDLE = 3;
    private static final int WAITING_FOR_DISK = 4;
    private static final int STOLEN = 7;
    private static final int FIRST_OF_PROCESS = 11;
    private static final int LAST_OF_PROCESS = 12;
    private static final int LAST_OF_CHILDREN = 14;

    private MachineCpu() {}

    public static double allSeconds() {
        String[] fields = read("/proc/stat").lines().findFirst().orElseThrow().split(" +", -1);
        double ticks = 0;
        for (int i = 0; i <= STOLEN; i++) {
            ticks += i == IDLE || i == WAITING_FOR_DISK ? 0 : Double.parseDouble(fields[i + 1]);
        }
        return ticks / CLOCK_TICKS_PER_SECOND;
    }

    /** With children that have ended and were waited for. */
    static double ownSeconds() {
        return seconds("self", LAST_OF_CHILDREN);
    }

    /** User and system time of a JVM, without its JIT compiler threads that still run. */
    static double secondsWithoutCompilers(long pid) throws IOException {
        double seconds = seconds(Long.toString(pid), LAST_OF_PROCESS);
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains(" Compiler")) {
                        seconds -= seconds(pid + "/task/" + thread.getFileName(), LAST_OF_PROCESS);
                    }
                } catch (IOException | UncheckedIOException ended) {
                    // Its time stays in the total.
                }
            }
        }
        return seconds;
    }

    private static double seconds(String process, int lastField) {
        String stat = read("/proc/" + process + "/stat");
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        double ticks = 0;
        for (int i = FIRST_OF_PROCESS; i <= lastField; i++) {
            ticks += Double.parseDouble(fields[i]);
        }
        return ticks / CLOCK_TICKS_PER_SECOND;
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
