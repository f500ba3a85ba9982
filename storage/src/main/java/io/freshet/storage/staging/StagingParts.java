// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.replica.StagingDisk;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * @param bucket the cluster's object store
 * @param executor computes checksums
 */
public record StagingParts(
        int brokerId,
        ObjectStore bucket,
        StagedCatalog catalog,
        Replicas replicas,
        Clock clock,
        Scheduler scheduler,
        Executor executor) {
    <T> CompletableFuture<T> call(int nodeId, Function<StagingDisk, CompletableFuture<T>> request) {
        return replicas.call(nodeId, replica -> request.apply(replica.staging()));
    }

    /** Stops waiting after the timeout. The request may continue, so it must not use a caller's buffer. */
    <T> CompletableFuture<T> call(int nodeId, long timeoutMs, Function<StagingDisk, CompletableFuture<T>> request) {
        CompletableFuture<T> result = call(nodeId, request).copy();
        Scheduler.Cancellable timeout = scheduler.schedule(
                timeoutMs,
                () -> result.completeExceptionally(new FreshetException(
                        ErrorKind.UNAVAILABLE, "Node " + nodeId + " did not respond within " + timeoutMs + " ms")));
        result.whenComplete((value, error) -> timeout.cancel());
        return result;
    }

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
