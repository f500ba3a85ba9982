// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ChunkSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The staged objects on this node's disk, with one file for each. It has its own thread, and syncs each chunk, so that a sync of the WAL
 * replica never waits for a whole object.
 */
public final class LocalStaging implements StagingDisk {
    /** Ends the name of a copy that only the operator deletes. */
    public static final String KEPT = ".kept";

    private static final Logger LOG = LoggerFactory.getLogger(LocalStaging.class);
    private static final String PARTIAL = ".part";
    /** Each rename syncs the directory, and writes wait meanwhile. */
    private static final int MAX_KEPT_AT_ONCE = 256;

    private final Parts parts;
    /** The objects that were listed for a deletion, and not written since. */
    private final Set<Long> unchanged = new HashSet<>();

    private volatile boolean mayHoldObjects = true;
    private volatile long keptObjects;

    /**
     * @param roomBytes the free space above the reserve; may block
     * @param executor one thread with a bounded queue
     */
    public record Parts(
            ReplicaDisk disk,
            String rack,
            LongSupplier roomBytes,
            BooleanSupplier isLeaving,
            Supplier<StagingHistory> history,
            Executor executor) {}

    /**
     * @param caughtUp completes when {@code isListed} shows everything that was committed before the call
     * @param unknownObjects completes with those that are neither committed nor retired
     */
    public record Quorum(
            LongPredicate isListed,
            Supplier<CompletableFuture<Void>> caughtUp,
            Function<Collection<Long>, CompletableFuture<Set<Long>>> unknownObjects) {}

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

    private List<String> names() throws IOException {
        return parts.disk.exists("") ? parts.disk.list() : List.of();
    }

    private static Set<Long> ids(List<String> names, boolean includesPartial) {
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
                listsObjects ? ids(names(), false) : Set.of()));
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
                    recordHistory();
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

    private void recordHistory() throws IOException {
        String history = parts.history.get().fileName();
        if (!parts.disk.exists(history)) {
            parts.disk.open(history).close();
        }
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

    /** False if the last {@link #deleteUnlisted} found no copy of any kind, and none has been written since. */
    public boolean mayHoldObjects() {
        return mayHoldObjects;
    }

    /** The number of copies that the last {@link #deleteUnlisted} found to be left to the operator. */
    public long keptObjects() {
        return keptObjects;
    }

    /**
     * Deletes the copies that the quorum does not list. It lists an object before the first write, so one that is unlisted after catching up
     * is in the object store or was never committed. Restored or rebuilt metadata may lack both the entry and the commit, so such a copy is
     * renamed instead. Calls must not overlap.
     */
    public CompletableFuture<?> deleteUnlisted(Quorum quorum) {
        return submit(() -> findUnlisted(quorum)).thenCompose(found -> {
            if (found.ids.isEmpty()) {
                return CompletableFuture.completedFuture(true);
            }
            return quorum.caughtUp
                    .get()
                    .thenCompose(done -> found.mayBeOlder
                            ? quorum.unknownObjects.apply(found.ids)
                            : CompletableFuture.completedFuture(Set.<Long>of()))
                    .thenCompose(unknown -> submit(() -> deleteUnchanged(quorum, found, unknown)));
        });
    }

    /** @param mayBeOlder whether they may have been written under another history */
    private record Unlisted(List<Long> ids, boolean mayBeOlder) {}

    private Unlisted findUnlisted(Quorum quorum) throws IOException {
        List<String> names = names();
        Set<Long> held = ids(names, true);
        keptObjects = names.stream().filter(name -> name.endsWith(KEPT)).count();
        if (held.isEmpty()) {
            for (String history : histories(names)) {
                parts.disk.delete(history);
            }
        }
        mayHoldObjects = !held.isEmpty() || keptObjects > 0;
        boolean mayBeOlder = hasOtherHistory(names);
        List<Long> ids = held.stream()
                .filter(id -> !quorum.isListed.test(id))
                .limit(mayBeOlder ? MAX_KEPT_AT_ONCE : Long.MAX_VALUE)
                .toList();
        unchanged.clear();
        unchanged.addAll(ids);
        return new Unlisted(ids, mayBeOlder);
    }

    private static List<String> histories(List<String> names) {
        return names.stream().filter(StagingHistory::isFile).toList();
    }

    private boolean hasOtherHistory(List<String> names) {
        return !histories(names).equals(List.of(parts.history.get().fileName()));
    }

    private boolean deleteUnchanged(Quorum quorum, Unlisted found, Set<Long> unknown) throws IOException {
        unchanged.removeIf(quorum.isListed::test);
        // The history is read after the entries, because catching up may have applied a restore.
        if (!found.mayBeOlder && hasOtherHistory(names())) {
            return false;
        }
        int kept = 0;
        for (long id : unchanged) {
            if (unknown.contains(id) && parts.disk.exists(name(id))) {
                parts.disk.rename(name(id), name(id) + KEPT);
                kept++;
            }
            parts.disk.delete(name(id));
            parts.disk.delete(name(id) + PARTIAL);
        }
        if (kept > 0) {
            LOG.warn(
                    "The restored or rebuilt metadata lacks {} staged objects, which may hold acknowledged records. They remain in {}"
                            + " as *{}; see docs/operations/restore.md#staged-objects",
                    kept,
                    parts.disk,
                    KEPT);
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
