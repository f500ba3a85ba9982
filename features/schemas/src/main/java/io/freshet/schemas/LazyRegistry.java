// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.schemas.api.RegistryService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the registry for the first request, on its own thread, so that a broker that does not use it loads none of its libraries. If that
 * fails, the waiting requests fail with UNAVAILABLE and the next one retries. Thread-safe.
 */
final class LazyRegistry implements RegistryService {
    private static final Logger LOG = LoggerFactory.getLogger(LazyRegistry.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Supplier<Opened> opener;
    private final ExecutorService starter = Threads.pool("freshet-registry-start", 1, 1);

    /** Guarded by this object's lock, as is the next field. */
    private @Nullable CompletableFuture<Opened> attempt;

    private boolean isClosed;

    /** A running registry, and how to close its store. */
    record Opened(RegistryService service, Runnable closeStore) {
        private void close() {
            try {
                service.close();
            } finally {
                closeStore.run();
            }
        }
    }

    /** @param opener may block */
    LazyRegistry(Supplier<Opened> opener) {
        this.opener = opener;
    }

    @Override
    public CompletableFuture<Response> handle(Request request) {
        return opened().thenCompose(opened -> opened.service.handle(request));
    }

    private synchronized CompletableFuture<Opened> opened() {
        if (isClosed) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.UNAVAILABLE, "This broker is shutting down; retry on another broker"));
        }
        if (attempt == null || attempt.isCompletedExceptionally()) {
            attempt = CompletableFuture.supplyAsync(this::open, starter);
        }
        return attempt;
    }

    private Opened open() {
        try {
            return opener.get();
        } catch (RuntimeException | LinkageError e) {
            FreshetException error = FreshetException.of(e);
            boolean isBug = error.kind() == ErrorKind.INTERNAL;
            LOG.atWarn().setCause(isBug ? e : null).log("Failed to start the schema registry: {}", error.getMessage());
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Failed to start the schema registry: " + (isBug ? "see the server log" : error.getMessage()),
                    e);
        }
    }

    @Override
    public void close() {
        CompletableFuture<Opened> last;
        synchronized (this) {
            isClosed = true;
            last = attempt;
            attempt = null;
        }
        if (last != null) {
            last.thenAccept(Opened::close);
        }
        Threads.stop(starter, STOP_TIMEOUT);
    }
}
