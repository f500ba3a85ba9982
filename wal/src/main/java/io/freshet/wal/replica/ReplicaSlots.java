// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.slot.SlotDeletions;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The operations of a {@link Replica} for one WAL. */
public record ReplicaSlots(Replicas replicas, int nodeId, Replica.Key wal) implements SlotStore {
    /** Enough for a node to catch up after a garbage collection. */
    private static final int MAX_BACKLOG_SLOTS = 1024;

    /** The JDK writes each heap buffer through a direct one of its size, and each thread keeps up to 1,024 of those. */
    private static final int MAX_HEAP_PART_BYTES = 8 << 10;

    @Override
    public CompletableFuture<PutOutcome> put(SlotKey key, List<ByteBuffer> body) {
        List<ByteBuffer> parts = split(body);
        return replicas.call(nodeId, replica -> replica.put(wal, key.slot(), parts))
                .thenApply(done -> PutOutcome.CREATED);
    }

    CompletableFuture<Void> copy(long slot, ByteBuffer bytes) {
        return replicas.call(nodeId, replica -> replica.copy(wal, slot, split(List.of(bytes))));
    }

    private static List<ByteBuffer> split(List<ByteBuffer> body) {
        List<ByteBuffer> parts = new ArrayList<>(body.size());
        for (ByteBuffer part : body) {
            int step = part.isDirect() ? part.remaining() : MAX_HEAP_PART_BYTES;
            for (int position = part.position(); position < part.limit(); position += step) {
                parts.add(part.slice(position, Math.min(step, part.limit() - position)));
            }
        }
        return parts;
    }

    @Override
    public CompletableFuture<Optional<ByteBuffer>> readBack(SlotKey key, long sizeBytes) {
        return read(key.slot()).thenApply(found -> Optional.of(found).filter(bytes -> bytes.remaining() == sizeBytes));
    }

    @Override
    public Optional<SlotDeletions> deletions() {
        return Optional.empty();
    }

    @Override
    public boolean isPaced() {
        return false;
    }

    @Override
    public int maxBacklogSlots() {
        return MAX_BACKLOG_SLOTS;
    }

    public CompletableFuture<Replica.Contents> list() {
        return replicas.call(nodeId, replica -> replica.list(wal, false));
    }

    CompletableFuture<Void> checkFence() {
        return replicas.call(nodeId, replica -> replica.checkFence(wal));
    }

    public CompletableFuture<Replica.Contents> fence() {
        return replicas.call(nodeId, replica -> replica.list(wal, true));
    }

    public CompletableFuture<ByteBuffer> read(long slot) {
        return replicas.call(nodeId, replica -> replica.read(wal, slot));
    }
}
