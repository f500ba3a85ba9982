// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One listing of an express or replicated WAL in all of its places. It has no deadline, because the WAL can have any length: callers stop waiting
 * only when no place returns a page. Used by tasks only.
 */
public final class QuorumListing {
    /** How long the other places are waited for after two stores have been listed. */
    private static final long GRACE_MS = 100;

    /** How long a caller waits for the next page if it can continue without the listing, and if it cannot. */
    private static final long OPTIONAL_STALL_MS = 5_000;

    private static final long REQUIRED_STALL_MS = 60_000;

    private final List<SlotPlace> stores;
    private final List<SlotPlace> places;
    private final LaneRetries retries;
    private final CompletableFuture<Void> settled = new CompletableFuture<>();
    private final CompletableFuture<Void> quorumFailed = new CompletableFuture<>();
    private int responses;
    private int listedStores;
    private int failedStores;

    QuorumListing(List<SlotPlace> stores, List<SlotPlace> places, LaneRetries retries) {
        this.stores = stores;
        this.places = places;
        this.retries = retries;
    }

    QuorumListing start(long fromSlot) {
        for (SlotPlace place : places) {
            place.list(fromSlot).whenComplete((done, error) -> ended(place, error == null));
        }
        return this;
    }

    private void ended(SlotPlace place, boolean isListed) {
        if (stores.contains(place)) {
            if (isListed && ++listedStores == WalPlacement.EXPRESS_QUORUM) {
                retries.after(GRACE_MS, () -> settled.complete(null));
            } else if (!isListed && stores.size() - ++failedStores < WalPlacement.EXPRESS_QUORUM) {
                quorumFailed.complete(null);
            }
        }
        if (++responses == places.size()) {
            settled.complete(null);
        }
    }

    /** Completes when the places that respond have been listed. Never fails. */
    public CompletableFuture<Void> whenSettled() {
        return orStalled(settled.copy(), OPTIONAL_STALL_MS);
    }

    /** Completes with whether two stores were listed. Never fails. */
    public CompletableFuture<Boolean> hasQuorum() {
        return orStalled(settled.acceptEither(quorumFailed, done -> {}), REQUIRED_STALL_MS)
                .thenApply(done -> listedStores >= WalPlacement.EXPRESS_QUORUM);
    }

    private CompletableFuture<Void> orStalled(CompletableFuture<Void> wait, long stallMs) {
        if (!wait.isDone()) {
            long before = listedPages();
            Scheduler.Cancellable timer = retries.after(stallMs, () -> {
                if (listedPages() == before) {
                    wait.complete(null);
                } else {
                    orStalled(wait, stallMs);
                }
            });
            wait.thenRun(timer::cancel);
        }
        return wait;
    }

    private long listedPages() {
        return places.stream().mapToLong(SlotPlace::listedPages).sum();
    }
}
