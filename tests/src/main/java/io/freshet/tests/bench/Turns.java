// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.HeadlineTable.Column;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleConsumer;
import java.util.stream.IntStream;

/** Gives running servers the machine one at a time, and attributes their CPU time to their turns. Used by one thread. */
final class Turns {
    private static final double IDLE_CORES = 0.1;
    private static final int SETTLE_STEP_MS = 500;
    private static final int MAX_SETTLE_STEPS = 60;
    private static final int REPORTED_WAIT_SECONDS = 5;

    private final List<HeadlineServer> servers;
    private final Path log;
    private final Map<Column, Account> accounts = new EnumMap<>(Column.class);

    /** What one server does in one round. Rounds are counted from 1. */
    interface Turn {
        void run(HeadlineServer server, int round) throws Exception;
    }

    private record Account(double startSeconds, DoubleConsumer report) {}

    Turns(List<HeadlineServer> servers, Path log) {
        this.servers = servers;
        this.log = log;
    }

    /** In each round, runs the turn on each server that is among {@code columns}. */
    void take(int rounds, Set<Column> columns, Turn turn) throws Exception {
        for (int round = 1; round <= rounds; round++) {
            for (HeadlineServer server : servers) {
                if (columns.contains(server.column())) {
                    settle();
                    closeAccount(server);
                    turn.run(server, round);
                }
            }
        }
    }

    /**
     * Reports the CPU seconds that the server uses from {@code startSeconds} of its CPU time until its next turn. They include background work that starts late, such
     * as object compaction.
     */
    void chargeCpu(HeadlineServer server, double startSeconds, DoubleConsumer report) {
        accounts.put(server.column(), new Account(startSeconds, report));
    }

    /** Reports the CPU time of the last turns. */
    void finish() throws IOException, InterruptedException {
        settle();
        servers.forEach(this::closeAccount);
    }

    /** Stops a server that has no further turns, to free its memory. */
    void retire(Column column) throws IOException {
        for (HeadlineServer server : List.copyOf(servers)) {
            if (server.column() == column) {
                servers.remove(server);
                server.close();
            }
        }
    }

    private void closeAccount(HeadlineServer server) {
        Account account = accounts.remove(server.column());
        if (account != null) {
            account.report.accept(server.cpuSeconds() - account.startSeconds);
        }
    }

    /** Flushes the page cache and waits until every server is nearly idle. */
    private void settle() throws IOException, InterruptedException {
        long begin = System.nanoTime();
        Commands.run(List.of("sync"), Map.of(), log);
        boolean isIdle = false;
        for (int step = 0; step < MAX_SETTLE_STEPS && !isIdle; step++) {
            isIdle = areIdleForOneStep();
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);
        if (seconds >= REPORTED_WAIT_SECONDS) {
            System.out.printf(
                    "%tT Waited %d s for background work%s%n",
                    LocalTime.now(), seconds, isIdle ? "" : ", which continues and may disturb the next turn");
        }
    }

    private boolean areIdleForOneStep() throws InterruptedException {
        double[] before =
                servers.stream().mapToDouble(HeadlineServer::cpuSeconds).toArray();
        TimeUnit.MILLISECONDS.sleep(SETTLE_STEP_MS);
        return IntStream.range(0, before.length)
                .allMatch(i -> servers.get(i).cpuSeconds() - before[i] < IDLE_CORES * SETTLE_STEP_MS / 1000);
    }
}
