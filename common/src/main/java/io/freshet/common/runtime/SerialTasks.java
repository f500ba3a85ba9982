// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time and in order on another executor, so that the state they share needs no lock. An optional round runs whenever the
 * queue has been drained. A failed task is logged. The queue is unbounded, so callers must limit their tasks. Thread-safe.
 */
public final class SerialTasks implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(SerialTasks.class);
    private static final int IDLE = 0;
    private static final int ACTIVE = 1;
    private static final int ACTIVE_AND_WOKEN = 2;

    private final Executor executor;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger state = new AtomicInteger(IDLE);
    private Runnable round = () -> {};

    /** @param executor may reject a task only during shutdown, because no task runs after a rejection */
    public SerialTasks(Executor executor) {
        this.executor = executor;
    }

    /** Called within a task: {@code newRound} runs from now on. */
    public void setRound(Runnable newRound) {
        round = newRound;
    }

    @Override
    public void execute(Runnable task) {
        tasks.offer(task);
        wake();
    }

    /**
     * Like {@link #execute}, but saves a thread switch: if nothing is queued or running, the calling thread runs the task and one round.
     * It never runs other tasks. The caller must hold no lock that they could need.
     */
    public void executeHere(Runnable task) {
        if (!state.compareAndSet(IDLE, ACTIVE)) {
            execute(task);
            return;
        }
        runLogged(task);
        runLogged(round);
        if (!state.compareAndSet(ACTIVE, IDLE)) {
            executor.execute(this::run);
        }
    }

    /** Ensures that a round begins after this call. */
    public void wake() {
        while (true) {
            int seen = state.get();
            if (seen == ACTIVE_AND_WOKEN) {
                return;
            }
            if (seen == IDLE && state.compareAndSet(IDLE, ACTIVE)) {
                executor.execute(this::run);
                return;
            }
            if (seen == ACTIVE && state.compareAndSet(ACTIVE, ACTIVE_AND_WOKEN)) {
                return;
            }
        }
    }

    private void run() {
        do {
            state.set(ACTIVE);
            Runnable task;
            while ((task = tasks.poll()) != null) {
                runLogged(task);
            }
            runLogged(round);
        } while (!state.compareAndSet(ACTIVE, IDLE));
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A serial task failed", e);
        }
    }
}
