// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.lag.GroupLag;
import io.freshet.console.health.Event;
import io.freshet.protocol.ConnectedClient;
import io.freshet.storage.CachedRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A broker's status reports, sent between nodes as JSON. Fields may be added, and missing fields are null or 0. */
final class NodeReports {
    private NodeReports() {}

    /**
     * The broker as a whole.
     *
     * @param upMs for how long its process has served
     */
    record Status(int nodeId, long upMs, TrafficHistory.Traffic hour, TrafficHistory.Traffic day, Store store) {}

    /**
     * How it uses storage; totals since its process started.
     *
     * @param lanes the WAL lanes that it runs
     * @param uploadedObjects segments went into so many objects
     * @param cacheHits blocks that were read from memory
     * @param diskHits blocks that were read from the disk cache
     * @param cacheLoads requests for blocks that neither had
     * @param expressStores empty if it runs no express WAL
     */
    record Store(
            List<Requests> requests,
            List<Lane> lanes,
            long uploadedBytes,
            long uploadedObjects,
            long cacheHits,
            long diskHits,
            long cacheLoads,
            long cacheBytes,
            long tailBytes,
            long tailLimitBytes,
            long orphansDeleted,
            List<WalStore> expressStores) {}

    /**
     * One store of the broker's express WAL.
     *
     * @param problem why it receives no copies; null if it does
     * @param meanPutMs the mean latency of its PUT requests for slots
     */
    record WalStore(String name, @Nullable String problem, long requests, double meanPutMs) {}

    /** Requests to the object store of one operation. */
    record Requests(String operation, long count, long failed, long bytes, double meanMs) {}

    /** @param used share of its capacity, 0 to 1 */
    record Lane(String name, double used, boolean isFailed) {}

    /** The topics that have partitions on the broker. */
    record Topics(List<Topic> topics) {}

    /** @param walBytes those of {@code bytes} that no object holds yet */
    record Topic(
            String name,
            int partitions,
            long bytes,
            long walBytes,
            double bytesInPerSecond,
            double bytesOutPerSecond,
            double recordsInPerSecond) {}

    /** One topic's partitions on the broker. */
    record Partitions(List<Partition> partitions, TrafficHistory.Traffic hour) {}

    /**
     * One partition, from its log start to its end.
     *
     * @param committedEndOffset from here on records are in the WAL only
     * @param memoryBytes those of {@code objectBytes} that are in memory, too
     * @param diskBytes those that are in this broker's disk cache and not in memory
     * @param cached where those are, in offset order
     * @param oldestMs time of the oldest record that an object holds; −1 if none does
     * @param wal the {@code lane} as users know it, which differs for the replicated WAL; null from release 0.5.0
     */
    record Partition(
            int partition,
            int leader,
            long startOffset,
            long committedEndOffset,
            long endOffset,
            long objectBytes,
            long walBytes,
            long memoryBytes,
            long diskBytes,
            List<CachedRange> cached,
            int segments,
            long oldestMs,
            String lane,
            @Nullable String wal) {}

    /** The groups that the broker coordinates. */
    record Groups(List<GroupLag> groups) {}

    /** Who is connected to the broker. */
    record Clients(List<ConnectedClient> clients) {}

    /** The events of the cluster, newest first. */
    record Events(List<Event> events) {}
}
