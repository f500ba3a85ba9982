// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.metadata.MetadataNodeConfig;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.workload.Prober;
import io.freshet.tests.workload.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Failures that need dedicated clusters: two of five brokers at once, an unresponsive controller, and a broker whose WAL no other broker
 * can read.
 */
@Slow.Cluster
@RunsAlone
class ClusterRecoveryST {
    private static final long SESSION_MS = MetadataNodeConfig.DEFAULT_BROKER_SESSION_TIMEOUT_MS;
    private static final long DETECTED_MS = 5 * SESSION_MS;
    private static final long WRITABLE_MS = 15_000;

    /** A takeover waits if two replicas of its WAL have failed; see {@link LostReplicasST}. */
    private static final Map<String, String> REPLICAS_ON_VOTERS = Map.of("wal.replica.enable", "false");

    @TempDir
    Path directory;

    @Test
    @LongRun
    void twoOfFiveBrokersDieAtOnceAndAreRecoveredSideBySide() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 5, REPLICAS_ON_VOTERS)) {
            killAtOnce(cluster, List.of(4, 5)); // not voters: no election comes between
        }
    }

    @Test
    @LongRun
    void theControllerDiesAtTheMomentOfAnotherBroker() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 5, REPLICAS_ON_VOTERS)) {
            killAtOnce(cluster, List.of(cluster.controller(), 5));
        }
    }

    private static void killAtOnce(ClusterOnS3 cluster, List<Integer> dead) throws Exception {
        List<TopicPartition> partitions = cluster.createTopic("five", 100);
        Workload writers = startWriters(cluster, partitions);
        writers.awaitProgress();
        List<Integer> led = cluster.led("five", dead);
        try (Prober probe = writers.probe()) {
            probe.acknowledgements().awaitAll(led);
            long killedNanos = probe.acknowledgements().mark();
            FaultErrors.LOST_SESSION.allow();
            dead.forEach(cluster.nodes()::kill);
            long detectedMs = cluster.awaitFenced(dead, killedNanos);
            probe.acknowledgements().awaitAll(led);
            long worstMs = probe.acknowledgements().worstMs(led, killedNanos);
            System.out.printf(
                    "kill -9 of brokers %s of five, which led %d of %d partitions: noticed after %d ms, all take writes %d ms"
                            + " later%n",
                    dead, led.size(), partitions.size(), detectedMs, worstMs - detectedMs);
            assertThat(led).hasSizeGreaterThan(20);
            assertThat(detectedMs).isLessThan(DETECTED_MS);
            assertThat(worstMs - detectedMs).isLessThan(WRITABLE_MS);
            assertThat(probe.finalErrors()).isEmpty();
        }
        writers.awaitProgress();
        writers.verify();
        assertThat(cluster.fenced()).containsExactlyInAnyOrderElementsOf(dead);
    }

    /**
     * The controller keeps its connections but does not respond. Brokers 4 and 5 are observers, so they are not notified of the new leader.
     */
    @Test
    @LongRun
    void brokersFindTheNextControllerWhenOneIsStopped() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 5, Map.of())) {
            Workload writers = startWriters(cluster, cluster.createTopic("stopped", 20));
            writers.awaitProgress();
            int controller = cluster.controller();
            long stoppedNanos = System.nanoTime();
            FaultErrors.LOST_SESSION.allow();
            cluster.nodes().pause(controller);
            long detectedMs = cluster.awaitFenced(List.of(controller), stoppedNanos);
            writers.awaitProgress();
            System.out.printf("SIGSTOP of the controller, broker %d: noticed after %d ms%n", controller, detectedMs);
            assertThat(cluster.fenced()).containsExactly(controller);
            cluster.nodes().resume(controller);
            cluster.awaitWhole();
            FaultErrors.end();
            writers.awaitProgress();
            writers.verify();
        }
    }

    @Test
    @LongRun
    void aBlockWalWaitsForItsBroker() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(
                directory, 3, Map.of("wal.lanes", "block", "wal.lane", "block", "wal.capacity.bytes", "67108864"))) {
            List<TopicPartition> partitions = cluster.createTopic("block", 12);
            Workload writers = startWriters(cluster, partitions);
            writers.awaitProgress();
            int controller = cluster.nodes().controller().orElseThrow();
            int victim = cluster.nodes().ids().stream()
                    .filter(id -> id != controller)
                    .findFirst()
                    .orElseThrow();
            List<Integer> led = cluster.led("block", List.of(victim));
            List<Integer> others = partitions.stream()
                    .map(TopicPartition::partition)
                    .filter(id -> !led.contains(id))
                    .toList();
            try (Prober probe = writers.probe()) {
                probe.acknowledgements().awaitAll(led);
                FaultErrors.LOST_SESSION.allow();
                cluster.nodes().kill(victim);
                long killedNanos = probe.acknowledgements().mark();
                long detectedMs = cluster.awaitFenced(List.of(victim), killedNanos);
                probe.acknowledgements().awaitAll(others);
                LockSupport.parkNanos(Duration.ofMillis(SESSION_MS).toNanos());
                List<Integer> takenOver =
                        led.stream().filter(probe.acknowledgements()::isSeen).toList();
                long startedNanos = System.nanoTime();
                cluster.nodes().start(victim);
                probe.acknowledgements().awaitAll(led);
                System.out.printf(
                        "kill -9 of broker %d with a block WAL, which led %d of %d partitions: noticed after %d ms, %d taken"
                                + " over %d ms after the kill; started again then, all took writes %d ms later%n",
                        victim,
                        led.size(),
                        partitions.size(),
                        detectedMs,
                        takenOver.size(),
                        (startedNanos - killedNanos) / 1_000_000,
                        probe.acknowledgements().worstMs(led, startedNanos));
                assertThat(takenOver).isEmpty();
                assertThat(probe.finalErrors()).isEmpty();
            }
            cluster.awaitWhole();
            FaultErrors.end();
            assertThat(cluster.led("block", List.of(victim))).containsExactlyInAnyOrderElementsOf(led);
            writers.awaitProgress();
            writers.verify();
        }
    }

    @Test
    void aBlockWalThatOthersCanOpenIsBroughtIn() throws Exception {
        Map<String, String> settings = Map.of(
                "wal.lanes", "block",
                "wal.lane", "block",
                "wal.capacity.bytes", "67108864",
                "wal.takeover.path", directory.resolve("shared-{broker}.wal").toString());
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 3, settings)) {
            List<TopicPartition> partitions = cluster.createTopic("shared", 12);
            Workload writers = startWriters(cluster, partitions);
            writers.awaitProgress();
            int controller = cluster.nodes().controller().orElseThrow();
            int victim = controller % 3 + 1;
            List<Integer> led = cluster.led("shared", List.of(victim));
            assertThat(led).isNotEmpty();
            try (Prober probe = writers.probe()) {
                probe.acknowledgements().awaitAll(led);
                FaultErrors.LOST_SESSION.allow();
                cluster.nodes().pause(victim);
                Path wal = directory.resolve("shared-" + victim + ".wal");
                Path detached = Files.move(wal, directory.resolve("detached"));
                cluster.awaitFenced(List.of(victim), probe.acknowledgements().mark());
                awaitLog(cluster, controller, wal + " of broker " + victim + " is missing");
                Files.move(detached, wal);
                awaitLog(cluster, controller, "kill it or stop its machine");
                assertThat(led)
                        .as("a stopped process still holds the lock of its WAL")
                        .noneMatch(probe.acknowledgements()::isSeen);
                long killedNanos = probe.acknowledgements().mark();
                cluster.nodes().kill(victim);
                probe.acknowledgements().awaitAll(led);
                System.out.printf(
                        "broker %d, whose block WAL others can open and which led %d of %d partitions, was stopped and fenced;"
                                + " then kill -9: all took writes elsewhere %d ms later%n",
                        victim,
                        led.size(),
                        partitions.size(),
                        probe.acknowledgements().worstMs(led, killedNanos));
                assertThat(cluster.led("shared", List.of(victim))).isEmpty();
                assertThat(probe.finalErrors()).isEmpty();
            }
            cluster.nodes().start(victim);
            cluster.awaitWhole();
            FaultErrors.end();
            writers.awaitProgress();
            writers.verify();
        }
    }

    private static void awaitLog(ClusterOnS3 cluster, int id, String text) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(cluster.nodes().log(id)).contains(text));
    }

    private static Workload startWriters(ClusterOnS3 cluster, List<TopicPartition> partitions) throws Exception {
        return cluster.clients().workload(partitions).producers(3, 600).start();
    }
}
