// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchedulerThreadTest {
    @Test
    void aTaskThatIsScheduledDuringTheCloseIsDiscarded() throws InterruptedException {
        for (int round = 0; round < 200; round++) {
            Threads.SchedulerThread scheduler = Threads.scheduler("closing");
            CountDownLatch started = new CountDownLatch(1);
            AtomicBoolean isClosed = new AtomicBoolean();
            CompletableFuture<Void> caller = CompletableFuture.runAsync(() -> {
                while (!isClosed.get()) {
                    scheduler.schedule(60_000, () -> {}).cancel();
                    started.countDown();
                }
            });
            started.await();
            scheduler.close();
            isClosed.set(true);
            assertThat(caller).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStoppedPoolIsAnErrorOnlyForAPeriodicTaskThatRunsAgain(boolean isCancelled) {
        Queue<Runnable> due = new ArrayDeque<>();
        Scheduler scheduler = (delayMs, task) -> {
            due.add(task);
            return () -> {};
        };
        ExecutorService pool = Threads.pool("stopping", 1, 1);
        CompletableFuture<Scheduler.Cancellable> timer = new CompletableFuture<>();
        timer.complete(scheduler.scheduleRepeatedly(1, () -> {
            if (isCancelled) {
                timer.join().cancel();
            }
            pool.shutdown();
            pool.execute(() -> {});
        }));

        assertThat(logOf(due.remove()).contains("A periodic task failed")).isEqualTo(!isCancelled);
        assertThat(due).hasSize(isCancelled ? 0 : 1);
    }

    private static String logOf(Runnable task) {
        StringWriter log = new StringWriter();
        WriterAppender appender = WriterAppender.createAppender(null, null, log, "scheduler", false, true);
        Logger root = LoggerContext.getContext(false).getRootLogger();
        appender.start();
        root.addAppender(appender);
        try {
            task.run();
        } finally {
            root.removeAppender(appender);
        }
        return log.toString();
    }
}
