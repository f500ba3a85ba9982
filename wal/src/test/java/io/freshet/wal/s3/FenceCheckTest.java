// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.wal.s3.SimBucket.Fate;
import io.freshet.wal.s3.SimCluster.Owner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FenceCheckTest {
    private final SimCluster cluster = new SimCluster(1);

    private CompletableFuture<Boolean> begin(Owner owner) {
        return owner.wal().checkFence(cluster.runtime.nanoTime(), cluster.runtime.wallMs());
    }

    private boolean check(Owner owner) {
        CompletableFuture<Boolean> check = begin(owner);
        cluster.runtime.await(check);
        return check.join();
    }

    @Test
    void anIdleOwnerFindsTheFence() {
        Owner first = cluster.open();
        first.write(1, 0, "a");
        assertThat(check(first)).isTrue();

        cluster.open();

        assertThat(check(first)).isFalse();
        assertThat(first.wal().failure().orElseThrow().kind()).isEqualTo(ErrorKind.FENCED);
    }

    @Test
    void aFenceInASlotThatIsInFlightIsNotMissed() {
        Owner first = cluster.open();
        cluster.bucket.network = (op, key) -> Fate.after(op.equals("create") ? 5_000 : 10, 10);
        first.append(1, 0, "late");
        cluster.runtime.advance(5);
        cluster.bucket.network = (op, key) -> Fate.after(10, 10);
        cluster.open();

        assertThat(check(first)).isFalse();
    }

    @Test
    void theOwnersOwnSlotIsNoFence() {
        Owner owner = cluster.open();
        cluster.bucket.network = (op, key) -> Fate.after(op.equals("create") ? 10 : 500, 10);
        CompletableFuture<Boolean> check = begin(owner);
        cluster.runtime.advance(5);
        owner.write(1, 0, "a");

        cluster.runtime.await(check);
        assertThat(check).isCompletedWithValue(true);
    }

    @Test
    void anUnreachableStoreProvesNothing() {
        Owner owner = cluster.open();
        cluster.bucket.network = (op, key) -> new Fate(-1, 10, false, -1);

        assertThat(check(owner)).isFalse();
        assertThat(owner.wal().failure()).isEmpty();
    }

    @Test
    void afterALongSilenceOnlyARecentHeartbeatRulesOutADeletedFence() {
        Owner owner = cluster.open();
        long openedNs = cluster.runtime.nanoTime();
        long openedMs = cluster.runtime.wallMs();
        cluster.runtime.advance(TimeUnit.HOURS.toMillis(4));

        CompletableFuture<Boolean> stale = owner.wal().checkFence(openedNs, openedMs);
        cluster.runtime.await(stale);

        assertThat(stale).isCompletedWithValue(false);
        assertThat(check(owner)).isTrue();
    }

    @Test
    void aTakeoverStopsAnOwnerThatWritesFaster() {
        Owner first = cluster.open();
        cluster.bucket.network = (op, key) -> Fate.after(10, op.equals("create") ? 10 : 400);
        Owner second = cluster.start();
        int written = 0;
        // As a broker without a lease does, it writes for as long as its checks succeed.
        for (CompletableFuture<Boolean> check = begin(first); check.getNow(true); written++) {
            assertThat(written).as("the takeover never wins").isLessThan(2_000);
            cluster.runtime.await(first.append(1, written, "r" + written).lsn.exceptionally(stopped -> -1L));
            check = check.getNow(false) ? begin(first) : check;
        }

        assertThat(first.wal().failure())
                .as("another WAL could extend its lease")
                .isPresent();

        cluster.bucket.network = (op, key) -> Fate.after(10, 10);
        cluster.runtime.await(second.opening);
        assertThat(second.recovered).hasSizeBetween((int) first.wal().endLsn(), written);
        assertThat(first.wal().endLsn()).isGreaterThanOrEqualTo(written - 1);
    }
}
