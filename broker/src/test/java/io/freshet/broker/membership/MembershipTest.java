// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.ManualScheduler;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.ClusterController.HeartbeatResponse;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MembershipTest {
    private static final long SESSION_MS = 3000;
    private static final HeartbeatResponse SERVING = new HeartbeatResponse(false, false, false, SESSION_MS);
    private static final HeartbeatResponse STARTING = new HeartbeatResponse(true, false, false, SESSION_MS);
    private static final FreshetException NO_LEADER = new FreshetException(ErrorKind.UNAVAILABLE, "no leader");

    private final ManualScheduler scheduler = new ManualScheduler();
    private final SetClock clock = new SetClock();
    private final List<BrokerHeartbeat> sent = new ArrayList<>();
    private final List<CompletableFuture<HeartbeatResponse>> responses = new ArrayList<>();
    private final Membership membership = new Membership(
            new MembershipConfig(7, 500, 1000), this::send, () -> 42, clock, scheduler, new SimpleMeterRegistry());

    private static final class SetClock implements Clock {
        /** Close to the end, so that a lease reaches over the wrap. */
        private long nowNs = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(2);

        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nowNs;
        }
    }

    private CompletableFuture<HeartbeatResponse> send(BrokerHeartbeat heartbeat) {
        sent.add(heartbeat);
        CompletableFuture<HeartbeatResponse> response = new CompletableFuture<>();
        responses.add(response);
        return response;
    }

    /** Time passes for the process, and its scheduler runs. */
    private void pass(long ms) {
        for (long step = 0; step < ms; step += 100) {
            clock.nowNs += TimeUnit.MILLISECONDS.toNanos(100);
            scheduler.advance(100);
        }
    }

    /** Time passes while the process is stopped (SIGSTOP). */
    private void sleep(long ms) {
        clock.nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private void respondToLast(HeartbeatResponse response) {
        responses.get(responses.size() - 1).complete(response);
    }

    private void serve() {
        membership.start(11);
        CompletableFuture<Void> ready = membership.ready();
        respondToLast(SERVING);
        assertThat(ready).isCompleted();
        assertThat(membership.lease().isHeld()).isTrue();
    }

    @Test
    void isReadyWithTheFirstResponseAndWaitsForNoInterval() {
        membership.start(11);
        scheduler.advance(0);
        assertThat(sent).containsExactly(new BrokerHeartbeat(7, 11, 42, false, false));
        respondToLast(STARTING);
        assertThat(membership.lease().isHeld()).isFalse();
        CompletableFuture<Void> ready = membership.ready();
        assertThat(sent).hasSize(2).last().isEqualTo(new BrokerHeartbeat(7, 11, 42, true, false));
        assertThat(ready).isNotDone();
        respondToLast(SERVING);
        assertThat(ready).isCompleted();
        assertThat(membership.lease().isHeld()).isTrue();
    }

    @Test
    void theLeaseCountsFromTheSendingAndEndsBeforeTheSession() {
        membership.start(11);
        membership.ready();
        sleep(800);
        respondToLast(SERVING);
        sleep(1699);
        assertThat(membership.lease().isHeld()).isTrue();
        sleep(1);
        assertThat(membership.lease().isHeld()).isFalse();
    }

    @Test
    void eachResponseExtendsTheLease() {
        serve();
        for (int i = 0; i < 20; i++) {
            pass(500);
            respondToLast(SERVING);
            assertThat(membership.lease().isHeld()).isTrue();
        }
        assertThat(sent).hasSizeBetween(20, 22);
    }

    @Test
    void aStoppedProcessWakesWithoutItsLeaseAndGetsItBackByAHeartbeatOnly() {
        serve();
        sleep(10_000);
        assertThat(membership.lease().isHeld()).isFalse();
        pass(500);
        assertThat(membership.lease().isHeld()).isFalse();
        respondToLast(SERVING);
        assertThat(membership.lease().isHeld()).isTrue();
    }

    @Test
    void aResponseThatSleptWithTheProcessIsWorthNothing() {
        serve();
        pass(500);
        sleep(10_000);
        respondToLast(SERVING);
        assertThat(membership.lease().isHeld()).isFalse();
    }

    @Test
    void goesOnWhenTheControllerIsGoneForAWhileOrDoesNotRespond() {
        serve();
        for (int i = 0; i < 8; i++) {
            pass(500);
            responses.get(responses.size() - 1).completeExceptionally(NO_LEADER);
        }
        assertThat(membership.lease().isHeld()).isFalse();
        int before = sent.size();
        pass(5000);
        assertThat(sent.size() - before).as("sent though none was answered").isBetween(4, 6);
        assertThat(membership.over()).isNotDone();
        respondToLast(SERVING);
        assertThat(membership.lease().isHeld()).isTrue();
    }

    @Test
    void aSessionThatIsOverEndsTheLeaseAtOnceAndAllowsToRejoin() {
        serve();
        pass(500);
        respondToLast(new HeartbeatResponse(true, false, true, SESSION_MS));
        assertThat(membership.lease().isHeld()).isFalse();
        assertThat(membership.over()).isCompletedWithValueMatching(Membership.Over::mayRejoin);
        int before = sent.size();
        pass(5000);
        assertThat(sent).hasSize(before);
    }

    @Test
    void aNewerProcessOfTheSameIdEndsThisOne() {
        serve();
        pass(500);
        responses
                .get(responses.size() - 1)
                .completeExceptionally(new FreshetException(ErrorKind.FENCED, "a newer process has registered"));
        assertThat(membership.lease().isHeld()).isFalse();
        assertThat(membership.over()).isCompletedWithValueMatching(over -> !over.mayRejoin());
    }

    @Test
    void leavesWhenItIsRelieved() {
        serve();
        CompletableFuture<Void> relieved = membership.leave();
        assertThat(sent).last().isEqualTo(new BrokerHeartbeat(7, 11, 42, true, true));
        respondToLast(SERVING);
        assertThat(relieved).isNotDone();
        pass(500);
        respondToLast(new HeartbeatResponse(false, true, false, SESSION_MS));
        assertThat(relieved).isCompleted();
        membership.close();
        assertThat(membership.lease().isHeld()).isFalse();
    }

    @Test
    void tasksThatWaitForTheLeaseRunOnceWhenAHeartbeatRenewsIt() {
        List<String> ran = new ArrayList<>();
        membership.lease().whenConfirmed(() -> ran.add("waiting"));
        membership.lease().whenConfirmed(() -> ran.add("canceled")).cancel();
        membership.start(1);
        pass(100);
        responses.get(0).complete(STARTING);
        assertThat(ran).isEmpty();

        pass(500);
        responses.get(1).complete(SERVING);
        assertThat(ran).containsExactly("waiting");
        membership.lease().whenConfirmed(() -> ran.add("immediate"));

        assertThat(ran).containsExactly("waiting", "immediate");
    }

    @Test
    void anExpiredLeaseIsLateForAWhileAfterThatIsNoticed() {
        serve();
        Lease lease = membership.lease();
        for (int round = 0; round < 2; round++) {
            assertThat(lease.isLate()).isFalse();
            sleep(9_000);
            assertThat(lease.isLate()).isTrue();
            pass(3_000);
            assertThat(lease.isLate()).isFalse();
            respondToLast(SERVING);
        }
        membership.close();
        assertThat(lease.isLate()).isFalse();
    }
}
