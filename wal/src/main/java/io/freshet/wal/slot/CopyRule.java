// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import org.jspecify.annotations.Nullable;

/** Decides whether one store receives a slot only on demand. Used by the lane only. */
public interface CopyRule {
    CopyRule ALL_STORES = slot -> null;

    /** Called once for each slot. Returns the store whose put waits for {@link SlotWrite#sendToAll} or for an error, if any. */
    @Nullable
    SlotTarget spareFor(SlotWrite slot);

    /** Enough stores hold the slot. Not called if it had no spare. */
    default void written(SlotWrite slot, SlotTarget spare) {}
}
