// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.jspecify.annotations.Nullable;

/** A group with at most one member. A consumer stays a member between steps; a share consumer leaves, because it would lock records. */
final class Group implements AutoCloseable {
    final String name;
    final GroupType type;
    final Positions positions;
    private final Map<TopicPartition, Long> reportedStarts = new HashMap<>();
    private Side side;
    private List<TopicPartition> lastRead = List.of();
    private @Nullable KafkaConsumer<Long, Long> member;

    Group(String prefix, GroupType type, Positions positions, Side side) {
        this.name = prefix + type.name().toLowerCase(Locale.ROOT);
        this.type = type;
        this.positions = positions;
        this.side = side;
    }

    Side side() {
        return side;
    }

    /** The partitions that the group has read in its current cluster. */
    List<TopicPartition> lastRead() {
        return lastRead;
    }

    boolean isReading(Side cluster, List<String> topics) {
        return member != null
                && side.equals(cluster)
                && lastRead.stream().map(TopicPartition::topic).anyMatch(topics::contains);
    }

    /** The start offset that Kafka reports for a share group lacks its last acknowledgements, so those records may be delivered again. */
    void restartAtReportedOffsets() {
        positions.allowRedelivery(reportedStarts);
    }

    void moveTo(Side next) {
        close();
        if (!next.equals(side)) {
            restartAtReportedOffsets();
        }
        side = next;
        lastRead = List.of();
    }

    /** Reads and commits all records of the topics. */
    void read(List<Topic> topics) throws Exception {
        Map<TopicPartition, Long> ends = new LinkedHashMap<>();
        topics.forEach(topic -> ends.putAll(topic.ends));
        List<String> names = topics.stream().map(topic -> topic.name).toList();
        if (type == GroupType.SHARE) {
            share(names, ends);
            var reported = side.admin()
                    .listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec().topicPartitions(ends.keySet())))
                    .partitionsToOffsetInfo(name)
                    .get();
            ends.keySet()
                    .forEach(partition -> reportedStarts.put(
                            partition, requireNonNull(reported.get(partition)).startOffset()));
        } else {
            consume(names, ends);
        }
        lastRead = List.copyOf(ends.keySet());
    }

    private void consume(List<String> topics, Map<TopicPartition, Long> ends) {
        if (member == null) {
            member = side.consumer(Map.of(
                    "group.id",
                    name,
                    "group.protocol",
                    type.name(),
                    "enable.auto.commit",
                    false,
                    "auto.offset.reset",
                    "earliest",
                    "metadata.max.age.ms",
                    2000));
        }
        KafkaConsumer<Long, Long> consumer = member;
        consumer.subscribe(topics);
        Side.await(name + " reads to " + ends).until(() -> {
            var records = consumer.poll(Side.POLL);
            positions.advance(records);
            if (!records.isEmpty()) {
                consumer.commitSync(Side.TIMEOUT);
            }
            return consumer.assignment().containsAll(ends.keySet()) && positions.areAt(ends);
        });
        ends.forEach((partition, end) -> assertThat(consumer.position(partition, Side.TIMEOUT))
                .as("the position in %s", partition)
                .isEqualTo(end));
    }

    private void share(List<String> topics, Map<TopicPartition, Long> ends) {
        try (var consumer = new KafkaShareConsumer<>(
                side.client(Side.APP, Map.of("group.id", name)), new LongDeserializer(), new LongDeserializer())) {
            consumer.subscribe(topics);
            Side.await(name + " reads to " + ends).until(() -> {
                positions.advance(consumer.poll(Side.POLL));
                assertThat(consumer.commitSync(Side.TIMEOUT).values())
                        .as("acknowledgement errors")
                        .allMatch(Optional::isEmpty);
                return positions.areAt(ends);
            });
        }
    }

    void rewind(TopicPartition partition, long offset) throws Exception {
        close();
        Rejection.unlessDone(
                type == GroupType.SHARE
                        ? side.admin()
                                .alterShareGroupOffsets(name, Map.of(partition, offset))
                                .all()
                        : side.admin()
                                .alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(offset)))
                                .all());
        positions.seek(partition, offset);
        reportedStarts.remove(partition);
    }

    /** What the cluster stores for the group, for the report of a failure. */
    String describe(Side cluster) throws InterruptedException {
        try {
            return (type == GroupType.SHARE
                            ? cluster.admin()
                                    .listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
                                    .partitionsToOffsetInfo(name)
                            : cluster.admin().listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata())
                    .get()
                    .toString();
        } catch (ExecutionException e) {
            return e.toString();
        }
    }

    /** Stops the member. The next read starts another. */
    @Override
    public void close() {
        if (member != null) {
            member.close();
            member = null;
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
