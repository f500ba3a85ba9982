// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.retry;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.StoreArguments;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.driver.StoreDriver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The object store port over any {@link StoreDriver}: checks arguments, signs writes with nonces, repeats what may
 * succeed later and settles put-if-absent. Holds no state of its own; safe for use by many threads.
 */
public final class RetryingObjectStore implements ObjectStore {
    private final StoreDriver driver;
    private final Retries retries;
    private final Randomness randomness;

    /** Takes over {@code ownedDriver}: closing this closes it. {@code randomness} draws the nonces. */
    public RetryingObjectStore(StoreDriver ownedDriver, Retries retries, Randomness randomness) {
        this.driver = ownedDriver;
        this.retries = retries;
        this.randomness = randomness;
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
        return checked(() -> {
            StoreArguments.requireKey(key);
            Body whole = Body.of(body);
            String nonce = nextNonce();
            if (driver.retriesPut(whole.sizeBytes())) {
                return RetryLoop.start(() -> driver.put(key, whole, nonce));
            }
            return retries.run("put", () -> driver.put(key, whole, nonce));
        });
    }

    @Override
    public CompletableFuture<Void> putChunks(String key, ChunkSource source) {
        return checked(() -> {
            StoreArguments.requireKey(key);
            return driver.streamsChunks()
                    ? driver.putChunks(key, source, nextNonce())
                    : ChunkSource.collect(source).thenCompose(body -> put(key, body));
        });
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        return checked(() -> {
            StoreArguments.requireKey(key);
            return new ConditionalPut(driver, retries, key, Body.of(body), nextNonce()).run();
        });
    }

    private String nextNonce() {
        return randomness.nextUuid().toString();
    }

    /** An empty target completes at once, without asking the store. */
    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return checked(() -> {
            StoreArguments.requireKey(key);
            StoreArguments.requirePosition(key, position);
            if (!target.hasRemaining()) {
                return CompletableFuture.completedFuture(null);
            }
            return retries.run("read", () -> driver.read(key, position, target.duplicate()))
                    .thenRun(() -> target.position(target.limit()));
        });
    }

    @Override
    public CompletableFuture<Long> readEnd(String key, ByteBuffer target) {
        if (!driver.readsEnds() || !target.hasRemaining()) {
            return ObjectStore.super.readEnd(key, target);
        }
        return checked(() -> {
            StoreArguments.requireKey(key);
            return retries.run("read", () -> driver.readEnd(key, target.duplicate()))
                    .thenApply(sizeBytes -> {
                        target.position(target.position() + (int) Math.min(sizeBytes, target.remaining()));
                        return sizeBytes;
                    })
                    .exceptionallyCompose(error -> {
                        ErrorKind kind = FreshetException.of(error).kind();
                        // S3 has no suffix range of an empty object, and other stores may have none at all.
                        return kind == ErrorKind.INVALID || kind == ErrorKind.CORRUPT
                                ? ObjectStore.super.readEnd(key, target)
                                : CompletableFuture.failedFuture(error);
                    });
        });
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return checked(() -> {
            StoreArguments.requireKey(key);
            return retries.run("stat", () -> driver.stat(key));
        });
    }

    @Override
    public CompletableFuture<ScanPage> scan(String prefix, ScanPosition from) {
        return checked(() -> {
            StoreArguments.requireListing(prefix, from.startAfter(), StoreArguments.MAX_PAGE_KEYS);
            return retries.run("list", () -> driver.scan(prefix, from));
        });
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return checked(() -> {
            StoreArguments.requireListing(prefix, startAfter, maxKeys);
            return retries.run("list", () -> driver.list(prefix, startAfter, maxKeys));
        });
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return checked(() -> {
            List<String> distinct = new ArrayList<>(new LinkedHashSet<>(keys));
            distinct.forEach(StoreArguments::requireKey);
            CompletableFuture<Map<String, String>> failed = CompletableFuture.completedFuture(new HashMap<>());
            for (int from = 0; from < distinct.size(); from += StoreArguments.MAX_PAGE_KEYS) {
                List<String> batch =
                        distinct.subList(from, Math.min(from + StoreArguments.MAX_PAGE_KEYS, distinct.size()));
                failed = failed.thenCompose(sofar -> deleteBatch(batch, sofar));
            }
            return failed.thenApply(DeleteOutcome::new);
        });
    }

    private CompletableFuture<Map<String, String>> deleteBatch(List<String> batch, Map<String, String> failed) {
        return retries.run("delete", () -> driver.delete(batch)).handle((outcome, error) -> {
            if (error == null) {
                failed.putAll(outcome.failed());
            } else {
                String reason = String.valueOf(FreshetException.of(error).getMessage());
                batch.forEach(key -> failed.put(key, reason));
            }
            return failed;
        });
    }

    @Override
    public String describe() {
        return driver.describe();
    }

    @Override
    public void close() {
        try {
            driver.close();
        } finally {
            retries.close();
        }
    }

    private static <T> CompletableFuture<T> checked(Supplier<CompletableFuture<T>> call) {
        return RetryLoop.start(call);
    }
}
