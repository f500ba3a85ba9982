// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.slot.BucketPlace;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.freshet.wal.slot.SlotWrite;
import java.util.concurrent.CompletableFuture;

/** One store of an express WAL, which a takeover uses only if it has the mark that the quorum knows. Used by tasks only. */
final class ExpressPlace extends BucketPlace {
    private final WalStore expected;
    private final CompletableFuture<Void> verified;
    private boolean isLost;

    ExpressPlace(WalState wal, Buckets buckets, WalStore expected, SlotFormat format, LaneRetries retries) {
        super(expected.uri(), () -> buckets.open(expected.uri()), wal, format, retries);
        this.expected = expected;
        this.verified = verifyMark();
    }

    @Override
    protected CompletableFuture<Void> whenUsable() {
        return verified;
    }

    /** Fails with MISSING if the store has lost its contents at any time up to now. */
    private CompletableFuture<Void> verifyMark() {
        if (!expected.isMarked()) {
            isLost = true;
            return unused();
        }
        return retries.verified(TRIES, () -> noting(StoreMarks.verify(store(), expected)))
                .whenComplete((done, error) -> isLost |= error != null && isFinal(FreshetException.of(error)));
    }

    /** Fails unless the store still has its mark. */
    CompletableFuture<Void> confirmMark() {
        return noting(verifyMark());
    }

    /** Whether the store is known not to hold the WAL, so that waiting for it does not help. */
    boolean isLost() {
        return isLost;
    }

    /**
     * Puts a fence. Completes with true if the slot holds a fence and the store still has its mark, and with false if the owner's
     * data came first.
     */
    CompletableFuture<Boolean> fence(SlotName name) {
        long slot = name.key().slot();
        return noting(verified.thenCompose(done -> retries.<PutOutcome>repeat(
                        TRIES,
                        () -> noting(store().putIfAbsent(
                                        SlotWrite.keyOf(name.key()),
                                        format.fence(name).body()))))
                .thenCompose(outcome -> outcome == PutOutcome.CREATED
                        ? CompletableFuture.completedFuture(true)
                        : read(slot).thenApply(copy -> copy.content().isFence()))
                .thenCompose(isFenced ->
                        isFenced ? verifyMark().thenApply(done -> true) : CompletableFuture.completedFuture(false)));
    }
}
