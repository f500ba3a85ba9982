// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.follow;

import io.freshet.metadata.Manifests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/** The streams of the partitions that one broker leads, as images change. Metadata thread. */
final class LedStreams {
    private final int brokerId;
    private final Manifests manifests;
    private final Map<Uuid, Map<Integer, Long>> streamsByTopic = new HashMap<>();
    /** The leader epoch of each stream that is led. */
    private final Map<Long, Integer> led = new HashMap<>();

    private boolean lacksStreams;

    /** @param manifests knows the stream of each partition */
    LedStreams(int brokerId, Manifests manifests) {
        this.brokerId = brokerId;
        this.manifests = manifests;
    }

    boolean isLed(long streamId) {
        return led.containsKey(streamId);
    }

    /** Whether a partition is led whose stream is not known; then {@link #onReplaced} is worth a try later. */
    boolean lacksStreams() {
        return lacksStreams;
    }

    /**
     * What has begun or ended with one change of the image.
     *
     * @param interrupted those of {@code begun} that may have had another leader before, which alone received their segments
     */
    record Changes(List<Long> begun, List<Long> interrupted, List<Long> ended) {
        Changes() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    /** Follows one change. */
    Changes onChange(MetadataDelta delta) {
        Changes changes = new Changes();
        if (delta.topicsDelta() == null) {
            return changes;
        }
        for (Uuid deleted : delta.topicsDelta().deletedTopicIds()) {
            Map<Integer, Long> streams = streamsByTopic.remove(deleted);
            if (streams != null) {
                streams.values().forEach(streamId -> ended(streamId, changes));
            }
        }
        for (TopicDelta topic : delta.topicsDelta().changedTopics().values()) {
            topic.partitionChanges()
                    .forEach((partition, registration) -> follow(topic.id(), partition, registration, changes));
        }
        return changes;
    }

    /** Starts over from an image for which no delta is available. */
    Changes onReplaced(MetadataImage image) {
        Changes changes = new Changes();
        streamsByTopic.clear();
        lacksStreams = false;
        for (TopicImage topic : image.topics().topicsById().values()) {
            topic.partitions()
                    .forEach((partition, registration) -> follow(topic.id(), partition, registration, changes));
        }
        Set<Long> gone = new HashSet<>(led.keySet());
        streamsByTopic.values().forEach(streams -> streams.values().forEach(gone::remove));
        gone.forEach(streamId -> ended(streamId, changes));
        changes.begun.clear();
        changes.begun.addAll(led.keySet());
        return changes;
    }

    private void follow(Uuid topicId, int partition, PartitionRegistration registration, Changes changes) {
        if (registration.leader == brokerId) {
            OptionalLong streamId = manifests.streamId(topicId, partition);
            lacksStreams |= streamId.isEmpty();
            if (streamId.isPresent()) {
                streamsByTopic.computeIfAbsent(topicId, id -> new HashMap<>()).put(partition, streamId.getAsLong());
                leads(streamId.getAsLong(), registration.leaderEpoch, changes);
            }
        } else {
            Map<Integer, Long> streams = streamsByTopic.get(topicId);
            Long streamId = streams == null ? null : streams.remove(partition);
            if (streamId != null) {
                ended(streamId, changes);
            }
        }
    }

    /** One change of the image can span several leader epochs, so only consecutive epochs prove that no other broker led. */
    private void leads(long streamId, int leaderEpoch, Changes changes) {
        Integer previousEpoch = led.put(streamId, leaderEpoch);
        boolean isInterrupted = leaderEpoch > (previousEpoch == null ? 0 : previousEpoch + 1);
        if (isInterrupted) {
            changes.interrupted.add(streamId);
        }
        if (isInterrupted || previousEpoch == null) {
            changes.begun.add(streamId);
        }
    }

    private void ended(long streamId, Changes changes) {
        if (led.remove(streamId) != null) {
            changes.ended.add(streamId);
        }
    }
}
