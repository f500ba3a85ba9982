// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.checker.HistoryWriter;
import io.freshet.tests.checker.Operation;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A topic, its only producer, and the offsets that its clients were promised. Used by one thread at a time. */
final class Topic implements AutoCloseable {
    final String name;
    final Map<TopicPartition, Long> ends = new LinkedHashMap<>();

    /** No record from these offsets on may be deleted in the cluster that owns the topic. */
    final Map<TopicPartition, Long> starts = new HashMap<>();

    /** Higher than {@link #starts} where the source has deleted records after the switch. */
    final Map<TopicPartition, Long> sourceStarts = new HashMap<>();

    private final HistoryWriter history;
    private Side producerSide;
    private @Nullable KafkaProducer<Long, Long> producer;
    private long nextValue;

    Topic(String name, HistoryWriter history, Side source) {
        this.name = name;
        this.history = history;
        producerSide = source;
        grow(1);
    }

    void grow(int partitions) {
        while (ends.size() < partitions) {
            TopicPartition partition = new TopicPartition(name, ends.size());
            List.of(ends, starts, sourceStarts).forEach(offsets -> offsets.put(partition, 0L));
        }
    }

    Side producerSide() {
        return producerSide;
    }

    void moveProducer(Side side) {
        close();
        producerSide = side;
    }

    /** Writes to each partition. Every record must be acknowledged with the next offset. */
    void write(int records) throws Exception {
        if (producer == null) {
            producer = producerSide.producer();
        }
        List<Step> steps = new ArrayList<>();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (TopicPartition partition : List.copyOf(ends.keySet())) {
            for (int i = 0; i < records; i++) {
                steps.add(Step.send(partition.toString(), ends.merge(partition, 1L, Long::sum) - 1, nextValue));
                sent.add(producer.send(new ProducerRecord<>(name, partition.partition(), 0L, nextValue++)));
            }
        }
        history.add(0, Operation.Type.INVOKE, Operation.Function.SEND, steps);
        for (int i = 0; i < steps.size(); i++) {
            assertThat(sent.get(i).get().offset())
                    .as("the offset of %s", steps.get(i))
                    .isEqualTo(steps.get(i).offset());
        }
        history.add(0, Operation.Type.OK, Operation.Function.SEND, steps);
    }

    void awaitPartitions(Side side) {
        Side.eventually(
                "the partitions of " + name + " in " + side,
                () -> assertThat(side.partitions(name)).isGreaterThanOrEqualTo(ends.size()));
    }

    void assertEnds(Side side) throws Exception {
        awaitPartitions(side);
        assertThat(side.offsets(ends.keySet(), OffsetSpec.latest()))
                .as("the end offsets in %s", side)
                .isEqualTo(ends);
    }

    /** Reads to the end as a consumer that stores its own offsets. It fails instead of resetting them. */
    void read(Side side, Map<TopicPartition, Long> from) {
        Positions positions = new Positions(history, 1);
        from.forEach(positions::seek);
        try (var consumer = side.consumer(Map.of("auto.offset.reset", "none"))) {
            consumer.assign(from.keySet());
            from.forEach(consumer::seek);
            Side.await("reading " + name + " in " + side).until(() -> {
                positions.advance(consumer.poll(Side.POLL));
                return positions.areAt(ends);
            });
        }
    }

    @Override
    public void close() {
        if (producer != null) {
            producer.close(Duration.ZERO);
            producer = null;
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
