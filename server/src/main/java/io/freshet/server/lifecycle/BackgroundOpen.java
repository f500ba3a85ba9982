// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a component on a separate thread while others start. A caller that takes the component must close it; otherwise {@link #close}
 * does. Created, taken and closed by the startup thread.
 */
public final class BackgroundOpen<T extends AutoCloseable> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundOpen.class);

    private final CompletableFuture<T> opening = new CompletableFuture<>();
    private boolean taken;

    private BackgroundOpen() {}

    /** Starts {@code opening} on a thread called {@code name}. */
    public static <T extends AutoCloseable> BackgroundOpen<T> start(String name, Supplier<T> opening) {
        BackgroundOpen<T> early = new BackgroundOpen<>();
        Threads.newThread(name, () -> early.run(opening)).start();
        return early;
    }

    private void run(Supplier<T> supplier) {
        try {
            opening.complete(supplier.get());
        } catch (RuntimeException | Error e) {
            opening.completeExceptionally(e);
        }
    }

    /** Waits for the part; fails as its opening failed. */
    public T take() {
        try {
            T part = opening.join();
            taken = true;
            return part;
        } catch (CompletionException e) {
            throw FreshetException.of(e);
        }
    }

    @Override
    public void close() {
        if (taken) {
            return;
        }
        T part;
        try {
            part = opening.join();
        } catch (CompletionException e) {
            LOG.debug("Nothing to close because the resource failed to open", e);
            return;
        }
        try {
            part.close();
        } catch (Exception e) {
            throw FreshetException.of(e);
        }
    }
}
