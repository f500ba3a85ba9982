// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.coordinator.LeaseGate;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.MemoryPartitionLogs;
import io.freshet.common.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaseExtensionTest {
    private static final long LEASE_MS = 2_000;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final RequestWaits waits = new RequestWaits(scheduler);
    private final List<CompletableFuture<Boolean>> checks = new ArrayList<>();
    private long nowMs;
    private final Clock clock = new Clock() {
        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long nanoTime() {
            return nowMs * 1_000_000;
        }
    };
    private final Lease lease = new Lease(clock);

    /** The result of the checks that begin from now on; null leaves them in flight. */
    private @Nullable Boolean result = true;

    private void start(long maxMs) {
        lease.addListener(waits::wake);
        renew();
        LeaseExtension.start(lease, (atNs, atWallMs) -> check(), maxMs, clock, scheduler);
    }

    private CompletableFuture<Boolean> check() {
        CompletableFuture<Boolean> check =
                result == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(result);
        checks.add(check);
        return check;
    }

    private void renew() {
        lease.renew(new Lease.Renewal(clock.nanoTime(), nowMs, (nowMs + LEASE_MS) * 1_000_000));
    }

    private void pass(long ms) {
        for (long step = 0; step < ms; step += 10) {
            nowMs += 10;
            scheduler.advance(10);
        }
    }

    @Test
    void nothingIsCheckedWhileHeartbeatsSucceed() {
        start(-1);
        for (int beat = 0; beat < 20; beat++) {
            pass(500);
            renew();
        }
        assertThat(checks).isEmpty();
        assertThat(lease.isExtended()).isFalse();
    }

    @Test
    void serviceContinuesWithoutAGapUntilChecksFail() {
        start(-1);
        while (nowMs < 20_000) {
            pass(10);
            assertThat(lease.isHeldOrExtended()).as("at %d ms", nowMs).isTrue();
        }
        assertThat(lease.isHeld()).isFalse();
        assertThat(checks).hasSizeBetween(70, 76);

        result = false;
        pass(LeaseExtension.VALID_MS);
        assertThat(lease.isHeldOrExtended()).isFalse();
    }

    @Test
    void theLimitEndsTheExtension() {
        start(5_000);
        pass(LEASE_MS + 4_990);
        assertThat(lease.isExtended()).isTrue();
        pass(10);
        assertThat(lease.isExtended()).isFalse();
    }

    @Test
    void prefixReadsNeedNoCheckButEndWithTheLimitOrTheSession() {
        result = false;
        start(5_000);
        pass(LEASE_MS);
        assertThat(lease.allowsPrefixReads()).isFalse();

        lease.allowPrefixReads(5_000);
        pass(4_990);
        assertThat(lease.allowsPrefixReads()).isTrue();
        pass(10);
        assertThat(lease.allowsPrefixReads()).isFalse();

        lease.allowPrefixReads(-1);
        assertThat(lease.allowsPrefixReads()).isTrue();
        lease.end();
        assertThat(lease.allowsPrefixReads()).isFalse();
    }

    @Test
    void aLimitOfZeroDisablesIt() {
        start(0);
        pass(LEASE_MS);
        assertThat(lease.isHeldOrExtended()).isFalse();
        assertThat(checks).isEmpty();
    }

    @Test
    void anEndedSessionIsNotExtended() {
        start(-1);
        pass(5_000);
        lease.end();
        assertThat(lease.isHeldOrExtended()).isFalse();
        pass(100);
        assertThat(scheduler.taskCount()).isZero();
    }

    @Test
    void responsesStopWaitingWhenTheSessionEnds() {
        try (MemoryPartitionLogs open = new MemoryPartitionLogs()) {
            LeasedPartitions leased = new LeasedPartitions(open, lease);
            start(0);
            pass(LEASE_MS);
            CompletableFuture<Boolean> waiting = LeaseGate.awaitLease(leased, waits, null);
            assertThat(waiting).isNotDone();

            lease.end();
            lease.changed();
            scheduler.advance(0);
            assertThat(waiting).isCompletedWithValue(false);
            assertThat(LeaseGate.awaitLease(leased, waits, null)).isCompletedWithValue(false);
        }
    }

    @Test
    void aPartitionThatTheFenceDoesNotGuardNeedsTheLeaseAndSoDoesItsCoordinator() {
        try (MemoryPartitionLogs open = new MemoryPartitionLogs()) {
            LeasedPartitions leased = new LeasedPartitions(open, lease);
            TopicIdPartition offsets = new TopicIdPartition(Uuid.randomUuid(), 0, Topic.GROUP_METADATA_TOPIC_NAME);
            open.open(offsets, 0, null);
            start(-1);
            assertThat(leased.log(offsets.topicPartition())).isPresent();

            pass(5_000);
            CompletableFuture<Boolean> groups = LeaseGate.awaitLease(leased, waits, offsets.topic());
            CompletableFuture<Boolean> transactions =
                    LeaseGate.awaitLease(leased, waits, Topic.TRANSACTION_STATE_TOPIC_NAME);
            assertThat(leased.log(offsets.topicPartition())).isEmpty();
            assertThat(transactions).isNotDone();

            pass(50);
            assertThat(transactions).isCompletedWithValue(true);
            pass(2_000);
            assertThat(groups).isCompletedWithValue(false);
            assertThat(lease.isAwaited()).isFalse();
        }
    }

    @Test
    void aWaitingTaskNeedsACheckThatBeganAfterIt() {
        start(-1);
        pass(5_000);
        result = null;
        pass(250);
        AtomicBoolean hasRun = new AtomicBoolean();
        lease.whenConfirmed(() -> hasRun.set(true));

        checks.get(checks.size() - 1).complete(true);
        assertThat(hasRun).isFalse();

        result = true;
        pass(50);
        assertThat(hasRun).isTrue();
    }
}
