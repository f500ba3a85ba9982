// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.LostSlots;
import io.freshet.wal.slot.QuorumEnd;
import io.freshet.wal.slot.QuorumListing;
import io.freshet.wal.slot.QuorumSlots;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.freshet.wal.slot.WalKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of an express WAL, with any two of its stores and the cluster's object store.
 *
 * <p>A slot with fences in two stores is a possible end: the owner can never get two copies of it, so it acknowledges neither that slot
 * nor a later one.
 *
 * <p>If a fenced store loses its contents, the owner can get a second copy after all. A third fence prevents that. With only two
 * fences, the end is therefore not written before the owner's lease has expired and both stores have shown their marks again.
 */
final class ExpressEnd extends QuorumEnd<ExpressPlace> {
    private static final long FENCE_DEADLINE_MS = 15_000;

    private final Parts parts;
    private final long ownerLeaseMs;
    private final long startedAtNs;

    ExpressEnd(Parts parts, Buckets buckets, WalState wal, QuorumSlots<ExpressPlace> slots) {
        super(buckets.main(), wal, slots, parts.retries());
        this.parts = parts;
        this.ownerLeaseMs = buckets.ownerLeaseMs();
        this.startedAtNs = parts.clock().nanoTime();
    }

    @Override
    protected CompletableFuture<Void> whenListed(QuorumListing listing) {
        return listing.hasQuorum().thenAccept(hasQuorum -> {
            if (!hasQuorum) {
                throw tooFewStores();
            }
        });
    }

    @Override
    protected CompletableFuture<Boolean> fence(long slot) {
        return retries.repeat(TRIES, () -> parts.registry().reserveObjectIds(1))
                .thenCompose(id -> new Fencing()
                        .run(new SlotName(
                                new SlotKey(wal.brokerId(), wal.brokerEpoch(), slot), parts.writerId(), id.first())));
    }

    private final class Fencing {
        private final CompletableFuture<Boolean> result = new CompletableFuture<>();
        private final List<ExpressPlace> fenced = new ArrayList<>();
        private int failures;

        CompletableFuture<Boolean> run(SlotName name) {
            Scheduler.Cancellable deadline = retries.after(FENCE_DEADLINE_MS, () -> {
                if (fenced.size() < WalPlacement.EXPRESS_QUORUM) {
                    result.completeExceptionally(tooFewStores());
                }
            });
            slots.stores()
                    .forEach(store ->
                            store.fence(name).whenComplete((isFenced, error) -> onResponse(store, isFenced, error)));
            return result.whenComplete((isEnd, error) -> deadline.cancel());
        }

        private void onResponse(ExpressPlace store, Boolean isFenced, @Nullable Throwable error) {
            if (error != null) {
                if (WalPlacement.EXPRESS_STORES - ++failures < WalPlacement.EXPRESS_QUORUM) {
                    result.completeExceptionally(tooFewStores());
                }
            } else if (!isFenced) {
                result.complete(false);
            } else {
                fenced.add(store);
                count();
            }
        }

        private void count() {
            if (fenced.size() == WalPlacement.EXPRESS_STORES) {
                result.complete(true);
            } else if (fenced.size() == WalPlacement.EXPRESS_QUORUM) {
                long elapsedMs = TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime() - startedAtNs);
                retries.after(Math.max(0, ownerLeaseMs - elapsedMs), this::confirmMarks);
            }
        }

        /** The lease has expired. If both stores still have their marks, their fences were in place for as long as it lasted. */
        private void confirmMarks() {
            if (result.isDone()) {
                return;
            }
            CompletableFuture.allOf(
                            fenced.stream().map(ExpressPlace::confirmMark).toArray(CompletableFuture<?>[]::new))
                    .whenComplete((confirmed, error) -> {
                        if (error == null) {
                            result.complete(true);
                        } else {
                            result.completeExceptionally(tooFewStores());
                        }
                    });
        }
    }

    /** Discarding records is an option only if the stores are known to have lost them. */
    private FreshetException tooFewStores() {
        long lost = slots.stores().stream().filter(ExpressPlace::isLost).count();
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Cannot take over " + WalKey.nameOf(wal) + " from slot '"
                        + ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), wal.startSlot())
                        + "' without two of its three stores: " + slots.stores() + ". "
                        + (WalPlacement.EXPRESS_STORES - lost < WalPlacement.EXPRESS_QUORUM
                                ? "Restore the contents of a second store. "
                                        + LostSlots.howToDiscard(wal, wal.startSlot())
                                : "The takeover continues when a second store is available; if the errors persist,"
                                        + " restore access to the stores. " + LostSlots.IF_DELETED));
    }
}
