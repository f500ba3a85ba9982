// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.runtime.Scheduler;
import io.freshet.wal.slot.LaneRetries;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Copies a slot that a takeover has seen once to the other marked replicas. The first copy suffices. If none arrives soon, the cluster's
 * object store is tried too. Used by tasks only.
 */
final class SecondCopy {
    private static final long DELAY_MS = 250;

    private final long slot;
    private final ByteBuffer bytes;
    private final LaneRetries retries;
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    SecondCopy(long slot, ByteBuffer bytes, LaneRetries retries) {
        this.slot = slot;
        this.bytes = bytes;
        this.retries = retries;
    }

    /** Fails when the object store and each of the replicas have failed. */
    CompletableFuture<Void> start(List<ReplicaPlace> replicas, Supplier<CompletableFuture<Void>> toMain) {
        CompletableFuture<Void> tried = CompletableFuture.allOf(replicas.stream()
                .filter(replica ->
                        replica.store().isMarked() && !replica.dataSizes().containsKey(slot))
                .map(this::send)
                .toArray(CompletableFuture<?>[]::new));
        Scheduler.Cancellable delay = retries.after(
                DELAY_MS,
                () -> toMain.get().whenComplete((done, error) -> {
                    if (error == null) {
                        result.complete(null);
                    } else {
                        tried.whenComplete((all, failure) -> result.completeExceptionally(error));
                    }
                }));
        return result.whenComplete((done, error) -> delay.cancel());
    }

    /** Completes with the first outcome. A replica is retried, because it may return long before the object store. */
    private CompletableFuture<Void> send(ReplicaPlace replica) {
        return replica.copy(slot, bytes).whenComplete((done, error) -> {
            if (error == null) {
                result.complete(null);
            } else if (!result.isDone()) {
                Scheduler.Cancellable retry = retries.after(DELAY_MS, () -> send(replica));
                result.whenComplete((copied, failure) -> retry.cancel());
            }
        });
    }
}
