// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.StoreWatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Determines the placement of a new WAL by claiming its stores. Used by tasks only. */
public final class StoreClaims {
    private static final int TRIES = 10;

    /** How long an express WAL waits for its third store, and for any. {@link StoreWatch} admits a store that responds later. */
    private static final long THIRD_STORE_MS = 1_000;

    private static final long DEADLINE_MS = 10_000;

    private final Buckets stores;
    private final List<String> uris;
    private final LaneRetries retries;
    private final Randomness randomness;
    private final String[] marks;
    private final CompletableFuture<WalPlacement> result = new CompletableFuture<>();
    private int responses;

    public StoreClaims(Buckets stores, List<String> uris, LaneRetries retries, Randomness randomness) {
        this.stores = stores;
        this.uris = uris;
        this.retries = retries;
        this.randomness = randomness;
        this.marks = new String[uris.size()];
        Arrays.fill(marks, "");
    }

    /** Fails with INVALID if a store is unsuitable. A single store must be available; those of an express WAL need not be. */
    public CompletableFuture<WalPlacement> run() {
        if (uris.isEmpty()) {
            return CompletableFuture.completedFuture(WalPlacement.MAIN);
        }
        if (uris.size() > 1) {
            completeAfter(DEADLINE_MS);
        }
        for (int i = 0; i < uris.size(); i++) {
            int index = i;
            ObjectStore store = stores.open(uris.get(i));
            retries.verified(TRIES, () -> StoreMarks.claim(store, uris.get(index), stores.owner(), randomness))
                    .whenComplete((mark, error) -> onResponse(index, store, mark, error));
        }
        return result;
    }

    private void onResponse(int index, ObjectStore store, String mark, @Nullable Throwable error) {
        responses++;
        if (error != null) {
            FreshetException failure = FreshetException.of(error);
            if (failure.kind() == ErrorKind.INVALID || uris.size() == 1) {
                result.completeExceptionally(failure);
            }
        } else if (Arrays.asList(marks).contains(mark)) {
            String other = uris.get(Arrays.asList(marks).indexOf(mark));
            result.completeExceptionally(StoreMarks.unusable(store, "it is the same store as " + other));
        } else {
            marks[index] = mark;
        }
        if (responses == uris.size()) {
            complete();
        } else if (responses == WalPlacement.EXPRESS_QUORUM) {
            completeAfter(THIRD_STORE_MS);
        }
    }

    private void completeAfter(long delayMs) {
        Scheduler.Cancellable timer = retries.after(delayMs, this::complete);
        result.whenComplete((placement, error) -> timer.cancel());
    }

    private void complete() {
        List<WalStore> claimed = new ArrayList<>();
        for (int i = 0; i < uris.size(); i++) {
            claimed.add(new WalStore(uris.get(i), marks[i]));
        }
        result.complete(new WalPlacement(1, claimed));
    }
}
