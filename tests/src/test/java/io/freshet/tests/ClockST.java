// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.cluster.FakeClocks;
import io.freshet.tests.workload.Prober;
import io.freshet.tests.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * The wall clocks of running servers jump independently by minutes and hours. Leadership depends only on monotonic clocks, so no broker
 * loses a partition. Writes to the store continue, although it rejects requests with skewed timestamps.
 */
@Slow.Cluster
@RunsAlone
@LongRun
class ClockST {
    private static final int PARTITIONS = 12;
    private static final long BOUND_MS = 15_000;

    /** Longer than a broker's session. */
    private static final Duration AFTERWARDS = Duration.ofSeconds(4);

    @TempDir
    Path directory;

    private ClusterOnS3 cluster;
    private FakeClocks clocks;

    @Test
    void clocksJumpAndNobodyLosesAPartition() throws Exception {
        Optional<String> rejection = FakeClocks.rejection();
        if (rejection.isPresent()) {
            LoggerFactory.getLogger(ClockST.class).warn(rejection.get());
            Assumptions.abort(rejection.get());
        }
        clocks = FakeClocks.in(directory.resolve("clocks"));
        cluster = ClusterOnS3.start(directory, 3, Map.of(), "127.0.0.1", plan -> plan.with(clocks));
        try {
            int controller = cluster.controller();
            List<Integer> others = cluster.nodes().ids().stream()
                    .filter(id -> id != controller)
                    .toList();
            List<TopicPartition> partitions = cluster.createTopic("timeless", PARTITIONS);
            Workload writers =
                    cluster.clients().workload(partitions).producers(3, 120).start();
            writers.awaitProgress();
            try (Prober probe = writers.probe()) {
                jump(probe, others.get(0), Duration.ofHours(11));
                killAndStart(others.get(0));
                jump(probe, others.get(1), Duration.ofMinutes(-50));
                jump(probe, controller, Duration.ofMinutes(50));
                jump(probe, controller, Duration.ofMinutes(-55));
                for (int id : cluster.nodes().ids()) {
                    jump(probe, id, Duration.ZERO);
                }
                assertThat(probe.finalErrors()).isEmpty();
            }
            cluster.awaitWhole();
            writers.awaitProgress();
            writers.verify();
        } finally {
            cluster.close();
        }
    }

    private void jump(Prober probe, int id, Duration ahead) throws Exception {
        List<Integer> all = IntStream.range(0, PARTITIONS).boxed().toList();
        List<List<Integer>> leadersBefore = leaders();
        long acknowledgedBefore = probe.acknowledgements().count();
        clocks.set(id, ahead);
        LockSupport.parkNanos(Duration.ofMillis(1_500).toNanos()); // by now the process has looked at its file
        long jumpedNanos = probe.acknowledgements().mark();
        probe.acknowledgements().awaitAll(all);
        long worstMs = probe.acknowledgements().worstMs(all, jumpedNanos);
        LockSupport.parkNanos(AFTERWARDS.toNanos());
        System.out.printf(
                "clock of broker %d now %s from the true time: all partitions took writes within %d ms, %d records in all; its log"
                        + " now says %s, the true time is %s; refusals so far %s%n",
                id,
                ahead,
                worstMs,
                probe.acknowledgements().count() - acknowledgedBefore,
                lastTime(id),
                Instant.now(),
                probe.rejections());
        assertThat(worstMs).isLessThan(BOUND_MS);
        assertThat(leaders()).as("who leads what").isEqualTo(leadersBefore);
    }

    /** The store rejects the new process's requests until the process has learned the store's time. */
    private void killAndStart(int id) throws Exception {
        cluster.nodes().kill(id);
        long killedNanos = System.nanoTime();
        cluster.awaitFenced(List.of(id), killedNanos);
        cluster.nodes().start(id);
        cluster.awaitWhole();
        System.out.printf(
                "broker %d, killed and started with that clock, serves again %d ms after the kill%n",
                id, ClusterOnS3.msSince(killedNanos));
    }

    private List<List<Integer>> leaders() throws Exception {
        List<List<Integer>> led = new ArrayList<>();
        for (int id : cluster.nodes().ids()) {
            led.add(cluster.led("timeless", List.of(id)));
        }
        return led;
    }

    /** The time of the last line of a node's log that has one. */
    private String lastTime(int id) throws Exception {
        return cluster.nodes()
                .log(id)
                .lines()
                .filter(line -> line.startsWith("20") || line.startsWith("[20"))
                .reduce("", (before, line) -> line)
                .replaceFirst("^(.{19}).*", "$1");
    }
}
