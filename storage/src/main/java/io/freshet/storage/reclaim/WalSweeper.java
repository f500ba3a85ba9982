// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.reclaim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.wal.express.StoreMarks;
import io.freshet.wal.express.WalStoreOwner;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * Finds slots and fences of S3 WALs that are no longer needed: those of a WAL that the quorum does not know, because it was retired or its
 * opening never committed, and those below the first slot of a WAL that it does know. Scans the store in slices; deletes a key only if it
 * has been garbage for the grace period, which is longer than a follower's copy of the metadata can lag. The placement and the end of a WAL
 * are kept while the quorum knows it, and the mark of a store always.
 */
public final class WalSweeper implements AutoCloseable {
    private final IntFunction<List<WalState>> wals;
    private final StoreSweep sweep;

    /**
     * @param wals the WALs of a broker id that are not retired, in the local copy of the metadata
     * @param mayList false while another broker sweeps the store
     */
    public WalSweeper(SweepParts parts, IntFunction<List<WalState>> wals, BooleanSupplier mayList) {
        this(parts, wals, mayList, StoreSweep.Ownership.VERIFIED);
    }

    /** Sweeps a WAL store only while it has a mark of this cluster, because a wrong URI can name the store of another one. */
    public static WalSweeper ofWalStore(
            SweepParts parts, IntFunction<List<WalState>> wals, BooleanSupplier mayList, WalStoreOwner owner) {
        return new WalSweeper(parts, wals, mayList, () -> StoreMarks.isOwnedBy(parts.objectStore(), owner));
    }

    private WalSweeper(
            SweepParts parts,
            IntFunction<List<WalState>> wals,
            BooleanSupplier mayList,
            StoreSweep.Ownership ownership) {
        this.wals = wals;
        this.sweep = new StoreSweep(
                parts,
                new StoreSweep.Scope("wal", ObjectKeys.WAL_PREFIX, ownership, mayList),
                StoreSweep.Garbage.of(this::isGarbage),
                parts.meters().counter("freshet.storage.orphan.slots.deleted"));
    }

    /** Whether no broker with a lower ID has an open WAL in the store. The reclaimer may be configured with other WAL stores. */
    public static boolean isFirstWriter(int brokerId, String uri, List<WalState> allWals) {
        return allWals.stream()
                .filter(wal -> wal.brokerId() < brokerId && !wal.isSealed())
                .flatMap(wal -> wal.placement().stores().stream())
                .noneMatch(store -> store.isMarked() && store.uri().equals(uri));
    }

    private boolean isGarbage(String key) {
        Optional<ObjectKeys.Slot> slot = ObjectKeys.slot(key);
        boolean isNote = slot.isEmpty();
        if (isNote) {
            slot = ObjectKeys.walOfNote(key);
        }
        if (slot.isEmpty()) {
            return false;
        }
        for (WalState wal : wals.apply(slot.get().brokerId())) {
            if (wal.brokerEpoch() == slot.get().brokerEpoch()) {
                return !isNote && slot.get().number() < wal.startSlot();
            }
        }
        return true;
    }

    @Override
    public void close() {
        sweep.close();
    }
}
