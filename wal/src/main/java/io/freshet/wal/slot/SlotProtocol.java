// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import java.util.List;
import java.util.Optional;

/** What differs between the S3, express and replicated WALs. It is selected once for a WAL, from its placement. */
public interface SlotProtocol {
    /** The stores to which the owner writes, in the order of the placement. */
    List<SlotStore> stores(WalKey wal, WalPlacement placement, SerialTasks tasks, LaneRetries retries);

    /** Empty if the slots are in the cluster's object store. */
    Optional<StoreWatch> watch(SlotLane.Parts parts, WalPlacement placement, SlotLane lane);

    /** Empty if the fences alone do not stop the owner, so that it needs its lease. */
    default Optional<FenceSearch> fenceSearch(SlotLane.Parts parts, WalPlacement placement, SlotLane lane) {
        return Optional.empty();
    }

    UploadLimits uploadLimits();

    /** Reads the slots of a sealed WAL. */
    SlotSource slots(WalState wal, SlotFormat format, LaneRetries retries);

    /** @param wal as the quorum knew it after its owner was fenced */
    EndRule endRule(EndRule.Parts parts, WalState wal);

    /**
     * Bounds what a takeover has to read, and what the loss of the stores can destroy.
     *
     * @param minSlotBytes the space that the smallest slot takes in a store
     */
    record UploadLimits(int slots, long ageMs, int minSlotBytes) {
        /** A takeover needs a request for each slot. */
        public static final UploadLimits BUCKETS = new UploadLimits(256, Long.MAX_VALUE, 0);
    }
}
