// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The slots of an express or replicated WAL: the union of its three stores and of the copies in the cluster's object store. No operation waits for a
 * place that it does not need. Used by tasks only.
 */
public final class QuorumSlots<P extends SlotPlace> implements SlotSource {
    /** A read also asks the next place after this time, plus the time that the slot takes at 10 MB/s. */
    private static final long SLOW_READ_MS = 200;

    private static final long SLOW_BYTES_PER_MS = 10_000;

    private final WalState wal;
    private final LaneRetries retries;
    private final List<P> stores;
    private final BucketPlace main;
    private final List<SlotPlace> places = new ArrayList<>();
    private final MainUse mainUse;

    /** How the copies in the cluster's object store are found. */
    public enum MainUse {
        LISTED,

        /** A read asks for them when the stores have failed it, or are slow. */
        LAST_RESORT,

        IGNORED
    }

    public QuorumSlots(
            WalState wal,
            Function<WalStore, P> placeOf,
            ObjectStore main,
            MainUse mainUse,
            SlotFormat format,
            LaneRetries retries) {
        this.wal = wal;
        this.mainUse = mainUse;
        this.retries = retries;
        this.stores = wal.placement().stores().stream().map(placeOf).toList();
        this.main = new BucketPlace(main.describe(), () -> main, wal, format, retries);
        places.addAll(stores);
        if (mainUse != MainUse.IGNORED) {
            places.add(this.main);
        }
    }

    public List<P> stores() {
        return stores;
    }

    public BucketPlace main() {
        return main;
    }

    /** A listing may miss slots, so it proves no absence. */
    QuorumListing list(long fromSlot) {
        return new QuorumListing(List.copyOf(stores), List.copyOf(mainUse == MainUse.LISTED ? places : stores), retries)
                .start(fromSlot);
    }

    /** The size of a slot's data, or 0 if none is known. */
    private long sizeOf(long slot) {
        long size = 0;
        for (SlotPlace place : places) {
            size = Math.max(size, place.dataSizes().getOrDefault(slot, 0L));
        }
        return size;
    }

    public boolean hasData(long slot) {
        return sizeOf(slot) > 0;
    }

    /** The last slot of which data is known, or -1. */
    long lastSlot() {
        return places.stream()
                .filter(place -> !place.dataSizes().isEmpty())
                .mapToLong(place -> place.dataSizes().lastKey())
                .max()
                .orElse(-1);
    }

    /** Whether the slot is known to survive the loss of a store. */
    boolean isRedundant(long slot) {
        return main.dataSizes().containsKey(slot)
                || stores.stream()
                                .filter(store -> store.dataSizes().containsKey(slot))
                                .count()
                        >= WalPlacement.EXPRESS_QUORUM;
    }

    @Override
    public CompletableFuture<NavigableMap<Long, Long>> sizes(long endSlot) {
        return list(wal.startSlot()).whenSettled().thenApply(listed -> knownSizes(endSlot));
    }

    /** Includes the slots that no listing has shown, with size 0, because a read looks for them in every place. */
    NavigableMap<Long, Long> knownSizes(long endSlot) {
        NavigableMap<Long, Long> sizes = new TreeMap<>();
        for (long slot = wal.startSlot(); slot < endSlot; slot++) {
            sizes.put(slot, sizeOf(slot));
        }
        return sizes;
    }

    @Override
    public CompletableFuture<ByteBuffer> read(long slot, long sizeBytes) {
        return fetch(slot).thenApply(SlotPlace.Copy::bytes);
    }

    /**
     * The slot's verified data, from the first place that has it.
     *
     * @return fails with CORRUPT if no place has it, and with UNAVAILABLE if a place that may have it does not respond
     */
    public CompletableFuture<SlotPlace.Copy> fetch(long slot) {
        Fetch fetch = new Fetch(slot);
        fetch.queryNext();
        return fetch.result;
    }

    private final class Fetch {
        private final long slot;
        private final ArrayDeque<SlotPlace> waiting;
        private final CompletableFuture<SlotPlace.Copy> result = new CompletableFuture<>();
        private int running;
        private boolean mayExist;

        Fetch(long slot) {
            this.slot = slot;
            List<SlotPlace> order = new ArrayList<>(places);
            order.sort(
                    Comparator.comparing((SlotPlace place) -> !place.dataSizes().containsKey(slot))
                            .thenComparing(SlotPlace::isSlow)
                            .thenComparingInt(SlotPlace::distance));
            this.waiting = new ArrayDeque<>(order);
        }

        void queryNext() {
            if (result.isDone()) {
                return;
            }
            SlotPlace place = waiting.poll();
            if (place == null) {
                if (running == 0) {
                    result.completeExceptionally(notFound(slot, mayExist));
                }
                return;
            }
            running++;
            Scheduler.Cancellable slow = retries.after(SLOW_READ_MS + sizeOf(slot) / SLOW_BYTES_PER_MS, () -> {
                place.markSlow();
                queryNext();
            });
            place.read(slot).whenComplete((copy, error) -> {
                running--;
                slow.cancel();
                if (error == null && !copy.content().isFence()) {
                    result.complete(copy);
                    return;
                }
                mayExist |= error != null && !SlotPlace.isFinal(FreshetException.of(error));
                queryNext();
            });
        }
    }

    private FreshetException notFound(long slot, boolean mayExist) {
        String what =
                "Slot '" + ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot) + "' of " + WalKey.nameOf(wal);
        return mayExist
                ? new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        what + " was not found in the stores that respond: " + places
                                + ". Restore access to the others. " + LostSlots.ifLost(wal))
                : new FreshetException(
                        ErrorKind.CORRUPT,
                        what + " is missing or corrupt in all stores: " + places + ". Restore one of its copies. "
                                + LostSlots.howToDiscard(wal, slot));
    }
}
