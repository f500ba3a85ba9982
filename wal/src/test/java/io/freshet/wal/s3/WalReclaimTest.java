// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.wal.s3.SimCluster.Owner;
import io.freshet.wal.slot.S3WalConfig;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long the fences of freed WALs stay. */
class WalReclaimTest {
    private static final String FENCE = ObjectKeys.slotKey(SimCluster.BROKER, 1, 1);
    private static final long RETENTION_MS = S3WalConfig.DEFAULT_FENCE_RETENTION_MS;
    private static final long WATCHED_MS = RETENTION_MS / 4;

    private final SimCluster cluster = new SimCluster(8);

    /** The first WAL holds a record in slot 0 and a fence in slot 1; its owner sleeps. */
    private Owner fencedSleeper() {
        Owner first = cluster.open();
        first.write(1, 0, "a");
        first.host.pause();
        cluster.open().kill();
        assertThat(cluster.bucket.keys()).contains(FENCE);
        return first;
    }

    @Test
    void aWallClockThatJumpsDoesNotTakeTheFenceAwayFromUnderASleeper() {
        Owner sleeper = fencedSleeper();
        SimRuntime.Host host = cluster.runtime.host();
        host.wallSkewMs = 10 * RETENTION_MS;
        cluster.reclaim(host);
        cluster.runtime.advance(WATCHED_MS - 60_000);
        assertThat(cluster.bucket.keys()).containsExactly(FENCE);
        sleeper.host.resume();
        SimEntry late = sleeper.append(1, 1, "b");
        cluster.runtime.advance(10_000);
        assertThat(late.failure().kind()).isEqualTo(ErrorKind.FENCED);
        cluster.runtime.advance(120_000);
        assertThat(cluster.bucket.keys()).isEmpty();
    }

    private static String slot(long number) {
        return ObjectKeys.slotKey(SimCluster.BROKER, 1, number);
    }

    private void threeSlotsSealed() {
        cluster.settings = S3WalFencingTest::eager;
        Owner first = cluster.open();
        for (int i = 0; i < 3; i++) {
            first.write(1, i, "r" + i);
        }
        first.kill();
        cluster.open().kill();
    }

    @Test
    void aWalIsKeptUntilObjectsHoldAllOfIt() {
        threeSlotsSealed();
        long[] committedEnd = {2};
        cluster.reclaim(cluster.runtime.host(), 5_000, streamId -> OptionalLong.of(committedEnd[0]));
        cluster.runtime.advance(60_000);
        assertThat(cluster.quorum.states().get(0).startSlot()).isZero();
        assertThat(cluster.bucket.keys()).contains(slot(0), slot(1), slot(2));
        committedEnd[0] = 3;
        cluster.runtime.advance(10_000);
        assertThat(cluster.quorum.states().get(0).isFreed()).isTrue();
        assertThat(cluster.bucket.keys()).contains(slot(3)).doesNotContain(slot(0), slot(1), slot(2));
    }

    /** As when this process's copy of the metadata runs ahead of what the quorum allows. */
    @Test
    void aWalThatTheQuorumStillNeedsIsFreedLater() {
        threeSlotsSealed();
        cluster.quorum.areRecordsNeededElsewhere = true;
        cluster.reclaim(cluster.runtime.host());
        cluster.runtime.advance(60_000);
        assertThat(cluster.bucket.keys()).contains(slot(0), slot(1), slot(2));
        cluster.quorum.areRecordsNeededElsewhere = false;
        cluster.runtime.advance(10_000);
        assertThat(cluster.bucket.keys()).doesNotContain(slot(0), slot(1), slot(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void slotsThatWereTrimmedJustBeforeAStopAreDeleted(int trimmedSlots) {
        cluster.settings = S3WalFencingTest::eager;
        Owner first = cluster.open();
        for (int i = 0; i < 3; i++) {
            first.write(1, i, "r" + i);
        }
        first.kill();
        var trim = cluster.quorum.client(cluster.runtime.host(), 1).trim(SimCluster.BROKER, 1, trimmedSlots);
        cluster.runtime.advance(1_000);
        assertThat(trim).isCompleted();
        cluster.open().kill();

        cluster.reclaim(cluster.runtime.host());
        cluster.runtime.advance(60_000);

        assertThat(cluster.bucket.keys()).containsExactly(slot(3));
    }

    @Test
    void aFenceStaysUntilItIsADayOld() {
        fencedSleeper();
        cluster.reclaim(cluster.runtime.host());
        cluster.runtime.advance(RETENTION_MS - 60_000);
        assertThat(cluster.bucket.keys()).containsExactly(FENCE);
        cluster.runtime.advance(120_000);
        assertThat(cluster.bucket.keys()).isEmpty();
    }

    @Test
    void aProcessThatStartsBeginsToCountAgain() {
        fencedSleeper();
        cluster.runtime.advance(2 * RETENTION_MS);
        SimRuntime.Host first = cluster.runtime.host();
        cluster.reclaim(first);
        cluster.runtime.advance(WATCHED_MS - 60_000);
        first.kill();
        cluster.reclaim(cluster.runtime.host());
        cluster.runtime.advance(WATCHED_MS - 60_000);
        assertThat(cluster.bucket.keys()).containsExactly(FENCE);
        cluster.runtime.advance(120_000);
        assertThat(cluster.bucket.keys()).isEmpty();
    }
}
