// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One node's copies of staged objects. Thread-safe; never blocks. Futures fail like those of its {@link Replica}. */
public interface StagingDisk {
    int MAX_CHUNK_BYTES = 1 << 20;

    CompletableFuture<Status> status(boolean listsObjects);

    /**
     * Appends a chunk, which must not change until the future completes. Position 0 begins the copy again. The copy is durable and readable
     * after its last chunk. Fails with THROTTLED if the disk has reached its reserve.
     */
    CompletableFuture<Void> write(long objectId, long sizeBytes, long position, List<ByteBuffer> chunk);

    /** Fails with MISSING unless the node has a copy of sufficient size. The caller verifies the bytes. */
    CompletableFuture<ByteBuffer> read(long objectId, long position, int length);

    /**
     * @param rack empty if the node has none
     * @param roomBytes the free space above the reserve
     * @param isLeaving whether the node is shutting down, and accepts no further copy
     * @param objectIds empty unless they were requested
     */
    record Status(String rack, long roomBytes, boolean isLeaving, Set<Long> objectIds) {}
}
