// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.StoreProbe;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.wal.slot.SlotFormat.EncodedSlot;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A blocking client of an object store, for tools. Thread-safe. */
public final class OpenStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenStore.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    static final int KEYS_PER_PAGE = 1000;

    private final Threads.SchedulerThread scheduler;
    private final ObjectStore store;
    private final Duration timeout;
    private final String location;

    private OpenStore(Threads.SchedulerThread scheduler, ObjectStore store, Duration timeout, String location) {
        this.location = location;
        this.timeout = timeout;
        this.scheduler = scheduler;
        this.store = store;
    }

    /** Opens the store at {@code uri}, which has the syntax of {@code storage.uri}. */
    public static OpenStore open(String uri) {
        return open(uri, TIMEOUT);
    }

    /** @param timeout how long each request may take */
    static OpenStore open(String uri, Duration timeout) {
        Threads.SchedulerThread scheduler = Threads.scheduler("freshet-storage-tool");
        try {
            SilenceWatch store = new SilenceWatch(
                    ObjectStores.open(uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure()),
                    LOG::warn);
            scheduler.scheduleRepeatedly(1_000, store::tick);
            return new OpenStore(
                    scheduler, store, timeout, ObjectStores.address(uri).location());
        } catch (RuntimeException e) {
            scheduler.close();
            throw e;
        }
    }

    /** Takes ownership of a store that is already open. */
    public static OpenStore of(ObjectStore store) {
        return new OpenStore(Threads.scheduler("freshet-storage-tool"), store, TIMEOUT, store.describe());
    }

    /** The location of the store, for messages. */
    public String describe() {
        return store.describe();
    }

    /** The location by which table files refer to the store. */
    public String location() {
        return location;
    }

    /** The underlying store, for writes. */
    public ObjectStore writable() {
        return store;
    }

    /** Runs the startup check, which writes to the store. */
    CompletableFuture<Void> check(Randomness randomness) {
        return StoreProbe.check(store, scheduler, randomness);
    }

    /** Up to {@link #KEYS_PER_PAGE} objects under {@code prefix}; fewer only if there are no more. */
    public List<ObjectStat> firstPage(String prefix) {
        List<ObjectStat> found = new ArrayList<>();
        ScanPosition position = ScanPosition.after("");
        while (position != null && found.size() < KEYS_PER_PAGE) {
            ScanPage page = await(store.scan(prefix, position));
            found.addAll(page.objects());
            position = page.next();
        }
        return found.subList(0, Math.min(found.size(), KEYS_PER_PAGE));
    }

    /** The size and modification time of an object; empty if it does not exist. */
    public Optional<ObjectStat> stat(String key) {
        return await(store.stat(key));
    }

    /** The same, for a caller that takes an absence for a loss. */
    public Optional<ObjectStat> statConfirmed(String key) {
        return await(store.statConfirmed(key));
    }

    /** The bytes of an object; empty if its absence is confirmed. */
    public Optional<ObjectBytes> bytes(String key) {
        return statConfirmed(key).map(found -> bytes(key, found.sizeBytes()));
    }

    /** The bytes of an object whose size is known. */
    public ObjectBytes bytes(String key, long sizeBytes) {
        return new ObjectBytes() {
            @Override
            public long sizeBytes() {
                return sizeBytes;
            }

            @Override
            public ByteBuffer read(long position, int length) {
                ByteBuffer target = ByteBuffer.allocate(length);
                await(store.read(key, position, target));
                return target.flip();
            }
        };
    }

    /** Ends an S3 WAL under {@code key}; false if an object came there meanwhile, which stays. */
    boolean createFence(String key, EncodedSlot fence) {
        return await(store.putIfAbsent(key, fence.body())) == PutOutcome.CREATED;
    }

    /** Hands every object under {@code prefix} to {@code visitor}, page by page in ascending key order. */
    public void forEachPage(String prefix, Consumer<List<ObjectStat>> visitor) {
        forEachPage(prefix, "", visitor);
    }

    /** The same for keys after {@code startAfter}. */
    public void forEachPage(String prefix, String startAfter, Consumer<List<ObjectStat>> visitor) {
        NavigableMap<String, ObjectStat> unsorted = new TreeMap<>();
        ScanPosition position = ScanPosition.after(startAfter);
        while (position != null) {
            ScanPage page = await(store.scan(prefix, position));
            if (!page.isSorted()) {
                page.objects().forEach(object -> unsorted.put(object.key(), object));
            } else if (!page.objects().isEmpty()) {
                visitor.accept(page.objects());
            }
            position = page.next();
        }
        List<ObjectStat> sorted = List.copyOf(unsorted.values());
        for (int start = 0; start < sorted.size(); start += KEYS_PER_PAGE) {
            visitor.accept(sorted.subList(start, Math.min(sorted.size(), start + KEYS_PER_PAGE)));
        }
    }

    public <T> T await(CompletableFuture<T> future) {
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw FreshetException.of(e);
        } catch (TimeoutException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    store.describe() + " did not respond within " + timeout.toSeconds()
                            + " s; check its endpoint and the network from this machine, and retry when the object store is available",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Interrupted while waiting for the object store", e);
        }
    }

    @Override
    public void close() {
        store.close();
        scheduler.close();
    }
}
