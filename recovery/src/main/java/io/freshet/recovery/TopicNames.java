// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.mirror.MirroredTopics;
import io.freshet.metadata.mirror.MirroredTopics.MirroredTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/** The topics in the metadata mirror and in the map. Objects identify a partition only by its stream ID. Immutable once built. */
final class TopicNames {
    private final Map<Long, Name> names = new TreeMap<>();
    private final Map<Long, Long> ends = new TreeMap<>();
    private final Map<String, SortedSet<Integer>> partitions = new TreeMap<>();
    private final Map<String, Uuid> ids = new HashMap<>();
    private final Map<String, Map<String, String>> configs = new HashMap<>();

    private TopicNames() {}

    /** A partition. */
    record Name(String topic, int partition) {}

    /**
     * Combines both sources. The map overrides the mirror's name of a stream.
     *
     * @throws FreshetException INVALID if the mirror has a newer stream for a partition than the map
     */
    static TopicNames of(List<TopicMap.Entry> map, List<MirroredTopic> mirrored) {
        TopicNames names = new TopicNames();
        Map<Name, Long> mapped = new HashMap<>();
        map.forEach(entry -> mapped.put(new Name(entry.topic(), entry.partition()), entry.streamId()));
        mirrored.stream().filter(topic -> !isReplaced(topic, mapped)).forEach(names::add);
        map.forEach(names::add);
        Map<Name, Long> streams = new HashMap<>();
        names.names.forEach((streamId, name) -> {
            names.list(name);
            Long other = streams.put(name, streamId);
            if (other != null) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "The map and the metadata mirror assign different streams, " + other + " and " + streamId
                                + ", to partition " + name.topic() + "-" + name.partition()
                                + ". The topic may have been re-created; remove it from the map, or rename it there");
            }
        });
        return names;
    }

    /** Stream IDs increase, so a higher one in the map means that the topic was re-created after the end of the mirror. */
    private static boolean isReplaced(MirroredTopic topic, Map<Name, Long> mapped) {
        long newest = topic.streams().values().stream()
                .mapToLong(MirroredTopics.MirroredStream::streamId)
                .max()
                .orElse(Long.MAX_VALUE);
        return topic.streams().keySet().stream()
                .anyMatch(partition ->
                        mapped.getOrDefault(new Name(topic.name(), partition), TopicMap.NO_STREAM) > newest);
    }

    private void add(MirroredTopic topic) {
        ids.put(topic.name(), topic.topicId());
        configs.put(topic.name(), topic.configs());
        topic.streams().forEach((partition, stream) -> {
            names.put(stream.streamId(), new Name(topic.name(), partition));
            ends.put(stream.streamId(), stream.endOffset());
        });
    }

    private void add(TopicMap.Entry entry) {
        Name name = new Name(entry.topic(), entry.partition());
        list(name);
        if (entry.topicId() != null) {
            ids.putIfAbsent(entry.topic(), entry.topicId());
        }
        if (entry.streamId() != TopicMap.NO_STREAM) {
            names.put(entry.streamId(), name);
            ends.merge(entry.streamId(), entry.endOffset(), Math::max);
        }
    }

    private void list(Name name) {
        partitions.computeIfAbsent(name.topic(), topic -> new TreeSet<>()).add(name.partition());
    }

    /** The partition of a stream. An unknown stream becomes a topic with an unused name. */
    Name of(long streamId) {
        Name known = names.get(streamId);
        if (known != null) {
            return known;
        }
        String topic = "recovered-" + streamId;
        for (int suffix = 2; partitions.containsKey(topic); suffix++) {
            topic = "recovered-" + streamId + "-" + suffix;
        }
        return new Name(topic, 0);
    }

    /** The named streams, each with its last known committed end offset. */
    Map<Long, Long> knownEnds() {
        return ends;
    }

    /** The listed partitions of each named topic, with or without a stream. */
    Map<String, SortedSet<Integer>> partitions() {
        return partitions;
    }

    /** The partitions of {@code topic} by stream ID. */
    Map<Long, Integer> streamsOf(String topic) {
        Map<Long, Integer> streams = new HashMap<>();
        names.forEach((streamId, name) -> {
            if (name.topic().equals(topic)) {
                streams.put(streamId, name.partition());
            }
        });
        return streams;
    }

    Optional<Uuid> topicId(String topic) {
        return Optional.ofNullable(ids.get(topic));
    }

    /** The topic's own configuration in the mirror; empty if the mirror does not have the topic. */
    Map<String, String> configs(String topic) {
        return configs.getOrDefault(topic, Map.of());
    }
}
