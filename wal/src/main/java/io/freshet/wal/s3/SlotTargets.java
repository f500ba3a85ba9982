// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import java.util.ArrayList;
import java.util.List;

/** The stores to which a lane writes: one, or the three of an express WAL. Used by the lane only. */
record SlotTargets(List<SlotTarget> all) {
    /** Admits the stores that have a mark. */
    static SlotTargets of(WalStores stores, WalPlacement placement, SerialTasks tasks, LaneRetries retries) {
        List<SlotTarget> all = new ArrayList<>();
        if (placement.isMain()) {
            all.add(target(stores.main(), true, tasks, retries));
        }
        for (WalStore store : placement.stores()) {
            all.add(target(stores.open(store.uri()), store.isMarked(), tasks, retries));
        }
        return new SlotTargets(List.copyOf(all));
    }

    private static SlotTarget target(ObjectStore store, boolean isAdmitted, SerialTasks tasks, LaneRetries retries) {
        SlotTarget target = new SlotTarget(store, new SlotDeletions(store, tasks, retries));
        if (isAdmitted) {
            target.admit();
        }
        return target;
    }

    /** The number of copies that make a slot durable. */
    int quorum() {
        return all.size() / 2 + 1;
    }

    /** The usual time until a slot is durable; 0 while nothing is known. */
    long medianNs() {
        long first = all.get(0).latency().medianNs();
        if (all.size() == 1) {
            return first;
        }
        long second = all.get(1).latency().medianNs();
        long third = all.get(2).latency().medianNs();
        return Math.max(Math.min(first, second), Math.min(Math.max(first, second), third));
    }

    void delete(WalKey wal, long fromSlot, long endSlot) {
        for (SlotTarget target : all) {
            if (target.isAdmitted()) {
                target.deletions().add(wal.brokerId(), wal.brokerEpoch(), fromSlot, endSlot);
            }
        }
    }

    void stopDeleting() {
        all.forEach(target -> target.deletions().stop());
    }
}
