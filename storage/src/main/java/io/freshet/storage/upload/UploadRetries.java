// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.upload;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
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
                    scheduler.schedule(delayMs, retry);
                });
    }

    private void requireRunning(String what) {
        if (isStopped.getAsBoolean()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Storage was closed before it could " + what + "; the data is in the WAL");
        }
    }
}
