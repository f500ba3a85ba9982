// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotPlace;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One replica of a WAL that is taken over. Its listing is also its fence. Used by tasks only. */
final class ReplicaPlace extends SlotPlace {
    private final WalStore store;
    private final ReplicaSlots slots;
    private final AtomicInteger responses;
    private @Nullable CompletableFuture<Replica.Contents> fenced;
    private int distance = Integer.MAX_VALUE;

    /** @param responses counts the responses of all replicas of the WAL */
    ReplicaPlace(
            WalState wal,
            Replicas replicas,
            WalStore store,
            AtomicInteger responses,
            SlotFormat format,
            LaneRetries retries) {
        super(store.uri(), wal, format, retries);
        this.store = store;
        this.slots = replicas.slots(wal.brokerId(), wal.brokerEpoch(), store);
        this.responses = responses;
    }

    WalStore store() {
        return store;
    }

    /** Each request carries the mark, so it needs no check. */
    @Override
    protected CompletableFuture<Void> whenUsable() {
        return store.isMarked() ? CompletableFuture.completedFuture(null) : unused();
    }

    /** Fences the whole WAL in the replica, once. */
    CompletableFuture<Replica.Contents> fence() {
        return fenced == null ? fenceAgain() : fenced;
    }

    CompletableFuture<Replica.Contents> fenceAgain() {
        fenced = noting(retries.repeat(1, slots::fence)).thenApply(contents -> {
            dataSizes().putAll(contents.sizes());
            distance = Math.min(distance, responses.getAndIncrement());
            return contents;
        });
        return fenced;
    }

    /** Stores a verified copy. */
    CompletableFuture<Void> copy(long slot, ByteBuffer bytes) {
        return noting(retries.repeat(1, () -> slots.copy(slot, bytes)))
                .thenRun(() -> dataSizes().put(slot, (long) bytes.remaining()));
    }

    @Override
    protected CompletableFuture<Void> listSlots(long fromSlot) {
        return fence().thenAccept(contents -> {});
    }

    @Override
    protected CompletableFuture<ByteBuffer> readBytes(long slot) {
        return slots.read(slot);
    }

    /** The order of the responses, which usually begins with that of this node. */
    @Override
    protected int distance() {
        return distance;
    }
}
