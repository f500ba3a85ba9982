// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.store;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an operation for many callers, with at most one run in flight. A caller only joins a run that has not started, because an
 * earlier run could miss what happened before the call. Thread-safe.
 */
final class SharedRun {
    private final Supplier<CompletableFuture<Void>> operation;
    private boolean isRunning;
    private @Nullable CompletableFuture<Void> next;

    SharedRun(Supplier<CompletableFuture<Void>> operation) {
        this.operation = operation;
    }

    CompletableFuture<Void> join() {
        CompletableFuture<Void> joined;
        synchronized (this) {
            if (next == null) {
                next = new CompletableFuture<>();
            }
            joined = next.copy();
            if (isRunning) {
                return joined;
            }
            isRunning = true;
        }
        runNext();
        return joined;
    }

    private void runNext() {
        CompletableFuture<Void> run;
        synchronized (this) {
            run = next;
            next = null;
            isRunning = run != null;
        }
        if (run == null) {
            return;
        }
        RetryLoop.start(operation).whenComplete((nothing, error) -> {
            runNext();
            if (error == null) {
                run.complete(null);
            } else {
                run.completeExceptionally(FreshetException.of(error));
            }
        });
    }
}
