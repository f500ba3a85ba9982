// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Combines the tasks that a thread hands to other threads, so that each of those wakes up once. A WAL completes many appends at a time, and
 * a system call to wake an event loop for each of them would cost more than the completion. Thread-safe.
 */
public final class TaskBatch {
    private static final Logger LOG = LoggerFactory.getLogger(TaskBatch.class);
    private static final ThreadLocal<TaskBatch> OF_THREAD = ThreadLocal.withInitial(TaskBatch::new);
    private static final Executor CALLING_THREAD = Runnable::run;

    private @Nullable Map<Executor, List<Runnable>> collected;

    private TaskBatch() {}

    /** Runs {@code work}, and then submits the tasks that it passed to {@link #execute}. It must not wait for them, and the caller must hold no lock. */
    public static void collect(Runnable work) {
        TaskBatch batch = OF_THREAD.get();
        if (batch.collected != null) {
            work.run();
            return;
        }
        Map<Executor, List<Runnable>> collected = new LinkedHashMap<>();
        batch.collected = collected;
        try {
            work.run();
        } finally {
            batch.collected = null;
            collected.forEach(TaskBatch::submit);
        }
    }

    /**
     * Submits {@code task} at the end of the calling thread's {@link #collect}, or immediately outside of one. A thread's tasks for one
     * executor keep their order. If the executor has shut down, the calling thread runs the task, which may have buffers to release.
     */
    public static void execute(Executor executor, Runnable task) {
        Map<Executor, List<Runnable>> collected = OF_THREAD.get().collected;
        if (collected == null) {
            submit(executor, List.of(task));
        } else {
            collected.computeIfAbsent(executor, unused -> new ArrayList<>()).add(task);
        }
    }

    /**
     * Runs {@code task} once on the calling thread at the end of its {@link #collect}, however often it is passed until then.
     *
     * @return false, and does nothing, outside of one
     */
    public static boolean runAtEnd(Runnable task) {
        Map<Executor, List<Runnable>> collected = OF_THREAD.get().collected;
        if (collected == null) {
            return false;
        }
        List<Runnable> own = collected.computeIfAbsent(CALLING_THREAD, unused -> new ArrayList<>(1));
        if (!own.contains(task)) {
            own.add(task);
        }
        return true;
    }

    private static void submit(Executor executor, List<Runnable> tasks) {
        try {
            executor.execute(() -> runLogged(tasks));
        } catch (RejectedExecutionException e) {
            runLogged(tasks);
        }
    }

    private static void runLogged(List<Runnable> tasks) {
        for (Runnable task : tasks) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("A task of a batch failed", e);
            }
        }
    }
}
