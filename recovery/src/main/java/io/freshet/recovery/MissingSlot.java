// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.format.SlotObjects;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import java.util.List;
import java.util.LongSummaryStatistics;

/** A slot of an S3 WAL that is damaged, or missing from the store although later slots exist. Such a gap blocks the recovery of the WAL. */
public final class MissingSlot {
    /** Object IDs start at 1, so no broker mistakes this fence for one that it wrote. */
    private static final long NO_OBJECT_ID = 0;
    /** A fence has no blocks, so the block size does not matter. */
    private static final int BLOCK_BYTES = 4096;

    private final OpenStore store;
    private final ObjectKeys.Slot slot;
    private final long laterSlots;
    private final long lastSlot;
    private final boolean isDamaged;

    private MissingSlot(OpenStore store, ObjectKeys.Slot slot, long laterSlots, long lastSlot, boolean isDamaged) {
        this.store = store;
        this.slot = slot;
        this.laterSlots = laterSlots;
        this.lastSlot = lastSlot;
        this.isDamaged = isDamaged;
    }

    /** Confirms the gap and writes nothing. Fails with INVALID if the slot is intact, or if it is missing and no slot follows it. */
    public static MissingSlot find(OpenStore store, ObjectKeys.Slot slot) {
        String key = keyOf(slot);
        ObjectVerdict verdict = ObjectVerdict.of(store, key, ObjectVerdict.ANY_SIZE, true);
        boolean isDamaged = verdict.layout() != null;
        if (verdict.findings().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    key + " exists in " + store.describe() + " and is intact. Check the key and the bucket");
        }
        LongSummaryStatistics later = new LongSummaryStatistics();
        store.forEachPage(
                ObjectKeys.walPrefix(slot.brokerId(), slot.brokerEpoch()),
                key,
                page -> page.forEach(
                        object -> ObjectKeys.slot(object.key()).ifPresent(found -> later.accept(found.number()))));
        if (later.getCount() == 0 && !isDamaged) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "No slot follows " + key + " in " + store.describe()
                            + ", so no records are lost and brokers end the WAL automatically. Check the key and the"
                            + " bucket");
        }
        return new MissingSlot(store, slot, later.getCount(), Math.max(slot.number(), later.getMax()), isDamaged);
    }

    /** The number of slots after the gap. */
    public long laterSlots() {
        return laterSlots;
    }

    /** Stops an owner that still runs, which never looks at the gap. Returns false if a slot was added since the gap was found. */
    boolean fenceOwner() {
        return fence(store, new ObjectKeys.Slot(slot.brokerId(), slot.brokerEpoch(), lastSlot + 1));
    }

    /**
     * Writes a fence into the gap, which discards the records of this slot and of all later slots. Every broker that recovers the WAL finds the
     * fence, so none needs a restart.
     *
     * @return false if an object has appeared at the key in the meantime; that object is kept
     */
    public boolean endWal() {
        if (isDamaged
                && !ObjectVerdict.of(store, keyOf(slot), ObjectVerdict.ANY_SIZE, true)
                        .findings()
                        .isEmpty()) {
            store.await(store.writable().delete(List.of(keyOf(slot))));
        }
        return fence(store, slot);
    }

    /** Returns false if the key already has an object. */
    static boolean fence(OpenStore store, ObjectKeys.Slot slot) {
        SlotName name = new SlotName(
                new SlotKey(slot.brokerId(), slot.brokerEpoch(), slot.number()), slot.brokerId(), NO_OBJECT_ID);
        return store.createFence(keyOf(slot), new SlotObjects(BLOCK_BYTES).fence(name));
    }

    private static String keyOf(ObjectKeys.Slot slot) {
        return ObjectKeys.slotKey(slot.brokerId(), slot.brokerEpoch(), slot.number());
    }
}
