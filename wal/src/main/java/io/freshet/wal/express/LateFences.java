// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.freshet.wal.slot.SlotWrite;
import io.freshet.wal.slot.WalRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Puts the fence of a sealed express WAL into the stores that were unavailable during the takeover or have lost their contents since,
 * so that a suspended owner does not find two stores without one. Each process does this once for each WAL and store. Used by tasks
 * only.
 */
public final class LateFences {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    private final Buckets stores;
    private final WalRegistry registry;
    private final SlotFormat format;
    private final LaneRetries retries;

    /** Those that are done, in progress or waiting for a retry. */
    private final Set<Fence> handled = new HashSet<>();

    private final Map<Fence, Long> failedAtNs = new HashMap<>();

    private record Fence(SlotKey key, String uri) {}

    public LateFences(Buckets stores, WalRegistry registry, SlotFormat format, LaneRetries retries) {
        this.stores = stores;
        this.registry = registry;
        this.format = format;
        this.retries = retries;
    }

    public void check(List<WalState> wals, long nowNs) {
        Set<Fence> needed = new LinkedHashSet<>();
        for (WalState wal : wals) {
            if (wal.isExpress() && wal.isSealed()) {
                SlotKey end = new SlotKey(wal.brokerId(), wal.brokerEpoch(), wal.sealedEndSlot());
                wal.placement().stores().stream()
                        .filter(store -> !store.isReplica())
                        .forEach(store -> needed.add(new Fence(end, store.uri())));
            }
        }
        failedAtNs.entrySet().removeIf(failed -> {
            boolean isDue = nowNs - failed.getValue() >= RETRY_NS;
            if (isDue) {
                handled.remove(failed.getKey());
            }
            return isDue;
        });
        handled.retainAll(needed);
        for (Fence fence : needed) {
            if (handled.add(fence)) {
                retries.repeat(1, () -> put(fence)).exceptionally(error -> {
                    failedAtNs.put(fence, nowNs);
                    return null;
                });
            }
        }
    }

    private CompletableFuture<Void> put(Fence fence) {
        ObjectStore store = stores.open(fence.uri);
        String key = SlotWrite.keyOf(fence.key);
        return StoreMarks.isOwnedBy(store, stores.owner())
                .thenCompose(isOwned -> {
                    if (!isOwned) {
                        throw new FreshetException(
                                ErrorKind.UNAVAILABLE, store.describe() + " has no mark of this cluster");
                    }
                    return store.stat(key);
                })
                .thenCompose(existing -> existing.isPresent()
                        ? CompletableFuture.completedFuture(null)
                        : registry.reserveObjectIds(1)
                                .thenCompose(id -> store.putIfAbsent(
                                        key,
                                        format.fence(new SlotName(fence.key, fence.key.brokerId(), id.first()))
                                                .body()))
                                .thenAccept(outcome -> {}));
    }
}
