// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.tests.sim.SimStore;
import io.freshet.tests.sim.quorum.SimNode;
import java.util.Optional;

/** Deletes a slot of a broker's active S3 WAL, and later restores it from the store's object versions. */
final class LostSlot implements Mistake {
    /** More than a simulated broker has in flight, so that the missing slot was acknowledged. */
    private static final int SLOTS_BEHIND = 7;

    private static final long ABSENCE_MS = 20_000;

    private final WholeCluster cluster;
    private final SimStore store;

    LostSlot(WholeCluster cluster) {
        this.cluster = cluster;
        this.store = cluster.storage().store;
    }

    /** The first slot of the broker's present WAL, if enough others follow. */
    private Optional<String> slot(SimNode node) {
        return cluster.manifests().wals(node.id()).stream()
                .filter(wal -> !wal.isSealed() && hasSlots(wal))
                .map(wal -> key(wal, 0))
                .findFirst();
    }

    private boolean hasSlots(WalState wal) {
        for (int i = 0; i <= SLOTS_BEHIND; i++) {
            if (store.get(key(wal, i)) == null) {
                return false;
            }
        }
        return true;
    }

    private static String key(WalState wal, int index) {
        return ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), wal.startSlot() + index);
    }

    @Override
    public boolean matters(SimNode node) {
        return slot(node).isPresent();
    }

    @Override
    public void inject(SimNode node) {
        slot(node).ifPresent(store::lose);
        cluster.storage().process.after(ABSENCE_MS, "restore slot", store::findLost);
    }

    @Override
    public void repair(SimNode node) {
        store.findLost();
    }
}
