// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.WalSeal;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.ListenerProbe.Result;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationsTest implements Clock {
    private static final long SESSION_MS = 3_000;
    private static final int VICTIM = 2;

    @TempDir
    Path directory;

    private final HeldLog log = new HeldLog();
    private final Map<Integer, BrokerHeartbeat> running = new HashMap<>();
    private final Counter revoked = new SimpleMeterRegistry().counter("revoked");
    private CompletableFuture<Result> listener = CompletableFuture.completedFuture(Result.ACCEPTED);
    private boolean blockWalsFailOver;
    private int probes;
    private long nowMs;
    private BrokerHeartbeat victim = new BrokerHeartbeat(VICTIM, 0, 0, true, false);

    @SuppressWarnings("NullAway.Init")
    private ManifestStore store;

    @SuppressWarnings("NullAway.Init")
    private ClusterState state;

    @SuppressWarnings("NullAway.Init")
    private CommandQueue queue;

    @SuppressWarnings("NullAway.Init")
    private ActiveController controller;

    private void start(short version) {
        store = ManifestStore.open(directory, "cluster");
        state = new ClusterState(store);
        queue = new CommandQueue(log, state, Runnable::run, this, new SimpleMeterRegistry());
        CommandInputs inputs = new CommandInputs(
                this,
                new Random(1)::nextLong,
                1,
                (short) 1,
                (resource, values) -> {},
                new KafkaConfigSchema(Map.of(), Map.of()),
                Map.of());
        controller = new ActiveController(
                queue,
                inputs,
                SESSION_MS,
                Runnable::run,
                Runnable::run,
                id -> true,
                offset -> offset,
                () -> 0,
                isDamaged -> 0);
        FeatureLevelRecord level = new FeatureLevelRecord()
                .setName(MetadataVersion.FEATURE_NAME)
                .setFeatureLevel(MetadataVersion.latestProduction().featureLevel());
        log.votesAlone();
        log.commit(state, List.of(new ApiMessageAndVersion(level, (short) 0), FreshetVersion.record(version)));
        queue.onLeaderChange(log.leaderAndEpoch());
        controller.maintenance().onLeaderChange(state, OptionalLong.empty());
        controller
                .maintenance()
                .revokeSessions(
                        broker -> () -> {
                            probes++;
                            return listener;
                        },
                        blockWalsFailOver,
                        revoked);
        join(HeldLog.NODE_ID, "s3");
    }

    /** The victim leads the topic {@code orders} on its first lane. */
    private void startWithVictim(String... lanes) {
        start(FreshetVersion.REVOCATION);
        victim = join(VICTIM, lanes);
        createTopic("orders", lanes[0]);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void partitionsMoveAsSoonAsTheWalOfADeadBrokerIsSealed() {
        startWithVictim("s3");
        commit(controller.openWal(VICTIM, victim.brokerEpoch()));

        kill();

        assertThat(state.image().cluster().broker(VICTIM).fenced()).isTrue();
        assertThat(revoked.count()).isOne();
        assertThat(state.manifests().abandonedWals()).hasSize(1);
        assertThat(leader("orders")).isEqualTo(VICTIM);
        commit(controller.sealWal(new WalSeal(VICTIM, victim.brokerEpoch(), 4, Map.of())));
        settle();
        assertThat(leader("orders")).isEqualTo(HeldLog.NODE_ID);
    }

    @Test
    void whatDependsOnTheLeaseWaitsUntilTheSessionExpires() {
        startWithVictim("block", "s3");
        createTopic("shared", "s3");
        WalSeal empty = new WalSeal(VICTIM, victim.brokerEpoch() + 1, 0, Map.of());

        kill();
        pass(SESSION_MS);

        assertThat(leader("shared")).isEqualTo(HeldLog.NODE_ID);
        assertThat(member().isLapsed()).isFalse();
        assertThat(controller.importWal(VICTIM, victim.brokerEpoch(), empty)).isCompletedExceptionally();
        assertThat(controller.unregisterBroker(VICTIM)).isCompletedExceptionally();
        assertThat(electUncleanly()).isEqualTo(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        assertThat(leader("orders")).isEqualTo(VICTIM);

        pass(500);
        assertThat(member().isLapsed()).isTrue();
        assertThat(electUncleanly()).isEqualTo(Errors.NONE);
    }

    @Test
    void aNewControllerLetsARevokedSessionExpire() {
        startWithVictim("s3");
        kill();
        log.win();
        queue.onLeaderChange(log.leaderAndEpoch());
        controller.maintenance().onLeaderChange(state, OptionalLong.empty());

        assertThat(commit(controller.heartbeat(victim)).isOver()).isTrue();
        pass(SESSION_MS);
        assertThat(member().isLapsed()).isFalse();
        pass(500);
        assertThat(member().isLapsed()).isTrue();
    }

    @Test
    void aNewControllerRevokesTheSessionOfItsDeadPredecessor() {
        succeedVictim(Result.ACCEPTED, Result.REFUSED);

        assertThat(leader("orders")).isEqualTo(HeldLog.NODE_ID);
        assertThat(member().isLapsed()).as("its lease may still be valid").isFalse();
    }

    @Test
    void aPredecessorThatRunsKeepsItsSession() {
        succeedVictim(Result.ACCEPTED, Result.ACCEPTED);
        pass(2 * SESSION_MS);

        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void aPredecessorThatWasNeverReachedKeepsItsSession() {
        succeedVictim(Result.REFUSED, Result.REFUSED);

        assertThat(member().hasEnded()).isFalse();
    }

    private void succeedVictim(Result whileItLeads, Result afterTheElection) {
        startWithVictim("s3");
        listener = CompletableFuture.completedFuture(whileItLeads);
        changeLeader(() -> log.loseTo(VICTIM));
        listener = CompletableFuture.completedFuture(afterTheElection);
        changeLeader(log::lose);
        changeLeader(log::win);
        settle();
    }

    private void changeLeader(Runnable election) {
        election.run();
        queue.onLeaderChange(log.leaderAndEpoch());
        controller.maintenance().onLeaderChange(state, OptionalLong.empty());
        controller.maintenance().tick(state);
    }

    @Test
    void noLeaseIsGrantedWhileTheRevocationIsCommitted() {
        startWithVictim("s3");
        disconnect(Result.REFUSED);

        assertThat(controller
                        .heartbeat(victim)
                        .handle((response, error) -> FreshetException.of(error).kind()))
                .isCompletedWithValue(ErrorKind.UNAVAILABLE);
        settle();
        assertThat(commit(controller.heartbeat(victim)).isOver()).isTrue();
    }

    @Test
    void aFalseAlarmIsNotRepeatedForTenMinutes() {
        startWithVictim("s3");
        kill();
        commit(controller.heartbeat(victim));
        listener = CompletableFuture.completedFuture(Result.ACCEPTED);
        victim = join(VICTIM, "s3");
        createTopic("later", "s3");

        disconnect(Result.REFUSED);
        pass(TimeUnit.MINUTES.toMillis(10));
        assertThat(member().hasEnded()).isFalse();

        kill();
        assertThat(member().isRevoked()).isTrue();
    }

    @Test
    void aFaultAtTheControllerRevokesAtMostAThirdOfTheBrokers() {
        startWithVictim("s3");
        for (int id = VICTIM + 1; running.size() < 6; id++) {
            join(id, "s3");
            createTopic("topic-" + id, "s3", id);
        }

        listener = CompletableFuture.completedFuture(Result.REFUSED);
        running.forEach((id, heartbeat) -> controller.maintenance().onDisconnect(id, heartbeat.brokerEpoch()));
        settle();
        pass(SESSION_MS);

        assertThat(revoked.count()).isEqualTo(2);
        assertThat(state.image().cluster().brokers().values())
                .filteredOn(broker -> !broker.fenced())
                .hasSize(4);
    }

    @Test
    void aListenerThatWasNeverReachedProvesNothingAndIsProbedRarely() {
        listener = CompletableFuture.completedFuture(Result.REFUSED);
        startWithVictim("s3");
        pass(120_000);
        assertThat(probes).isBetween(2, 12);

        kill();
        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void timeoutsProveNothing() {
        startWithVictim("s3");
        running.remove(VICTIM);
        disconnect(Result.UNKNOWN);
        pass(SESSION_MS);

        assertThat(member().hasEnded()).isFalse();
        assertThat(probes).isEqualTo(1 + 5);
    }

    @Test
    void aListenerThatOutlivesTheConnectionIsProbedAgain() {
        startWithVictim("s3");
        running.remove(VICTIM);
        disconnect(Result.ACCEPTED);
        listener = CompletableFuture.completedFuture(Result.REFUSED);
        pass(500);

        assertThat(member().isRevoked()).isTrue();
    }

    @Test
    void aHeartbeatOverridesAnEarlierProbe() {
        startWithVictim("s3");
        listener = new CompletableFuture<>();
        controller.maintenance().onDisconnect(VICTIM, victim.brokerEpoch());
        commit(controller.heartbeat(victim));
        listener.complete(Result.REFUSED);
        settle();

        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void aConnectionOfAnEarlierRegistrationIsIgnored() {
        startWithVictim("s3");
        join(VICTIM, "s3");
        kill();

        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void nothingIsRevokedIfNoPartitionCanFailOver() {
        startWithVictim("block", "s3");
        kill();

        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void aBrokerWhoseBlockWalFailsOverIsFencedAtOnceButKeepsItsPartitions() {
        blockWalsFailOver = true;
        startWithVictim("block");
        kill();

        assertThat(member().isRevoked()).isTrue();
        assertThat(member().isLapsed()).isFalse();
        assertThat(leader("orders")).isEqualTo(VICTIM);
    }

    @Test
    void nothingIsRevokedInAControlledShutdown() {
        startWithVictim("s3");
        commit(controller.heartbeat(new BrokerHeartbeat(VICTIM, victim.brokerEpoch(), Long.MAX_VALUE, true, true)));
        kill();

        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void nothingIsRevokedWhileThereIsALink() {
        startWithVictim("s3");
        commit(controller.swapLinkEntries(List.of(new EntryChange("link", null, "source"))));
        kill();

        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void nothingIsProbedWhileOlderNodesMayRun() {
        start(FreshetVersion.TABLES);
        victim = join(VICTIM, "s3");
        createTopic("orders", "s3");
        kill();

        assertThat(member().hasEnded()).isFalse();
        assertThat(probes).isZero();
    }

    @Test
    void aTopicThatMovedBetweenSharedLanesStillFailsOver() {
        startWithVictim("s3", "express", "block");
        createTopic("once-on-block", "s3");
        setLane("orders", "express");
        setLane("once-on-block", "block");
        setLane("once-on-block", "express");
        kill();

        assertThat(leader("orders")).isEqualTo(HeldLog.NODE_ID);
        assertThat(leader("once-on-block")).isEqualTo(VICTIM);
    }

    @Test
    void aSilentBrokerThatAcceptsConnectionsHasFourSessionsAfterTheControllerWasLate() {
        startWithVictim("s3");
        delayController();
        running.remove(VICTIM);

        pass(4 * SESSION_MS - 500);
        assertThat(member().hasEnded()).isFalse();
        pass(1_000);
        assertThat(member().isLapsed()).isTrue();
    }

    @Test
    void aBrokerWhoseHeartbeatWasLateKeepsItsRegistrationThroughALongerDelay() {
        startWithVictim("s3");
        running.remove(VICTIM);
        pass(SESSION_MS - 1_000);
        commit(controller.heartbeat(victim));

        pass(3 * SESSION_MS);
        assertThat(commit(controller.heartbeat(victim)).isOver()).isFalse();
    }

    @Test
    void overloadDoesNotDelayTheExpiryOfAnUnreachableBroker() {
        startWithVictim("s3");
        delayController();
        running.remove(VICTIM);
        listener = CompletableFuture.completedFuture(Result.UNKNOWN);

        pass(SESSION_MS + 500);
        assertThat(member().isLapsed()).isTrue();
    }

    @Test
    void theGraceOutlastsTheSignOfOverload() {
        startWithVictim("s3");
        delayController();
        pass(2 * SESSION_MS);
        running.remove(VICTIM);
        pass(4 * SESSION_MS - 500);
        assertThat(member().hasEnded()).isFalse();
    }

    @Test
    void aPausedBrokerHasOneSessionSoonAfterTheOverload() {
        startWithVictim("s3");
        delayController();
        pass(4 * SESSION_MS);
        running.remove(VICTIM);

        pass(SESSION_MS + 500);
        assertThat(member().isLapsed()).isTrue();
    }

    private void delayController() {
        nowMs += 500;
        pass(500);
    }

    private void setLane(String topic, String lane) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        commit(controller.legacyAlterConfigs(Map.of(resource, Map.of("wal.lane", lane)), false));
    }

    private void kill() {
        running.remove(VICTIM);
        disconnect(Result.REFUSED);
        settle();
    }

    private void disconnect(Result probed) {
        listener = CompletableFuture.completedFuture(probed);
        controller.maintenance().onDisconnect(VICTIM, victim.brokerEpoch());
    }

    private void settle() {
        commit(CompletableFuture.completedFuture(true));
        controller.maintenance().onApplied(state);
        commit(CompletableFuture.completedFuture(true));
    }

    private MemberState member() {
        return state.manifests().member(VICTIM).orElseThrow();
    }

    private Errors electUncleanly() {
        var request = new ElectLeadersRequestData()
                .setElectionType(ElectionType.UNCLEAN.value)
                .setTopicPartitions(null);
        return Errors.forCode(commit(controller.electLeaders(request)).replicaElectionResults().stream()
                .flatMap(topic -> topic.partitionResult().stream())
                .findFirst()
                .orElseThrow()
                .errorCode());
    }

    private void createTopic(String name, String lane) {
        createTopic(name, lane, VICTIM);
    }

    private void createTopic(String name, String lane, int leader) {
        CreateTopicsRequestData.CreatableTopic topic = new CreateTopicsRequestData.CreatableTopic()
                .setName(name)
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1);
        topic.assignments().add(new CreateTopicsRequestData.CreatableReplicaAssignment().setBrokerIds(List.of(leader)));
        topic.configs()
                .add(new CreateTopicsRequestData.CreatableTopicConfig()
                        .setName("wal.lane")
                        .setValue(lane));
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics().add(topic);
        commit(controller.createTopics(request, Set.of()));
        assertThat(leader(name)).isEqualTo(leader);
    }

    private int leader(String topic) {
        return Objects.requireNonNull(
                        state.image().topics().getTopic(topic).partitions().get(0))
                .leader;
    }

    private BrokerHeartbeat join(int id, String... lanes) {
        BrokerSpec spec = new BrokerSpec(
                id,
                Uuid.randomUuid(),
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9092)),
                null,
                WalLanes.of(List.of(lanes)));
        long epoch = commit(controller.registerBroker(spec)).brokerEpoch();
        BrokerHeartbeat heartbeat = new BrokerHeartbeat(id, epoch, Long.MAX_VALUE, true, false);
        running.put(id, heartbeat);
        pass(1_000);
        return heartbeat;
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            for (int tick = 0; tick < 500 / ControllerMaintenance.TICK_MS; tick++) {
                nowMs += ControllerMaintenance.TICK_MS;
                controller.maintenance().tickTimers();
            }
            running.values().forEach(heartbeat -> commit(controller.heartbeat(heartbeat)));
            controller.maintenance().tick(state);
            commit(CompletableFuture.completedFuture(true));
        }
    }

    private <T> T commit(CompletableFuture<T> result) {
        while (log.holdsSomething()) {
            log.commit(state);
            queue.onApplied(state.appliedOffset());
        }
        assertThat(result).isCompleted();
        return result.join();
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }
}
