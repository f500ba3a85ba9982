// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.express.StoreMarks;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.LostSlots;
import io.freshet.wal.slot.SlotListing;
import io.freshet.wal.slot.SlotSource;
import io.freshet.wal.slot.WalKey;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/** The slots of an S3 WAL, in the cluster's object store or in a store of its own. Used by tasks only. */
final class SingleStoreSlots implements SlotSource {
    private static final int TRIES = 10;

    private final WalState wal;
    private final WalStores stores;
    private final LaneRetries retries;

    SingleStoreSlots(WalState wal, WalStores stores, LaneRetries retries) {
        this.wal = wal;
        this.stores = stores;
        this.retries = retries;
    }

    ObjectStore store() {
        return stores.onlyStoreOf(wal.placement());
    }

    /** Fails with CORRUPT if the WAL's own store has lost its contents, which must not be mistaken for an empty WAL. */
    CompletableFuture<Void> verifyMark() {
        if (wal.placement().isMain()) {
            return CompletableFuture.completedFuture(null);
        }
        WalStore expected = wal.placement().stores().get(0);
        return retries.verified(TRIES, () -> StoreMarks.verify(store(), expected))
                .exceptionally(error -> {
                    FreshetException failure = FreshetException.of(error);
                    if (failure.kind() == ErrorKind.DENIED) {
                        String first = ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), wal.startSlot());
                        throw new FreshetException(
                                ErrorKind.DENIED,
                                "Cannot read " + WalKey.nameOf(wal) + " from slot '" + first + "': "
                                        + failure.getMessage() + ". " + LostSlots.IF_DELETED,
                                failure);
                    }
                    if (failure.kind() != ErrorKind.MISSING) {
                        throw failure;
                    }
                    throw new FreshetException(
                            ErrorKind.CORRUPT,
                            "Cannot read " + WalKey.nameOf(wal) + " from " + expected.uri() + ". "
                                    + failure.getMessage() + ". Restore the store. "
                                    + LostSlots.howToDiscard(wal, wal.startSlot()),
                            failure);
                });
    }

    @Override
    public CompletableFuture<NavigableMap<Long, Long>> sizes(long endSlot) {
        return verifyMark()
                .thenCompose(verified ->
                        new SlotListing(store(), retries).list(wal.brokerId(), wal.brokerEpoch(), wal.startSlot()));
    }

    @Override
    public CompletableFuture<ByteBuffer> read(long slot, long sizeBytes) {
        return retries.repeat(TRIES, () -> {
            ByteBuffer target = ByteBuffer.allocate((int) sizeBytes);
            return store().read(ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot), 0, target)
                    .thenApply(read -> target.flip());
        });
    }
}
