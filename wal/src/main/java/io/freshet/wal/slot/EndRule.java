// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.SerialTasks;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/** Fences the WAL of a failed owner, and decides where it ends. One instance makes one attempt. Used by tasks only. */
public interface EndRule {
    /** Completes when the owner can acknowledge nothing more, and every other attempt would find the same end. */
    CompletableFuture<End> find();

    /** Fails if the stores have lost slots since {@link #find}. Called after the slots have been read. */
    default CompletableFuture<Void> confirm() {
        return CompletableFuture.completedFuture(null);
    }

    /** @param writerId the broker that signs the fences */
    record Parts(
            int writerId,
            WalRegistry registry,
            SlotFormat format,
            SerialTasks tasks,
            LaneRetries retries,
            Clock clock) {}

    /** The slots that belong to the WAL. */
    record End(long endSlot, SlotSource slots, NavigableMap<Long, Long> sizes) {}
}
