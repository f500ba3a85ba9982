// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller that was stopped may be one of the past. */
class ControllerMaintenanceTest {
    private static final long SESSION_MS = 3_000;

    @TempDir
    Path directory;

    private final HeldLog log = new HeldLog();
    private long nowNs = 1_000;
    private ManifestStore store;
    private ClusterState state;
    private CommandQueue queue;
    private ActiveController controller;
    private BrokerHeartbeat heartbeat;

    @BeforeEach
    void leadWithOneBroker() {
        store = ManifestStore.open(directory, "cluster");
        state = new ClusterState(store);
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowNs / 1_000_000;
            }

            @Override
            public long nanoTime() {
                return nowNs;
            }
        };
        queue = new CommandQueue(log, state, Runnable::run, clock, new SimpleMeterRegistry());
        CommandInputs inputs = new CommandInputs(
                clock,
                () -> 1,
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
        log.commit(
                state,
                List.of(
                        new ApiMessageAndVersion(
                                new FeatureLevelRecord()
                                        .setName(MetadataVersion.FEATURE_NAME)
                                        .setFeatureLevel(MetadataVersion.latestProduction()
                                                .featureLevel()),
                                (short) 0),
                        FreshetVersion.record(FreshetVersion.SUPPORTED.newest())));
        changeLeader();
        heartbeat = join(7);
    }

    /** The heartbeat of a broker that is registered and serves. */
    private BrokerHeartbeat join(int brokerId) {
        var registered = controller.registerBroker(new BrokerSpec(
                brokerId, Uuid.randomUuid(), List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9092)), null));
        commit();
        BrokerHeartbeat joined =
                new BrokerHeartbeat(brokerId, registered.join().brokerEpoch(), Long.MAX_VALUE, true, false);
        var unfenced = controller.heartbeat(joined);
        commit();
        assertThat(unfenced.join().isFenced()).isFalse();
        while (log.holdsSomething()) {
            commit();
        }
        return joined;
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void changeLeader() {
        changeLeader(OptionalLong.empty());
    }

    private void changeLeader(OptionalLong leaderContactNs) {
        queue.onLeaderChange(log.leaderAndEpoch());
        controller.maintenance().onLeaderChange(state, leaderContactNs);
    }

    private void commit() {
        log.commit(state);
        queue.onApplied(state.appliedOffset());
    }

    private void stopFor(long ms) {
        nowNs += ms * 1_000_000;
    }

    /** Time passes while this process runs. */
    private void runFor(long ms) {
        for (long leftMs = ms; leftMs > 0; leftMs -= ControllerMaintenance.TICK_MS) {
            stopFor(Math.min(leftMs, ControllerMaintenance.TICK_MS));
            controller.maintenance().tickTimers();
        }
    }

    @Test
    void aHeartbeatAfterAPauseWaitsUntilThisNodeIsSeenToLead() {
        stopFor(60_000);
        CompletableFuture<HeartbeatResponse> first = controller.heartbeat(heartbeat);
        CompletableFuture<HeartbeatResponse> second = controller.heartbeat(heartbeat);
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();

        commit();

        assertThat(first.join()).isEqualTo(new HeartbeatResponse(false, false, false, SESSION_MS));
        assertThat(second.join()).isEqualTo(first.join());
        assertThat(log.holdsSomething()).as("another record for the same doubt").isFalse();
        assertThat(controller.heartbeat(heartbeat)).isDone();
    }

    @Test
    void aControllerThatWasReplacedDuringAPauseProlongsNothing() {
        stopFor(60_000);
        CompletableFuture<HeartbeatResponse> response = controller.heartbeat(heartbeat);

        log.lose();
        changeLeader();

        assertThatThrownBy(response::join)
                .hasCauseInstanceOf(FreshetException.class)
                .satisfies(
                        error -> assertThat(FreshetException.of(error).kind()).isEqualTo(ErrorKind.UNAVAILABLE));
    }

    @Test
    void aControllerThatHasNotLedForATenthOfASessionAsFarAsItKnowsWaitsToo() {
        stopFor(300);
        assertThat(controller.heartbeat(heartbeat)).isDone();
        stopFor(1);
        CompletableFuture<HeartbeatResponse> response = controller.heartbeat(heartbeat);
        assertThat(response).isNotDone();

        commit();

        assertThat(response).isCompletedWithValue(new HeartbeatResponse(false, false, false, SESSION_MS));
    }

    @Test
    void aControllerThatWasReplacedSendsNobodyAway() {
        for (int i = 0; i < 3; i++) {
            runFor(SESSION_MS / 2);
            controller.maintenance().tick(state);
        }
        CompletableFuture<HeartbeatResponse> response = controller.heartbeat(heartbeat);
        assertThat(response).isNotDone();

        log.lose();
        changeLeader();

        assertThat(response).isCompletedExceptionally();
    }

    @Test
    void whoIsElectedCountsFromWhenItLastHeardALeader() {
        log.lose();
        changeLeader();
        long lastContactNs = nowNs;
        stopFor(1_600);
        log.win();
        changeLeader(OptionalLong.of(lastContactNs));

        runFor(1_400);
        controller.maintenance().tick(state);
        assertThat(isHeldForDead()).isFalse();
        runFor(1);
        controller.maintenance().tick(state);
        assertThat(isHeldForDead()).isTrue();
    }

    @Test
    void whoIsElectedAgainCountsFromWhenItLastLed() {
        long lastContactNs = nowNs;
        stopFor(2_000);
        log.lose();
        changeLeader(OptionalLong.of(lastContactNs));
        stopFor(1_600);
        log.win();
        changeLeader(OptionalLong.of(lastContactNs));

        runFor(1_400);
        controller.maintenance().tick(state);
        assertThat(isHeldForDead()).isFalse();
        runFor(1);
        controller.maintenance().tick(state);
        assertThat(isHeldForDead()).isTrue();
    }

    @Test
    void whoLivesHasATurnToFindWhoWasElectedLate() {
        log.lose();
        changeLeader();
        long lastContactNs = nowNs;
        stopFor(60_000);
        log.win();
        changeLeader(OptionalLong.of(lastContactNs));

        runFor(SESSION_MS / 4);
        assertThat(controller.heartbeat(heartbeat)).isNotDone();
        commit();
        runFor(1);
        controller.maintenance().tick(state);
        assertThat(isHeldForDead()).isFalse();
    }

    /** Whether the end of the broker's session is written down. */
    private boolean isHeldForDead() {
        while (log.holdsSomething()) {
            commit();
        }
        return state.manifests().member(7).orElseThrow().isLapsed();
    }

    @Test
    void aQuorumOfOneNeedsNoProof() {
        log.votesAlone();
        stopFor(1_400);
        assertThat(controller.heartbeat(heartbeat)).isDone();
        assertThat(log.holdsSomething()).isFalse();
    }

    @Test
    void whoeverWaitsForAProofWasHeard() {
        stopFor(1_400);
        CompletableFuture<HeartbeatResponse> response = controller.heartbeat(heartbeat);
        for (int i = 0; i < 4; i++) {
            runFor(700);
            controller.maintenance().tick(state);
        }
        commit();
        assertThat(response.join().isOver()).isFalse();
        assertThat(log.holdsSomething()).as("an end of its session").isFalse();
    }

    @Test
    void timeThatThisProcessWasStoppedCountsForNobody() {
        stopFor(60_000);
        controller.maintenance().tickTimers();
        controller.maintenance().tick(state);
        runFor(1_400);
        controller.maintenance().tick(state);
        runFor(1_400);
        controller.maintenance().tick(state);
        assertThat(log.holdsSomething()).as("an end of a session").isFalse();

        runFor(101);
        controller.maintenance().tick(state);
        commit();
        assertThat(state.manifests().member(7).orElseThrow().isLapsed()).isTrue();
    }

    @Test
    void shortDelaysOfTheControllerCountAgainstNoBroker() {
        for (int i = 0; i < 10; i++) {
            stopFor(SESSION_MS / 3);
            controller.maintenance().tickTimers();
            controller.maintenance().tick(state);
        }
        assertThat(isHeldForDead()).isFalse();
    }

    @Test
    void aLateHeartbeatRenewsASessionWhoseExpiryIsNotDecided() {
        runFor(2 * SESSION_MS);
        CompletableFuture<HeartbeatResponse> response = controller.heartbeat(heartbeat);
        controller.maintenance().tick(state);
        assertThat(isHeldForDead()).isFalse();
        assertThat(response.join().isOver()).isFalse();
    }

    @Test
    void anExpiryIsFinalBeforeItIsApplied() {
        log.votesAlone();
        runFor(SESSION_MS + 1);
        controller.maintenance().tick(state);
        stopFor(60_000);
        controller.maintenance().tickTimers();
        assertThat(controller.heartbeat(heartbeat).join().isOver()).isTrue();
    }

    @Test
    void noLeaseIsGrantedWhileANewRegistrationIsCommitted() {
        controller.registerBroker(new BrokerSpec(
                7, Uuid.randomUuid(), List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9092)), null));
        assertThat(failure(controller.heartbeat(heartbeat))).isCompletedWithValue(ErrorKind.UNAVAILABLE);
        commit();
        assertThat(failure(controller.heartbeat(heartbeat))).isCompletedWithValue(ErrorKind.FENCED);
    }

    @Test
    void aReplacedControllerDoesNotFenceARegistrationThatItMissed() {
        stopFor(60_000);
        var response = controller.heartbeat(new BrokerHeartbeat(7, heartbeat.brokerEpoch() + 10, 0, false, false));
        log.lose();
        changeLeader();
        assertThat(failure(response)).isCompletedWithValue(ErrorKind.UNAVAILABLE);
    }

    @Test
    void theHighWatermarkOfALaterEpochProvesNothing() {
        stopFor(1_000);
        CompletableFuture<HeartbeatResponse> response = controller.heartbeat(heartbeat);
        log.lose();
        log.commit(state, List.of(new ApiMessageAndVersion(new NoOpRecord(), (short) 0)));
        controller.maintenance().tickTimers();
        assertThat(response).isNotDone();
    }

    private static CompletableFuture<ErrorKind> failure(CompletableFuture<?> result) {
        return result.handle((value, error) -> FreshetException.of(error).kind());
    }

    /** Nodes of older versions ask to forget nothing when they want to know that they have seen all that is committed. */
    @Test
    void provesThatItLeadsBeforeItReportsThatNothingIsForgotten() {
        var committed = controller.forgetObjects(List.of());
        assertThat(committed).isNotDone();
        commit();
        assertThat(committed).isCompleted();
        var lost = controller.forgetObjects(List.of());
        log.lose();
        changeLeader();
        assertThat(lost).isCompletedExceptionally();
    }
}
