// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Does the same for many things on a few threads, and hands the results over in order. Used by one thread. */
public final class ParallelReads implements AutoCloseable {
    private final int threads;
    private final ExecutorService pool;

    public ParallelReads(int threads) {
        if (threads < 1 || threads > 256) {
            throw new FreshetException(ErrorKind.INVALID, "--threads must be between 1 and 256, but is " + threads);
        }
        this.threads = threads;
        this.pool = Threads.pool("freshet-storage-read", threads, 2 * threads);
    }

    /** At most twice as many results as there are threads wait at a time. A failure leaves no work in progress. */
    public <T, R> void forEach(List<T> things, Function<T, R> work, Consumer<R> sink) {
        Deque<Future<R>> running = new ArrayDeque<>();
        AtomicReference<RuntimeException> failure = new AtomicReference<>();
        try {
            for (T thing : things) {
                if (running.size() >= 2 * threads) {
                    sink.accept(await(running.removeFirst()));
                }
                running.add(pool.submit(() -> unlessFailed(failure, () -> work.apply(thing))));
            }
            while (!running.isEmpty()) {
                sink.accept(await(running.removeFirst()));
            }
        } catch (RuntimeException e) {
            failure.compareAndSet(null, new CancellationException());
            for (Future<R> other : running) {
                try {
                    await(other);
                } catch (FreshetException later) {
                    // Only the first failure is reported.
                }
            }
            throw e;
        }
    }

    /** The worker records its own failure, or it would begin the next read, and wait for a hanging store a second time. */
    private static <R> R unlessFailed(AtomicReference<RuntimeException> failure, Supplier<R> work) {
        RuntimeException earlier = failure.get();
        if (earlier != null) {
            throw earlier;
        }
        try {
            return work.get();
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
            throw e;
        }
    }

    private static <R> R await(Future<R> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw FreshetException.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Interrupted while reading objects", e);
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
        Threads.stop(pool, Duration.ofSeconds(5));
    }
}
