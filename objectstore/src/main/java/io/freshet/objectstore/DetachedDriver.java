// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.ObjectStore.DeleteOutcome;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.driver.StoreDriver;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens a driver and starts its requests on a thread of its own. Both can block, on a disk or while credentials are fetched, and the
 * caller serves other stores too. A driver that fails to open is opened again by the next request. Thread-safe.
 */
final class DetachedDriver implements StoreDriver {
    private static final int MAX_WAITING_REQUESTS = 10_000;

    private final String description;
    private final boolean readsEnds;
    private final Supplier<StoreDriver> opener;
    private final ExecutorService thread = Threads.pool("freshet-wal-store", 1, MAX_WAITING_REQUESTS);
    private volatile @Nullable StoreDriver driver;
    private volatile boolean isClosed;

    DetachedDriver(String description, boolean readsEnds, Supplier<StoreDriver> opener) {
        this.description = description;
        this.readsEnds = readsEnds;
        this.opener = opener;
        // An error is reported by the first request.
        call(opened -> CompletableFuture.completedFuture(null));
    }

    private <T> CompletableFuture<T> call(Function<StoreDriver, CompletableFuture<T>> request) {
        try {
            return CompletableFuture.supplyAsync(() -> request.apply(opened()), thread)
                    .thenCompose(response -> response);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(unavailable());
        }
    }

    private StoreDriver opened() {
        if (isClosed) {
            throw unavailable();
        }
        StoreDriver opened = driver;
        if (opened == null) {
            opened = opener.get();
            driver = opened;
            if (isClosed) {
                closeDriver();
                throw unavailable();
            }
        }
        return opened;
    }

    private FreshetException unavailable() {
        return new FreshetException(
                ErrorKind.UNAVAILABLE, description + (isClosed ? " is closed" : " has too many waiting requests"));
    }

    @Override
    public CompletableFuture<Void> put(String key, Body body, String nonce) {
        return call(opened -> opened.put(key, body, nonce));
    }

    @Override
    public CompletableFuture<PutOutcome> create(String key, Body body, String nonce) {
        return call(opened -> opened.create(key, body, nonce));
    }

    @Override
    public CompletableFuture<Author> authorOf(String key, String nonce) {
        return call(opened -> opened.authorOf(key, nonce));
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return call(opened -> opened.read(key, position, target));
    }

    @Override
    public boolean readsEnds() {
        return readsEnds;
    }

    @Override
    public CompletableFuture<Long> readEnd(String key, ByteBuffer target) {
        return call(opened -> opened.readEnd(key, target));
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return call(opened -> opened.stat(key));
    }

    @Override
    public CompletableFuture<ScanPage> scan(String prefix, ScanPosition from) {
        return call(opened -> opened.scan(prefix, from));
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return call(opened -> opened.list(prefix, startAfter, maxKeys));
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return call(opened -> opened.delete(keys));
    }

    @Override
    public String describe() {
        return description;
    }

    /** Requests that have not started fail when the thread reaches them. */
    @Override
    public void close() {
        isClosed = true;
        thread.shutdown();
        closeDriver();
    }

    private void closeDriver() {
        StoreDriver opened;
        synchronized (this) {
            opened = driver;
            driver = null;
        }
        if (opened != null) {
            opened.close();
        }
    }
}
