// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.reclaim;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.ForwardingStore;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An object store that records which data objects this broker writes, so that its {@link OrphanSweeper} finds their orphans without a
 * listing, even after a crash. An empty marker object covers the writes to {@link #IDS_PER_MARKER} consecutive object IDs that begin
 * within a quarter of the orphan grace period. A write does not wait for its marker: a missing marker only delays the deletion of an
 * orphan. Thread-safe.
 */
public final class MarkingStore extends ForwardingStore {
    static final int IDS_PER_MARKER = 64;

    private static final Logger LOG = LoggerFactory.getLogger(MarkingStore.class);

    private final int brokerId;
    private final long validNanos;
    private final Clock clock;

    /** The time of each valid marker, by its first object ID. */
    private final NavigableMap<Long, Long> markedNanos = new TreeMap<>();

    public MarkingStore(ObjectStore store, int brokerId, long orphanGraceMs, Clock clock) {
        super(store);
        this.brokerId = brokerId;
        this.validNanos = orphanGraceMs / 4 * 1_000_000;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
        mark(key);
        return super.put(key, body);
    }

    @Override
    public CompletableFuture<Void> putChunks(String key, ChunkSource source) {
        mark(key);
        return super.putChunks(key, source);
    }

    private void mark(String key) {
        long objectId = ObjectKeys.objectId(key);
        if (objectId < 0 || !addIfUncovered(objectId)) {
            return;
        }
        String marker = ObjectKeys.idMarkerKey(brokerId, objectId);
        super.put(marker, List.of()).exceptionally(error -> {
            LOG.debug("Failed to write {}; the next object will have a new marker", marker, error);
            remove(objectId);
            return null;
        });
    }

    private synchronized boolean addIfUncovered(long objectId) {
        long nowNanos = clock.nanoTime();
        markedNanos.values().removeIf(sinceNanos -> nowNanos - sinceNanos >= validNanos);
        Long firstId = markedNanos.floorKey(objectId);
        if (firstId != null && objectId - firstId < IDS_PER_MARKER) {
            return false;
        }
        markedNanos.put(objectId, nowNanos);
        return true;
    }

    private synchronized void remove(long firstId) {
        markedNanos.remove(firstId);
    }
}
