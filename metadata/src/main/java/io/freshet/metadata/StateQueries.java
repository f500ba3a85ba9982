// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.RetiredObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Queries to the quorum leader for state that not every node keeps. They are read-only and safe to retry. A future completes when this node
 * has applied everything that the leader had when it responded. It fails with UNAVAILABLE (no leader, or a lagging one; retriable),
 * THROTTLED (too many pending requests), or INVALID (also if the leader's version does not support the query and must be upgraded).
 */
public interface StateQueries {
    /** The maximum number of objects per query. */
    int MAX_OBJECTS = 10_000;

    /** Parts of manifests, all as of one offset of the log. */
    CompletableFuture<ManifestPages> readManifests(ManifestQuery query);

    /** Up to {@code limit} objects that manifests name, with ids above {@code afterObjectId}, ascending. */
    CompletableFuture<List<LiveObject>> readObjects(long afterObjectId, int limit);

    /** Up to {@code limit} retired objects, oldest first. */
    CompletableFuture<List<RetiredObject>> readRetiredObjects(int limit);

    /**
     * Returns the states of these objects, in the given order. The result reflects everything that was committed before the call, because
     * the responding node was still the leader after it received the query. Costs one log write.
     */
    CompletableFuture<List<ObjectState>> readObjectStates(List<Long> objectIds);
}
