// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import io.freshet.tests.checker.HistoryWriter;
import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The only member of a consumer group. It commits after each poll, so the checker reports any record that it skips or reads again, also
 * across a move. Only a rejected commit excuses that.
 */
final class MovedGroup extends MovedClient {
    private final String topic;
    private final HistoryWriter history;
    private final int process;
    private final AtomicLong records = new AtomicLong();

    MovedGroup(String group, String topic, HistoryWriter history, int process) {
        super(group);
        this.topic = topic;
        this.history = history;
        this.process = process;
    }

    long records() {
        return records.get();
    }

    @Override
    void run(String bootstrap) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                name,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "max.poll.records",
                5000,
                "fetch.min.bytes",
                1 << 20,
                "fetch.max.wait.ms",
                200);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            List<String> excused = List.of();
            while (isRunning()) {
                List<Step> steps = new ArrayList<>();
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    steps.add(Step.poll(
                            topic + "-" + record.partition(), record.offset(), Long.parseLong(record.value())));
                }
                if (!steps.isEmpty()) {
                    history.add(process, Type.OK, Function.POLL, steps, excused, "");
                    records.addAndGet(steps.size());
                    excused = commit(consumer);
                }
            }
        }
    }

    /** Returns the partitions that may be read again. */
    private List<String> commit(KafkaConsumer<?, ?> consumer) {
        try {
            consumer.commitSync(TIMEOUT);
            progressed();
            return List.of();
        } catch (CommitFailedException | RebalanceInProgressException e) {
            System.out.println(name + ": " + e);
            return IntStream.range(0, MovedProducer.PARTITIONS)
                    .mapToObj(partition -> topic + "-" + partition)
                    .toList();
        }
    }
}
