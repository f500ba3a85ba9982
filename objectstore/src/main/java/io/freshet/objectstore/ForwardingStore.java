// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Forwards every call to another store. A subclass overrides the calls that it changes. */
public abstract class ForwardingStore implements ObjectStore {
    private final ObjectStore store;

    protected ForwardingStore(ObjectStore store) {
        this.store = store;
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
        return store.put(key, body);
    }

    @Override
    public CompletableFuture<Void> putChunks(String key, ChunkSource source) {
        return store.putChunks(key, source);
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        return store.putIfAbsent(key, body);
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return store.read(key, position, target);
    }

    @Override
    public CompletableFuture<Long> readEnd(String key, ByteBuffer target) {
        return store.readEnd(key, target);
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return store.stat(key);
    }

    @Override
    public CompletableFuture<ScanPage> scan(String prefix, ScanPosition from) {
        return store.scan(prefix, from);
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return store.list(prefix, startAfter, maxKeys);
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return store.delete(keys);
    }

    @Override
    public String describe() {
        return store.describe();
    }

    @Override
    public void close() {
        store.close();
    }
}
