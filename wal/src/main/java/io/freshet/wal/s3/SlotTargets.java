// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The stores to which a lane writes: one, or the three of an express WAL. Used by the lane only. */
record SlotTargets(List<SlotTarget> all) {
    /** Admits the stores that have a mark. */
    static SlotTargets of(
            WalKey wal, WalStores stores, WalPlacement placement, SerialTasks tasks, LaneRetries retries) {
        Function<ObjectStore, SlotTarget> in = store -> new SlotTarget(store, new SlotDeletions(store, tasks, retries));
        List<SlotTarget> all = new ArrayList<>();
        if (placement.isMain()) {
            all.add(admitIf(true, in.apply(stores.main())));
        }
        for (WalStore store : placement.stores()) {
            SlotTarget target = store.isReplica()
                    ? new SlotTarget(stores.replicas().slots(wal.brokerId(), wal.brokerEpoch(), store))
                    : in.apply(stores.open(store.uri()));
            all.add(admitIf(store.isMarked(), target));
        }
        return new SlotTargets(List.copyOf(all));
    }

    private static SlotTarget admitIf(boolean isAdmitted, SlotTarget target) {
        if (isAdmitted) {
            target.admit();
        }
        return target;
    }

    boolean areReplicas() {
        return all.get(0).replica() != null;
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
                target.deletions()
                        .ifPresent(deletions -> deletions.add(wal.brokerId(), wal.brokerEpoch(), fromSlot, endSlot));
            }
        }
    }

    void stopDeleting() {
        all.forEach(target -> target.deletions().ifPresent(SlotDeletions::stop));
    }
}
