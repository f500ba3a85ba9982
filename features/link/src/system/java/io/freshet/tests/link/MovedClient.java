// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A client that is restarted with different bootstrap servers, and stays one process in the history. Driven by one thread. */
abstract class MovedClient implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    final String name;
    private final AtomicLong rounds = new AtomicLong();
    private CompletableFuture<Void> run = CompletableFuture.completedFuture(null);
    private volatile boolean isStopping;

    MovedClient(String name) {
        this.name = name;
    }

    /** Runs on its own thread while {@link #isRunning}, and calls {@link #progressed} after each success. */
    abstract void run(String bootstrap) throws Exception;

    final boolean isRunning() {
        return !isStopping;
    }

    final void progressed() {
        rounds.incrementAndGet();
    }

    /** Stops the client if it runs, and returns when it has worked with {@code bootstrap}. */
    final void moveTo(String bootstrap) throws Exception {
        stop();
        isStopping = false;
        CompletableFuture<Void> ended = new CompletableFuture<>();
        run = ended;
        Thread thread = new Thread(
                () -> {
                    try {
                        run(bootstrap);
                        ended.complete(null);
                    } catch (Exception e) {
                        ended.completeExceptionally(e);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        awaitProgress();
    }

    /** Fails if the client has failed. Returns at once if it is stopped. */
    final void awaitProgress() {
        long wanted = rounds.get() + 3;
        await(name + " makes progress").atMost(TIMEOUT).until(() -> run.isDone() || rounds.get() >= wanted);
        run.getNow(null);
    }

    final void stop() throws Exception {
        isStopping = true;
        run.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public final void close() {
        isStopping = true;
    }
}
