// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import java.util.concurrent.CompletableFuture;

/**
 * The commands that move topics between the clusters. Any broker can run them, they do not block the caller, and they are safe to retry.
 * They fail with MISSING or INVALID for a wrong request, and with INDETERMINATE if the metadata quorum is unavailable for so long that the
 * outcome is unknown.
 */
public interface Cutover {
    /** Evaluates the gates, after bringing configurations and group offsets up to date. */
    CompletableFuture<CutoverResult> check(CutoverRequest request);

    /** Evaluates the gates, then switches all of the topics to this cluster, or none. */
    CompletableFuture<CutoverResult> switchOver(CutoverRequest request);

    /** Evaluates the gates for deleting this cluster's copies of the topics. */
    CompletableFuture<CutoverResult> checkDeletion(CutoverRequest request);

    /** Prepares the deletion of the link: its ACLs become ordinary ones if it has finished topics, and are deleted otherwise. */
    CompletableFuture<CutoverResult> endScopes(CutoverRequest request);

    /** Returns all of the topics to the source, or none, and then writes the positions of their groups there. */
    CompletableFuture<CutoverResult> returnToSource(CutoverRequest request);

    /** Stops the feed of switched topics for good. Accepting {@link Gate#WAY_BACK} does not wait for the feed to catch up. */
    CompletableFuture<CutoverResult> finish(CutoverRequest request);
}
