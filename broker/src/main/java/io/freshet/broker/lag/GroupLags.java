// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.lag;

import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.broker.lag.CoordinatedGroups.Committed;
import io.freshet.broker.lag.GroupLag.PartitionLag;
import io.freshet.broker.lag.UnreadTimes.Position;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/**
 * Measures the lag of the consumer groups that this broker coordinates, on demand only. Calls during a measurement, or within a second
 * after it, share its result. Thread-safe.
 */
public final class GroupLags {
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);

    private final CoordinatedGroups groups;
    private final MetadataNode metadata;
    private final PartitionReads reads;
    private final UnreadTimes times;
    private final Executor executor;
    private final Clock clock;
    /** Guarded by this object's lock, as is the next one. */
    private @Nullable CompletableFuture<Snapshot> newest;

    private List<GroupLag> last = List.of();

    private record Snapshot(List<GroupLag> groups, long createdAtNs) {}

    /**
     * The dependencies for querying the groups' partitions.
     *
     * @param listener the inter-broker listener
     * @param local the partitions that this broker leads
     * @param peers queries the leaders of the other partitions
     * @param isCompacted whether log compaction may remove records of the given topic
     * @param executor inspects each group, which should not run on the coordinator's or the caller's threads
     */
    public record Sources(
            int nodeId,
            String listener,
            MetadataNode metadata,
            PartitionLogs local,
            BrokerRequests peers,
            Predicate<String> isCompacted,
            Executor executor,
            Scheduler scheduler) {}

    public GroupLags(GroupCoordinator coordinator, Sources sources, Clock clock) {
        this.groups = new CoordinatedGroups(coordinator, sources.scheduler);
        this.metadata = sources.metadata;
        this.reads =
                new PartitionReads(sources.nodeId, sources.listener, sources.metadata, sources.local, sources.peers);
        this.times = new UnreadTimes(reads, sources.isCompacted, clock);
        this.executor = sources.executor;
        this.clock = clock;
    }

    /** The current lag of all groups that this broker coordinates, by name. May take several seconds if partitions respond slowly. */
    public CompletableFuture<List<GroupLag>> query() {
        CompletableFuture<Snapshot> created;
        synchronized (this) {
            CompletableFuture<Snapshot> known = newest;
            if (known != null && isGoodEnough(known)) {
                return known.thenApply(Snapshot::groups);
            }
            created = new CompletableFuture<>();
            newest = created;
        }
        measure().whenComplete((found, failure) -> {
            if (failure != null) {
                created.completeExceptionally(failure);
                return;
            }
            synchronized (this) {
                last = found;
            }
            created.complete(new Snapshot(found, clock.nanoTime()));
        });
        return created.thenApply(Snapshot::groups);
    }

    /** The lag of a reader that resumes at these offsets without a group having committed them, such as a table's publisher. */
    public CompletableFuture<GroupLag> behind(String name, Map<TopicPartition, Long> offsets) {
        return measure(List.of(new Committed(new ListedGroup().setGroupId(name), 0, offsets, Map.of())))
                .thenApply(found -> found.get(0));
    }

    /** The last stable offset of each partition of a topic; empty unless all leaders respond. */
    public CompletableFuture<Map<Integer, Long>> stableOffsets(String topicName) {
        TopicImage topic = metadata.image().topics().getTopic(topicName);
        Set<TopicPartition> partitions = new HashSet<>();
        if (topic != null) {
            topic.partitions().keySet().forEach(partition -> partitions.add(new TopicPartition(topicName, partition)));
        }
        return reads.endOffsets(partitions, IsolationLevel.READ_COMMITTED).thenApply(ends -> {
            Map<Integer, Long> offsets = new HashMap<>();
            ends.forEach((partition, offset) -> offsets.put(partition.partition(), offset));
            return offsets.size() == partitions.size() ? offsets : Map.of();
        });
    }

    /** The latest result; empty before the first measurement. */
    public synchronized List<GroupLag> last() {
        return last;
    }

    private boolean isGoodEnough(CompletableFuture<Snapshot> known) {
        if (!known.isDone()) {
            return true;
        }
        return !known.isCompletedExceptionally()
                && clock.nanoTime() - known.getNow(new Snapshot(List.of(), 0)).createdAtNs < FRESH_NS;
    }

    private CompletableFuture<List<GroupLag>> measure() {
        try {
            return groups.all().thenComposeAsync(this::measure, executor);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<List<GroupLag>> measure(List<Committed> committed) {
        Set<TopicPartition> partitions = new HashSet<>();
        committed.forEach(group -> partitions.addAll(group.offsets().keySet()));
        return reads.endOffsets(partitions, IsolationLevel.READ_UNCOMMITTED)
                .thenComposeAsync(
                        ends -> {
                            Map<TopicPartition, Held> held = new HashMap<>();
                            ends.forEach((partition, end) -> {
                                TopicImage topic = metadata.image().topics().getTopic(partition.topic());
                                if (topic != null) {
                                    TopicIdPartition id = new TopicIdPartition(topic.id(), partition);
                                    held.put(partition, new Held(id, reads.startOffset(id), end));
                                }
                            });
                            Map<Position, Long> unread = new HashMap<>();
                            for (Committed group : committed) {
                                group.offsets().forEach((partition, offset) -> {
                                    Held log = held.get(partition);
                                    if (log != null && offset < log.endOffset) {
                                        unread.put(
                                                log.next(group.nextOffset(partition, offset, log.endOffset)),
                                                log.endOffset);
                                    }
                                });
                            }
                            return times.of(unread)
                                    .thenApply(timestamps -> committed.stream()
                                            .map(group -> lagOf(group, held, timestamps))
                                            .sorted(Comparator.comparing(GroupLag::group))
                                            .toList());
                        },
                        executor);
    }

    /** What a partition holds. */
    private record Held(TopicIdPartition id, long startOffset, long endOffset) {
        /** Where a group goes on: retention may have taken what it had not read. */
        Position next(long committedOffset) {
            return new Position(id, Math.max(committedOffset, startOffset));
        }
    }

    private GroupLag lagOf(Committed committed, Map<TopicPartition, Held> held, Map<Position, Long> timestamps) {
        List<PartitionLag> partitions = new ArrayList<>();
        committed.offsets().forEach((partition, offset) -> {
            Held log = held.get(partition);
            if (log == null) {
                partitions.add(new PartitionLag(
                        partition.topic(),
                        partition.partition(),
                        offset,
                        GroupLag.UNKNOWN,
                        GroupLag.UNKNOWN,
                        GroupLag.UNKNOWN,
                        false));
                return;
            }
            long nextOffset = committed.nextOffset(partition, offset, log.endOffset);
            long records = Math.max(0, log.endOffset - nextOffset);
            long behindMs = records == 0 ? 0 : ageMs(timestamps.get(log.next(nextOffset)));
            boolean isOutsideLog =
                    nextOffset < log.startOffset || (offset > log.endOffset && !reads.isLocalCopy(partition));
            partitions.add(new PartitionLag(
                    partition.topic(), partition.partition(), offset, log.endOffset, records, behindMs, isOutsideLog));
        });
        partitions.sort(Comparator.comparing(PartitionLag::topic).thenComparing(PartitionLag::partition));
        return new GroupLag(
                committed.group().groupId(),
                committed.group().groupType(),
                committed.group().groupState(),
                committed.members(),
                partitions);
    }

    private long ageMs(@Nullable Long timestampMs) {
        if (timestampMs == null) {
            return GroupLag.UNKNOWN;
        }
        return timestampMs == UnreadTimes.NONE ? 0 : Math.max(0, clock.wallMs() - timestampMs);
    }
}
