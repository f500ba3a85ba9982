// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.membership.Membership;
import io.freshet.broker.membership.MembershipConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EndOfServiceTest {
    private static final HeartbeatResponse SERVING = new HeartbeatResponse(false, false, false, 3_600_000);
    private static final HeartbeatResponse OVER = new HeartbeatResponse(true, false, true, 3_600_000);
    private static final FreshetException TAKEN = new FreshetException(ErrorKind.FENCED, "the WAL was taken");

    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<CompletableFuture<HeartbeatResponse>> responses = new ArrayList<>();
    private final List<String> announced = new ArrayList<>();
    private final EndOfService end = new EndOfService(announced::add);
    private Optional<FreshetException> laneFailure = Optional.empty();

    private void start() {
        Membership membership = new Membership(
                new MembershipConfig(1, 500, 1000),
                heartbeat -> {
                    responses.add(new CompletableFuture<>());
                    return responses.get(responses.size() - 1);
                },
                () -> 0,
                Clock.system(),
                scheduler,
                new SimpleMeterRegistry());
        membership.start(5);
        scheduler.advance(0);
        end.watchMembership(membership);
        end.watchWal(() -> laneFailure, scheduler);
    }

    private void respond(HeartbeatResponse response) {
        responses.get(responses.size() - 1).complete(response);
    }

    @Test
    void rejoinsWhenItsSessionIsOverBeforeItServed() {
        start();
        respond(OVER);
        assertThat(end.failure()).isCompleted();
        assertThat(end.mayRejoin()).isTrue();
    }

    @Test
    void rejoinsWhenItsSessionIsOver() {
        start();
        respond(SERVING);
        scheduler.advance(500);
        respond(OVER);
        assertThat(end.failure()).isCompleted();
        assertThat(end.mayRejoin()).isTrue();
        assertThat(announced).hasSize(1);
    }

    @Test
    void rejoinsWhenTheLossOfTheWalIsNoticedBeforeThat() {
        start();
        laneFailure = Optional.of(TAKEN);
        scheduler.advance(500);
        assertThat(end.failure()).isCompletedWithValue(TAKEN);
        assertThat(end.mayRejoin()).isTrue();
    }

    @Test
    void endsWhenItsWalIsTakenThoughItsSessionGoesOn() {
        start();
        respond(SERVING);
        laneFailure = Optional.of(TAKEN);
        scheduler.advance(10_000);
        assertThat(end.failure()).isNotDone();
        scheduler.advance(15_000);
        assertThat(end.failure()).isCompletedWithValue(TAKEN);
        assertThat(end.mayRejoin()).isFalse();
    }

    @Test
    void rejoinsWhenItsWalIsTakenBeforeItHearsThatItsSessionIsOver() {
        start();
        respond(SERVING);
        laneFailure = Optional.of(TAKEN);
        scheduler.advance(500);
        assertThat(end.failure()).isNotDone();
        respond(OVER);
        scheduler.advance(500);
        assertThat(end.failure()).isCompleted();
        assertThat(end.mayRejoin()).isTrue();
        assertThat(announced).hasSize(1);
    }

    @Test
    void endsWhenItsWalIsTakenBeforeItHearsThatAnotherProcessHasItsId() {
        start();
        respond(SERVING);
        laneFailure = Optional.of(TAKEN);
        scheduler.advance(500);
        responses
                .get(responses.size() - 1)
                .completeExceptionally(new FreshetException(ErrorKind.FENCED, "a newer process has registered"));
        scheduler.advance(500);
        assertThat(end.failure()).isCompleted();
        assertThat(end.mayRejoin()).isFalse();
    }

    @Test
    void aStartThatFindsItsWalTakenWaitsToHearThatItsSessionIsOver() {
        start();
        Thread starting = Thread.currentThread();
        CompletableFuture<Void> heard = CompletableFuture.runAsync(() -> {
            await().until(() -> starting.getState() == Thread.State.TIMED_WAITING);
            respond(OVER);
        });
        end.onFailedStart(TAKEN);
        assertThat(end.mayRejoin()).isTrue();
        heard.join();
    }

    @Test
    void aBrokerThatHasLeftIgnoresTheLossOfItsWalAndRejoins() {
        start();
        end.suspend(() -> "released its partitions");
        laneFailure = Optional.of(TAKEN);
        scheduler.advance(60_000);
        assertThat(end.failure()).isNotDone();
        assertThat(end.departure()).contains("released its partitions");
        end.resume("the store is back");
        assertThat(end.mayRejoin()).isTrue();
    }

    @Test
    void sendsNoHeartbeatsAfterItsMetadataHasFailed() {
        start();
        respond(SERVING);
        end.watchMetadata(CompletableFuture.completedFuture(new IllegalStateException("No space left on device")));
        scheduler.advance(5_000);
        assertThat(responses).hasSize(1);
        assertThat(end.failure()).isCompleted();
        assertThat(end.mayRejoin()).isFalse();
    }

    @Test
    void endsWhenAnotherProcessHasItsId() {
        start();
        respond(SERVING);
        scheduler.advance(500);
        responses
                .get(responses.size() - 1)
                .completeExceptionally(new FreshetException(ErrorKind.FENCED, "a newer process has registered"));
        assertThat(end.failure()).isCompleted();
        assertThat(end.mayRejoin()).isFalse();
    }
}
