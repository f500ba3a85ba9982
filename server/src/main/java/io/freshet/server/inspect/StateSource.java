// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.inspect;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.ObjectState;
import java.util.List;

/**
 * The quorum's view of objects and manifests, which is fetched from the leader if this node does not store them. Every call may block, and
 * fails with UNAVAILABLE if there is no response.
 */
public interface StateSource {
    /** Up to {@code limit} objects that manifests name, with ids above {@code afterObjectId}, ascending. Omits staged objects, which the store lacks. */
    List<LiveObject> objects(long afterObjectId, int limit);

    /** Up to {@code limit} segments in offset order, from the one that holds {@code offset} (or the first after it) on. */
    List<StreamSegment> segments(long streamId, long offset, int limit);

    /** What is known of each of these objects, in their order. */
    List<ObjectState> objectStates(List<Long> objectIds);
}
