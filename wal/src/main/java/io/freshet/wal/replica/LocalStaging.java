// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ChunkSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The staged objects on this node's disk, with one file for each. It has its own thread, and syncs each chunk, so that a sync of the WAL
 * replica never waits for a whole object.
 */
public final class LocalStaging implements StagingDisk {
    private static final String PARTIAL = ".part";

    private final Parts parts;
    /** The objects that were listed for a deletion, and not written since. */
    private final Set<Long> unchanged = new HashSet<>();

    private volatile boolean mayHoldObjects = true;

    /**
     * @param roomBytes the free space above the reserve; may block
     * @param executor one thread with a bounded queue
     */
    public record Parts(
            ReplicaDisk disk, String rack, LongSupplier roomBytes, BooleanSupplier isLeaving, Executor executor) {}

    private interface Operation<T> {
        T run() throws IOException;
    }

    public LocalStaging(Parts parts) {
        this.parts = parts;
    }

    /** The object's key, so that an operator can copy the file to the bucket. */
    private static String name(long objectId) {
        return ObjectKeys.dataKey(objectId).replace('/', '_');
    }

    private Set<Long> ids(boolean includesPartial) throws IOException {
        List<String> names = parts.disk.exists("") ? parts.disk.list() : List.of();
        return names.stream()
                .map(name -> includesPartial ? name.replace(PARTIAL, "") : name)
                .map(name -> ObjectKeys.objectId(name.replace('_', '/')))
                .filter(id -> id >= 0)
                .collect(Collectors.toSet());
    }

    @Override
    public CompletableFuture<Status> status(boolean listsObjects) {
        return submit(() -> new Status(
                parts.rack,
                parts.roomBytes.getAsLong(),
                parts.isLeaving.getAsBoolean(),
                listsObjects ? ids(false) : Set.of()));
    }

    @Override
    public CompletableFuture<Void> write(long objectId, long sizeBytes, long position, List<ByteBuffer> chunk) {
        List<ByteBuffer> own = chunk.stream().map(ByteBuffer::duplicate).toList();
        long endPosition = position + ChunkSource.sizeBytes(own);
        return submit(() -> {
                    mayHoldObjects = true;
                    unchanged.remove(objectId);
                    String partial = name(objectId) + PARTIAL;
                    if (position == 0) {
                        parts.disk.delete(partial);
                    }
                    requireRoom(sizeBytes - position);
                    try (ReplicaDisk.File file = parts.disk.open(partial)) {
                        // Two brokers can write the same bytes at once, so a chunk must not leave a hole.
                        if (file.sizeBytes() != position) {
                            throw new FreshetException(
                                    ErrorKind.UNAVAILABLE,
                                    "The copy of object " + objectId + " was begun again; retry");
                        }
                        file.write(position, own);
                        file.sync();
                    }
                    if (endPosition == sizeBytes) {
                        parts.disk.rename(partial, name(objectId));
                    }
                    return true;
                })
                .thenApply(done -> null);
    }

    private void requireRoom(long bytes) {
        if (parts.isLeaving.getAsBoolean()) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The node is shutting down");
        }
        if (parts.roomBytes.getAsLong() < bytes) {
            throw new FreshetException(ErrorKind.THROTTLED, "The disk of " + parts.disk + " has reached its reserve");
        }
    }

    @Override
    public CompletableFuture<ByteBuffer> read(long objectId, long position, int length) {
        return submit(() -> {
            if (parts.disk.exists(name(objectId))) {
                try (ReplicaDisk.File file = parts.disk.open(name(objectId))) {
                    ByteBuffer bytes = file.read(position, Math.min(length, MAX_CHUNK_BYTES));
                    if (bytes.remaining() == length) {
                        return bytes;
                    }
                }
            }
            throw new FreshetException(
                    ErrorKind.MISSING, parts.disk + " has no complete copy of " + ObjectKeys.dataKey(objectId));
        });
    }

    /** False if the last {@link #deleteUnlisted} found no copy, and none has been written since. */
    public boolean mayHoldObjects() {
        return mayHoldObjects;
    }

    /**
     * Deletes the copies that the quorum does not list. It lists an object before the first write, so one that is unknown after catching up
     * is in the object store or was never committed. Calls must not overlap.
     *
     * @param caughtUp completes when {@code isListed} shows everything that was committed before the call
     */
    public CompletableFuture<?> deleteUnlisted(LongPredicate isListed, Supplier<CompletableFuture<Void>> caughtUp) {
        return submit(() -> {
                    unchanged.clear();
                    Set<Long> held = ids(true);
                    mayHoldObjects = !held.isEmpty();
                    held.stream().filter(id -> !isListed.test(id)).forEach(unchanged::add);
                    return unchanged.isEmpty();
                })
                .thenCompose(isClean -> isClean
                        ? CompletableFuture.completedFuture(true)
                        : caughtUp.get().thenCompose(done -> submit(() -> deleteUnchanged(isListed))));
    }

    private boolean deleteUnchanged(LongPredicate isListed) throws IOException {
        for (long id : unchanged) {
            if (!isListed.test(id)) {
                parts.disk.delete(name(id));
                parts.disk.delete(name(id) + PARTIAL);
            }
        }
        return true;
    }

    private <T> CompletableFuture<T> submit(Operation<T> operation) {
        try {
            return CompletableFuture.supplyAsync(() -> run(operation), parts.executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The disk of " + parts.disk + " is too slow, or the node is shutting down",
                    e));
        }
    }

    private <T> T run(Operation<T> operation) {
        try {
            return operation.run();
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Failed to access " + parts.disk + " (" + e + "). Free space on its disk or repair it",
                    e);
        }
    }
}
