// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.objectstore.ForwardingStore;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Warns while requests are pending and none of them completes. Thread-safe. */
final class SilenceWatch extends ForwardingStore {
    private static final int FIRST_WARNING_SECONDS = 5;
    private static final int WARNING_INTERVAL_SECONDS = 30;

    private final ObjectStore store;
    private final Consumer<String> warnings;
    private final Map<CompletableFuture<?>, String> pending = new LinkedHashMap<>();
    private int silentSeconds;

    SilenceWatch(ObjectStore store, Consumer<String> warnings) {
        super(store);
        this.store = store;
        this.warnings = warnings;
    }

    /** Must be called every second. */
    synchronized void tick() {
        if (!pending.isEmpty() && ++silentSeconds % WARNING_INTERVAL_SECONDS == FIRST_WARNING_SECONDS) {
            warnings.accept("Waiting for the object store " + describe() + " to "
                    + pending.values().iterator().next() + "; no request has completed for " + silentSeconds + " s");
        }
    }

    private <T> CompletableFuture<T> watch(String what, CompletableFuture<T> response) {
        synchronized (this) {
            pending.put(response, what);
        }
        response.whenComplete((value, error) -> onCompleted(response));
        return response;
    }

    private synchronized void onCompleted(CompletableFuture<?> response) {
        pending.remove(response);
        silentSeconds = 0;
    }

    // putChunks is not watched, because a healthy upload of a large object takes long.

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
        return watch("write " + key, store.put(key, body));
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        return watch("create " + key, store.putIfAbsent(key, body));
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return watch("read " + key, store.read(key, position, target));
    }

    @Override
    public CompletableFuture<Long> readEnd(String key, ByteBuffer target) {
        return watch("read " + key, store.readEnd(key, target));
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return watch("look up " + key, store.stat(key));
    }

    @Override
    public CompletableFuture<ScanPage> scan(String prefix, ScanPosition from) {
        return watch("list " + prefix + "*", store.scan(prefix, from));
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return watch("list " + prefix + "*", store.list(prefix, startAfter, maxKeys));
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return watch("delete objects", store.delete(keys));
    }
}
