// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.format.SlotObjects;
import io.freshet.wal.s3.SlotFormat.SlotKey;
import io.freshet.wal.s3.SlotFormat.SlotName;
import java.util.List;

/** A slot of an S3 WAL that is damaged, or missing from the store although later slots exist. Such a gap blocks the recovery of the WAL. */
public final class MissingSlot {
    /** Object IDs start at 1, so no broker mistakes this fence for one that it wrote. */
    private static final long NO_OBJECT_ID = 0;
    /** A fence has no blocks, so the block size does not matter. */
    private static final int BLOCK_BYTES = 4096;

    private final OpenStore store;
    private final ObjectKeys.Slot slot;
    private final long laterSlots;
    private final boolean isDamaged;

    private MissingSlot(OpenStore store, ObjectKeys.Slot slot, long laterSlots, boolean isDamaged) {
        this.store = store;
        this.slot = slot;
        this.laterSlots = laterSlots;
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
        long[] count = {0};
        store.forEachPage(
                ObjectKeys.walPrefix(slot.brokerId(), slot.brokerEpoch()), key, page -> count[0] += page.size());
        if (count[0] == 0 && !isDamaged) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "No slot follows " + key + " in " + store.describe()
                            + ", so no records are lost and brokers end the WAL automatically. Check the key and the"
                            + " bucket");
        }
        return new MissingSlot(store, slot, count[0], isDamaged);
    }

    /** The number of slots after the gap. */
    public long laterSlots() {
        return laterSlots;
    }

    /**
     * Writes a fence into the gap, which discards the records of this slot and of all later slots. Every broker that recovers the WAL finds the
     * fence, so none needs a restart.
     *
     * @return false if an object has appeared at the key in the meantime; that object is kept
     */
    public boolean endWal() {
        if (isDamaged) {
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
