// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import java.util.concurrent.CompletableFuture;

/** How the owner of a WAL looks for the fence of a takeover; see broker/design/without-quorum.md. Used by the lane only. */
public interface FenceSearch {
    /**
     * Completes within a task: with true if no takeover had ended the WAL when the search began, unless its fence was deleted again, and
     * with false or an error if that is unknown. A takeover that is found stops the lane.
     */
    CompletableFuture<Boolean> isUnfenced();
}
