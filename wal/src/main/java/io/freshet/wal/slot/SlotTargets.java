// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.stream.WalPlacement;
import java.util.List;
import java.util.stream.IntStream;

/** The stores to which a lane writes: one, or the three of an express or replicated WAL. Used by the lane only. */
public final class SlotTargets {
    private final List<SlotTarget> all;
    private CopyRule rule = CopyRule.ALL_STORES;

    /** Admits the stores that have a mark. */
    public SlotTargets(List<SlotStore> stores, WalPlacement placement) {
        this.all = IntStream.range(0, stores.size())
                .mapToObj(index -> new SlotTarget(
                        stores.get(index),
                        placement.isMain() || placement.stores().get(index).isMarked()))
                .toList();
    }

    public List<SlotTarget> all() {
        return all;
    }

    public void use(CopyRule newRule) {
        rule = newRule;
    }

    CopyRule rule() {
        return rule;
    }

    public boolean arePaced() {
        return all.get(0).store().isPaced();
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
