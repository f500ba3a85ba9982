// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** An object store that can hold slots of an express or replicated WAL. Used by tasks only. */
public class BucketPlace extends SlotPlace {
    private final Supplier<ObjectStore> store;
    private final long fenceBytes;

    public BucketPlace(String name, Supplier<ObjectStore> store, WalState wal, SlotFormat format, LaneRetries retries) {
        super(name, wal, format, retries);
        this.store = store;
        SlotKey first = new SlotKey(wal.brokerId(), wal.brokerEpoch(), 0);
        this.fenceBytes = format.fence(new SlotName(first, 0, 0)).sizeBytes();
    }

    protected final ObjectStore store() {
        return store.get();
    }

    @Override
    protected CompletableFuture<Void> whenUsable() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected final CompletableFuture<Void> listSlots(long fromSlot) {
        return new SlotListing(store(), retries, this::notePage)
                .list(wal.brokerId(), wal.brokerEpoch(), fromSlot)
                .thenAccept(sizes -> sizes.forEach((slot, size) -> {
                    if (size > fenceBytes) {
                        dataSizes().put(slot, size);
                    }
                }));
    }

    @Override
    protected final CompletableFuture<ByteBuffer> readBytes(long slot) {
        String key = SlotWrite.keyOf(slotKey(slot));
        Long listed = dataSizes().get(slot);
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
            return store().read(key, 0, bytes).thenApply(done -> bytes.flip());
        });
    }

    /** Stores a verified copy. All data under a slot's key is the same, so the put needs no condition. */
    final CompletableFuture<Void> put(long slot, ByteBuffer bytes) {
        return retries.<Void>repeat(TRIES, () -> store().put(SlotWrite.keyOf(slotKey(slot)), List.of(bytes)))
                .thenRun(() -> dataSizes().put(slot, (long) bytes.remaining()));
    }
}
