// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.internals.ThreadUtils;

/** Clients that run in their own threads and stop together. Their exceptions go to the report. Controlled by one thread. */
final class Tasks implements AutoCloseable {
    private final Report report;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> started = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    interface Action {
        void run() throws Exception;
    }

    Tasks(Report report) {
        this.report = report;
    }

    static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    void start(String client, Action action) {
        started.add(threads.submit(() -> {
            try {
                action.run();
            } catch (Exception | Error e) {
                if (!isClosed()) {
                    report.error(client, e);
                }
            }
        }));
    }

    /** Paces a client, and returns whether it should continue. */
    boolean pause(long ms) throws InterruptedException {
        return !closed.await(ms, TimeUnit.MILLISECONDS);
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    long running() {
        return started.stream().filter(task -> !task.isDone()).count();
    }

    @Override
    public void close() {
        closed.countDown();
        ThreadUtils.shutdownExecutorServiceQuietly(threads, 5, TimeUnit.SECONDS);
    }
}
