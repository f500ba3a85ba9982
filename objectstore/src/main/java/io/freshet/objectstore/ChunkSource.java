// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The bytes of one object, made while it is written. Asked by one caller, one call at a time. */
public interface ChunkSource {
    int MIN_PART_BYTES = 8 << 20;

    /** The parts that a store holds when it requests a chunk: one in flight, one being filled, and one retained by the HTTP client. */
    int HELD_PARTS = 3;

    /** The size of the parts of a multipart upload. Larger parts need fewer requests and more memory. */
    default int partBytes() {
        return MIN_PART_BYTES;
    }

    /**
     * Returns the next chunk, which may have any size; a few MiB is best. An empty list, or one of empty buffers, marks the end, and no
     * further call follows. Buffers are read between position and limit, and must not change until the whole put has completed or failed.
     * At the time of the call, the store holds fewer than {@link #HELD_PARTS} parts. A failure fails the put.
     */
    CompletableFuture<List<ByteBuffer>> next();

    /** Collects all chunks, for stores that cannot stream an object. */
    static CompletableFuture<List<ByteBuffer>> collect(ChunkSource source) {
        return collect(source, new ArrayList<>());
    }

    private static CompletableFuture<List<ByteBuffer>> collect(ChunkSource source, List<ByteBuffer> sofar) {
        return source.next().thenCompose(chunk -> {
            sofar.addAll(chunk);
            return sizeBytes(chunk) == 0 ? CompletableFuture.completedFuture(sofar) : collect(source, sofar);
        });
    }

    /** Sum of the buffers' bytes. */
    static long sizeBytes(List<ByteBuffer> chunk) {
        long sum = 0;
        for (ByteBuffer buffer : chunk) {
            sum += buffer.remaining();
        }
        return sum;
    }
}
