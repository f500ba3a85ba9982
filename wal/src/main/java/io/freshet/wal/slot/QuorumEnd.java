// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that end a WAL with three stores. A slot counts if any store has its data, because it may have been acknowledged with a copy
 * in a store that is unavailable. Recoverers that see different stores can find different possible ends. The first end in the cluster's
 * object store counts. Subclasses fence the stores, and decide which slot is a possible end.
 */
public abstract class QuorumEnd<P extends SlotPlace> implements EndRule {
    protected static final int TRIES = 10;

    private static final Logger LOG = LoggerFactory.getLogger(QuorumEnd.class);
    private static final int PARALLEL_COPIES = 8;

    /** A live owner can write slots as fast as they are fenced one by one. A new listing catches up with it. */
    private static final int LOST_RACES_BEFORE_LISTING = 2;

    protected final ObjectStore main;
    protected final WalState wal;
    protected final QuorumSlots<P> slots;
    protected final LaneRetries retries;
    private int lostRaces;

    protected QuorumEnd(ObjectStore main, WalState wal, QuorumSlots<P> slots, LaneRetries retries) {
        this.main = main;
        this.wal = wal;
        this.slots = slots;
        this.retries = retries;
    }

    /** Completes when enough stores have been listed to look for the end. */
    protected abstract CompletableFuture<Void> whenListed(QuorumListing listing);

    /** Completes with true if the slot is a possible end, and with false if it has data. */
    protected abstract CompletableFuture<Boolean> fence(long slot);

    /** The first slot that must be copied if it is seen in only one store, given a possible end. */
    protected CompletableFuture<Long> firstToCopy(long end) {
        return CompletableFuture.completedFuture(wal.startSlot());
    }

    @Override
    public CompletableFuture<End> find() {
        QuorumListing listing = slots.list(wal.startSlot());
        CompletableFuture<OptionalLong> notedEnd =
                retries.verified(TRIES, () -> WalNotes.readEnd(main, wal.brokerId(), wal.brokerEpoch()));
        return endSlot(listing, notedEnd).thenApply(this::endAt);
    }

    /** Finds a possible end, and copies the slots below it that need it, without proposing that end. */
    protected final CompletableFuture<End> findUnnoted() {
        return possibleEnd(slots.list(wal.startSlot())).thenApply(this::endAt);
    }

    private End endAt(long end) {
        return new End(end, slots, slots.knownSizes(end));
    }

    /** Stores a second copy of a slot. */
    protected CompletableFuture<Void> copy(long slot, ByteBuffer bytes) {
        return slots.main().put(slot, bytes);
    }

    /** Completes with the end, when it is in the cluster's object store and every slot below it has had two copies. */
    protected CompletableFuture<Long> endSlot(QuorumListing listing, CompletableFuture<OptionalLong> notedEnd) {
        return notedEnd.thenCompose(noted -> noted.isPresent()
                        ? CompletableFuture.completedFuture(noted.getAsLong())
                        : possibleEnd(listing).thenCompose(this::propose))
                .thenCompose(end -> end <= wal.startSlot()
                        ? CompletableFuture.completedFuture(wal.startSlot())
                        : listing.whenSettled().thenCompose(listed -> requireRedundant(end)));
    }

    private CompletableFuture<Long> possibleEnd(QuorumListing listing) {
        if (!wal.placement().isWritable()) {
            // Its owner holds no acknowledged slot, and cannot admit a second store now that it is fenced.
            return CompletableFuture.completedFuture(wal.startSlot());
        }
        return whenListed(listing).thenCompose(listed -> endFrom(wal.startSlot()));
    }

    /** A slot whose only copy is corrupt counts as a hole. If it can be fenced twice, it was never acknowledged. */
    private CompletableFuture<Long> endFrom(long fromSlot) {
        return fenceFrom(fromSlot)
                .thenCompose(end -> copySingle(end)
                        .thenCompose(
                                corrupt -> corrupt < end ? endFrom(corrupt) : CompletableFuture.completedFuture(end)));
    }

    private CompletableFuture<Long> fenceFrom(long fromSlot) {
        WalExtent extent = WalExtent.find(fromSlot, slots::hasData);
        long hole = extent.endSlot();
        return hasGap(extent)
                .thenCompose(hasGap -> hasGap
                        ? slots.fetch(hole).thenCompose(found -> fenceFrom(hole))
                        : fence(hole)
                                .thenCompose(isEnd ->
                                        isEnd ? CompletableFuture.completedFuture(hole) : afterLostRace(hole)));
    }

    private CompletableFuture<Long> afterLostRace(long slot) {
        return ++lostRaces % LOST_RACES_BEFORE_LISTING == 0
                ? slots.list(slot).whenSettled().thenCompose(listed -> fenceFrom(slot))
                : fenceFrom(slot);
    }

    /** Each slot records how far its owner had acknowledged, so the last one can show that a store has lost the hole. */
    private CompletableFuture<Boolean> hasGap(WalExtent extent) {
        long last = slots.lastSlot();
        if (last < extent.endSlot()) {
            return CompletableFuture.completedFuture(false);
        }
        return slots.fetch(last)
                .thenApply(copy -> extent.withLaterSlot(copy.content()).hasGap())
                .exceptionallyCompose(
                        error -> FreshetException.of(error).kind() == ErrorKind.CORRUPT && slots.lastSlot() < last
                                ? hasGap(extent)
                                : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<Long> propose(long end) {
        return retries.verified(TRIES, () -> WalNotes.proposeEnd(main, wal.brokerId(), wal.brokerEpoch(), end))
                .thenApply(winner -> {
                    LOG.info("Ended {} at slot {}", WalKey.nameOf(wal), winner);
                    return winner;
                });
    }

    /** Reads a corrupt slot once more, which fails with the error that names it. */
    private CompletableFuture<Long> requireRedundant(long end) {
        return copySingle(end)
                .thenCompose(corrupt -> corrupt < end
                        ? slots.fetch(corrupt).thenCompose(found -> requireRedundant(end))
                        : CompletableFuture.completedFuture(end));
    }

    private CompletableFuture<Long> copySingle(long end) {
        return firstToCopy(end).thenCompose(first -> new Copying(first, end, slot -> !slots.isRedundant(slot)).run());
    }

    /** Reads every slot, and copies those that have one copy. Completes with the first that cannot be read, or with {@code end}. */
    protected final CompletableFuture<Long> readAndCopyAll(long end) {
        return new Copying(wal.startSlot(), end, slot -> true).run();
    }

    /** Copies the slots that are in only one store. */
    private final class Copying {
        private final LongPredicate isRead;
        private long next;
        private long end;

        Copying(long first, long end, LongPredicate isRead) {
            this.next = first;
            this.end = end;
            this.isRead = isRead;
        }

        /** Completes with the first slot that has no usable copy, or with the end. */
        CompletableFuture<Long> run() {
            CompletableFuture<?>[] workers = new CompletableFuture<?>[PARALLEL_COPIES];
            Arrays.setAll(workers, worker -> copyNext());
            return CompletableFuture.allOf(workers).thenApply(done -> end);
        }

        private CompletableFuture<Void> copyNext() {
            CompletableFuture<Void> done = new CompletableFuture<>();
            copyNext(done);
            return done;
        }

        private void copyNext(CompletableFuture<Void> done) {
            while (next < end && !isRead.test(next)) {
                next++;
            }
            if (next >= end) {
                done.complete(null);
                return;
            }
            long slot = next++;
            slots.fetch(slot)
                    .thenCompose(copy -> slots.isRedundant(slot)
                            ? CompletableFuture.<Void>completedFuture(null)
                            : copy(slot, copy.bytes()))
                    .whenComplete((copied, error) -> {
                        if (error != null && FreshetException.of(error).kind() != ErrorKind.CORRUPT) {
                            next = Long.MAX_VALUE;
                            done.completeExceptionally(error);
                            return;
                        }
                        if (error != null) {
                            end = Math.min(end, slot);
                        }
                        copyNext(done);
                    });
        }
    }
}
