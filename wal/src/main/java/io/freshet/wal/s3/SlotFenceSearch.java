// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.wal.slot.FenceSearch;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.WalKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Looks for the fence of an S3 WAL. A fence is written into the first empty slot, so it is either in the next unused slot, or in an earlier
 * one, which is then never acknowledged.
 *
 * @param main the cluster's object store
 * @param store the store of the slots
 */
record SlotFenceSearch(WalKey wal, SlotLane lane, ObjectStore main, ObjectStore store, LaneRetries retries)
        implements FenceSearch {
    @Override
    public CompletableFuture<Boolean> isUnfenced() {
        CompletableFuture<Boolean> hasNoFence = hasNoFence(lane.nextSlot());
        return hasNoFence.thenCombine(isTakeoverNoted(), (isUnfenced, isNoted) -> {
            if (isNoted) {
                // The broker's replicated WAL could otherwise go on extending its lease.
                lane.fail(new FreshetException(
                        ErrorKind.FENCED, "Another process is taking over the S3 WAL; the broker must re-register"));
            }
            return isUnfenced && !isNoted;
        });
    }

    private CompletableFuture<Boolean> hasNoFence(long slot) {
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
