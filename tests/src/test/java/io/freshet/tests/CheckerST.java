// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.objectstore.testing.CloudServer;
import io.freshet.tests.checker.Checker;
import io.freshet.tests.checker.HistoryReader;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.nemesis.Disruption;
import io.freshet.tests.nemesis.Nemesis;
import io.freshet.tests.nemesis.Verdicts;
import io.freshet.tests.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Server processes are killed, paused and restarted and their store fails, while real clients write and read; none of them may
 * see an anomaly. Seconds for each lane: {@code -Dfreshet.check.seconds} (20); seed: {@code -Dfreshet.seed}. A longer run:
 * {@code bin/freshet-check}.
 */
@Slow.Cluster
@Slow.Storage
@RunsAlone
class CheckerST {
    private static final String BUCKET = "checked";
    private static final String DEFAULT_WAL = "default";

    private final int seconds = Integer.getInteger("freshet.check.seconds", 20);
    private final long seed = Long.getLong("freshet.seed", System.nanoTime());

    @TempDir
    Path directory;

    /** Without those that need a network or clocks of their own, the one that takes a minute, and those of {@code ZoneCheckerST}. */
    private static Set<Disruption.Kind> kinds() {
        Set<Disruption.Kind> kinds = EnumSet.complementOf(EnumSet.of(
                Disruption.Kind.PARTITION,
                Disruption.Kind.SLOW,
                Disruption.Kind.CLOCK,
                Disruption.Kind.OUTAGE,
                Disruption.Kind.MOVE,
                Disruption.Kind.ZONE,
                Disruption.Kind.ROUTING));
        kinds.removeIf(kind -> kind.needsExpress() || kind.needsReplicas());
        return kinds;
    }

    @ParameterizedTest
    @ValueSource(strings = {"block", "s3"})
    @LongRun
    void clientsSeeNoAnomalyWhateverHappens(String lane) throws Exception {
        Set<Disruption.Kind> kinds = kinds();
        kinds.removeAll(EnumSet.of(
                Disruption.Kind.CONTROLLER,
                Disruption.Kind.PAIR,
                Disruption.Kind.VOTERS)); // the only node is all of them
        check(lane, 1, kinds);
    }

    @Test
    void clientsOfAClusterSeeNoAnomalyWhateverHappens() throws Exception {
        check(DEFAULT_WAL, 3, kinds());
    }

    @Test
    @LongRun
    void clientsOfAClusterOnTheS3WalSeeNoAnomaly() throws Exception {
        check("s3", 3, kinds());
    }

    @ParameterizedTest
    @ValueSource(strings = {"gs", "abfss"})
    @LongRun
    void clientsSeeNoAnomalyOnOtherClouds(String scheme) throws Exception {
        try (CloudServer server = CloudServer.start(scheme);
                Store store = Store.inFrontOf(server.port())) {
            String uri = server.uri("checked").replace(":" + server.port(), ":" + store.port());
            check("s3", 3, kinds(), store, uri, server.credentials());
        }
    }

    private void check(String lane, int brokers, Set<Disruption.Kind> kinds) throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), BUCKET)) {
            check(lane, brokers, kinds, s3, s3.uri(), s3.credentials());
        }
    }

    private void check(
            String lane,
            int brokers,
            Set<Disruption.Kind> kinds,
            Store store,
            String uri,
            Map<String, String> credentials)
            throws Exception {
        System.out.println(lane + " lane, " + brokers + " brokers, " + uri + ", seed " + seed);
        Path history = directory.resolve("history.jsonl");
        try (Cluster cluster = Cluster.of(directory.resolve("fleet"), brokers)
                        .settings(Map.of(
                                "storage.uri",
                                uri,
                                "storage.upload.interval.ms",
                                "2000",
                                "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                                "1000"))
                        .settings(lane.equals(DEFAULT_WAL) ? Map.of() : Map.of("wal.lanes", lane, "wal.lane", lane))
                        .environment(credentials)
                        .start();
                Workload workload = Workload.mixed(cluster.bootstrap(), "checked", 4)
                        .topics(brokers, Map.of())
                        .producers(3, 400)
                        .consumers(3)
                        .transactors(2)
                        .lifeSeconds(10)
                        .seed(seed)
                        .start(history)) {
            Nemesis nemesis = new Nemesis(cluster, store, workload.availability(), seed, kinds, System.out);
            List<String> problems = new ArrayList<>(nemesis.run(Duration.ofSeconds(seconds)));
            problems.addAll(workload.finish(Duration.ofSeconds(60)));
            Checker.Verdict verdict = HistoryReader.check(history);
            Verdicts.print(System.out, verdict, workload.errors(), problems);
            assertThat(problems).as("seed %d", seed).isEmpty();
            assertThat(verdict.isGood())
                    .as("seed %d: %s", seed, verdict.findings())
                    .isTrue();
            assertThat(verdict.totals().acked()).isGreaterThan(100);
        }
    }
}
