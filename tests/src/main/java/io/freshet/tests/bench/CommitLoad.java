// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.time.Duration;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Commits a group's offsets sequentially, waiting for each response. Not thread-safe. */
final class CommitLoad {
    private static final long MAX_MICROS = 60_000_000L;

    private CommitLoad() {}

    /** How long each commit took, in microseconds; the first ones, which make the offsets topic, are left out. */
    static Histogram run(String bootstrap, String topic, Duration duration) {
        Histogram took = new Histogram(MAX_MICROS, 3);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "group.id", "commits", "enable.auto.commit", "false");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            for (int i = 0; i < 10; i++) {
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(i)));
            }
            long begin = System.nanoTime();
            for (long i = 0; System.nanoTime() - begin < duration.toNanos(); i++) {
                long sentAt = System.nanoTime();
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(i)));
                took.recordValue(Math.min(MAX_MICROS, (System.nanoTime() - sentAt) / 1000));
            }
        }
        return took;
    }
}
