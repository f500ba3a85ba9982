// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the source broker from which one partition is fetched: the leader, or the replica that it prefers for this broker's rack
 * (KIP-392). Only the link's thread uses it.
 */
final class ReadReplica {
    /** A replica that has lost its leader looks idle, so the leader is asked again after this time. */
    private static final long PREFERENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long FALLBACK_NS = TimeUnit.SECONDS.toNanos(30);

    private @Nullable Node preferred;
    private long preferredUntilNs;
    private long leaderOnlyUntilNs;

    /**
     * Where a fetch goes.
     *
     * @param rack empty in a fetch that the leader must serve itself
     */
    record Route(Node node, String rack) {}

    ReadReplica(long nowNs) {
        leaderOnlyUntilNs = nowNs;
    }

    /** The route of the next fetch. An empty {@code rack} requires the leader. */
    Route route(Node leader, String rack, long nowNs) {
        boolean isLeaderOnly = rack.isEmpty() || nowNs - leaderOnlyUntilNs < 0;
        if (isLeaderOnly || nowNs - preferredUntilNs >= 0) {
            preferred = null;
        }
        return new Route(preferred == null ? leader : preferred, isLeaderOnly ? "" : rack);
    }

    /** Whether the latest route leads to a follower. */
    boolean isFollower() {
        return preferred != null;
    }

    void prefer(Node replica, long nowNs) {
        preferred = replica;
        preferredUntilNs = nowNs + PREFERENCE_NS;
    }

    void forget() {
        preferred = null;
    }

    /** Uses only the leader for a while. */
    void fallBack(long nowNs) {
        preferred = null;
        leaderOnlyUntilNs = nowNs + FALLBACK_NS;
    }
}
