// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.checker.HistoryWriter;
import io.freshet.tests.checker.Operation;
import io.freshet.tests.checker.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The offsets that a reader must get next, in whichever cluster it runs. It also adds the records to the history. */
final class Positions {
    private final HistoryWriter history;
    private final int process;
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private final Map<TopicPartition, Long> repeatableFrom = new HashMap<>();

    Positions(HistoryWriter history, int process) {
        this.history = history;
        this.process = process;
    }

    long of(TopicPartition partition) {
        return next.getOrDefault(partition, 0L);
    }

    boolean areAt(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream().allMatch(entry -> of(entry.getKey()) == entry.getValue());
    }

    @Override
    public String toString() {
        return next.toString();
    }

    /** The next record of each partition may be an earlier one, down to these offsets. */
    void allowRedelivery(Map<TopicPartition, Long> offsets) {
        repeatableFrom.putAll(offsets);
    }

    void seek(TopicPartition partition, long offset) {
        repeatableFrom.remove(partition);
        next.put(partition, offset);
        history.add(process, Operation.Type.OK, Operation.Function.POLL, List.of(), List.of(partition.toString()), "");
    }

    void advance(Iterable<ConsumerRecord<Long, Long>> records) {
        for (ConsumerRecord<Long, Long> record : records) {
            TopicPartition partition = new TopicPartition(record.topic(), record.partition());
            Long from = repeatableFrom.remove(partition);
            if (from != null && from <= record.offset() && record.offset() < of(partition)) {
                seek(partition, record.offset());
            }
            history.add(
                    process,
                    Operation.Type.OK,
                    Operation.Function.POLL,
                    List.of(Step.poll(partition.toString(), record.offset(), record.value())));
            assertThat(record.offset()).as("the next record of %s", partition).isEqualTo(of(partition));
            next.put(partition, record.offset() + 1);
        }
    }
}
