// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The relay's {@link SerialTasks}, with timers and callbacks that run as tasks. Thread-safe. */
final class Serial implements Executor {
    private final Scheduler scheduler;
    private final SerialTasks tasks;

    Serial(RelayParts parts) {
        this.scheduler = parts.scheduler();
        this.tasks = new SerialTasks(drain -> {
            try {
                parts.executor().execute(drain);
            } catch (RejectedExecutionException e) {
                drain.run(); // during shutdown; requests still need their responses
            }
        });
    }

    @Override
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    /** The task may still run if it is canceled at about the time that it is due. */
    Scheduler.Cancellable after(long delayMs, Runnable task) {
        return scheduler.schedule(delayMs, () -> execute(task));
    }

    /** Runs {@code action} with the future's value or error. */
    <T> void when(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> action) {
        future.whenComplete((value, error) -> execute(() -> action.accept(value, error)));
    }

    /** Like {@link #when}, but the action receives an INDETERMINATE error if the future does not complete in time. */
    <T> void within(long timeoutMs, CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> action) {
        CompletableFuture<T> limited = future.copy();
        Scheduler.Cancellable timer = scheduler.schedule(
                timeoutMs,
                () -> limited.completeExceptionally(
                        new FreshetException(ErrorKind.INDETERMINATE, "No response within " + timeoutMs + " ms")));
        when(limited, (value, error) -> {
            timer.cancel();
            action.accept(value, error);
        });
    }

    /** Turns an exception of {@code operation} into a failed future. */
    static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> operation) {
        try {
            return operation.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
