// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.wal.slot.FenceWatch;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.WalKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Proves that an S3 WAL had no fence when the check began. A fence is written into the first empty slot, so it is either in the next
 * unused slot, or in an earlier one, which is then never acknowledged. Used by the lane only.
 *
 * @param main the cluster's object store
 * @param store the store of the slots
 */
public record FenceCheck(
        WalKey wal, SlotLane lane, ObjectStore main, ObjectStore store, LaneRetries retries, Clock clock) {

    /**
     * Completes with false if the WAL is being taken over or has stopped, or if a fence could have been deleted again. Fails if a
     * store does. A fence that is found stops the lane.
     *
     * @param earlier a time at which the caller knows that there was no fence
     */
    CompletableFuture<Boolean> run(FenceWatch.Proof earlier) {
        FenceWatch watch = lane.fenceWatch();
        watch.proved(earlier.atNs(), earlier.atWallMs());
        FenceWatch.Proof began = FenceWatch.Proof.now(clock);
        return isUnfenced(lane.nextSlot()).thenCombine(isTakeoverNoted(), (isUnfenced, isNoted) -> {
            if (!isUnfenced || isNoted || watch.isProofDue()) {
                return false;
            }
            watch.proved(began.atNs(), began.atWallMs());
            return true;
        });
    }

    private CompletableFuture<Boolean> isUnfenced(long slot) {
        String key = ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot);
        return exists(store, key).thenCompose(isTaken -> {
            if (isTaken && lane.nextSlot() == slot) {
                lane.fail(new FreshetException(
                        ErrorKind.FENCED,
                        "Another process has written a fence into slot '" + key
                                + "' and taken over the S3 WAL; the broker must re-register"));
            }
            // If the lane has put the slot meanwhile, that put shows whose the object is.
            return lane.whenAcknowledged(isTaken ? slot + 1 : slot);
        });
    }

    /** An operator can end a WAL in a store of its own without a fence, by writing its end. */
    @SuppressWarnings("ReferenceEquality")
    private CompletableFuture<Boolean> isTakeoverNoted() {
        CompletableFuture<Boolean> isAnnounced =
                exists(main, ObjectKeys.walTakeoverKey(wal.brokerId(), wal.brokerEpoch()));
        return store == main
                ? isAnnounced
                : isAnnounced.thenCombine(
                        exists(main, ObjectKeys.walEndKey(wal.brokerId(), wal.brokerEpoch())), Boolean::logicalOr);
    }

    private CompletableFuture<Boolean> exists(ObjectStore in, String key) {
        return retries.<Optional<ObjectStat>>repeat(1, () -> in.stat(key)).thenApply(Optional::isPresent);
    }
}
