// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.state.Stores;

/** An exactly-once Kafka Streams job that repartitions records and counts them in RocksDB. */
record CountingJob(String input, Path stateDirectory) {
    static final int RECORDS = 50;

    /** What an instance read from the changelog before it began to count. */
    record Restored(long fromOffset, long records) {}

    String changelog() {
        return input + "-job-counts-changelog";
    }

    /** Adds records to the input, and checks that the instance continues after {@code count}. Each instance keeps its state directory. */
    Restored run(String instance, String bootstrap, long count) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var unused = producer.send(new ProducerRecord<>(input, "key", "value"));
            }
        }
        List<Long> counts = new CopyOnWriteArrayList<>();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy((key, value) -> value, Grouped.with(Serdes.String(), Serdes.String()))
                .count(Materialized.as(Stores.persistentKeyValueStore("counts")))
                .toStream()
                .foreach((key, next) -> counts.add(next));
        KafkaStreams streams = new KafkaStreams(
                builder.build(),
                new StreamsConfig(Map.of(
                        "application.id",
                        input + "-job",
                        "bootstrap.servers",
                        bootstrap,
                        "processing.guarantee",
                        "exactly_once_v2",
                        "producer.transaction.timeout.ms",
                        60_000,
                        "statestore.cache.max.bytes",
                        0,
                        "state.dir",
                        stateDirectory.resolve(instance).toString())));
        Restoration restoration = new Restoration();
        streams.setGlobalStateRestoreListener(restoration);
        try {
            streams.start();
            await("the job counts").atMost(MovedClient.TIMEOUT).until(() -> counts.size() >= RECORDS);
        } finally {
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        }
        assertThat(counts)
                .isEqualTo(LongStream.rangeClosed(count + 1, count + RECORDS)
                        .boxed()
                        .toList());
        return new Restored(restoration.fromOffset, restoration.records);
    }

    private static final class Restoration implements StateRestoreListener {
        volatile long fromOffset = -1;
        volatile long records;

        @Override
        public void onRestoreStart(TopicPartition partition, String store, long startOffset, long endOffset) {
            fromOffset = startOffset;
        }

        @Override
        public void onBatchRestored(TopicPartition partition, String store, long endOffset, long restored) {}

        @Override
        public void onRestoreEnd(TopicPartition partition, String store, long restored) {
            records = restored;
        }
    }
}
