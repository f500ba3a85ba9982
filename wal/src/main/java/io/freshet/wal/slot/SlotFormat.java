// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.wal.WalEntry;
import io.freshet.wal.WriteAheadLog;
import java.nio.ByteBuffer;
import java.util.List;

/** How entries become the bytes of a slot and records again. Storage implements it with the format of its objects. Safe for many threads. */
public interface SlotFormat {
    /**
     * Lays out entries (those of one stream in offset order) as one slot. The result refers to the entries' payloads, which are not copied
     * and must not change while it is used.
     *
     * @param acknowledgedSlots the end of the slots acknowledged so far, which lets a takeover detect that a slot below it was lost;
     *     {@link SlotContent#NOT_NOTED} if this is not needed
     */
    EncodedSlot encode(SlotName name, long acknowledgedSlots, List<WalEntry> entries);

    /** As the other, for a WAL that is sealed before anybody reads it. */
    default EncodedSlot encode(SlotName name, List<WalEntry> entries) {
        return encode(name, SlotContent.NOT_NOTED, entries);
    }

    /** Encodes a fence: a slot without records that cannot be mistaken for a data slot. */
    EncodedSlot fence(SlotName name);

    /**
     * Verifies a whole slot's bytes and gives each record to {@code visitor} with {@code lsn}, each stream's in offset order.
     * Fails with CORRUPT, naming the slot, position and offsets, if a byte is wrong; nothing was visited then.
     */
    SlotContent read(SlotKey key, ByteBuffer bytes, long lsn, WriteAheadLog.RecoveryVisitor visitor);

    /** Which slot of which WAL. */
    record SlotKey(int brokerId, long brokerEpoch, long slot) {}

    /**
     * A slot's key and nonce.
     *
     * @param writerId the broker that writes the slot: the owner, or the broker that fences the WAL
     * @param nonce the object id reserved for this slot, which distinguishes it from another process's slot under the same key
     */
    record SlotName(SlotKey key, int writerId, long nonce) {}

    /** A slot's bytes. */
    record EncodedSlot(List<ByteBuffer> body, long sizeBytes) {
        public EncodedSlot {
            body = List.copyOf(body);
        }
    }

    /**
     * The metadata read from a slot.
     *
     * @param acknowledgedSlots end of the WAL's slots that were acknowledged when this one was encoded; or {@link #NOT_NOTED}
     */
    record SlotContent(SlotName name, boolean isFence, int recordCount, long acknowledgedSlots) {
        /** A fence, a slot that was imported, or one of the version that knew no such note. */
        public static final long NOT_NOTED = -1;
    }
}
