// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.group.StoredGroups;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.LeaderEras;
import io.freshet.metadata.MetadataRebuild;
import io.freshet.metadata.MetadataRebuild.RebuiltPartition;
import io.freshet.recovery.Rebuild.RebuiltStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/** Completes the topics of a rebuild with their empty partitions, IDs and configurations. */
record RebuiltTopics(
        TopicNames names, TopicSettings settings, StoredGroups groups, FoundTables tables, RecoveryListener listener) {

    /** A new stream for each partition that has none among {@code known}, with IDs from {@code firstStreamId}. */
    List<RebuiltStream> emptyPartitions(List<RebuiltStream> known, long firstStreamId) {
        Set<TopicPartition> taken = known.stream()
                .map(stream -> new TopicPartition(stream.topic(), stream.partition()))
                .collect(Collectors.toSet());
        List<RebuiltStream> added = new ArrayList<>();
        names.partitions().forEach((topic, listed) -> {
            int count = partitionCount(topic, listed);
            if (count > listed.size()) {
                listener.progress("rebuild: the map lists " + listed.size() + " of the " + count + " partitions of "
                        + topic + "; the others are created empty");
            }
            for (int partition = 0; partition < count; partition++) {
                if (!taken.contains(new TopicPartition(topic, partition))) {
                    added.add(new RebuiltStream(firstStreamId + added.size(), topic, partition, 0, 0, 0, 0));
                }
            }
        });
        return added;
    }

    /** Coordinators find their state by hashing, so an internal topic needs its original count even if the map is incomplete. */
    private int partitionCount(String topic, SortedSet<Integer> listed) {
        int minimum = listed.last() + 1;
        int configured = Math.max(minimum, settings.partitionCount(topic).orElse(minimum));
        int count = listed.size() == minimum ? minimum : configured;
        if (!topic.equals(Topic.GROUP_METADATA_TOPIC_NAME) || groups.fits(count)) {
            return count;
        }
        if (groups.fits(configured)) {
            return configured;
        }
        listener.progress("rebuild: WARNING: with " + count + " partitions in " + topic
                + ", some groups will not find their offsets. Check the partition numbers in the map, list the topic's"
                + " last partition, and rebuild again before you start the node");
        return count;
    }

    /** Adds the topics of {@code streams}, which are sorted by partition and include the {@link #emptyPartitions}. */
    void addTo(MetadataRebuild metadata, List<RebuiltStream> streams) {
        Map<String, List<RebuiltPartition>> topics = new TreeMap<>();
        for (RebuiltStream stream : streams) {
            topics.computeIfAbsent(stream.topic(), name -> new ArrayList<>())
                    .add(new RebuiltPartition(
                            stream.partition(),
                            stream.streamId(),
                            LeaderEras.afterLoss(stream.leaderEpoch()), // a block WAL may hold records of newer owners
                            stream.startOffset()));
        }
        Set<Uuid> usedIds = new HashSet<>();
        topics.forEach((name, partitions) -> {
            metadata.addTopic(name, topicId(name, usedIds), settings.of(name, names.configs(name)), partitions);
            String limits = TopicSettings.liftedLimits(name, names.configs(name));
            if (!limits.isEmpty()) {
                listener.progress("rebuild: " + name + " keeps all records; the mirror had " + limits);
            }
        });
    }

    /** Tables and committed offsets refer to the original ID. If a map renames topics, two of them can claim one ID. */
    private Uuid topicId(String topic, Set<Uuid> usedIds) {
        Optional<Uuid> original =
                names.topicId(topic).or(() -> tables.topicId(topic)).or(() -> groups.topicId(topic));
        return original.isPresent() && usedIds.add(original.get()) ? original.get() : randomId();
    }

    static Uuid randomId() {
        while (true) {
            UUID random = Randomness.secure().nextUuid();
            Uuid id = new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
            if (!Uuid.RESERVED.contains(id) && !id.toString().startsWith("-")) {
                return id;
            }
        }
    }
}
