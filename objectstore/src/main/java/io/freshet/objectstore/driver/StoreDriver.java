// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.driver;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.ObjectStore.DeleteOutcome;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.freshet.objectstore.StoreArguments;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The operations that each type of store implements. Each call is a single attempt. The caller
 * ({@link io.freshet.objectstore.retry.RetryingObjectStore}) validates arguments, retries, and resolves lost responses. Thread-safe.
 * Futures fail with a FreshetException: UNAVAILABLE means that the call may have taken effect, and any other kind that it has not.
 */
public interface StoreDriver extends AutoCloseable {
    /** Writes the object whole, signed with {@code nonce}; durable when complete. */
    CompletableFuture<Void> put(String key, Body body, String nonce);

    /** Whether {@link #putChunks} is a way of its own to write an object without having all of it in memory. */
    default boolean streamsChunks() {
        return false;
    }

    /**
     * Writes the object from chunks, tagged with {@code nonce}; durable on completion. Called only if {@link #streamsChunks}. The driver
     * retries internally where possible, because the source provides each chunk only once.
     */
    default CompletableFuture<Void> putChunks(String key, ChunkSource source, String nonce) {
        return CompletableFuture.failedFuture(new FreshetException(
                ErrorKind.INTERNAL,
                describe() + " does not support chunked uploads; collect the chunks and put the whole object"));
    }

    /** Whether {@link #put} of so many bytes retries its own requests, so that the caller must not repeat it. */
    default boolean retriesPut(long sizeBytes) {
        return false;
    }

    /** Writes the object, signed with {@code nonce}, only if the key does not exist; durable when complete. */
    CompletableFuture<PutOutcome> create(String key, Body body, String nonce);

    /** Who signed the object under {@code key}. */
    CompletableFuture<Author> authorOf(String key, String nonce);

    /**
     * Fills the remaining space of {@code target} with the bytes starting at {@code position}, and does not access it after the future
     * completes. Fails with CORRUPT if the object is too short, and with UNAVAILABLE if the response is interrupted.
     */
    CompletableFuture<Void> read(String key, long position, ByteBuffer target);

    /** Whether the driver implements {@link #readEnd}. */
    default boolean readsEnds() {
        return false;
    }

    /**
     * As {@link io.freshet.objectstore.ObjectStore#readEnd}, in one request. Fails with INVALID or CORRUPT if the store does not
     * return the suffix range.
     */
    default CompletableFuture<Long> readEnd(String key, ByteBuffer target) {
        return CompletableFuture.failedFuture(
                new FreshetException(ErrorKind.INVALID, describe() + " does not support suffix ranges"));
    }

    /** As {@link io.freshet.objectstore.ObjectStore#stat}. */
    CompletableFuture<Optional<ObjectStat>> stat(String key);

    /** As {@link io.freshet.objectstore.ObjectStore#list}. */
    CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys);

    /** As {@link io.freshet.objectstore.ObjectStore#scan}. */
    default CompletableFuture<ScanPage> scan(String prefix, ScanPosition from) {
        return list(prefix, from.startAfter(), StoreArguments.MAX_PAGE_KEYS).thenApply(ScanPage::of);
    }

    /** Deletes at most 1000 distinct keys; completes with those that are left, and why. */
    CompletableFuture<DeleteOutcome> delete(Collection<String> keys);

    /** Address of the store without secrets. */
    String describe();

    @Override
    void close();

    /** Who wrote an object, judged by the nonce that it bears. */
    enum Author {
        /** The object bears the nonce asked for. */
        SAME_NONCE,
        /** The object bears another nonce. */
        OTHER_NONCE,
        /** The object bears none: foreign, or the store does not keep metadata. */
        UNSIGNED,
        /** There is no object. */
        NO_OBJECT
    }

    /** The objects {@code limit} asks for at most, and whether more were found. */
    static ListPage page(List<ObjectStat> found, int limit) {
        return found.size() > limit ? new ListPage(found.subList(0, limit), true) : new ListPage(found, false);
    }
}
