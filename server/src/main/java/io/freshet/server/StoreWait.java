// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.objectstore.http.ConnectionErrors;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries a step of the startup during a transient failure of the object store or its identity service, until it is closed. Thread-safe. */
public final class StoreWait implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWait.class);

    /** Azure's identity service can be unavailable for 70 seconds during an update. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration BACKOFF = Duration.ofSeconds(1);

    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

    private final Clock clock;
    private final Consumer<Duration> pause;
    private volatile boolean isClosed;

    StoreWait(Clock clock, Consumer<Duration> pause) {
        this.clock = clock;
        this.pause = pause;
    }

    <T> T retry(Supplier<T> step, BooleanSupplier mayWait) {
        long startNanos = clock.nanoTime();
        while (true) {
            try {
                return step.get();
            } catch (FreshetException e) {
                long secondsLeft =
                        TIMEOUT.minusNanos(clock.nanoTime() - startNanos).toSeconds();
                if (!isTransient(e)
                        || !mayWait.getAsBoolean()
                        || secondsLeft <= 0
                        || isClosed
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LOG.warn("Cannot start yet; retrying for another {} s: {}", secondsLeft, e.getMessage());
                pause.accept(BACKOFF);
            }
        }
    }

    /** As {@link #retry} without a time limit, for a broker that runs meanwhile. */
    <T> T retryIndefinitely(Supplier<T> step, Predicate<FreshetException> isOutage) {
        long warnAtNanos = clock.nanoTime();
        while (true) {
            try {
                return step.get();
            } catch (FreshetException e) {
                if (!isOutage.test(e) || isClosed || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (clock.nanoTime() - warnAtNanos >= 0) {
                    warnAtNanos = clock.nanoTime() + WARNING_INTERVAL.toNanos();
                    LOG.warn("Cannot use the object store yet; will retry: {}", e.getMessage());
                }
                pause.accept(BACKOFF);
            }
        }
    }

    public static boolean isTransient(FreshetException error) {
        return (error.kind().isRetriable() || error.kind() == ErrorKind.INDETERMINATE)
                && !ConnectionErrors.isCertificateRejected(error);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
