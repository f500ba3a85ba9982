// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaSlots;
import io.freshet.wal.s3.SlotFormat.SlotContent;
import io.freshet.wal.s3.SlotFormat.SlotKey;
import io.freshet.wal.s3.SlotFormat.SlotName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One of the four places that can hold slots of an express WAL, and what is known of its contents. A store is used only if it has
 * the mark that the quorum knows. Used by tasks only.
 */
final class SlotPlace {
    private static final int TRIES = 3;

    private final WalState wal;
    private final WalStores stores;
    private final @Nullable WalStore expected;
    private final @Nullable ReplicaSlots replica;
    private final SlotFormat format;
    private final LaneRetries retries;
    private final long fenceBytes;
    private final NavigableMap<Long, Long> dataSizes = new TreeMap<>();
    private final CompletableFuture<Void> verified;
    private final AtomicLong listedPages = new AtomicLong();
    private volatile String problem = "no response yet";
    private @Nullable CompletableFuture<Replica.Contents> fenced;
    private boolean isLost;
    private boolean isSlow;

    /** An object under a slot's key that has been verified. */
    record Copy(ByteBuffer bytes, SlotContent content) {}

    /** @param expected null for the cluster's object store */
    SlotPlace(WalState wal, WalStores stores, @Nullable WalStore expected, SlotFormat format, LaneRetries retries) {
        this.wal = wal;
        this.stores = stores;
        this.expected = expected;
        this.replica = expected != null && expected.isReplica()
                ? stores.replicas().slots(wal.brokerId(), wal.brokerEpoch(), expected)
                : null;
        this.format = format;
        this.retries = retries;
        this.fenceBytes = format.fence(new SlotName(slotKey(0), 0, 0)).sizeBytes();
        this.verified = verifyMark();
    }

    private ObjectStore store() {
        return expected == null ? stores.main() : stores.open(expected.uri());
    }

    /** Fails with MISSING if the store has lost its contents at any time up to now. */
    private CompletableFuture<Void> verifyMark() {
        WalStore store = expected;
        if (store == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (!store.isMarked()) {
            isLost = true;
            return CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.MISSING, "The WAL's owner did not use this store"));
        }
        if (replica != null) {
            return CompletableFuture.completedFuture(null); // each request has the mark
        }
        return retries.verified(TRIES, () -> noting(StoreMarks.verify(store(), store)))
                .whenComplete((done, error) -> isLost |= error != null && isFinal(FreshetException.of(error)));
    }

    /** Fails unless the store still has its mark. */
    CompletableFuture<Void> confirmMark() {
        return noting(verifyMark());
    }

    /** Fences the whole WAL in a replica, once. */
    CompletableFuture<Replica.Contents> fenceReplica() {
        if (fenced == null) {
            fenced = noting(verified.thenCompose(done -> retries.repeat(1, Objects.requireNonNull(replica)::fence)))
                    .thenApply(contents -> {
                        dataSizes.putAll(contents.sizes());
                        return contents;
                    });
        }
        return fenced;
    }

    CompletableFuture<Void> list(long fromSlot) {
        if (replica != null) {
            return fenceReplica().thenAccept(contents -> {});
        }
        return noting(verified.thenCompose(done -> new SlotListing(store(), retries, this::notePage)
                        .list(wal.brokerId(), wal.brokerEpoch(), fromSlot))
                .thenAccept(sizes -> sizes.forEach((slot, size) -> {
                    if (size > fenceBytes) {
                        dataSizes.put(slot, size);
                    }
                })));
    }

    private void notePage(@Nullable Throwable error) {
        note(error);
        if (error == null) {
            listedPages.incrementAndGet();
        }
    }

    /** Grows while a listing makes progress. */
    long listedPages() {
        return listedPages.get();
    }

    /** Whether the store is known not to hold the WAL, so that waiting for it does not help. */
    boolean isLost() {
        return isLost;
    }

    /** Reads data or a fence, listed or not. Fails with MISSING or CORRUPT if this place has no usable object. */
    CompletableFuture<Copy> read(long slot) {
        return noting(verified.thenCompose(done -> retries.verified(TRIES, () -> readOnce(slot)))
                .whenComplete((copy, error) -> {
                    if (error == null && !copy.content().isFence()) {
                        dataSizes.put(slot, (long) copy.bytes().remaining());
                    } else if (error == null || isFinal(FreshetException.of(error))) {
                        dataSizes.remove(slot);
                    }
                }));
    }

    /** Whether a failure shows that the place has no usable copy, and not merely that it is unavailable. */
    static boolean isFinal(FreshetException failure) {
        return failure.kind() == ErrorKind.MISSING || failure.kind() == ErrorKind.CORRUPT;
    }

    private CompletableFuture<Copy> readOnce(long slot) {
        if (replica != null) {
            return replica.read(slot).thenApply(bytes -> verify(slot, bytes));
        }
        String key = SlotWrite.keyOf(slotKey(slot));
        Long listed = dataSizes.get(slot);
        CompletableFuture<Long> size = listed != null
                ? CompletableFuture.completedFuture(listed)
                : store().stat(key)
                        .thenApply(stat -> stat.orElseThrow(
                                        () -> new FreshetException(ErrorKind.MISSING, "The slot does not exist"))
                                .sizeBytes());
        return size.thenCompose(sizeBytes -> {
            if (sizeBytes == 0 || sizeBytes > Integer.MAX_VALUE) {
                throw new FreshetException(ErrorKind.CORRUPT, "The slot has " + sizeBytes + " bytes");
            }
            ByteBuffer bytes = ByteBuffer.allocate(sizeBytes.intValue());
            return store().read(key, 0, bytes).thenApply(done -> verify(slot, bytes.flip()));
        });
    }

    private Copy verify(long slot, ByteBuffer bytes) {
        return new Copy(
                bytes,
                format.read(slotKey(slot), bytes.duplicate(), slot, (lsn, stream, epoch, base, end, payload) -> {}));
    }

    /**
     * Puts a fence. Completes with true if the slot holds a fence and the store still has its mark, and with false if the owner's
     * data came first.
     */
    CompletableFuture<Boolean> fence(SlotName name) {
        long slot = name.key().slot();
        return noting(verified.thenCompose(done -> retries.<PutOutcome>repeat(
                        TRIES,
                        () -> noting(store().putIfAbsent(
                                        SlotWrite.keyOf(name.key()),
                                        format.fence(name).body()))))
                .thenCompose(outcome -> outcome == PutOutcome.CREATED
                        ? CompletableFuture.completedFuture(true)
                        : read(slot).thenApply(copy -> copy.content().isFence()))
                .thenCompose(isFenced ->
                        isFenced ? verifyMark().thenApply(done -> true) : CompletableFuture.completedFuture(false)));
    }

    /** Stores a verified copy. All data under a slot's key is the same, so the put needs no condition. */
    CompletableFuture<Void> put(long slot, ByteBuffer bytes) {
        return retries.<Void>repeat(TRIES, () -> store().put(SlotWrite.keyOf(slotKey(slot)), List.of(bytes)))
                .thenRun(() -> dataSizes.put(slot, (long) bytes.remaining()));
    }

    private <T> CompletableFuture<T> noting(CompletableFuture<T> request) {
        return request.whenComplete((result, error) -> note(error));
    }

    private void note(@Nullable Throwable error) {
        problem = error == null
                ? "available"
                : String.valueOf(FreshetException.of(error).getMessage());
    }

    private SlotKey slotKey(long slot) {
        return new SlotKey(wal.brokerId(), wal.brokerEpoch(), slot);
    }

    /** The slots that are known to hold data, and their sizes. */
    NavigableMap<Long, Long> dataSizes() {
        return dataSizes;
    }

    void markSlow() {
        isSlow = true;
    }

    boolean isSlow() {
        return isSlow;
    }

    /** The place and the outcome of its last request. */
    @Override
    public String toString() {
        return (expected == null ? stores.main().describe() : expected.uri()) + " (" + problem + ")";
    }
}
