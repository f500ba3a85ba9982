// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.upload;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats idempotent operations until they succeed, with growing pauses. Safe for use by many threads. */
final class UploadRetries {
    private static final Logger LOG = LoggerFactory.getLogger(UploadRetries.class);
    private static final Backoff BACKOFF = new Backoff(100, 5_000);

    private final Scheduler scheduler;
    private final BooleanSupplier isStopped;
    private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();

    UploadRetries(Scheduler scheduler, BooleanSupplier isStopped) {
        this.scheduler = scheduler;
        this.isStopped = isStopped;
    }

    /**
     * Completes with the first success. Fails only with an error that {@code isFinal}, or with UNAVAILABLE after the stop.
     *
     * @param what for the log: what is attempted, in a few words
     */
    <T> CompletableFuture<T> untilDone(
            String what, Predicate<FreshetException> isFinal, Supplier<CompletableFuture<T>> attempt) {
        return RetryLoop.run(
                () -> {
                    requireRunning(what);
                    return attempt.get();
                },
                (error, failures, retry) -> {
                    if (isFinal.test(error)) {
                        throw error;
                    }
                    requireRunning(what);
                    long delayMs = BACKOFF.delayMs(failures);
                    LOG.warn(
                            "Failed to {} ({}: {}); retrying in {} ms",
                            what,
                            error.kind(),
                            error.getMessage(),
                            delayMs);
                    waiting.add(retry);
                    if (isStopped.getAsBoolean()) {
                        resume(retry);
                    } else {
                        scheduler.schedule(delayMs, () -> resume(retry));
                    }
                });
    }

    /** Fails the operations that wait for a retry. A closed scheduler would drop them, and they would never release their buffers. */
    void onStop() {
        waiting.forEach(this::resume);
    }

    private void resume(Runnable retry) {
        if (waiting.remove(retry)) {
            retry.run();
        }
    }

    private void requireRunning(String what) {
        if (isStopped.getAsBoolean()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Storage was closed before it could " + what + "; the data is in the WAL");
        }
    }
}
