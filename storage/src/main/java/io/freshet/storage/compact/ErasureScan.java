// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The times and the outcome of one scan of an {@link Eraser}. Thread-safe. */
final class ErasureScan {
    private final CompactionParts parts;
    private final long startMs;
    private final long dueMs;
    private final AtomicLong oldestMs = new AtomicLong(Long.MAX_VALUE);
    private volatile @Nullable Throwable failure;

    /** @param dueMs what may have been removed before this time is erased */
    ErasureScan(CompactionParts parts, long startMs, long dueMs) {
        this.parts = parts;
        this.startMs = startMs;
        this.dueMs = dueMs;
    }

    long startMs() {
        return startMs;
    }

    boolean isDue(long removedAfterMs) {
        return removedAfterMs <= dueMs;
    }

    /** Reports removed records that stay in the store for now. */
    void remains(long removedAfterMs) {
        oldestMs.accumulateAndGet(removedAfterMs, Math::min);
    }

    long oldestMs() {
        return oldestMs.get();
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    /** Nothing in an object was removed before it was written. Unlike an observation, this bound survives restarts and leader changes. */
    CompletableFuture<Long> writtenAtMs(long objectId) {
        return parts.objectStore()
                .stat(ObjectKeys.dataKey(objectId))
                .thenApply(stat -> Math.min(
                        startMs, stat.map(ObjectStore.ObjectStat::modifiedAtMs).orElse(startMs)));
    }

    /** Runs the action for one item at a time. A failure, such as a corrupt object, does not stop the others. */
    <T> CompletableFuture<Void> forEach(Collection<T> items, Function<T, CompletableFuture<Void>> action) {
        return InParallel.forEach(
                items,
                1,
                parts.executor(),
                item -> CompletableFuture.completedFuture(item)
                        .thenCompose(action)
                        .exceptionally(error -> {
                            failure = error;
                            return null;
                        }));
    }
}
