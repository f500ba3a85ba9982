// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.format.IndexPages;
import io.freshet.storage.format.ObjectFooter;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectIndex;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parsed index pages on the heap, bounded by their approximate size. An object is opened by one ranged read of its end, and a second read
 * follows if that does not contain the stream's page. Concurrent callers share both. Safe for use by many threads; no call blocks.
 */
public final class IndexCache {
    private static final int MAX_LEARNED_BYTES = 1 << 20;

    /** Each opening holds a heap buffer. Beyond this total, nothing is opened ahead, and readers get small buffers. */
    private static final long MAX_OPENING_BYTES = 32 << 20;

    private static final int SMALL_HINT_BYTES = 16 << 10;

    /** Longer tails are read one at a time. Objects without state blocks can have tens of megabytes of producer state in theirs. */
    private static final int MAX_CONCURRENT_TAIL_BYTES = 4 << 20;

    private static final Duration MAX_INPUT_IDLE = Duration.ofMinutes(10);

    /** @param position that of a page, or 0 for the object's end */
    private record Key(long objectId, long position) {}

    /** @param index null for the end of an object with pages */
    private record Part(IndexPages pages, @Nullable ObjectIndex index) {
        int heapBytes() {
            return index == null
                    ? 200 + 64 * pages.pages().size()
                    : (int) Math.min(Integer.MAX_VALUE, index.heapBytes());
        }

        Key keyOf(long streamId) {
            return new Key(pages.footer().objectId(), pages.of(streamId).position());
        }
    }

    private final ObjectStore store;
    private final int tailHintBytes;
    private final Cache<Key, Part> parts;

    /** Not in Caffeine, which logs every failed load. Readers routinely find that a compacted object has been deleted. */
    private final Map<Key, CompletableFuture<Part>> loading = new ConcurrentHashMap<>();

    private final Counter opens;
    private final AtomicLong openingBytes = new AtomicLong();
    private final AtomicReference<CompletableFuture<Void>> lastHugeRead =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** Covers the latest tail without pages that needed a second request, because the objects of a cluster have similar numbers of segments. */
    private volatile int longTailBytes;

    /**
     * @param maxHeapBytes bound on the parsed indexes kept
     * @param tailHintBytes how much of an object's end is read at first
     */
    public IndexCache(ObjectStore store, long maxHeapBytes, int tailHintBytes, MeterRegistry registry) {
        this(store, Caffeine.newBuilder().maximumWeight(maxHeapBytes), tailHintBytes, registry);
    }

    /** For the inputs of compaction. They are soon deleted, so an index that has not been used for some minutes is dropped. */
    public static IndexCache ofInputs(
            ObjectStore store, long maxHeapBytes, int tailHintBytes, Clock clock, MeterRegistry registry) {
        return new IndexCache(
                store,
                Caffeine.newBuilder()
                        .maximumWeight(maxHeapBytes)
                        .expireAfterAccess(MAX_INPUT_IDLE)
                        .ticker(clock::nanoTime),
                tailHintBytes,
                registry);
    }

    private IndexCache(ObjectStore store, Caffeine<Object, Object> limits, int tailHintBytes, MeterRegistry registry) {
        this.store = store;
        this.tailHintBytes = Math.max(ObjectFormat.FOOTER_BYTES, tailHintBytes);
        opens = registry.counter("freshet.indexcache.opens");
        parts = limits.weigher((Key key, Part part) -> part.heapBytes())
                .executor(Runnable::run)
                .build();
    }

    /**
     * The part of the object's index that covers the stream. Fails with MISSING if there is no such object, CORRUPT after two tries, or
     * UNAVAILABLE.
     */
    public CompletableFuture<ObjectIndex> open(long objectId, long streamId) {
        return load(new Key(objectId, 0), () -> readEnd(objectId))
                .thenCompose(end -> end.index != null
                        ? CompletableFuture.completedFuture(end)
                        : load(end.keyOf(streamId), () -> readPage(end.pages, end.pages.of(streamId))))
                .thenApply(part -> Objects.requireNonNull(part.index));
    }

    private CompletableFuture<Part> load(Key key, Supplier<CompletableFuture<Part>> read) {
        Part known = parts.getIfPresent(key);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<Part> loaded = new CompletableFuture<>();
        CompletableFuture<Part> inFlight = loading.putIfAbsent(key, loaded);
        if (inFlight != null) {
            return inFlight;
        }
        opens.increment();
        read.get()
                .exceptionallyCompose(error -> FreshetException.of(error).kind() == ErrorKind.CORRUPT
                        ? read.get()
                        : CompletableFuture.failedFuture(error))
                .whenComplete((part, error) -> {
                    if (error == null) {
                        parts.put(key, part);
                        loading.remove(key);
                        loaded.complete(part);
                    } else {
                        loading.remove(key);
                        loaded.completeExceptionally(FreshetException.of(error));
                    }
                });
        return loaded;
    }

    /** Starts {@link #open} ahead of demand, unless too many objects are being opened. Returns its result if that is in memory. */
    public @Nullable ObjectIndex openAhead(long objectId, long streamId) {
        if (!isBusy()) {
            open(objectId, streamId);
        }
        return known(objectId, streamId);
    }

    private boolean isBusy() {
        return openingBytes.get() >= MAX_OPENING_BYTES;
    }

    /** The result of {@link #open} if it is in memory. */
    public @Nullable ObjectIndex known(long objectId, long streamId) {
        Part end = parts.getIfPresent(new Key(objectId, 0));
        Part part = end == null || end.index != null ? end : parts.getIfPresent(end.keyOf(streamId));
        return part == null ? null : part.index;
    }

    private CompletableFuture<Part> readEnd(long objectId) {
        int hintBytes = isBusy() ? Math.min(tailHintBytes, SMALL_HINT_BYTES) : Math.max(tailHintBytes, longTailBytes);
        openingBytes.addAndGet(hintBytes);
        String key = ObjectKeys.dataKey(objectId);
        ByteBuffer end = ByteBuffer.allocate(hintBytes);
        return store.readEnd(key, end)
                .exceptionally(error -> {
                    FreshetException failure = FreshetException.of(error);
                    throw failure.kind() != ErrorKind.MISSING
                            ? failure
                            : new FreshetException(
                                    ErrorKind.MISSING,
                                    "Object " + objectId + " (" + key + ") does not exist in " + store.describe()
                                            + "; reload the manifest that refers to it",
                                    failure);
                })
                .thenCompose(sizeBytes -> decode(ObjectFooter.decode(objectId, sizeBytes, end.flip()), end))
                .whenComplete((part, error) -> openingBytes.addAndGet(-hintBytes));
    }

    private CompletableFuture<Part> decode(ObjectFooter footer, ByteBuffer end) {
        if (footer.isPaged()) {
            longTailBytes = 0;
            long directoryBytes = footer.objectSizeBytes() - footer.indexPosition();
            return (directoryBytes <= end.remaining()
                            ? CompletableFuture.completedFuture(end)
                            : read(footer, footer.indexPosition(), directoryBytes))
                    .thenApply(bytes -> new Part(IndexPages.decode(footer, bytes), null));
        }
        IndexPages single = IndexPages.decode(footer, end);
        if (footer.tailBytes() <= end.remaining()) {
            return CompletableFuture.completedFuture(new Part(single, ObjectIndex.decode(footer, end)));
        }
        longTailBytes = (int) Math.min(MAX_LEARNED_BYTES, footer.tailBytes() * 5 / 4);
        if (footer.tailBytes() <= MAX_CONCURRENT_TAIL_BYTES) {
            return readPage(single, single.of(0));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        return lastHugeRead
                .getAndSet(done)
                .thenCompose(turn -> readPage(single, single.of(0)))
                .whenComplete((part, error) -> done.complete(null));
    }

    private CompletableFuture<Part> readPage(IndexPages pages, IndexPages.Page page) {
        return read(pages.footer(), page.position(), page.sizeBytes())
                .thenApply(bytes -> new Part(pages, ObjectIndex.decodePage(pages.footer(), page, bytes)));
    }

    private CompletableFuture<ByteBuffer> read(ObjectFooter footer, long position, long sizeBytes) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(sizeBytes));
        openingBytes.addAndGet(sizeBytes);
        return store.read(ObjectKeys.dataKey(footer.objectId()), position, bytes)
                .whenComplete((nothing, error) -> openingBytes.addAndGet(-sizeBytes))
                .thenApply(nothing -> bytes.flip());
    }
}
