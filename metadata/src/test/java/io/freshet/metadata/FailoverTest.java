// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static io.freshet.metadata.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.freshet.metadata.ClusterController.RegisteredBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers' sessions and what follows from their end, on a real log and a clock that the test sets. */
@Tag("slow")
@Tag("cluster")
class FailoverTest {
    private static final long SESSION_MS = 3000;

    @TempDir
    Path directory;

    private final SetClock clock = new SetClock();
    private final Map<Integer, RegisteredBroker> registered = new HashMap<>();
    private TestNode node;

    /** Follows the real clock, and can be advanced by the test. */
    private static final class SetClock implements Clock {
        private final AtomicLong aheadNs = new AtomicLong();

        @Override
        public long wallMs() {
            return Clock.system().wallMs();
        }

        @Override
        public long nanoTime() {
            return Clock.system().nanoTime() + aheadNs.get();
        }

        void advanceMs(long ms) {
            aheadNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
        }
    }

    private RegisteredBroker session(int id) {
        return Objects.requireNonNull(registered.get(id));
    }

    @BeforeEach
    void start() {
        TestNode.format(directory);
        MetadataNodeConfig usual =
                TestNode.config(directory, TestNode.NODE_ID, MetadataNodeConfig.DEFAULT_SNAPSHOT_AFTER_BYTES, Map.of());
        node = TestNode.start(
                new MetadataNodeConfig(
                        usual.directory(),
                        usual.nodeId(),
                        usual.controllerHost(),
                        usual.controllerPort(),
                        usual.defaultPartitions(),
                        usual.defaultReplicationFactor(),
                        usual.snapshotAfterBytes(),
                        usual.validator(),
                        usual.schema(),
                        usual.staticConfig(),
                        usual.logOverrides(),
                        SESSION_MS),
                clock);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private RegisteredBroker register(int id, String... lanes) {
        RegisteredBroker broker = get(node.controller.registerBroker(spec(id, lanes)));
        registered.put(id, broker);
        return broker;
    }

    private static BrokerSpec spec(int id, String... lanes) {
        return new BrokerSpec(
                id,
                Uuid.randomUuid(),
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9092 + id)),
                null,
                List.of(lanes));
    }

    private HeartbeatResponse beat(int id, boolean isReady, boolean wantsShutdown) {
        RegisteredBroker broker = session(id);
        return get(node.controller.heartbeat(
                new BrokerHeartbeat(id, broker.brokerEpoch(), broker.offset(), isReady, wantsShutdown)));
    }

    private void join(int id, String... lanes) {
        register(id, lanes);
        assertThat(beat(id, true, false)).isEqualTo(new HeartbeatResponse(false, false, false, SESSION_MS));
    }

    /** Lets time pass in small steps; the brokers named send heartbeats meanwhile, the others are silent. */
    private void pass(long ms, int... alive) {
        for (long passed = 0; passed < ms; passed += 500) {
            clock.advanceMs(500);
            for (int id : alive) {
                beat(id, true, false);
            }
            Awaitility.await().pollDelay(Duration.ofMillis(120)).until(() -> true);
        }
    }

    private BrokerRegistration broker(int id) {
        return node.node.image().cluster().broker(id);
    }

    private int leaderEpoch(String topic) {
        return Objects.requireNonNull(
                        node.node.image().topics().getTopic(topic).partitions().get(0))
                .leaderEpoch;
    }

    private Map<Integer, Integer> led(String topic) {
        Map<Integer, Integer> counts = new TreeMap<>();
        for (PartitionRegistration partition :
                node.node.image().topics().getTopic(topic).partitions().values()) {
            counts.merge(partition.leader, 1, Integer::sum);
        }
        return counts;
    }

    private static void requireKind(ErrorKind kind, CompletableFuture<Void> command) {
        assertThatThrownBy(() -> get(command))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    private void await(Runnable check) {
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(check::run);
    }

    @Test
    void isFencedUntilItsFirstHeartbeatReportsReady() {
        register(1);
        assertThat(broker(1).fenced()).isTrue();
        assertThat(beat(1, false, false).isFenced()).isTrue();
        assertThat(beat(1, true, false).isFenced()).isFalse();
        assertThat(broker(1).fenced()).isFalse();
        assertThat(beat(1, true, false).isFenced()).isFalse();
    }

    @Test
    void rejectsAnOldEpochAndASessionThatIsOver() {
        join(1);
        RegisteredBroker old = session(1);
        join(1);
        assertFenced(old);
        join(2);
        pass(4500, 2);
        await(() -> assertThat(broker(1).fenced()).isTrue());
        assertThat(broker(2).fenced()).isFalse();
        await(() -> assertThat(node.node.manifests().member(1).orElseThrow().isLapsed())
                .isTrue());
        assertThat(beat(1, true, false)).isEqualTo(new HeartbeatResponse(true, false, true, SESSION_MS));
        join(1);
        assertThat(node.node.manifests().member(1).orElseThrow().isLapsed()).isFalse();
    }

    @Test
    void aRegistrationThatComesLateReplacesNoLaterOne() {
        BrokerSpec first = spec(1);
        BrokerSpec second = spec(1);
        get(node.controller.registerBroker(first));
        RegisteredBroker present = get(node.controller.registerBroker(second));
        assertThatThrownBy(() -> get(node.controller.registerBroker(first)))
                .isInstanceOfSatisfying(
                        FreshetException.class,
                        error -> assertThat(error.kind()).isEqualTo(ErrorKind.FENCED));
        assertThat(broker(1).incarnationId()).isEqualTo(second.incarnationId());
        assertThat(get(node.controller.registerBroker(second)).brokerEpoch()).isEqualTo(present.brokerEpoch());
    }

    private void assertFenced(RegisteredBroker broker) {
        assertThatThrownBy(() -> get(node.controller.heartbeat(
                        new BrokerHeartbeat(1, broker.brokerEpoch(), broker.offset(), true, false))))
                .isInstanceOfSatisfying(
                        FreshetException.class,
                        error -> assertThat(error.kind()).isEqualTo(ErrorKind.FENCED));
    }

    @Test
    void aPauseOfTheControllerEndsNoSession() {
        join(1);
        clock.advanceMs(60_000);
        Awaitility.await().pollDelay(Duration.ofMillis(400)).until(() -> true);
        assertThat(beat(1, true, false).isFenced()).isFalse();
    }

    @Test
    void movesTheDeadBrokersPartitionsWhenItsWalIsSealed() {
        join(1, "s3");
        get(node.controller.openWal(1, session(1).brokerEpoch()));
        node.createTopic("t", 40);
        join(2, "s3");
        join(3, "s3");
        Failover forecast = Failover.of(node.node.image(), node.node.manifests(), Set.of(1));
        assertThat(forecast.waiting()).isEmpty();
        pass(4500, 2, 3);
        await(() -> assertThat(node.node.manifests().abandonedWals())
                .containsExactly(new WalState(1, session(1).brokerEpoch(), 0, WalState.NOT_SEALED)));
        assertThat(led("t")).isEqualTo(Map.of(1, 40));
        get(node.controller.sealWal(new WalSeal(1, session(1).brokerEpoch(), 0, Map.of())));
        await(() -> assertThat(led("t")).isEqualTo(Map.of(2, 20, 3, 20)));
        assertThat(forecast.moves())
                .hasSize(40)
                .allSatisfy(
                        move -> assertThat(partition(move.partition()).leader).isEqualTo(move.toBrokerId()));
        assertThat(node.node.manifests().abandonedWals()).isEmpty();
        join(1, "s3");
        pass(1000, 1, 2, 3);
        assertThat(led("t")).isEqualTo(Map.of(2, 20, 3, 20));
    }

    @Test
    void aBrokerThatDiesInEachStartKeepsItsPartitionsFromNobody() {
        join(1, "s3");
        node.createTopic("t", 40);
        join(2, "s3");
        register(1, "s3"); // dies in this start, and is started again at once
        get(node.controller.openWal(1, session(1).brokerEpoch()));
        requireKind(ErrorKind.UNAVAILABLE, registering(1));
        pass(4500, 2);
        await(() -> assertThat(node.node.manifests().abandonedWals()).hasSize(1));
        requireKind(ErrorKind.UNAVAILABLE, registering(1));
        get(node.controller.sealWal(new WalSeal(1, session(1).brokerEpoch(), 0, Map.of())));
        await(() -> assertThat(led("t")).isEqualTo(Map.of(2, 40)));
        join(1, "s3");
        assertThat(led("t")).isEqualTo(Map.of(2, 40));
    }

    @Test
    void aFailedStartWaitsForNothingThatCannotGoElsewhere() {
        join(1, "block");
        node.createTopic("t", 4);
        join(2, "s3");
        register(1, "block");
        requireKind(ErrorKind.UNAVAILABLE, registering(1));
        pass(4500, 2);
        await(() -> assertThat(node.node.manifests().member(1).orElseThrow().isLapsed())
                .isTrue());
        join(1, "block");
        assertThat(led("t")).isEqualTo(Map.of(1, 4));
    }

    @Test
    void aTopicThatLeftTheBlockWalFailsOverOnceItsLeaderHasSettledItsLastChange() {
        join(1, "block", "s3");
        node.createTopic("t", 4);
        join(2, "s3");
        setLane("s3");
        assertThat(waiting()).hasSize(4);
        WalLanes settled =
                WalLanes.of(List.of("block", "s3")).settledAt(node.node.image().offset());
        get(node.controller.noteLanes(1, session(1).brokerEpoch(), settled));
        assertThat(waiting()).isEmpty();

        setLane("block");
        setLane("s3");
        get(node.controller.noteLanes(1, session(1).brokerEpoch(), settled));
        assertThat(waiting()).hasSize(4);

        get(node.controller.noteLanes(
                1, session(1).brokerEpoch(), settled.settledAt(node.node.image().offset())));
        pass(4500, 2);
        await(() -> assertThat(led("t")).isEqualTo(Map.of(2, 4)));
    }

    private void setLane(String lane) {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        assertThat(get(node.controller.legacyAlterConfigs(Map.of(topic, Map.of("wal.lane", lane)), false)))
                .containsEntry(topic, ApiError.NONE);
    }

    private List<Failover.Stay> waiting() {
        return Failover.of(node.node.image(), node.node.manifests(), Set.of(1)).waiting();
    }

    private CompletableFuture<Void> registering(int id) {
        return node.controller.registerBroker(spec(id, "s3")).thenAccept(done -> {});
    }

    @Test
    void movesThePartitionsWhoseRecordsWereBroughtIn() {
        join(1, "block", "s3");
        node.createTopic("t", 4);
        join(2, "s3");
        assertThat(Failover.of(node.node.image(), node.node.manifests(), Set.of(1))
                        .waiting())
                .hasSize(4)
                .contains(new Failover.Stay("t", 0, 1));
        long epoch = session(1).brokerEpoch();
        get(node.controller.noteLanes(
                1, epoch, WalLanes.of(List.of("block", "s3")).withReplica(true)));
        WalSeal seal = new WalSeal(1, epoch + 1, 3, Map.of(1L, 100L));
        requireKind(ErrorKind.FENCED, node.controller.importWal(1, epoch, seal));
        pass(4500, 2);
        await(() -> assertThat(broker(1).fenced()).isTrue());
        requireKind(ErrorKind.FENCED, node.controller.importWal(1, epoch - 1, seal));
        requireKind(
                ErrorKind.INVALID,
                node.controller.importWal(1, epoch, new WalSeal(1, epoch + 1_000_000, 3, Map.of(1L, 100L))));
        requireKind(ErrorKind.INVALID, node.controller.importWal(1, epoch, new WalSeal(1, epoch, 3, Map.of(1L, 100L))));
        requireKind(
                ErrorKind.INVALID, node.controller.importWal(1, epoch, new WalSeal(2, epoch + 1, 3, Map.of(1L, 100L))));
        assertThat(led("t")).isEqualTo(Map.of(1, 4));
        get(node.controller.importWal(1, epoch, seal));
        await(() -> assertThat(led("t")).isEqualTo(Map.of(2, 4)));
        assertThat(node.node.manifests().walSeal(1, epoch + 1)).contains(seal);
        assertThat(node.node.manifests().member(1).orElseThrow().lanes())
                .isEqualTo(WalLanes.of(List.of("s3")).withReplica(true));
        get(node.controller.importWal(1, epoch, seal));
        requireKind(
                ErrorKind.INVALID, node.controller.importWal(1, epoch, new WalSeal(1, epoch + 2, 3, Map.of(1L, 100L))));
        join(1, "block", "s3");
        assertThat(session(1).brokerEpoch()).isGreaterThan(epoch + 1);
        assertThat(node.node.manifests().member(1).orElseThrow().walLanes()).containsExactly("block", "s3");
    }

    private Errors electUncleanly(int partition) {
        ElectLeadersRequestData request = new ElectLeadersRequestData().setElectionType(ElectionType.UNCLEAN.value);
        request.topicPartitions().add(new TopicPartitions().setTopic("t").setPartitions(List.of(partition)));
        return Errors.forCode(get(node.controller.electLeaders(request))
                .replicaElectionResults()
                .get(0)
                .partitionResult()
                .get(0)
                .errorCode());
    }

    @Test
    void anUncleanElectionBeginsAnEraAndNothingOfItsPartitionIsBroughtIn() {
        join(1, "block", "s3");
        node.createTopic("t", 2);
        join(2, "s3");
        await(() -> assertThat(partition(0).replicas).containsExactly(1, 2));
        assertThat(electUncleanly(0)).isEqualTo(Errors.ELECTION_NOT_NEEDED);
        pass(4500, 2);
        await(() -> assertThat(broker(1).fenced()).isTrue());
        PartitionRegistration before = partition(0);
        assertThat(electUncleanly(0)).isEqualTo(Errors.NONE);
        PartitionRegistration after = partition(0);
        assertThat(after.leader).isEqualTo(2);
        assertThat(after.leaderEpoch).isEqualTo(LeaderEras.next(before.leaderEpoch));
        assertThat(after.replicas).containsExactly(1, 2);
        assertThat(after.isr).containsExactly(1, 2);
        assertThat(partition(1).leader).isEqualTo(1);

        Uuid topic = node.node.image().topics().getTopic("t").id();
        long elected = node.node.manifests().streamId(topic, 0).orElseThrow();
        long waiting = node.node.manifests().streamId(topic, 1).orElseThrow();
        assertThat(node.node.manifests().partition(elected)).contains(new TopicPartition("t", 0));
        long epoch = session(1).brokerEpoch();
        get(node.controller.importWal(1, epoch, new WalSeal(1, epoch + 1, 3, Map.of(elected, 100L, waiting, 100L))));
        assertThat(node.node.manifests().walSeal(1, epoch + 1))
                .contains(new WalSeal(1, epoch + 1, 3, Map.of(waiting, 100L)));
        join(2, "s3");
        assertThat(partition(0).leaderEpoch).as("a restart stays in the era").isEqualTo(after.leaderEpoch + 1);
    }

    private PartitionRegistration partition(int partition) {
        return Objects.requireNonNull(
                node.node.image().topics().getTopic("t").partitions().get(partition));
    }

    @Test
    void movesThePartitionsOfABlockWalThatHeldNothing() {
        join(1, "block");
        node.createTopic("t", 4);
        join(2, "s3");
        pass(4500, 2);
        await(() -> assertThat(broker(1).fenced()).isTrue());
        long epoch = session(1).brokerEpoch();
        get(node.controller.importWal(1, epoch, new WalSeal(1, epoch + 1, 0, Map.of())));
        await(() -> assertThat(led("t")).isEqualTo(Map.of(2, 4)));
        assertThat(node.node.manifests().wals()).isEmpty();
    }

    @Test
    void waitsForABrokerThatAloneHasTheRecords() {
        join(1, "block", "s3");
        node.createTopic("t", 4);
        join(2, "s3");
        pass(4500, 2);
        await(() -> assertThat(broker(1).fenced()).isTrue());
        pass(500, 2);
        assertThat(led("t")).isEqualTo(Map.of(1, 4));
        int epochBefore = leaderEpoch("t");
        join(1, "block", "s3");
        assertThat(leaderEpoch("t")).isEqualTo(epochBefore + 1);
    }

    @Test
    void nobodyLivesAndThenSomebodyComes() {
        join(1, "s3");
        node.createTopic("t", 6);
        pass(4500);
        await(() -> assertThat(broker(1).fenced()).isTrue());
        assertThat(led("t")).isEqualTo(Map.of(1, 6));
        join(2, "s3");
        await(() -> assertThat(led("t")).isEqualTo(Map.of(2, 6)));
    }

    @Test
    void requestsTheMovesOfABrokerThatWantsToStop() {
        join(1, "s3");
        node.createTopic("t", 6);
        join(2, "s3");
        join(3, "s3");
        long version = node.node.manifests().reassignmentsVersion();
        assertThat(beat(1, true, true).mayShutDown()).isFalse();
        assertThat(broker(1).inControlledShutdown()).isTrue();
        await(() -> assertThat(node.node.manifests().pendingReassignments())
                .hasSize(6)
                .extracting(PendingReassignment::targetBrokerId)
                .containsOnly(2, 3));
        assertThat(node.node.manifests().reassignmentsVersion()).isNotEqualTo(version);
    }

    @Test
    void theLastOneMayStopAtOnce() {
        join(1, "block");
        node.createTopic("t", 6);
        assertThat(beat(1, true, true).mayShutDown()).isTrue();
    }
}
