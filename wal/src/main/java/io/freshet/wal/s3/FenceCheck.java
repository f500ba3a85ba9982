// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.runtime.Clock;
import io.freshet.wal.slot.FenceSearch;
import io.freshet.wal.slot.FenceWatch;
import java.util.concurrent.CompletableFuture;

/** Proves that no takeover had ended a WAL when the check began. Used by the lane only. */
public record FenceCheck(FenceSearch search, FenceWatch watch, Clock clock) {

    /**
     * Completes with false if the WAL is being taken over or has stopped, or if a fence could have been deleted again. May fail if a
     * store does. A fence that is found stops the lane.
     *
     * @param earlier a time at which the caller knows that there was no fence
     */
    CompletableFuture<Boolean> run(FenceWatch.Proof earlier) {
        watch.proved(earlier.atNs(), earlier.atWallMs());
        FenceWatch.Proof began = FenceWatch.Proof.now(clock);
        return search.isUnfenced().thenApply(isUnfenced -> {
            if (!isUnfenced || watch.isProofDue()) {
                return false;
            }
            watch.proved(began.atNs(), began.atWallMs());
            return true;
        });
    }
}
