// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.retry;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.metrics.RequestMeter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Retries the requests of one store that failed with a retriable kind. Thread-safe; retries run on the scheduler's thread.
 */
public final class Retries {
    private final RetryPolicy policy;
    private final Scheduler scheduler;
    private final Randomness randomness;
    private final RequestMeter meter;
    private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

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
        return !isClosed && failure.kind().isRetriable() && failed.count() < policy.maxAttempts();
    }

    /** Runs {@code next} after the delay that is due after the failed tries. */
    void later(String op, FailedAttempts failed, Runnable next) {
        meter.countRetry(op);
        waiting.add(next);
        if (isClosed) {
            runOnce(next);
        } else {
            scheduler.schedule(policy.delayMs(failed.count(), randomness), () -> runOnce(next));
        }
    }

    private void runOnce(Runnable retry) {
        if (waiting.remove(retry)) {
            retry.run();
        }
    }

    /** Starts the last attempt of each waiting request. The scheduler may stop next, and callers hold buffers until a request ends. */
    void close() {
        isClosed = true;
        waiting.forEach(this::runOnce);
    }
}
