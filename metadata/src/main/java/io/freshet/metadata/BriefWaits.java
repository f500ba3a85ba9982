// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Limits the waits for the metadata mirror on the replicated WAL, which must not depend on the object store. After a timeout, nothing waits
 * for a while, so the steps of a start or a takeover share one timeout. Thread-safe.
 */
final class BriefWaits {
    static final long TIMEOUT_MS = 500;
    static final long SUSPENSION_MS = 5_000;

    private final Scheduler scheduler;
    private final AtomicBoolean isSuspended = new AtomicBoolean();

    BriefWaits(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Completes like {@code mirrored}, or successfully if that takes too long. */
    CompletableFuture<Void> limit(CompletableFuture<Void> mirrored) {
        if (mirrored.isDone()) {
            return mirrored;
        }
        if (isSuspended.get()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> limited = mirrored.copy();
        try {
            Scheduler.Cancellable timeout = scheduler.schedule(TIMEOUT_MS, () -> expire(limited));
            mirrored.whenComplete((done, error) -> timeout.cancel());
        } catch (RejectedExecutionException e) {
            limited.completeExceptionally(QuorumNode.stopping());
        }
        return limited;
    }

    private void expire(CompletableFuture<Void> limited) {
        boolean isFirst = isSuspended.compareAndSet(false, true);
        limited.complete(null);
        if (isFirst) {
            scheduler.schedule(SUSPENSION_MS, () -> isSuspended.set(false));
        }
    }
}
