// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.retry;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.metrics.RequestMeter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Repeats requests that failed with a retriable kind, and only those. Holds no state; a call in progress lives in its
 * own object, whose tries follow one another. Safe for use by many threads; later tries run on the scheduler's thread.
 */
public final class Retries {
    private final RetryPolicy policy;
    private final Scheduler scheduler;
    private final Randomness randomness;
    private final RequestMeter meter;

    public Retries(RetryPolicy policy, Scheduler scheduler, Randomness randomness, RequestMeter meter) {
        this.policy = policy;
        this.scheduler = scheduler;
        this.randomness = randomness;
        this.meter = meter;
    }

    /** The result of the first try that succeeds, or the error of the last one. */
    public <T> CompletableFuture<T> run(String op, Supplier<CompletableFuture<T>> request) {
        FailedAttempts failed = new FailedAttempts();
        return RetryLoop.run(request, (failure, failures, retry) -> {
            failed.add(failure);
            if (!mayRetry(failure, failed)) {
                throw failed.sum(failure);
            }
            later(op, failed, retry);
        });
    }

    boolean mayRetry(FreshetException failure, FailedAttempts failed) {
        return failure.kind().isRetriable() && failed.count() < policy.maxAttempts();
    }

    /** Runs {@code next} after the delay that is due after the failed tries. */
    void later(String op, FailedAttempts failed, Runnable next) {
        meter.countRetry(op);
        scheduler.schedule(policy.delayMs(failed.count(), randomness), next);
    }
}
