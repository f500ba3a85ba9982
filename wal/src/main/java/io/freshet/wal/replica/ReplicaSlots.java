// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The operations of a {@link Replica} for one WAL. */
public record ReplicaSlots(Replicas replicas, int nodeId, Replica.Key wal) {
    public CompletableFuture<Void> put(long slot, List<ByteBuffer> body) {
        return replicas.call(nodeId, replica -> replica.put(wal, slot, body));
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
