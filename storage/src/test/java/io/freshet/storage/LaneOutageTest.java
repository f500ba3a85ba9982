// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.fake.FakeWal;
import io.freshet.storage.fake.StorageFixture;
import io.freshet.storage.fake.TestOwner;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The stores of the first lane are unavailable while a stream has acknowledged records and waiting appends in it. */
class LaneOutageTest {
    private static final String DOWN = StorageFixture.laneName(0);
    private static final String OTHER = StorageFixture.laneName(1);

    private final StorageFixture fixture = StorageFixture.idle(1);
    private TestOwner owner;
    private long acknowledgedBefore;

    @BeforeEach
    void beginOutage() {
        fixture.devices.set(0, new FakeWal.Device(8 << 20));
        fixture.devices.add(new FakeWal.Device(8 << 20));
        fixture.immediateWal = false;
        fixture.start();
        owner = fixture.create(1);
        append(owner, 5);
        fixture.wal(0).flush(2);
        acknowledgedBefore = owner.acknowledgedEnd();
        fixture.wal(0).setOutage(true);
    }

    private static void append(TestOwner to, int appends) {
        for (int i = 0; i < appends; i++) {
            to.append(2, 300);
        }
    }

    private void assertHasEverything() {
        assertThat(owner.acknowledgedEnd()).isEqualTo(owner.endOffset());
        assertThat(fixture.readAll(owner, 0, owner.endOffset(), 700)).isEqualTo(owner.expected(0, owner.endOffset()));
    }

    @Test
    void appendsWaitThroughAShortOutage() {
        fixture.sim.advance(900);
        append(owner, 1);
        assertThat(owner.acknowledgedEnd()).isEqualTo(acknowledgedBefore);

        fixture.wal(0).setOutage(false);
        fixture.wal(0).flush(Integer.MAX_VALUE);
        fixture.sim.advance(3_000);

        assertHasEverything();
        assertThat(owner.log().committedEndOffset()).isZero();
    }

    @Test
    void anUploadThatWaitsForTheLaneContinuesWithAllStreams() {
        TestOwner bystander = fixture.create(2);
        bystander.log().useLane(OTHER);
        append(bystander, 2);
        fixture.wal(1).flush(Integer.MAX_VALUE);
        CompletableFuture<Void> upload = fixture.storage().uploadNow();

        fixture.sim.advance(2_000);

        assertThat(upload).isCompleted();
        assertThat(bystander.log().committedEndOffset()).isEqualTo(bystander.endOffset());
        assertThat(owner.log().committedEndOffset()).isEqualTo(owner.endOffset());
        assertThat(fixture.devices.get(0).recordCount()).as("trimmed").isZero();
        assertHasEverything();
    }

    @Test
    void waitingAppendsAreAcknowledgedOnlyWhenTheirCommitIsInTheMirror() {
        CompletableFuture<Void> mirror = fixture.metadata.delayMirror();
        fixture.sim.advance(5_000);
        assertThat(fixture.metadata.stream(1).orElseThrow().endOffset()).isEqualTo(owner.endOffset());
        assertThat(owner.acknowledgedEnd()).isEqualTo(acknowledgedBefore);

        mirror.complete(null);
        fixture.sim.advance(100);

        assertHasEverything();
    }

    @Test
    void aBrokerThatCanStageDoesNotWaitForASlowMirror() {
        fixture.canStage = true;
        fixture.metadata.delayMirror();
        fixture.sim.advance(3_000);
        assertHasEverything();
    }

    @Test
    void rejectsAppendsUntilTheLaneHasCaughtUp() {
        fixture.sim.advance(2_000);
        fixture.wal(0).setOutage(false);
        fixture.sim.advance(400);
        assertThatThrownBy(() -> append(owner, 1))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.UNAVAILABLE))
                .hasMessageContaining("Two stores are unavailable");

        fixture.wal(0).flush(Integer.MAX_VALUE);
        fixture.sim.advance(400);
        append(owner, 2);
        fixture.wal(0).flush(Integer.MAX_VALUE);

        assertHasEverything();
        fixture.uploadNow();
        fixture.storage().close();
        assertThat(fixture.ledger.live()).isZero();
    }

    @Test
    void writesResumeOnAnotherLaneAndLateCopiesAreHarmless() {
        fixture.sim.advance(2_000);
        owner.log().useLane(OTHER);
        append(owner, 3);
        fixture.wal(1).flush(Integer.MAX_VALUE);
        assertHasEverything();

        fixture.wal(0).writeUnacknowledged(3);
        long endOffset = owner.endOffset();
        fixture.crash();
        fixture.restart();

        assertThat(owner.endOffset()).isEqualTo(endOffset);
        assertHasEverything();
    }

    @Test
    void acknowledgesInOrderWhenTheLaneChangedWhileAppendsWaited() {
        owner.log().useLane(OTHER);
        append(owner, 2);
        owner.log().useLane(DOWN);
        append(owner, 2);

        fixture.sim.advance(2_000);
        assertThat(fixture.wal(1).waitingCount()).isEqualTo(2);
        assertThat(owner.acknowledgedEnd()).isStrictlyBetween(acknowledgedBefore, owner.endOffset());
        fixture.wal(1).flush(Integer.MAX_VALUE);
        fixture.sim.advance(100);

        assertHasEverything();
        assertThat(owner.log().committedEndOffset()).isEqualTo(owner.endOffset());
    }

    @Test
    void acknowledgesNothingThatTheQuorumRejects() {
        fixture.metadata.moveStream(owner.streamId(), StorageFixture.BROKER_ID + 1);

        fixture.sim.advance(3_000);

        assertThat(owner.acknowledgedEnd()).isEqualTo(acknowledgedBefore);
    }

    @Test
    void aLaterFailureOfTheLaneDoesNotAffectUploadedAppends() {
        fixture.sim.advance(2_000);
        fixture.wal(0).fail();
        owner.log().useLane(OTHER);
        append(owner, 1);
        fixture.wal(1).flush(Integer.MAX_VALUE);

        assertThat(owner.lastFailure()).isNull();
        assertHasEverything();
    }
}
