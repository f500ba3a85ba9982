// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The brokers that can write parts of each other's tables. Thread-safe; no call blocks. */
public interface TableCluster {
    /** The ID of this broker. */
    int brokerId();

    /** Where a topic's data and its possible writers are now. */
    Layout layout(TopicTable topic);

    /** The last stable offset of each partition; empty unless all leaders respond. Completes or fails within seconds. */
    CompletableFuture<Map<Integer, Long>> stableOffsets(TopicTable topic);

    /** Why this broker must not write rows with these settings for another broker; empty if it may. */
    Optional<String> rejection(TopicTable topic);

    /** Calls {@link TableService#serveCommitter} on another broker. Completes or fails within seconds. */
    CompletableFuture<String> send(int brokerId, String request);

    /**
     * @param candidates the running brokers that may write the table, including this one
     * @param leaders by partition; -1 if there is none
     * @param zones by broker; empty text if it has none
     */
    record Layout(Set<Integer> candidates, Map<Integer, Integer> leaders, Map<Integer, String> zones) {
        public Layout {
            candidates = Set.copyOf(candidates);
            leaders = Map.copyOf(leaders);
            zones = Map.copyOf(zones);
        }

        public int leader(int partition) {
            return leaders.getOrDefault(partition, -1);
        }

        public String zone(int brokerId) {
            return zones.getOrDefault(brokerId, "");
        }
    }
}
