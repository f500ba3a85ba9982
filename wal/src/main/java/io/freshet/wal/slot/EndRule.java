// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.SerialTasks;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;

/** Fences the WAL of a failed owner, and decides where it ends. One instance makes one attempt. Used by tasks only. */
public interface EndRule {
    /** Completes when the owner can acknowledge nothing more. If attempts find different ends, the first seal counts. */
    CompletableFuture<End> find();

    /** Fails if the stores have lost slots since {@link #find}. Called after the slots have been read. */
    default CompletableFuture<Void> confirm() {
        return CompletableFuture.completedFuture(null);
    }

    /** The rule for an immediate second attempt, after the end was not found or a slot not read. Fails if there is none. */
    default CompletableFuture<EndRule> afterFailure(FreshetException failure) {
        return CompletableFuture.failedFuture(failure);
    }

    /** The quorum has accepted the end of this attempt. */
    default void onSealed(long endSlot) {}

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
