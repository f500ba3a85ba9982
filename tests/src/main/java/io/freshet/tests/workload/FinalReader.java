// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/** Reads everything once more, from the start of each partition until all that was acknowledged has been passed. */
final class FinalReader {
    private final WorkloadState state;
    private final Map<String, Long> nextOffsets = new HashMap<>();
    private final Map<Source, Long> lastValues = new HashMap<>();

    private record Source(String key, long process) {}

    FinalReader(WorkloadState state) {
        this.state = state;
    }

    /** Returns whether it reached the end in time. The records that it read are in the history. */
    boolean read(Duration timeout) {
        int process = state.newProcess();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        List<TopicPartition> all = new ArrayList<>();
        for (int partition = 0; partition < state.partitions(); partition++) {
            all.add(state.partition(partition));
        }
        // It has no zone, so what zone readers served is compared with the leaders' logs.
        Map<String, String> settings = Map.of("max.poll.records", "2000", "client.id", "", "client.rack", "");
        try (KafkaConsumer<byte[], byte[]> consumer = state.consumer(settings)) {
            state.history()
                    .add(
                            process,
                            Type.OK,
                            Function.ASSIGN,
                            List.of(),
                            all.stream().map(TopicPartition::toString).toList(),
                            "");
            consumer.assign(all);
            consumer.seekToBeginning(all);
            long[] positions = new long[state.partitions()];
            while (!isAtEnd(positions) && System.nanoTime() < deadlineNanos) {
                poll(consumer, process, positions);
            }
            return isAtEnd(positions);
        }
    }

    private void poll(KafkaConsumer<byte[], byte[]> consumer, int process, long[] positions) {
        List<Step> steps = new ArrayList<>();
        try {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                Step step = PollingClient.step(record);
                boolean isForeign = state.isSteady() && record.serializedValueSize() < Payload.MIN_BYTES;
                if (!isForeign) {
                    steps.add(step);
                }
                if (state.isSteady() && !state.isTransactional()) {
                    checkNoGap(step);
                    if (!isForeign) {
                        checkOrder(step, Payload.processOf(record.value()));
                    }
                }
            }
            for (int partition = 0; partition < positions.length; partition++) {
                positions[partition] = consumer.position(state.partition(partition));
            }
        } catch (KafkaException e) {
            state.failed("final reader", e);
            if (state.isSteady() && !(e instanceof RetriableException)) {
                throw e;
            }
        }
        if (!steps.isEmpty()) {
            state.history().add(process, Type.OK, Function.POLL, steps);
        }
    }

    private void checkNoGap(Step step) {
        if (step.offset() != nextOffsets.getOrDefault(step.key(), 0L)) {
            state.problem(step.key() + " has a gap before offset " + step.offset());
        }
        nextOffsets.put(step.key(), step.offset() + 1);
    }

    /** The history shows the order of acknowledged records only. */
    private void checkOrder(Step step, long process) {
        Long last = lastValues.put(new Source(step.key(), process), step.value());
        if (last != null && last >= step.value()) {
            state.problem(step.key() + " is out of order at offset " + step.offset());
        }
    }

    private boolean isAtEnd(long[] positions) {
        for (int partition = 0; partition < positions.length; partition++) {
            if (positions[partition] < state.end(partition)) {
                return false;
            }
        }
        return true;
    }
}
