// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import io.freshet.common.FreshetException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Retries an asynchronous operation until it succeeds or its {@link Policy} allows no more attempts. Attempts never overlap. */
public final class RetryLoop<T> {
    private final Supplier<CompletableFuture<T>> operation;
    private final Executor executor;
    private final Policy policy;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /** Decides what follows a failed attempt. */
    @FunctionalInterface
    public interface Policy {
        /**
         * Schedules {@code retry}, usually after a {@link Backoff}, or throws the error with which the operation fails.
         *
         * @param failures the number of failed attempts, including this one
         */
        void onFailure(FreshetException error, int failures, Runnable retry);
    }

    private RetryLoop(Supplier<CompletableFuture<T>> operation, Executor executor, Policy policy) {
        this.operation = operation;
        this.executor = executor;
        this.policy = policy;
    }

    /** The result of the first attempt that succeeds. The policy is called on the thread that completes the attempt. */
    public static <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> operation, Policy policy) {
        return run(operation, Runnable::run, policy);
    }

    /** The same, but the policy is called and the result is completed on {@code executor}. */
    public static <T> CompletableFuture<T> run(
            Supplier<CompletableFuture<T>> operation, Executor executor, Policy policy) {
        RetryLoop<T> loop = new RetryLoop<>(operation, executor, policy);
        loop.attempt(1);
        return loop.result;
    }

    /** One attempt: an exception that {@code operation} throws becomes a failed future. */
    public static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> operation) {
        try {
            return operation.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(FreshetException.of(e));
        }
    }

    private void attempt(int number) {
        start(operation)
                .whenComplete((value, error) -> executor.execute(() -> {
                    if (error == null) {
                        result.complete(value);
                        return;
                    }
                    try {
                        policy.onFailure(FreshetException.of(error), number, () -> attempt(number + 1));
                    } catch (RuntimeException e) {
                        result.completeExceptionally(FreshetException.of(e));
                    }
                }));
    }
}
