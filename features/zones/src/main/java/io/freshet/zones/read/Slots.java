// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.format.SlotObjects;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Loads each slot once for all partitions and consumers, verifies it, and keeps it in the cache. Guarded by the reader's lock. */
final class Slots {
    private static final int MAX_LOADS = 16;
    private static final int MAX_QUEUED_LOADS = 1024;
    private static final int BLOCK_OVERHEAD_BYTES = 192;
    /** The block size applies only to writing. */
    private static final SlotObjects FORMAT = new SlotObjects(1 << 20);

    private final ZoneReader.Parts parts;
    private final Steps steps;
    private final TailCache cache;
    private final SlotStores stores;
    private final Map<SlotKey, Loaded> loaded = new HashMap<>();
    private final Map<SlotKey, Load> loads = new HashMap<>();
    private final Queue<Load> queued = new ArrayDeque<>();
    private long loadingBytes;

    /** Consecutive batches of one stream. Each block has its own array, so that a response does not keep a whole slot in memory. */
    record Block(int leaderEpoch, long baseOffset, long endOffset, ByteBuffer batches) {}

    private record Load(SlotKey key, int sizeBytes, CompletableFuture<Void> done) {}

    private final class Loaded implements TailCache.Item {
        private final SlotKey key;
        private final Map<Long, List<Block>> blocksByStream = new HashMap<>();
        private long heapBytes;

        Loaded(SlotKey key, ByteBuffer bytes) {
            this.key = key;
            SlotContent content = FORMAT.read(
                    key, bytes, key.slot(), (lsn, streamId, leaderEpoch, baseOffset, endOffset, batches) -> {
                        ByteBuffer copy = ByteBuffer.allocate(batches.remaining())
                                .put(batches)
                                .flip();
                        blocksByStream
                                .computeIfAbsent(streamId, id -> new ArrayList<>(1))
                                .add(new Block(leaderEpoch, baseOffset, endOffset, copy));
                        heapBytes += copy.capacity() + BLOCK_OVERHEAD_BYTES;
                    });
            if (content.isFence()) {
                throw new FreshetException(ErrorKind.MISSING, key + " holds a fence instead of records");
            }
        }

        @Override
        public long heapBytes() {
            return heapBytes;
        }

        @Override
        public void evict() {
            loaded.remove(key);
        }
    }

    Slots(ZoneReader.Parts parts, Steps steps, TailCache cache, SlotStores stores) {
        this.parts = parts;
        this.steps = steps;
        this.cache = cache;
        this.stores = stores;
    }

    /** The stream's blocks in offset order, or null if the slot is not in memory. */
    @Nullable
    List<Block> blocks(SlotKey key, long streamId) {
        Loaded slot = loaded.get(key);
        if (slot == null) {
            return null;
        }
        cache.use(slot);
        return slot.blocksByStream.getOrDefault(streamId, List.of());
    }

    /** Starts the load only if it does not have to wait. A failure is left for {@link #load} to find. */
    void prefetch(SlotKey key, int sizeBytes) {
        if (queued.isEmpty() && hasRoom(sizeBytes)) {
            load(key, sizeBytes);
        }
    }

    /** Fails with MISSING if the owner has deleted the slot. */
    CompletableFuture<Void> load(SlotKey key, int sizeBytes) {
        if (loaded.containsKey(key)) {
            return CompletableFuture.completedFuture(null);
        }
        Load load = loads.get(key);
        if (load == null) {
            if (queued.size() >= MAX_QUEUED_LOADS) {
                return CompletableFuture.failedFuture(
                        new FreshetException(ErrorKind.THROTTLED, "Too many slots are waiting to be read; retry"));
            }
            load = new Load(key, sizeBytes, new CompletableFuture<>());
            loads.put(key, load);
            queued.add(load);
            startQueued();
        }
        return load.done;
    }

    private boolean hasRoom(int sizeBytes) {
        int running = loads.size() - queued.size();
        return running == 0 || (running < MAX_LOADS && loadingBytes + sizeBytes <= parts.cacheBytes() / 4);
    }

    private void startQueued() {
        while (!queued.isEmpty() && hasRoom(queued.element().sizeBytes)) {
            Load load = queued.remove();
            loadingBytes += load.sizeBytes;
            steps.whenDone(
                    stores.read(load.key, load.sizeBytes, bytes -> new Loaded(load.key, bytes)),
                    (slot, error) -> finish(load, slot, error));
        }
    }

    private void finish(Load load, Loaded slot, @Nullable Throwable error) {
        loads.remove(load.key);
        loadingBytes -= load.sizeBytes;
        if (error == null) {
            loaded.put(load.key, slot);
            cache.use(slot);
            cache.shrink();
            load.done.complete(null);
        } else {
            load.done.completeExceptionally(error);
        }
        startQueued();
    }
}
