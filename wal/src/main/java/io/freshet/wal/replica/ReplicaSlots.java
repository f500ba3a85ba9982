// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The operations of a {@link Replica} for one WAL. */
public record ReplicaSlots(Replicas replicas, int nodeId, Replica.Key wal) {
    /** The JDK writes each heap buffer through a direct one of its size, and each thread keeps up to 1,024 of those. */
    private static final int MAX_HEAP_PART_BYTES = 8 << 10;

    public CompletableFuture<Void> put(long slot, List<ByteBuffer> body) {
        List<ByteBuffer> parts = new ArrayList<>(body.size());
        for (ByteBuffer part : body) {
            int step = part.isDirect() ? part.remaining() : MAX_HEAP_PART_BYTES;
            for (int position = part.position(); position < part.limit(); position += step) {
                parts.add(part.slice(position, Math.min(step, part.limit() - position)));
            }
        }
        return replicas.call(nodeId, replica -> replica.put(wal, slot, parts));
    }

    public CompletableFuture<Replica.Contents> list() {
        return replicas.call(nodeId, replica -> replica.list(wal, false));
    }

    public CompletableFuture<Replica.Contents> fence() {
        return replicas.call(nodeId, replica -> replica.list(wal, true));
    }

    public CompletableFuture<ByteBuffer> read(long slot) {
        return replicas.call(nodeId, replica -> replica.read(wal, slot));
    }
}
