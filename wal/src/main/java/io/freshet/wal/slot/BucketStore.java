// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An object store that receives the slots of a WAL, each with put-if-absent. */
public final class BucketStore implements SlotStore {
    private static final int MAX_BACKLOG_SLOTS = 16;

    private final ObjectStore store;
    private final Optional<SlotDeletions> deletions;

    public BucketStore(ObjectStore store, SerialTasks tasks, LaneRetries retries) {
        this.store = store;
        this.deletions = Optional.of(new SlotDeletions(store, tasks, retries));
    }

    @Override
    public CompletableFuture<PutOutcome> put(SlotKey key, List<ByteBuffer> body) {
        return store.putIfAbsent(SlotWrite.keyOf(key), body);
    }

    @Override
    public CompletableFuture<Optional<ByteBuffer>> readBack(SlotKey key, long sizeBytes) {
        String name = SlotWrite.keyOf(key);
        return store.stat(name).thenCompose(stat -> {
            if (stat.isEmpty()) {
                throw new FreshetException(
                        ErrorKind.INDETERMINATE,
                        "The object store reported that slot '" + name + "' exists, but it was not found");
            }
            if (stat.get().sizeBytes() != sizeBytes) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            ByteBuffer found = ByteBuffer.allocate(Math.toIntExact(sizeBytes));
            return store.read(name, 0, found).thenApply(read -> Optional.of(found.flip()));
        });
    }

    @Override
    public Optional<SlotDeletions> deletions() {
        return deletions;
    }

    @Override
    public boolean isPaced() {
        return true;
    }

    @Override
    public int maxBacklogSlots() {
        return MAX_BACKLOG_SLOTS;
    }
}
