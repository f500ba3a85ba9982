// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import io.freshet.broker.traffic.TopicTraffic;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/** Finds the topics that write the most to this broker's replicated WAL. Thread-safe. */
final class BusiestTopics {
    private static final int MAX_TOPICS = 3;

    /** Moving a topic with a smaller share of the bytes of the busiest one would only increase its latency. */
    private static final double MIN_SHARE = 0.1;

    private final Supplier<? extends Collection<TopicTraffic>> traffic;

    /** The totals at the last two samples. Traffic is measured from the earlier one, so that it covers at least one interval. */
    private Map<Uuid, Long> earlier = Map.of();

    private Map<Uuid, Long> latest = Map.of();

    BusiestTopics(Supplier<? extends Collection<TopicTraffic>> traffic) {
        this.traffic = traffic;
    }

    /** Must be called regularly. */
    synchronized void sample() {
        earlier = latest;
        latest = new HashMap<>();
        traffic.get()
                .forEach(topic -> latest.put(topic.topicId(), topic.totals().bytesIn()));
    }

    /** The texts are the same on all brokers, so that the cluster reports a topic once. */
    synchronized List<Problem> problems(Set<String> topicsOnWal, boolean hasS3Wal) {
        List<Map.Entry<String, Long>> busiest = traffic.get().stream()
                .filter(topic -> topicsOnWal.contains(topic.topic()) && !Topic.isInternal(topic.topic()))
                .map(topic ->
                        Map.entry(topic.topic(), topic.totals().bytesIn() - earlier.getOrDefault(topic.topicId(), 0L)))
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_TOPICS)
                .toList();
        return busiest.stream()
                .filter(topic -> topic.getValue() > MIN_SHARE * busiest.get(0).getValue())
                .map(topic -> problem(topic.getKey(), hasS3Wal))
                .toList();
    }

    private static Problem problem(String topic, boolean hasS3Wal) {
        return Problem.note(
                        DiskShortages.CHECK,
                        topic,
                        "Topic " + topic + " is among the busiest on the saturated replicated WAL",
                        (hasS3Wal ? "Run" : "Add s3 to wal.lanes on all nodes, and run")
                                + " bin/kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic " + topic
                                + " --add-config wal.lane=s3 if it tolerates a higher produce latency")
                .ofTopic();
    }
}
