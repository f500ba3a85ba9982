// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** Derives events from the changes of the metadata. Metadata thread. */
final class MetadataEvents implements MetadataNode.ImageListener {
    /**
     * The last brokers of a cluster that stops have no quorum to record their shutdown, so their sessions expire after its next start.
     * For this long, a broker therefore leaves lost sessions to those that have been running longer.
     */
    private static final long STARTUP_MS = 15_000;

    private final Consumer<Event> log;
    private final Predicate<Uuid> isUndeleted;
    private boolean isFirst = true;
    private long firstAtMs;
    private long atMs;

    MetadataEvents(Consumer<Event> log, Predicate<Uuid> isUndeleted) {
        this.log = log;
        this.isUndeleted = isUndeleted;
    }

    /** The first change is the whole image. */
    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        atMs = image.provenance().lastContainedLogTimeMs();
        if (isFirst) {
            isFirst = false;
            firstAtMs = atMs;
            return;
        }
        if (delta.clusterDelta() != null) {
            delta.clusterDelta()
                    .changedBrokers()
                    .forEach((id, broker) ->
                            brokerChanged(id, delta.image().cluster().broker(id), broker.orElse(null)));
        }
        if (delta.configsDelta() != null) {
            for (int id : image.cluster().brokers().keySet()) {
                boolean isDrained = MemberState.isDrainedByConfig(image, id);
                if (isDrained != MemberState.isDrainedByConfig(delta.image(), id)) {
                    addBroker(id, isDrained ? "is being drained" : "is no longer drained");
                }
            }
        }
        if (delta.topicsDelta() != null) {
            for (Uuid id : delta.topicsDelta().deletedTopicIds()) {
                TopicImage deleted = delta.image().topics().topicsById().get(id);
                if (deleted != null) {
                    addTopic(deleted.name(), "was deleted");
                }
            }
            topicsChanged(delta.topicsDelta().changedTopics().values());
        }
    }

    /** A broker reports its own start, because no other may be running. */
    private void brokerChanged(int id, @Nullable BrokerRegistration before, @Nullable BrokerRegistration now) {
        if (now == null) {
            addBroker(id, "was unregistered");
        } else if (before == null) {
            return;
        } else if (!before.fenced() && (now.fenced() || now.epoch() != before.epoch())) {
            if (before.inControlledShutdown() || now.inControlledShutdown()) {
                addEnd(before, Problem.NOTE, "stopped", "");
            } else if (atMs - firstAtMs >= STARTUP_MS) {
                addEnd(before, Problem.BAD, "lost its session", EventLog.lostSession(id));
            }
        } else if (!before.inControlledShutdown() && now.inControlledShutdown()) {
            addBroker(id, "is shutting down and moving its partitions to other brokers");
        }
    }

    /** Changes of leaders are summed up by the two brokers. */
    private void topicsChanged(Iterable<TopicDelta> topics) {
        Map<String, Integer> moves = new TreeMap<>();
        for (TopicDelta topic : topics) {
            if (topic.image().partitions().isEmpty()) {
                addTopic(
                        topic.name(),
                        isUndeleted.test(topic.id())
                                ? "was undeleted"
                                : "was created with "
                                        + partitions(topic.partitionChanges().size()));
                continue;
            }
            int added = topic.newPartitions().size();
            if (added > 0) {
                addTopic(
                        topic.name(),
                        "now has " + partitions(topic.image().partitions().size() + added));
            }
            topic.partitionChanges().forEach((number, partition) -> {
                PartitionRegistration before = topic.image().partitions().get(number);
                if (before != null && before.leader != partition.leader) {
                    moves.merge("from broker " + before.leader + " to " + partition.leader, 1, Integer::sum);
                }
            });
        }
        // The empty topic name makes these frequent events count against the limit of those about topics.
        moves.forEach((way, count) ->
                log.accept(new Event(atMs, -1, Problem.NOTE, partitions(count) + " moved " + way, "", "")));
    }

    private static String partitions(int count) {
        return count + (count == 1 ? " partition" : " partitions");
    }

    private void addTopic(String topic, String what) {
        log.accept(new Event(atMs, -1, Problem.NOTE, "Topic " + topic + " " + what, topic, ""));
    }

    private void addBroker(int id, String what) {
        log.accept(new Event(atMs, id, Problem.NOTE, "Broker " + id + " " + what, null, ""));
    }

    private void addEnd(BrokerRegistration ended, String level, String what, String key) {
        log.accept(new Event(atMs, ended.id(), level, "Broker " + ended.id() + " " + what, null, key, ended.epoch()));
    }
}
