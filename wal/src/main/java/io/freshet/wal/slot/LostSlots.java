// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;

/** The advice in errors about slots that cannot be read. */
public final class LostSlots {
    /** A deleted bucket cannot be distinguished from a wrong address, so only the operator knows. */
    public static final String IF_DELETED = "If a store was deleted, see docs/operations/restore.md#lost-wal-stores";

    private LostSlots() {}

    static String ifLost(WalState wal) {
        return wal.placement().isReplicated()
                ? "If their disks are lost, see docs/operations/restore.md#lost-replicas"
                : IF_DELETED;
    }

    public static String howToDiscard(WalState wal, long fromSlot) {
        return "If that is not possible, discard the records that cannot be read and all later ones with"
                + " bin/freshet storage repair, or if no broker is running, with: bin/freshet storage end-wal "
                + ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), fromSlot) + " --accept-loss --bucket URI";
    }
}
