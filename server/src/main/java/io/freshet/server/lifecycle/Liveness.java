// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.QuorumNode;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects faults that only a restart fixes. Nothing here depends on the quorum or the object store. The checks run when a probe asks for
 * them, so they need no thread that could itself be stuck. Thread-safe; never blocks.
 */
public final class Liveness {
    /** Scheduled tasks never block. */
    static final Duration SCHEDULER_LIMIT = Duration.ofMinutes(1);

    /** Without progress. Opening a large metadata directory or loading a large snapshot may take any time. */
    public static final Duration METADATA_LIMIT = Duration.ofMinutes(10);

    private final Clock clock;
    private final List<Supplier<Optional<String>>> checks = new CopyOnWriteArrayList<>();

    public Liveness(Clock clock) {
        this.clock = clock;
    }

    /** Why the process must be restarted, if it must. */
    Optional<String> fault() {
        return checks.stream().flatMap(check -> check.get().stream()).findFirst();
    }

    void add(Supplier<Optional<String>> check) {
        checks.add(check);
    }

    public void watchScheduler(Threads.SchedulerThread scheduler) {
        watchScheduler("the scheduler thread", scheduler);
    }

    /** An {@link Error} ends a periodic task permanently. */
    public void watchScheduler(String name, Threads.SchedulerThread scheduler) {
        add(() -> scheduler.firstError().map(error -> "a scheduled task ended with " + error));
        watchThread(name, SCHEDULER_LIMIT, () -> 0, () -> {
            CompletableFuture<Void> ran = new CompletableFuture<>();
            scheduler.schedule(0, () -> ran.complete(null));
            return ran;
        });
    }

    public void watchMetadata(QuorumNode node) {
        watchThread("the metadata thread", METADATA_LIMIT, node::progress, () -> node.awaitOffset(-1));
    }

    /**
     * @param progress changes while the thread advances in a long task
     * @param ping submits an empty task to the thread, and completes when it has run
     */
    void watchThread(String name, Duration limit, LongSupplier progress, Supplier<CompletableFuture<Void>> ping) {
        add(new Ping(new Stall(name + " has not responded", limit, progress), ping)::check);
    }

    /**
     * Runs a startup step that needs only this machine. The node is not live while {@code progress} has not changed for {@code limit}.
     */
    public <T> T whileProgressing(String step, Duration limit, LongSupplier progress, Supplier<T> work) {
        Supplier<Optional<String>> check = new Stall(step + " has made no progress", limit, progress)::check;
        checks.add(check);
        try {
            return work.get();
        } finally {
            checks.remove(check);
        }
    }

    /** The CPU time of the calling thread, as the progress of library code that reports none. A blocked thread uses no CPU time. */
    public static LongSupplier cpuTimeOfThisThread() {
        long threadId = Thread.currentThread().threadId();
        return () -> ManagementFactory.getThreadMXBean().getThreadCpuTime(threadId);
    }

    private final class Stall {
        private final String what;
        private final Duration limit;
        private final LongSupplier progress;
        private long seen = Long.MIN_VALUE;
        private long sinceNs;

        Stall(String what, Duration limit, LongSupplier progress) {
            this.what = what;
            this.limit = limit;
            this.progress = progress;
        }

        synchronized void restart() {
            seen = progress.getAsLong();
            sinceNs = clock.nanoTime();
        }

        synchronized Optional<String> check() {
            if (progress.getAsLong() != seen) {
                restart();
            }
            return clock.nanoTime() - sinceNs > limit.toNanos()
                    ? Optional.of(what + " within " + limit.toSeconds() + " s")
                    : Optional.empty();
        }
    }

    private static final class Ping {
        private final Stall stall;
        private final Supplier<CompletableFuture<Void>> send;
        private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

        Ping(Stall stall, Supplier<CompletableFuture<Void>> send) {
            this.stall = stall;
            this.send = send;
        }

        synchronized Optional<String> check() {
            if (sent.isDone()) {
                stall.restart();
                sent = send.get();
            }
            return stall.check();
        }
    }
}
