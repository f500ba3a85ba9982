// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.stream.WalEpochs;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * Decides where an S3 or express WAL ends, for the takeover and for the offline tools. It does no I/O.
 *
 * <p>Slots are acknowledged in order, so a WAL ends at its first slot without data. Later slots can exist, because several were in
 * flight. But if that slot is known to belong to the WAL, it is a gap: ending the WAL there would discard acknowledged records.
 *
 * @param endSlot the end of the consecutive slots with data
 * @param requiredEndSlot the end of the slots that are known to belong to the WAL
 * @param isRecorded whether {@code requiredEndSlot} is a recorded end, which no slot can change
 */
public record WalExtent(long endSlot, long requiredEndSlot, boolean isRecorded) {
    /**
     * @param recordedEnd the seal, or the end in the cluster's object store
     * @param hasData whether any store has the records of a slot
     */
    public static WalExtent find(long startSlot, OptionalLong recordedEnd, LongPredicate hasData) {
        long limit = recordedEnd.orElse(Long.MAX_VALUE);
        long end = Math.min(startSlot, limit);
        while (end < limit && hasData.test(end)) {
            end++;
        }
        return new WalExtent(end, recordedEnd.orElse(0), recordedEnd.isPresent());
    }

    public static WalExtent find(long startSlot, LongPredicate hasData) {
        return find(startSlot, OptionalLong.empty(), hasData);
    }

    /** Adds evidence that the slots below {@code slot} belong to the WAL. A negative value has no effect. */
    public WalExtent requiring(long slot) {
        return isRecorded ? this : new WalExtent(endSlot, Math.max(requiredEndSlot, slot), false);
    }

    /**
     * Adds the evidence of a slot after the end, which records how far its owner had acknowledged. In an S3 WAL, the writer of a fence
     * had found all slots below it, and the limit of slots in flight covers old slots that record nothing.
     */
    public WalExtent withLaterSlot(SlotKey key, boolean isFence, long acknowledgedSlots) {
        WalExtent noted = requiring(acknowledgedSlots);
        return WalEpochs.isExpress(key.brokerEpoch())
                ? noted
                : noted.requiring(isFence ? key.slot() : key.slot() + 1 - S3WalConfig.Flight.MAX_SLOTS);
    }

    public WalExtent withLaterSlot(SlotContent later) {
        return withLaterSlot(later.name().key(), later.isFence(), later.acknowledgedSlots());
    }

    /** Whether {@link #endSlot} is a lost slot instead of the end. */
    public boolean hasGap() {
        return endSlot < requiredEndSlot;
    }
}
