// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.common.runtime.Clock;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * How long each voter takes to store records, as its leader sees it: the time from a fetch response with records to the next fetch. Fetches
 * are noted on arrival, so the time that they wait for the leader's own disk is not included. Thread-safe.
 */
final class FollowerLatencies {
    private final Clock clock;
    private final Map<Integer, Follower> followers = new HashMap<>();

    private static final class Follower {
        private long latencyNs = Long.MAX_VALUE;
        private long respondedNs;
        private boolean isFetchDue;
        private boolean hasRecords;
    }

    FollowerLatencies(Clock clock) {
        this.clock = clock;
    }

    synchronized void onFetch(int voterId) {
        Follower follower = followers.computeIfAbsent(voterId, id -> new Follower());
        if (follower.isFetchDue && follower.hasRecords) {
            follower.latencyNs = clock.nanoTime() - follower.respondedNs;
        }
        follower.isFetchDue = false;
    }

    synchronized void onResponse(int voterId, FetchResponseData response) {
        Follower follower = followers.computeIfAbsent(voterId, id -> new Follower());
        follower.respondedNs = clock.nanoTime();
        follower.isFetchDue = true;
        follower.hasRecords = response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> FetchResponse.recordsSize(partition) > 0);
    }

    /** The last latency, or the time for which the next fetch has been due if that is longer. {@link Long#MAX_VALUE} if it is unknown. */
    synchronized long latencyNs(int voterId) {
        Follower follower = followers.get(voterId);
        if (follower == null) {
            return Long.MAX_VALUE;
        }
        return Math.max(follower.latencyNs, follower.isFetchDue ? clock.nanoTime() - follower.respondedNs : 0);
    }
}
