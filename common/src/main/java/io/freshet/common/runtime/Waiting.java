// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for futures while the server starts or stops, and on threads of background work that have nothing else to do. */
public final class Waiting {
    private static final Logger LOG = LoggerFactory.getLogger(Waiting.class);

    /**
     * How a wait fails.
     *
     * @param kind of the error after a timeout or an interrupt
     * @param onFailure converts the error of the future
     */
    public record Errors(
            ErrorKind kind,
            String timeoutMessage,
            String interruptMessage,
            Function<Throwable, FreshetException> onFailure) {}

    private Waiting() {}

    /** The result of {@code future}, or one of {@code errors}. An interrupted thread stays interrupted. */
    public static <T> T get(Future<T> future, Duration timeout, Errors errors) {
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw errors.onFailure.apply(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            throw new FreshetException(errors.kind, errors.timeoutMessage, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(errors.kind, errors.interruptMessage, e);
        }
    }

    /** The response to a broker's request; INDETERMINATE if {@code responder} takes too long. */
    public static <T> T forResponse(Future<T> future, long timeoutMs, String responder) {
        String timedOut = responder + " did not respond within " + timeoutMs + " ms";
        return get(
                future,
                Duration.ofMillis(timeoutMs),
                new Errors(ErrorKind.INDETERMINATE, timedOut, "This broker is shutting down", FreshetException::of));
    }

    /** Returns when {@code future} is done, or {@code timeout} is over. */
    public static void forAMoment(Duration timeout, CompletableFuture<?> future) {
        try {
            future.handle((value, error) -> value).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return; // the caller looks
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Interrupted while waiting", e);
        }
    }

    /** The result of {@code future}; UNAVAILABLE naming {@code what} if it takes longer than {@code timeout}. */
    public static <T> T on(String what, Duration timeout, CompletableFuture<T> future) {
        String timedOut = what + " timed out after " + timeout.toSeconds()
                + " s; check the log for an unreachable object store or an overloaded machine";
        String interrupted = "Interrupted while waiting for " + what;
        return get(future, timeout, new Errors(ErrorKind.UNAVAILABLE, timedOut, interrupted, FreshetException::of));
    }

    /** As {@link #on}, for work of any size: it times out only if {@code progress} does not change for {@code timeout}. */
    public static <T> T whileProgressing(
            String what, Duration timeout, LongSupplier progress, CompletableFuture<T> future) {
        long before = progress.getAsLong();
        while (true) {
            forAMoment(timeout, future);
            if (future.isDone()) {
                return on(what, timeout, future);
            }
            long now = progress.getAsLong();
            if (now == before) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        what + " made no progress for " + timeout.toSeconds()
                                + " s; check the log for an unreachable object store or an overloaded machine");
            }
            before = now;
        }
    }

    /** The result of {@code future}, however long it takes. For work that limits and logs each of its own steps. */
    public static <T> T indefinitely(String what, CompletableFuture<T> future) {
        return on(what, Duration.ofMillis(Long.MAX_VALUE), future);
    }

    /** The result of one of {@code tries} attempts: after UNAVAILABLE and INDETERMINATE it is made again. */
    public static <T> T onTries(String what, int tries, Duration timeout, Supplier<CompletableFuture<T>> attempt) {
        for (int i = 1; ; i++) {
            try {
                return on(what, timeout, attempt.get());
            } catch (FreshetException e) {
                boolean isLasting = e.kind() != ErrorKind.UNAVAILABLE && e.kind() != ErrorKind.INDETERMINATE;
                if (isLasting || i >= tries || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LOG.warn("{} failed; retrying: {}", what, e.getMessage());
            }
        }
    }
}
