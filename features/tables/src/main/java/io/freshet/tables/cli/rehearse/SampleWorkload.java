// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Repeats records of the user's topic. Thread-safe. */
final class SampleWorkload implements CopyWriter.Workload {
    private final String topic;
    private final List<ConsumerRecord<byte[], byte[]>> sample;
    private int next;

    SampleWorkload(String topic, List<ConsumerRecord<byte[], byte[]>> sample) {
        this.topic = topic;
        this.sample = sample;
    }

    @Override
    public synchronized ProducerRecord<byte[], byte[]> next() {
        ConsumerRecord<byte[], byte[]> one = sample.get(next);
        next = (next + 1) % sample.size();
        return new ProducerRecord<>(topic, one.partition(), null, one.key(), one.value(), one.headers());
    }
}
