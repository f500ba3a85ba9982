// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.StreamState;
import io.freshet.storage.fake.TakeoverCluster;
import io.freshet.storage.fake.TakeoverCluster.Broker;
import io.freshet.storage.fake.TestOwner;
import org.junit.jupiter.api.Test;

/** Records discarded by an unclean election never reappear, whatever happens to the old owner and its WAL. */
class UncleanElectionTest {
    private static final long CUT = 1;
    private static final long STAYS = 2;

    private final TakeoverCluster cluster = new TakeoverCluster(5);
    private final Broker old;
    private Broker other;

    UncleanElectionTest() {
        cluster.hasBlockLanes = true;
        old = cluster.start(1);
        cluster.create(CUT, old);
        cluster.create(STAYS, old);
        cluster.owners.values().forEach(owner -> owner.log().useLane("block"));
        append(CUT, 3);
        append(STAYS, 3);
        old.upload();
        append(CUT, 20);
        append(STAYS, 4); // never uploaded: it keeps the old WAL from being trimmed
        other = cluster.start(2);
    }

    private TestOwner owner(long streamId) {
        return java.util.Objects.requireNonNull(cluster.owners.get(streamId));
    }

    private void append(long streamId, int appends) {
        for (int i = 0; i < appends; i++) {
            owner(streamId).append(1 + i % 3, 300);
        }
        cluster.sim.advance(1_000);
        assertThat(owner(streamId).acknowledgedEnd()).isEqualTo(owner(streamId).endOffset());
    }

    private long committedEnd() {
        return cluster.metadata.stream(CUT).map(StreamState::endOffset).orElseThrow();
    }

    /** The others see it alive, then it ends, and they seal its S3 WAL. */
    private void die(Broker broker) {
        cluster.sim.advance(500);
        broker.die();
        cluster.sim.advance(3_000);
        assertThat(broker.isAllSealed()).isTrue();
    }

    /** The old owner's process ends and another gets the partition. */
    private void discard() {
        long acknowledged = owner(CUT).acknowledgedEnd();
        die(old);
        other.elect(owner(CUT), committedEnd());
        assertThat(owner(CUT).endOffset()).isLessThan(acknowledged);
    }

    /** The old owner is back; what it kept of the other stream is there. */
    private Broker restart() {
        Broker back = cluster.start(1);
        cluster.sim.advance(1_000);
        back.take(owner(STAYS));
        cluster.verify(owner(STAYS));
        return back;
    }

    private void moveTo(Broker broker) {
        other.upload();
        broker.take(owner(CUT));
        owner(CUT).log().useLane("block");
        cluster.verify(owner(CUT));
    }

    @Test
    void theOldOwnersLongerTailDoesNotWinOverNewerRecords() {
        discard();
        append(CUT, 2);
        Broker back = restart();
        moveTo(back);
        append(CUT, 2);
        for (int restarts = 0; restarts < 2; restarts++) {
            back.host.kill();
            back = restart();
            back.take(owner(CUT));
            cluster.verify(owner(CUT));
        }
    }

    @Test
    void nothingComesBackWhereNobodyHasWrittenSince() {
        discard();
        Broker back = restart();
        moveTo(back);
        for (int restarts = 0; restarts < 2; restarts++) {
            back.host.kill();
            back = restart();
            back.take(owner(CUT));
            cluster.verify(owner(CUT));
        }
        append(CUT, 1);
        back.host.kill();
        back = restart();
        back.take(owner(CUT));
        cluster.verify(owner(CUT));
    }

    @Test
    void aProcessThatWasTakenForDeadForgetsItsTail() {
        cluster.quorum.fence(1);
        other.elect(owner(CUT), committedEnd());
        append(CUT, 1);
        moveTo(old);
        append(CUT, 2);
        cluster.verify(owner(CUT));
    }

    @Test
    void theOldWalIsTrimmedWhenNothingElseNeedsIt() {
        discard();
        Broker back = restart();
        back.upload();
        cluster.sim.advance(5_000);
        assertThat(cluster.blockRecords(1)).isZero();
    }

    /** Block lane, then s3 lane: what the first holds is lost, so that the second goes on behind a gap. */
    @Test
    void aStreamOpensAlthoughASealedWalNamesALongerEnd() {
        long gap = owner(CUT).endOffset();
        owner(CUT).log().useLane("s3");
        append(CUT, 4);
        long sealedEnd = owner(CUT).endOffset();
        discard();
        while (owner(CUT).endOffset() < gap) {
            append(CUT, 1);
        }
        cluster.verify(owner(CUT));
        Broker third = cluster.start(3);
        die(other);
        third.take(owner(CUT)); // from the WAL of the second
        cluster.verify(owner(CUT));
        third.upload();
        other = cluster.start(2);
        die(third);
        other.take(owner(CUT)); // what the first WAL holds would follow now
        cluster.verify(owner(CUT));
        assertThat(owner(CUT).endOffset()).isLessThan(sealedEnd);
    }

    /** Any broker can read a sealed WAL, so an election discards only the later records in the block WAL. */
    @Test
    void whatASealedWalHoldsIsKept() {
        old.upload();
        owner(CUT).log().useLane("s3");
        append(CUT, 4);
        long shared = owner(CUT).endOffset();
        owner(CUT).log().useLane("block");
        append(CUT, 4);
        die(old);
        other.elect(owner(CUT), shared);
        append(CUT, 1);
        Broker back = restart();
        moveTo(back);
    }
}
