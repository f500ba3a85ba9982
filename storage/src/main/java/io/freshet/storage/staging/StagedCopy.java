// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.StagedObject;
import io.freshet.objectstore.ChunkSource;
import io.freshet.wal.replica.StagingDisk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads one node's copy of a staged object. The last chunk fails with CORRUPT unless the checksum of the whole copy is right. */
final class StagedCopy implements ChunkSource {
    private static final long TIMEOUT_MS = 30_000;

    private final StagingParts parts;
    private final StagedObject entry;
    private final int node;
    private final CRC32C checksum = new CRC32C();
    private long position;
    private volatile @Nullable FreshetException failure;

    private StagedCopy(StagingParts parts, StagedObject entry, int node) {
        this.parts = parts;
        this.entry = entry;
        this.node = node;
    }

    /**
     * Passes the copies to {@code target} until one is readable and intact. Completes with false if it is certain that none is, and fails if
     * the target does, or if a node is unavailable and may have the only one.
     */
    static CompletableFuture<Boolean> transfer(
            StagingParts parts,
            StagedObject entry,
            List<Integer> nodes,
            Function<StagedCopy, CompletableFuture<Void>> target) {
        if (nodes.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        StagedCopy copy = new StagedCopy(parts, entry, nodes.get(0));
        return RetryLoop.start(() -> target.apply(copy)).thenApply(done -> true).exceptionallyCompose(error -> {
            FreshetException unreadable = copy.failure;
            if (unreadable == null) {
                return CompletableFuture.failedFuture(error);
            }
            return transfer(parts, entry, nodes.subList(1, nodes.size()), target)
                    .thenApply(isDone -> {
                        if (!isDone && !unreadable.kind().isDamage()) {
                            throw unreadable;
                        }
                        return isDone;
                    });
        });
    }

    boolean hasFailed() {
        return failure != null;
    }

    @Override
    public CompletableFuture<List<ByteBuffer>> next() {
        int length = (int) Math.min(entry.sizeBytes() - position, StagingDisk.MAX_CHUNK_BYTES);
        if (length == 0) {
            return CompletableFuture.completedFuture(List.of());
        }
        return parts.call(node, TIMEOUT_MS, disk -> disk.read(entry.objectId(), position, length))
                .thenApply(this::verified)
                .whenComplete((chunk, error) -> failure = error == null ? null : FreshetException.of(error));
    }

    private List<ByteBuffer> verified(ByteBuffer bytes) {
        position += bytes.remaining();
        checksum.update(bytes.duplicate());
        if (position == entry.sizeBytes() && (int) checksum.getValue() != entry.checksum()) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "The copy of object " + entry.objectId() + " on node " + node + " is damaged");
        }
        return List.of(bytes);
    }
}
