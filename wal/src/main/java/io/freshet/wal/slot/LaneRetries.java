// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Repeats what failed after a growing, random delay; the store's own retries come before and are not counted here. Holds no
 * state. Results and repetitions run as tasks of the lane.
 */
public final class LaneRetries {
    private static final Backoff BACKOFF = new Backoff(100, 5_000);
    private static final int READS_OF_DAMAGED_OBJECT = 4;

    private final SerialTasks tasks;
    private final Scheduler scheduler;
    private final Randomness randomness;

    public LaneRetries(SerialTasks tasks, Scheduler scheduler, Randomness randomness) {
        this.tasks = tasks;
        this.scheduler = scheduler;
        this.randomness = randomness;
    }

    /** Runs {@code next} as a task after the delay that is due after {@code failures} (1 or more) failures. */
    public Scheduler.Cancellable later(int failures, Runnable next) {
        return after(delayMs(failures), next);
    }

    /** A random delay that is due after {@code failures} (1 or more) failures. */
    public long delayMs(int failures) {
        return BACKOFF.equalJitterMs(failures, randomness);
    }

    public Scheduler.Cancellable after(long delayMs, Runnable next) {
        return scheduler.schedule(delayMs, () -> tasks.execute(next));
    }

    /** As {@link #after}, for a frequent and short task, which may run on the scheduler's thread. */
    public Scheduler.Cancellable briefAfter(long delayMs, Runnable next) {
        return scheduler.schedule(delayMs, () -> tasks.executeHere(next));
    }

    /** The first success of {@code call}, or its last error after {@code maxTries}; only passing troubles are tried again. */
    public <T> CompletableFuture<T> repeat(int maxTries, Supplier<CompletableFuture<T>> call) {
        return RetryLoop.run(call, tasks::execute, (error, failures, retry) -> {
            if (!isTransient(error.kind()) || failures >= maxTries) {
                throw error;
            }
            later(failures, retry);
        });
    }

    /** As {@link #repeat}, for a call that verifies what it reads: damage in transit is more likely than damage at rest. */
    public <T> CompletableFuture<T> verified(int maxTries, Supplier<CompletableFuture<T>> call) {
        return RetryLoop.run(call, tasks::execute, (error, failures, retry) -> {
            if (error.kind() == ErrorKind.CORRUPT && failures < READS_OF_DAMAGED_OBJECT) {
                retry.run();
            } else if (isTransient(error.kind()) && failures < maxTries) {
                later(failures, retry);
            } else {
                throw error;
            }
        });
    }

    public static boolean isTransient(ErrorKind kind) {
        return kind.isRetriable() || kind == ErrorKind.INDETERMINATE;
    }
}
