// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.server.wal.WalDevices;
import io.freshet.tests.checker.Anomaly;
import io.freshet.tests.checker.Checker;
import io.freshet.tests.checker.HistoryReader;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.freshet.tests.nemesis.LyingProxy;
import io.freshet.tests.nemesis.LyingProxy.Lie;
import io.freshet.tests.workload.Workload;
import io.freshet.tests.workload.WorkloadOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the checker and its clients against a broker that violates its guarantees. Each violation must be detected within a minute, with no
 * false positives. Seed: {@code -Dfreshet.seed}.
 */
@Timeout(300)
@Slow.Cluster
@LongRun
class LyingBrokerIT {
    private static final Map<Lie, Set<Anomaly>> SIGNS = new EnumMap<>(Map.of(
            Lie.DROP_PRODUCE, Set.of(Anomaly.LOST_WRITE, Anomaly.UNSEEN),
            Lie.OFFSET_ZERO, Set.of(Anomaly.INCONSISTENT_OFFSETS, Anomaly.DUPLICATE, Anomaly.NONMONOTONIC_SEND),
            Lie.REPLAY_PRODUCE, Set.of(Anomaly.DUPLICATE),
            Lie.SKIP_FETCHED, Set.of(Anomaly.POLL_SKIP, Anomaly.INT_POLL_SKIP),
            Lie.TEAR_TRANSACTION, Set.of(Anomaly.TORN_TRANSACTION, Anomaly.LOST_COMMIT),
            Lie.ABORT_COMMIT, Set.of(Anomaly.LOST_COMMIT),
            Lie.HIDE_ABORTS, Set.of(Anomaly.ABORTED_READ)));

    private final long seed = Long.getLong("freshet.seed", 20261121);

    @TempDir
    Path directory;

    @Test
    void everyLieIsCaught() throws Exception {
        int port = Ports.free();
        try (LyingProxy proxy = LyingProxy.listen(seed, 0.02);
                EmbeddedServer server = EmbeddedServer.start(
                        directory.resolve("data"),
                        port,
                        WalDevices.ofThisMachine(),
                        Map.of(
                                "advertised.listeners",
                                "PLAINTEXT://127.0.0.1:" + proxy.port(),
                                "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                                "500"))) {
            proxy.serve(port);
            for (Lie lie : Lie.values()) {
                long began = System.nanoTime();
                Checker.Verdict verdict = workThrough(proxy, lie);
                long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
                System.out.println(lie + ": " + verdict.findings().kinds() + " after " + tookMs + " ms");
                if (lie == Lie.NONE) {
                    assertThat(verdict.isGood())
                            .as(verdict.findings().toString())
                            .isTrue();
                } else {
                    assertThat(verdict.findings().kinds())
                            .as("%s, seed %d", lie, seed)
                            .containsAnyElementsOf(SIGNS.getOrDefault(lie, Set.of()));
                    assertThat(tookMs).isLessThan(60_000);
                }
            }
            Clients clients = new Clients("127.0.0.1:" + proxy.port());
            clients.createTopic("plain", 3, Map.of());
            assertVerifyFails(clients.workload("plain", 3).producers(2, 500), proxy, Lie.DROP_PRODUCE);
            clients.createTopic("atomic", 3, Map.of());
            assertVerifyFails(clients.workload("atomic", 3).transactors(2), proxy, Lie.ABORT_COMMIT);
            assertThat(server.hasFailed()).isFalse();
        }
    }

    private static void assertVerifyFails(WorkloadOptions options, LyingProxy proxy, Lie lie) throws Exception {
        try (Workload workload = options.start()) {
            workload.awaitProgress();
            long before = proxy.reported();
            proxy.report(lie);
            await().atMost(Duration.ofSeconds(30)).until(() -> proxy.reported() >= before + 3);
            proxy.report(Lie.NONE);
            assertThatThrownBy(workload::verify)
                    .isInstanceOf(AssertionError.class)
                    .message()
                    .containsAnyOf(SIGNS.getOrDefault(lie, Set.of()).stream()
                            .map(Anomaly::name)
                            .toArray(String[]::new));
        }
    }

    private Checker.Verdict workThrough(LyingProxy proxy, Lie lie) throws Exception {
        Path history = directory.resolve(lie + ".jsonl");
        WorkloadOptions options = Workload.mixed("127.0.0.1:" + proxy.port(), "lie-" + lie, 3)
                .producers(2, 500)
                .consumers(3)
                .transactors(2)
                .lifeSeconds(5)
                .seed(seed);
        try (Workload workload = options.start(history)) {
            long before = proxy.reported();
            proxy.report(lie);
            int enough = lie == Lie.TEAR_TRANSACTION ? 1 : 3;
            await().during(Duration.ofSeconds(2))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> lie == Lie.NONE || proxy.reported() >= before + enough);
            proxy.report(Lie.NONE);
            workload.finish(Duration.ofSeconds(5));
            return HistoryReader.check(history);
        }
    }
}
