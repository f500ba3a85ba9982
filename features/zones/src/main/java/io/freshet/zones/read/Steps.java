// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link SerialTasks} of a zone reader or an owner. A task holds this object's monitor unless it is {@link #unlocked}. */
final class Steps implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(Steps.class);

    private final Scheduler scheduler;
    private final SerialTasks tasks;

    /** @param executor may reject tasks only when it is shutting down */
    Steps(Executor executor, Scheduler scheduler) {
        this.tasks = new SerialTasks(drain -> {
            try {
                executor.execute(drain);
            } catch (RejectedExecutionException e) {
                LOG.debug("Discarded a task during shutdown", e);
            }
        });
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
        unlocked(() -> {
            synchronized (this) {
                task.run();
            }
        });
    }

    void unlocked(Runnable task) {
        tasks.execute(task);
    }

    void after(long delayMs, Runnable task) {
        scheduler.schedule(delayMs, () -> execute(task));
    }

    Scheduler.Cancellable every(long periodMs, Runnable task) {
        return scheduler.scheduleRepeatedly(periodMs, () -> execute(task));
    }

    /** Passes the outcome to a task: a value and null, or null and the failure. */
    <T> void whenDone(CompletableFuture<T> work, BiConsumer<T, Throwable> task) {
        work.whenComplete((value, error) -> execute(() -> task.accept(value, error)));
    }

    /**
     * The outcome of {@code work}, or UNAVAILABLE after the timeout.
     *
     * @param discard receives a value that arrives too late
     */
    <T> CompletableFuture<T> within(long timeoutMs, String what, CompletableFuture<T> work, Consumer<T> discard) {
        if (work.isDone()) {
            return work;
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Scheduler.Cancellable timer = scheduler.schedule(
                timeoutMs,
                () -> result.completeExceptionally(
                        new FreshetException(ErrorKind.UNAVAILABLE, what + " timed out after " + timeoutMs + " ms")));
        work.whenComplete((value, error) -> {
            timer.cancel();
            if (error != null) {
                result.completeExceptionally(error);
            } else if (!result.complete(value)) {
                discard.accept(value);
            }
        });
        return result;
    }
}
