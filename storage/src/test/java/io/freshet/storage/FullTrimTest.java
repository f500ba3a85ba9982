// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.fake.MemoryStreamMetadata;
import io.freshet.storage.fake.TestOwner;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checkpoints and aborted transactions of a stream whose segments were deleted. */
class FullTrimTest extends OneBrokersStorage {
    private static final long GRACE_MS = 10_000;

    @BeforeEach
    void deleteQuickly() {
        fixture.config = fixture.config.withDeletion(100, GRACE_MS, 100, GRACE_MS);
    }

    @Test
    void theCheckpointOutlivesTheLastSegmentAndItsRecords() {
        TestOwner owner = startWith(5);
        SegmentCheckpoint before = owner.checkpoint();
        trimAll(owner);
        fixture.sim.advance(5 * GRACE_MS);
        assertThat(fixture.store.keys()).containsExactly(copyKey(owner));

        restart(owner);

        assertThat(owner.log().startOffset()).isEqualTo(before.endOffset());
        assertThat(owner.log().openedCheckpoint())
                .get()
                .usingRecursiveComparison()
                .isEqualTo(before);
    }

    @Test
    void theNextFullTrimReplacesTheCopy() {
        TestOwner owner = startWith(5);
        trimAll(owner);
        append(owner, 1);
        trimAll(owner);
        fixture.sim.advance(10);

        assertThat(fixture.store.keys())
                .filteredOn(key -> key.startsWith(ObjectKeys.CHECKPOINT_PREFIX))
                .containsExactly(copyKey(owner));
    }

    @Test
    void copiesAreSweptAfterALaterSegmentOrTheDeletionOfTheStream() {
        TestOwner continued = startWith(5);
        TestOwner deleted = fixture.create(2);
        append(deleted, 5);
        trimAll(continued);
        trimAll(deleted);
        List<String> copies = List.of(copyKey(continued), copyKey(deleted));
        assertThat(fixture.store.keys()).containsAll(copies);

        append(continued, 1);
        fixture.uploadNow();
        fixture.metadata.deleteStream(2);
        fixture.sim.advance(3 * GRACE_MS);

        assertThat(fixture.store.keys()).doesNotContainAnyElementsOf(copies);
    }

    @Test
    void aCorruptCopyDoesNotKeepTheStreamClosed() {
        TestOwner owner = startWith(5);
        trimAll(owner);
        fixture.store.put(copyKey(owner), List.of(ByteBuffer.allocate(200)));

        restart(owner);

        assertThat(owner.log().startOffset()).isEqualTo(owner.endOffset());
        assertThat(owner.log().openedCheckpoint()).isEmpty();
    }

    @Test
    void aLostSegmentCanStillBeDeleted() {
        TestOwner owner = startWith(5);
        fixture.uploadNow();
        fixture.store.delete(List.copyOf(fixture.store.keys()));

        trimAll(owner);

        assertThat(owner.log().startOffset()).isEqualTo(owner.endOffset());
    }

    @Test
    void aFullStoreKeepsOnlyTheLastSegment() {
        TestOwner owner = startWith(5);
        fixture.uploadNow();
        long lastSegmentStart = owner.endOffset();
        append(owner, 5);
        fixture.uploadNow();
        AtomicBoolean isFull = new AtomicBoolean(true);
        fixture.store.transport(new MemoryStreamMetadata.Transport() {
            @Override
            public <T> CompletableFuture<T> send(String name, Supplier<T> command) {
                return isFull.get() && name.equals("put")
                        ? CompletableFuture.failedFuture(new FreshetException(ErrorKind.THROTTLED, "The disk is full"))
                        : CompletableFuture.completedFuture(command.get());
            }
        });

        assertThatThrownBy(() -> trimAll(owner)).hasMessageContaining("The disk is full");
        assertThat(owner.log().startOffset()).isEqualTo(lastSegmentStart);

        isFull.set(false);
        trimAll(owner);
        assertThat(owner.log().startOffset()).isEqualTo(owner.endOffset());
        assertThat(fixture.store.keys()).contains(copyKey(owner));
    }

    @Test
    void abortedTransactionsAreUnknownOnceTheirSegmentIsDeleted() {
        TestOwner owner = startWith(5);
        fixture.uploadNow();
        long boundary = owner.endOffset();
        append(owner, 5);
        fixture.uploadNow();
        StreamLog log = owner.log();

        fixture.sim.await(log.trim(boundary - 1));
        assertThat(fixture.sim.await(log.abortedTransactions(0, boundary))).isEmpty();

        // The stream has not received the response to this trim.
        fixture.sim.await(fixture.metadata.trimStream(1, log.leaderEpoch(), boundary));
        assertThat(kindOf(log.abortedTransactions(0, boundary))).isEqualTo(ErrorKind.INVALID);
        assertThat(log.startOffset()).isEqualTo(boundary);

        trimAll(owner);
        assertThat(kindOf(log.abortedTransactions(boundary, owner.endOffset()))).isEqualTo(ErrorKind.INVALID);
    }

    @Test
    void abortedTransactionsOutsideTheTailAreUnknownAfterTheStreamMovedOrWasDeleted() {
        TestOwner owner = startWith(5);
        fixture.uploadNow();

        fixture.metadata.moveStream(1, 99);
        assertThat(owner.log().abortedTransactions(0, 1)).isCompletedWithValue(List.of());
        owner.log().segmentsReplaced(owner.endOffset());
        assertThat(kindOf(owner.log().abortedTransactions(0, 1))).isEqualTo(ErrorKind.FENCED);

        fixture.metadata.deleteStream(1);
        assertThat(kindOf(owner.log().abortedTransactions(0, 1))).isEqualTo(ErrorKind.FENCED);
    }

    private void trimAll(TestOwner owner) {
        fixture.sim.await(owner.log().trim(owner.endOffset()));
    }

    private void restart(TestOwner owner) {
        fixture.crash();
        fixture.start();
        fixture.open(owner);
    }

    private static String copyKey(TestOwner owner) {
        return ObjectKeys.checkpointKey(owner.streamId(), owner.endOffset());
    }
}
