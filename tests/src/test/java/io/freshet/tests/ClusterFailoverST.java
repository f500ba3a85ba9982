// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.MetadataNodeConfig;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.workload.Prober;
import io.freshet.tests.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers that are voters too, with default settings, on one S3 server: they are killed and stopped under the load of idempotent
 * and of transactional producers. Each test prints what was done and how long what did not take writes, leaves the cluster whole, and checks that what was
 * acknowledged is read back once, in order. Bounds are far above the targets, for machines that do something else besides.
 */
@Slow.Cluster
@RunsAlone
class ClusterFailoverST {
    private static final int WRITERS = 3;
    private static final Map<String, String> ON_S3_WAL = Map.of("wal.lane", "s3");
    private static final long SESSION_MS = MetadataNodeConfig.DEFAULT_BROKER_SESSION_TIMEOUT_MS;

    /** Detection within the session. */
    private static final long DETECTED_MS = 5 * SESSION_MS;

    /** All partitions of a dead broker take writes this long after its death was noticed. */
    private static final long WRITABLE_MS = 15_000;

    /** An election comes before detection when the one that would notice is dead itself. */
    private static final long DETECTED_BY_THE_NEXT_MS = DETECTED_MS + 3 * 2_000;

    @TempDir
    static Path directory;

    private static ClusterOnS3 cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ClusterOnS3.start(directory, 3, Map.of());
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @LongRun
    void aKilledBrokersPartitionsAreTakenOver(TestInfo test) throws Exception {
        int victim = otherThanController();
        int controller = controller();
        long revocations = cluster.revocations(controller);
        killUnderLoad(test, 12, victim, DETECTED_MS);
        assertThat(cluster.revocations(controller)).as("revoked sessions").isGreaterThan(revocations);
    }

    @Test
    void aKilledControllersPartitionsAreTakenOver(TestInfo test) throws Exception {
        killUnderLoad(test, 12, controller(), DETECTED_BY_THE_NEXT_MS);
    }

    @Test
    @LongRun
    void aThousandPartitionsOfAKilledBrokerAreTakenOver(TestInfo test) throws Exception {
        int victim = otherThanController();
        String topic = "thousand";
        List<TopicPartition> all = cluster.createTopicOn(topic, 1_000, victim);
        List<Integer> led = all.stream().map(TopicPartition::partition).toList();
        try (Workload workload = cluster.clients().workload(all).start();
                Prober probe = workload.probe()) {
            probe.acknowledgements().awaitAll(led);
            long killedNanos = probe.acknowledgements().mark();
            FaultErrors.LOST_SESSION.allow();
            cluster.nodes().kill(victim);
            long detectedMs = cluster.awaitFenced(List.of(victim), killedNanos);
            probe.acknowledgements().awaitAll(led);
            long worstMs = probe.acknowledgements().worstMs(led, killedNanos);
            report(
                    test,
                    "kill -9 of broker %d, which led %d partitions: noticed after %d ms, all take writes %d ms later (the"
                            + " first %d ms)",
                    victim,
                    led.size(),
                    detectedMs,
                    worstMs - detectedMs,
                    probe.acknowledgements().bestMs(led, killedNanos) - detectedMs);
            assertThat(detectedMs).isLessThan(DETECTED_MS);
            assertThat(worstMs - detectedMs).isLessThan(WRITABLE_MS);
            assertThat(probe.finalErrors()).isEmpty();
        }
        restart(List.of(victim));
    }

    @Test
    void transactionsAreAllOrNothingWhenTheirCoordinatorDies(TestInfo test) throws Exception {
        List<TopicPartition> partitions = cluster.createTopic("accounts", 6);
        Workload writers =
                cluster.clients().workload(partitions).transactors(WRITERS).start();
        writers.awaitProgress();
        int coordinator;
        try (Admin admin = cluster.clients().admin()) {
            String id = writers.transactionalId(0);
            coordinator = admin.describeTransactions(List.of(id))
                    .description(id)
                    .get()
                    .coordinatorId();
        }
        long killedNanos = System.nanoTime();
        FaultErrors.LOST_SESSION.allow();
        cluster.nodes().kill(coordinator);
        writers.awaitProgress();
        report(
                test,
                "kill -9 of broker %d, which coordinated transactions: all producers had committed again after %d ms",
                coordinator,
                ClusterOnS3.msSince(killedNanos));
        restart(List.of(coordinator));
        writers.awaitProgress();
        writers.verify();
    }

    @Test
    @LongRun
    void shareGroupsGoOnWhenOwnersAndCoordinatorsDieOrLeave(TestInfo test) throws Exception {
        try (ShareWorkers workers =
                ShareWorkers.start(cluster.clients(), "workers", cluster.createTopic("shared", 6))) {
            workers.awaitProgress();
            int victim = otherThanController();
            long killedNanos = System.nanoTime();
            FaultErrors.LOST_SESSION.allow();
            cluster.nodes().kill(victim);
            workers.awaitProgress();
            report(
                    test,
                    "kill -9 of broker %d, which led a third of the partitions and of the share group's state: records of all"
                            + " were accepted again after %d ms",
                    victim,
                    ClusterOnS3.msSince(killedNanos));
            restart(List.of(victim));
            int leaving = controller();
            cluster.nodes().stop(leaving);
            workers.awaitProgress();
            restart(List.of(leaving));
            workers.finishAndVerify();
        }
    }

    @Test
    void aStoppedBrokerAcknowledgesNothingAndThenRecoversAutomatically(TestInfo test) throws Exception {
        int victim = otherThanController();
        List<TopicPartition> partitions = cluster.createTopicOn("stopped", 4, victim);
        Workload writers = startWriters(partitions);
        List<Integer> led = partitions.stream().map(TopicPartition::partition).toList();
        writers.awaitProgress();
        try (KafkaProducer<byte[], byte[]> stubborn = stubbornProducer();
                Prober probe = writers.probe()) {
            for (TopicPartition partition : partitions) {
                stubborn.send(record(partition)).get();
            }
            probe.acknowledgements().awaitAll(led);
            FaultErrors.LOST_SESSION.allow();
            cluster.nodes().pause(victim);
            long stoppedNanos = probe.acknowledgements().mark();
            List<Future<RecordMetadata>> late = new ArrayList<>();
            partitions.forEach(partition -> late.add(stubborn.send(record(partition))));
            long detectedMs = cluster.awaitFenced(List.of(victim), stoppedNanos);
            probe.acknowledgements().awaitAll(led);
            long worstMs = probe.acknowledgements().worstMs(led, stoppedNanos);
            LockSupport.parkNanos(Duration.ofMillis(SESSION_MS / 3).toNanos());
            long resumedNanos = System.nanoTime();
            cluster.nodes().resume(victim);
            int acknowledgedLate = 0;
            for (Future<RecordMetadata> response : late) {
                acknowledgedLate += isAcknowledged(response) ? 1 : 0;
            }
            cluster.awaitWhole();
            FaultErrors.end();
            report(
                    test,
                    "SIGSTOP of broker %d for %d ms: noticed after %d ms, its %d partitions took writes after %d ms; of %d"
                            + " requests that it got while stopped it acknowledged %d; it served again %d ms after SIGCONT",
                    victim,
                    (resumedNanos - stoppedNanos) / 1_000_000,
                    detectedMs,
                    led.size(),
                    worstMs,
                    late.size(),
                    acknowledgedLate,
                    ClusterOnS3.msSince(resumedNanos));
            assertThat(acknowledgedLate).isZero();
            assertThat(probe.finalErrors()).isEmpty();
        }
        List<TopicPartition> again = cluster.createTopicOn("again", 1, victim);
        try (Workload workload = cluster.clients().workload(again).start();
                Prober probe = workload.probe()) {
            probe.acknowledgements().awaitAll(List.of(0));
        }
        writers.awaitProgress();
        writers.verify();
    }

    @Test
    void withoutAMajorityTheSurvivorKeepsItsPartitionsOnTheS3Wal(TestInfo test) throws Exception {
        List<TopicPartition> partitions = cluster.createTopic("minority", 12, ON_S3_WAL);
        Workload writers = startWriters(partitions);
        writers.awaitProgress();
        int survivor = otherThanController();
        List<Integer> dead =
                cluster.nodes().ids().stream().filter(id -> id != survivor).toList();
        List<Integer> survivors = cluster.led("minority", List.of(survivor));
        List<TopicPartition> probed =
                survivors.stream().map(id -> new TopicPartition("minority", id)).toList();
        try (Prober probe = writers.probe(probed)) {
            probe.acknowledgements().awaitAll(survivors);
            long killedNanos = System.nanoTime();
            FaultErrors.LOST_SESSION.allow();
            dead.forEach(cluster.nodes()::kill);
            long atKill = probe.acknowledgements().count();
            LockSupport.parkNanos(Duration.ofMillis(2 * SESSION_MS).toNanos());
            long atExpiry = probe.acknowledgements().count();
            probe.acknowledgements().mark();
            probe.acknowledgements().awaitAll(survivors);
            long after = probe.acknowledgements().count();
            long restartedNanos = System.nanoTime();
            writers.acknowledgements().mark();
            dead.forEach(cluster.nodes()::start);
            List<Integer> all =
                    partitions.stream().map(TopicPartition::partition).toList();
            writers.acknowledgements().awaitAll(all);
            report(
                    test,
                    "kill -9 of brokers %s, two of three voters: broker %d acknowledged %d more records to its %d"
                            + " partitions in two sessions, %d after that, and refused with %s; started again %d ms"
                            + " later, all partitions took writes %d ms after that",
                    dead,
                    survivor,
                    atExpiry - atKill,
                    survivors.size(),
                    after - atExpiry,
                    probe.rejections(),
                    (restartedNanos - killedNanos) / 1_000_000,
                    writers.acknowledgements().worstMs(all, restartedNanos));
            assertThat(atExpiry - atKill).isPositive();
            assertThat(after - atExpiry).isPositive();
            assertThat(probe.finalErrors()).isEmpty();
        }
        cluster.awaitWhole();
        FaultErrors.end();
        writers.awaitProgress();
        writers.verify();
    }

    @Test
    @LongRun
    void withoutItsStoreTheS3WalWaits(TestInfo test) throws Exception {
        Duration outage = Duration.ofSeconds(Integer.getInteger("freshet.outage.seconds", 10));
        List<TopicPartition> partitions = cluster.createTopic("storeless", 12, ON_S3_WAL);
        List<Integer> all = partitions.stream().map(TopicPartition::partition).toList();
        Workload writers = startWriters(partitions);
        writers.awaitProgress();
        try (Prober probe = writers.probe()) {
            probe.acknowledgements().awaitAll(all);
            FaultErrors.LOST_STORE.allow();
            cluster.s3().stop();
            long goneNanos = System.nanoTime();
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            long atFirst = probe.acknowledgements().count();
            LockSupport.parkNanos(outage.toNanos());
            long meanwhile = probe.acknowledgements().count() - atFirst;
            long backNanos = probe.acknowledgements().mark();
            writers.acknowledgements().mark();
            cluster.s3().restart();
            probe.acknowledgements().awaitAll(all);
            writers.acknowledgements().awaitAll(all);
            report(
                    test,
                    "no store for %d ms: %d records acknowledged meanwhile, refused with %s; all partitions took writes"
                            + " %d ms after its return, all that waited was acknowledged %d ms after it",
                    (backNanos - goneNanos) / 1_000_000,
                    meanwhile,
                    probe.rejections(),
                    probe.acknowledgements().worstMs(all, backNanos),
                    writers.acknowledgements().worstMs(all, backNanos));
            assertThat(meanwhile).isZero();
            assertThat(probe.finalErrors()).isEmpty();
        }
        cluster.awaitWhole();
        FaultErrors.end();
        writers.awaitProgress();
        writers.verify();
    }

    private static Workload startWriters(List<TopicPartition> partitions) throws Exception {
        return cluster.clients()
                .workload(partitions)
                .producers(WRITERS, WRITERS * 40)
                .start();
    }

    private static void killUnderLoad(TestInfo test, int partitionCount, int victim, long detectionBoundMs)
            throws Exception {
        String topic = "killed-" + victim + "-" + System.nanoTime();
        List<TopicPartition> partitions = cluster.createTopic(topic, partitionCount);
        Workload writers = startWriters(partitions);
        writers.awaitProgress();
        List<Integer> led = cluster.led(topic, List.of(victim));
        List<Integer> others = partitions.stream()
                .map(TopicPartition::partition)
                .filter(id -> !led.contains(id))
                .toList();
        try (Prober probe = writers.probe()) {
            probe.acknowledgements().awaitAll(led);
            long killedNanos = probe.acknowledgements().mark();
            writers.acknowledgements().mark();
            FaultErrors.LOST_SESSION.allow();
            cluster.nodes().kill(victim);
            long detectedMs = cluster.awaitFenced(List.of(victim), killedNanos);
            probe.acknowledgements().awaitAll(led);
            long probedMs = probe.acknowledgements().worstMs(led, killedNanos);
            writers.acknowledgements().awaitAll(led);
            probe.acknowledgements().awaitAll(others);
            report(
                    test,
                    "kill -9 of broker %d, which led %d of %d partitions: noticed after %d ms, all take writes %d ms later;"
                            + " idempotent producers were answered by all %d ms after the kill; the others' partitions"
                            + " answered after %d ms at the latest",
                    victim,
                    led.size(),
                    partitionCount,
                    detectedMs,
                    probedMs - detectedMs,
                    writers.acknowledgements().worstMs(led, killedNanos),
                    probe.acknowledgements().worstMs(others, killedNanos));
            assertThat(led).isNotEmpty();
            assertThat(detectedMs).isLessThan(detectionBoundMs);
            assertThat(probedMs - detectedMs).isLessThan(WRITABLE_MS);
            assertThat(probe.finalErrors()).isEmpty();
        }
        restart(List.of(victim));
        writers.awaitProgress();
        writers.verify();
    }

    private static void restart(List<Integer> ids) throws Exception {
        long startedNanos = System.nanoTime();
        ids.forEach(cluster.nodes()::start);
        cluster.awaitWhole();
        FaultErrors.end();
        System.out.printf("  brokers %s serve again %d ms after their start%n", ids, ClusterOnS3.msSince(startedNanos));
    }

    private static int controller() throws InterruptedException {
        return cluster.controller();
    }

    private static int otherThanController() throws InterruptedException {
        int controller = controller();
        return cluster.nodes().ids().stream()
                .filter(id -> id != controller)
                .findFirst()
                .orElseThrow();
    }

    private static ProducerRecord<byte[], byte[]> record(TopicPartition partition) {
        byte[] value = new byte[1];
        return new ProducerRecord<>(partition.topic(), partition.partition(), null, value);
    }

    /** A producer that sends immediately, and waits indefinitely for that broker's response. */
    private static KafkaProducer<byte[], byte[]> stubbornProducer() {
        return cluster.clients()
                .producer(Map.of(
                        "enable.idempotence", "false",
                        "retries", "0",
                        "linger.ms", "0",
                        "max.in.flight.requests.per.connection", "100",
                        "request.timeout.ms", "60000",
                        "delivery.timeout.ms", "60000"));
    }

    private static boolean isAcknowledged(Future<RecordMetadata> response) throws Exception {
        try {
            response.get(70, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }

    private static void report(TestInfo test, String format, Object... values) {
        System.out.println(test.getTestMethod().orElseThrow().getName() + ": " + String.format(format, values));
    }
}
