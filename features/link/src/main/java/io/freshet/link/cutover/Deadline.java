// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Bounds the waits of a sequence of steps, by the monotonic clock. A wait that reaches it fails with UNAVAILABLE. */
final class Deadline {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(15);

    private final Clock clock;
    private final long startNanos;
    private final long limitMs;

    Deadline(Clock clock, long limitMs) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.limitMs = limitMs;
    }

    long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos);
    }

    boolean isOver() {
        return elapsedMs() >= limitMs || Thread.currentThread().isInterrupted();
    }

    /** @param what a step, such as "reading the offsets" */
    void require(String what) {
        if (isOver()) {
            throw timeout(what);
        }
    }

    <T> T await(String what, CompletableFuture<T> future) {
        Waiting.forAMoment(Duration.ofMillis(Math.max(1, limitMs - elapsedMs())), future);
        if (!future.isDone()) {
            throw timeout(what);
        }
        try {
            return future.join();
        } catch (RuntimeException e) {
            Throwable cause = FreshetException.unwrap(e);
            if (cause instanceof FreshetException known) {
                throw known;
            }
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "An error occurred while " + what + ": " + cause.getMessage(), cause);
        }
    }

    /** Polls until {@code pending} returns nothing. It returns what is still awaited, which a timeout reports. */
    void poll(String what, Supplier<List<String>> pending) {
        for (List<String> open = pending.get(); !open.isEmpty(); open = pending.get()) {
            Threads.pause(POLL_INTERVAL);
            if (isOver()) {
                throw timeout(what + " (" + MessageSummaries.list(open) + ")");
            }
        }
    }

    private FreshetException timeout(String what) {
        return new FreshetException(ErrorKind.UNAVAILABLE, "Timed out after " + limitMs / 1000 + " s while " + what);
    }
}
