// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The newest records of a topic, read without leaving a trace: no group, no offsets. */
final class Sample {
    private static final int MAX_RECORDS = 1_000;
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int MAX_EMPTY_POLLS = 10;

    private Sample() {}

    /** At least one record; INVALID if the topic has none. */
    static List<ConsumerRecord<byte[], byte[]>> of(Map<String, ?> client, String topic, int partitions) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("enable.auto.commit", "false");
        settings.put("isolation.level", "read_committed");
        settings.put("max.partition.fetch.bytes", "1048576");
        settings.remove("group.id");
        List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> all = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) {
                all.add(new TopicPartition(topic, partition));
            }
            consumer.assign(all);
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            for (TopicPartition one : all) {
                long start = starts.getOrDefault(one, 0L);
                long end = ends.getOrDefault(one, 0L);
                consumer.seek(one, Math.max(start, end - MAX_RECORDS / partitions - 1));
            }
            int empty = 0;
            while (found.size() < MAX_RECORDS && empty < MAX_EMPTY_POLLS && !isRead(consumer, ends)) {
                int before = found.size();
                consumer.poll(POLL).forEach(found::add);
                empty = found.size() == before ? empty + 1 : 0;
            }
        } catch (KafkaException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Cannot read topic " + topic + ": " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Topic " + topic + " has no records to copy; produce some records, or specify another --topic");
        }
        return found;
    }

    private static boolean isRead(KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }
}
