// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A store that receives no request before it has passed the startup checks, except reads of data objects. Does not own that store.
 * Thread-safe.
 *
 * @param verified returns the store, or throws the error with which the request fails
 * @param identified returns the store while it is known to be the cluster's, but has not passed the other checks
 */
record GatedStore(String describe, Supplier<ObjectStore> verified, Supplier<Optional<ObjectStore>> identified)
        implements ObjectStore {
    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
        return RetryLoop.start(() -> verified.get().put(key, body));
    }

    @Override
    public CompletableFuture<Void> putChunks(String key, ChunkSource source) {
        return RetryLoop.start(() -> verified.get().putChunks(key, source));
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        return RetryLoop.start(() -> verified.get().putIfAbsent(key, body));
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return reading(key, store -> store.read(key, position, target));
    }

    @Override
    public CompletableFuture<Long> readEnd(String key, ByteBuffer target) {
        return reading(key, store -> store.readEnd(key, target));
    }

    /** The store may still prove to be an older copy, so an early failure must not count as the loss of the object. */
    private <T> CompletableFuture<T> reading(String key, Function<ObjectStore, CompletableFuture<T>> read) {
        Optional<ObjectStore> early = identified.get().filter(store -> key.startsWith(ObjectKeys.DATA_PREFIX));
        if (early.isEmpty()) {
            return RetryLoop.start(() -> read.apply(verified.get()));
        }
        return RetryLoop.start(() -> read.apply(early.get())).exceptionally(error -> {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Failed to read '" + key + "' before the object store had passed the startup checks: "
                            + FreshetException.of(error).getMessage(),
                    error);
        });
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return RetryLoop.start(() -> verified.get().stat(key));
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return RetryLoop.start(() -> verified.get().list(prefix, startAfter, maxKeys));
    }

    @Override
    public CompletableFuture<ScanPage> scan(String prefix, ScanPosition from) {
        return RetryLoop.start(() -> verified.get().scan(prefix, from));
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return RetryLoop.start(() -> verified.get().delete(keys));
    }

    @Override
    public void close() {}
}
