// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.MetadataNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/**
 * Recent events of the cluster, taken from the metadata log, and of this broker's components. Retains the latest {@link #KEPT} of each.
 * Thread-safe.
 */
final class NodeEvents implements MetadataNode.ImageListener {
    static final int KEPT = 200;

    private final int nodeId;
    private final Clock clock;
    private final Deque<NodeReports.Event> ofCluster = new ArrayDeque<>();
    private final Deque<NodeReports.Event> ofNode = new ArrayDeque<>();
    private Set<String> complaints = Set.of();
    private boolean isFirst = true;

    NodeEvents(int nodeId, Clock clock) {
        this.nodeId = nodeId;
        this.clock = clock;
    }

    synchronized List<NodeReports.Event> ofCluster() {
        return new ArrayList<>(ofCluster);
    }

    synchronized List<NodeReports.Event> ofNode() {
        return new ArrayList<>(ofNode);
    }

    /** Compares what this broker complains of with what it did before. */
    synchronized void note(List<String> now) {
        Set<String> present = new HashSet<>(now);
        for (String complaint : present) {
            if (!complaints.contains(complaint)) {
                add(ofNode, clock.wallMs(), "bad", "Broker " + nodeId + ": " + complaint);
            }
        }
        for (String gone : complaints) {
            if (!present.contains(gone)) {
                add(ofNode, clock.wallMs(), "good", "Broker " + nodeId + " recovered from: " + gone);
            }
        }
        complaints = present;
    }

    /** The first change is the whole image: nothing of it is news. */
    @Override
    public synchronized void onChange(MetadataDelta delta, MetadataImage image) {
        if (isFirst) {
            isFirst = false;
            return;
        }
        long atMs = image.provenance().lastContainedLogTimeMs();
        if (delta.clusterDelta() != null) {
            delta.clusterDelta()
                    .changedBrokers()
                    .forEach((id, broker) ->
                            brokerChanged(atMs, id, delta.image().cluster().broker(id), broker.orElse(null)));
        }
        if (delta.topicsDelta() != null) {
            for (Uuid id : delta.topicsDelta().deletedTopicIds()) {
                TopicImage deleted = delta.image().topics().topicsById().get(id);
                if (deleted != null) {
                    addTopic(atMs, deleted.name(), "was deleted");
                }
            }
            topicsChanged(atMs, delta.topicsDelta().changedTopics().values());
        }
    }

    private void brokerChanged(
            long atMs, int id, @Nullable BrokerRegistration before, @Nullable BrokerRegistration now) {
        if (now == null) {
            add(ofCluster, atMs, "note", "Broker " + id + " was unregistered");
        } else if (before == null || before.fenced() != now.fenced()) {
            if (!now.fenced()) {
                add(ofCluster, atMs, "good", "Broker " + id + " is active");
            } else if (before != null && before.inControlledShutdown()) {
                add(ofCluster, atMs, "note", "Broker " + id + " stopped");
            } else if (before != null) {
                add(ofCluster, atMs, "bad", "Broker " + id + " missed its heartbeats and its session timed out");
            }
        } else if (!before.inControlledShutdown() && now.inControlledShutdown()) {
            add(
                    ofCluster,
                    atMs,
                    "note",
                    "Broker " + id + " is shutting down and moving its partitions to other brokers");
        }
    }

    /** Moves of leadership are summed up by where they come from and go to. */
    private void topicsChanged(long atMs, Iterable<TopicDelta> topics) {
        Map<String, Integer> moves = new TreeMap<>();
        for (TopicDelta topic : topics) {
            if (topic.image().partitions().isEmpty()) {
                addTopic(
                        atMs,
                        topic.name(),
                        "was created with "
                                + partitions(topic.partitionChanges().size()));
                continue;
            }
            topic.partitionChanges().forEach((number, partition) -> {
                PartitionRegistration before = topic.image().partitions().get(number);
                if (before != null && before.leader != partition.leader) {
                    moves.merge("from broker " + before.leader + " to " + partition.leader, 1, Integer::sum);
                }
            });
        }
        moves.forEach((way, count) -> add(ofCluster, atMs, "note", partitions(count) + " moved " + way));
    }

    private static String partitions(int count) {
        return count + (count == 1 ? " partition" : " partitions");
    }

    private void addTopic(long atMs, String topic, String what) {
        add(ofCluster, new NodeReports.Event(atMs, nodeId, "note", "Topic " + topic + " " + what, topic));
    }

    private void add(Deque<NodeReports.Event> to, long atMs, String level, String text) {
        add(to, new NodeReports.Event(atMs, nodeId, level, text, null));
    }

    private static void add(Deque<NodeReports.Event> to, NodeReports.Event event) {
        to.addLast(event);
        if (to.size() > KEPT) {
            to.removeFirst();
        }
    }
}
