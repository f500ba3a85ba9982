// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.DeleteOutcome;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.wal.express.StoreMarks;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotListing;
import io.freshet.wal.slot.WalKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects of sealed WALs. Only the cluster's object store is waited for: what stays in another store, because it is
 * unavailable or has a new mark, is left to the orphan sweep. Used by tasks only.
 */
final class WalRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(WalRemoval.class);
    private static final int TRIES = 10;
    private static final int MAX_KEYS = 1000;

    private final WalStores stores;
    private final LaneRetries retries;

    WalRemoval(WalStores stores, LaneRetries retries) {
        this.stores = stores;
        this.retries = retries;
    }

    /** Deletes the slots below the end, including trimmed ones that the owner left. The fences at the end and the notes stay. */
    CompletableFuture<Void> deleteSlots(WalState wal) {
        inOwnStores(wal, store -> deleteListed(wal, store, wal.sealedEndSlot()));
        return wal.placement().isMain() || wal.isExpress()
                ? deleteListed(wal, stores.main(), wal.sealedEndSlot())
                : CompletableFuture.completedFuture(null);
    }

    /** Deletes everything that is left of a retired WAL. */
    CompletableFuture<Void> deleteAll(WalState wal) {
        inOwnStores(wal, store -> deleteListed(wal, store, Long.MAX_VALUE));
        String takeover = ObjectKeys.walTakeoverKey(wal.brokerId(), wal.brokerEpoch());
        List<String> notes = wal.placement().isMain()
                ? List.of(takeover)
                : List.of(
                        takeover,
                        ObjectKeys.walPlacementKey(wal.brokerId(), wal.brokerEpoch()),
                        ObjectKeys.walEndKey(wal.brokerId(), wal.brokerEpoch()));
        return deleteListed(wal, stores.main(), Long.MAX_VALUE).thenCompose(done -> delete(wal, stores.main(), notes));
    }

    /** The object whose age is that of the WAL's end; empty if there is none, or if its store is unavailable. */
    CompletableFuture<Optional<ObjectStat>> statEnd(WalState wal) {
        if (wal.isExpress()) {
            return retries.repeat(
                    TRIES, () -> stores.main().stat(ObjectKeys.walEndKey(wal.brokerId(), wal.brokerEpoch())));
        }
        SingleStoreSlots slots = new SingleStoreSlots(wal, stores, retries);
        CompletableFuture<Optional<ObjectStat>> fence =
                retries.repeat(TRIES, () -> slots.store().stat(key(wal, wal.sealedEndSlot())));
        return wal.placement().isMain() ? fence : fence.exceptionally(error -> Optional.empty());
    }

    private void inOwnStores(WalState wal, Function<ObjectStore, CompletableFuture<Void>> deletion) {
        for (WalStore own : wal.placement().stores()) {
            if (own.isMarked() && !own.isReplica()) {
                retries.verified(TRIES, () -> StoreMarks.verify(stores.open(own.uri()), own))
                        .thenCompose(verified -> deletion.apply(stores.open(own.uri())))
                        .exceptionally(error -> {
                            LOG.info(
                                    "Did not delete the slots of {} from {}: {}",
                                    WalKey.nameOf(wal),
                                    own.uri(),
                                    FreshetException.of(error).getMessage());
                            return null;
                        });
            }
        }
    }

    private CompletableFuture<Void> deleteListed(WalState wal, ObjectStore store, long endSlot) {
        return new SlotListing(store, retries)
                .list(wal.brokerId(), wal.brokerEpoch(), 0)
                .thenCompose(left -> delete(
                        wal,
                        store,
                        left.headMap(endSlot).keySet().stream()
                                .map(slot -> key(wal, slot))
                                .toList()));
    }

    private CompletableFuture<Void> delete(WalState wal, ObjectStore store, List<String> keys) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < keys.size(); from += MAX_KEYS) {
            List<String> batch = keys.subList(from, Math.min(keys.size(), from + MAX_KEYS));
            done = done.thenCompose(former -> retries.repeat(TRIES, () -> store.delete(batch)))
                    .thenAccept(outcome -> logFailures(wal, outcome));
        }
        return done;
    }

    private static void logFailures(WalState wal, DeleteOutcome outcome) {
        if (!outcome.failed().isEmpty()) {
            LOG.warn(
                    "Failed to delete {} slots of {} ({}); the orphan sweeper will retry",
                    outcome.failed().size(),
                    WalKey.nameOf(wal),
                    outcome.failed().values().iterator().next());
        }
    }

    private static String key(WalState wal, long slot) {
        return ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot);
    }
}
