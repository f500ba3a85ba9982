// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.QuorumEnd;
import io.freshet.wal.slot.QuorumListing;
import io.freshet.wal.slot.QuorumSlots;
import io.freshet.wal.slot.WalExtent;
import io.freshet.wal.slot.WalNotes;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the end of a replicated WAL. Replicas are fenced by their listing, and {@link ReplicaFences} decides which slot is a possible end.
 * No lease is awaited.
 */
final class ReplicatedEnd extends QuorumEnd<ReplicaPlace> {
    private final ReplicaFences fences;

    ReplicatedEnd(ObjectStore main, WalState wal, QuorumSlots<ReplicaPlace> slots, LaneRetries retries) {
        super(main, wal, slots, retries);
        this.fences = new ReplicaFences(wal, slots);
    }

    @Override
    protected CompletableFuture<Long> endSlot(QuorumListing listing, CompletableFuture<OptionalLong> notedEnd) {
        return retries.repeat(TRIES, () -> WalNotes.isLossAccepted(main, wal.brokerId(), wal.brokerEpoch()))
                .thenCompose(isAccepted -> isAccepted
                        ? notedEnd.thenCompose(noted -> salvage(noted.orElse(Long.MAX_VALUE)))
                        : super.endSlot(listing, notedEnd));
    }

    @Override
    protected CompletableFuture<Void> whenListed(QuorumListing listing) {
        return listing.whenSettled();
    }

    @Override
    protected CompletableFuture<Boolean> fence(long slot) {
        return fences.isEnd(slot);
    }

    /**
     * A slot whose acknowledgment a later slot records was synced to two disks. If only one of them responds, the other is the failure that
     * the WAL tolerates, and the new leaders upload the records sooner than the slots could be copied.
     */
    @Override
    protected CompletableFuture<Long> firstToCopy(long end) {
        long start = wal.startSlot();
        return end <= start
                ? CompletableFuture.completedFuture(start)
                : slots.fetch(end - 1)
                        .thenApply(last -> Math.max(start, last.content().acknowledgedSlots()))
                        .exceptionallyCompose(
                                error -> FreshetException.of(error).kind() == ErrorKind.CORRUPT
                                        ? firstToCopy(end - 1)
                                        : CompletableFuture.failedFuture(error));
    }

    /** Ends the WAL at the first slot that cannot be read. */
    private CompletableFuture<Long> salvage(long maxEnd) {
        if (maxEnd <= wal.startSlot()) {
            return CompletableFuture.completedFuture(wal.startSlot());
        }
        return fences.whenSurvivorsResponded()
                .thenCompose(done -> slots.main().list(wal.startSlot()))
                .thenCompose(done ->
                        readAndCopyAll(WalExtent.find(wal.startSlot(), slot -> slot < maxEnd && slots.hasData(slot))
                                .endSlot()))
                .thenCompose(end -> retries.repeat(
                                TRIES, () -> WalNotes.overwriteEnd(main, wal.brokerId(), wal.brokerEpoch(), end))
                        .thenApply(done -> end));
    }
}
