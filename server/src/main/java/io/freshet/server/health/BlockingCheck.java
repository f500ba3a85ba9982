// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a check that may block, on a thread of its own. */
public final class BlockingCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingCheck.class);
    private static final long PERIOD_MS = 15_000;

    private final ExecutorService thread;
    private final Runnable check;
    private final Scheduler.Cancellable timer;

    public BlockingCheck(String threadName, Scheduler scheduler, Runnable check) {
        this.thread = Threads.pool(threadName, 1, 1);
        this.check = check;
        this.timer = scheduler.scheduleRepeatedly(PERIOD_MS, this::runSoon);
    }

    public void runSoon() {
        try {
            thread.execute(check);
        } catch (RejectedExecutionException e) {
            LOG.debug("Skipping a check that is busy or stopped", e);
        }
    }

    @Override
    public void close() {
        timer.cancel();
        thread.shutdownNow();
    }
}
