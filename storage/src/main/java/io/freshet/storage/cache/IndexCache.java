// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.format.ObjectFooter;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.ObjectIndex;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Parsed indexes of objects on the heap, bounded by their approximate size. An object is opened by one ranged read of its end, which
 * concurrent callers share; a second read follows only if the index is longer than expected. Safe for use by many threads; no call blocks.
 */
public final class IndexCache {
    private static final int MAX_LEARNED_BYTES = 1 << 20;

    /** Each opening holds a heap buffer. Beyond this total, nothing is opened ahead, and readers get small buffers. */
    private static final long MAX_OPENING_BYTES = 32 << 20;

    private static final int SMALL_HINT_BYTES = 16 << 10;

    /** Longer tails are read one at a time. Objects without state blocks can have tens of megabytes of producer state in theirs. */
    private static final int MAX_CONCURRENT_TAIL_BYTES = 4 << 20;

    private static final Duration MAX_INPUT_IDLE = Duration.ofMinutes(10);

    private final ObjectStore store;
    private final int tailHintBytes;
    private final Cache<Long, ObjectIndex> indexes;

    /** Not in Caffeine, which logs every failed load. Readers routinely find that a compacted object has been deleted. */
    private final Map<Long, CompletableFuture<ObjectIndex>> opening = new ConcurrentHashMap<>();

    private final Counter opens;
    private final AtomicLong openingBytes = new AtomicLong();
    private final AtomicReference<CompletableFuture<Void>> lastHugeRead =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** Covers the latest tail that needed a second request, because the objects of a cluster have similar numbers of segments. */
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
        indexes = limits.weigher((Long id, ObjectIndex index) -> (int) Math.min(Integer.MAX_VALUE, index.heapBytes()))
                .executor(Runnable::run)
                .build();
    }

    /** The object's index. Fails with MISSING if there is no such object, CORRUPT after two tries, or UNAVAILABLE. */
    public CompletableFuture<ObjectIndex> open(long objectId) {
        ObjectIndex known = known(objectId);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<ObjectIndex> opened = new CompletableFuture<>();
        CompletableFuture<ObjectIndex> inFlight = opening.putIfAbsent(objectId, opened);
        if (inFlight != null) {
            return inFlight;
        }
        opens.increment();
        int hintBytes = isBusy() ? Math.min(tailHintBytes, SMALL_HINT_BYTES) : Math.max(tailHintBytes, longTailBytes);
        openingBytes.addAndGet(hintBytes);
        tryTwice(objectId, hintBytes).whenComplete((index, error) -> {
            openingBytes.addAndGet(-hintBytes);
            if (error == null) {
                indexes.put(objectId, index);
                opening.remove(objectId);
                opened.complete(index);
            } else {
                opening.remove(objectId);
                opened.completeExceptionally(FreshetException.of(error));
            }
        });
        return opened;
    }

    /** Starts opening an object ahead of demand, unless too many are being opened. Returns its index if that is in memory. */
    public @Nullable ObjectIndex openAhead(long objectId) {
        if (!isBusy()) {
            open(objectId);
        }
        return known(objectId);
    }

    private boolean isBusy() {
        return openingBytes.get() >= MAX_OPENING_BYTES;
    }

    /** The object's index if it is in memory. */
    public @Nullable ObjectIndex known(long objectId) {
        return indexes.getIfPresent(objectId);
    }

    private CompletableFuture<ObjectIndex> tryTwice(long objectId, int hintBytes) {
        return read(objectId, hintBytes).exceptionallyCompose(error -> {
            FreshetException failure = FreshetException.of(error);
            return failure.kind() == ErrorKind.CORRUPT
                    ? read(objectId, hintBytes)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<ObjectIndex> read(long objectId, int hintBytes) {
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
                .thenCompose(sizeBytes -> decode(objectId, sizeBytes, end.flip()));
    }

    private CompletableFuture<ObjectIndex> decode(long objectId, long sizeBytes, ByteBuffer end) {
        ObjectFooter footer = ObjectFooter.decode(objectId, sizeBytes, end);
        if (footer.tailBytes() <= end.remaining()) {
            return CompletableFuture.completedFuture(ObjectIndex.decode(footer, end));
        }
        longTailBytes = (int) Math.min(MAX_LEARNED_BYTES, footer.tailBytes() * 5 / 4);
        if (footer.tailBytes() <= MAX_CONCURRENT_TAIL_BYTES) {
            return readTail(footer);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        return lastHugeRead
                .getAndSet(done)
                .thenCompose(turn -> readTail(footer))
                .whenComplete((index, error) -> done.complete(null));
    }

    private CompletableFuture<ObjectIndex> readTail(ObjectFooter footer) {
        ByteBuffer whole = ByteBuffer.allocate(Math.toIntExact(footer.tailBytes()));
        CompletableFuture<Void> read =
                store.read(ObjectKeys.dataKey(footer.objectId()), footer.trailersPosition(), whole);
        openingBytes.addAndGet(whole.capacity());
        return read.whenComplete((nothing, error) -> openingBytes.addAndGet(-whole.capacity()))
                .thenApply(nothing -> ObjectIndex.decode(footer.objectId(), footer.objectSizeBytes(), whole.flip()));
    }
}
