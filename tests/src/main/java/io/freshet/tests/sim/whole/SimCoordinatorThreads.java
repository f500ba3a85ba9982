// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.coordinator.CoordinatorThreads;
import io.freshet.tests.sim.SimProcess;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEvent;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEventProcessor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetrics;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.server.util.timer.TimerTaskEntry;

/** Lets Kafka's coordinator runtime run in a simulated process, on virtual time. */
record SimCoordinatorThreads(SimProcess process) implements CoordinatorThreads {
    @Override
    public CoordinatorEventProcessor events(CoordinatorRuntimeMetrics metrics) {
        return new Events(process.thread("coordinator"));
    }

    @Override
    public Timer timer() {
        return new VirtualTimer(process);
    }

    @Override
    public Executor loading() {
        return process.thread("coordinator loads");
    }

    @Override
    public ExecutorService background() {
        return new Pool(process.pool());
    }

    @Override
    public void close() {}

    /** All partitions' events, one after the other. */
    private static final class Events implements CoordinatorEventProcessor {
        private final Executor thread;
        private final Deque<CoordinatorEvent> waiting = new ArrayDeque<>();
        private boolean isClosed;

        Events(Executor thread) {
            this.thread = thread;
        }

        @Override
        public void enqueueLast(CoordinatorEvent event) {
            check();
            waiting.addLast(event);
            thread.execute(this::runNext);
        }

        @Override
        public void enqueueFirst(CoordinatorEvent event) {
            check();
            waiting.addFirst(event);
            thread.execute(this::runNext);
        }

        private void check() {
            if (isClosed) {
                throw new RejectedExecutionException("The coordinator has stopped");
            }
        }

        private void runNext() {
            CoordinatorEvent event = waiting.poll();
            if (event != null) {
                try {
                    event.run();
                } catch (RuntimeException e) {
                    event.complete(e);
                }
            }
        }

        @Override
        public void close() {
            isClosed = true;
            while (!waiting.isEmpty()) {
                waiting.remove().complete(new RejectedExecutionException("The coordinator has stopped"));
            }
        }
    }

    private record VirtualTimer(SimProcess process) implements Timer {
        @Override
        public void add(TimerTask task) {
            TimerTaskEntry entry = new TimerTaskEntry(task, process.wallMs() + task.delayMs);
            process.after(task.delayMs, "coordinator timer", () -> {
                if (!entry.cancelled()) {
                    task.run();
                }
            });
        }

        /** Virtual time advances automatically. */
        @Override
        public boolean advanceClock(long timeoutMs) {
            return false;
        }

        @Override
        public int size() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private static final class Pool extends AbstractExecutorService {
        private final Executor tasks;

        Pool(Executor tasks) {
            this.tasks = tasks;
        }

        @Override
        public void execute(Runnable task) {
            tasks.execute(task);
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
