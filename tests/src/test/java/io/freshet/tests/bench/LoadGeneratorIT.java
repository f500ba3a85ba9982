// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LoadGeneratorIT {
    private static final String TOPIC = "load";
    private static final int PARTITIONS = 3;
    private static final int BATCH_RECORDS = 4;
    private static final int REQUESTS = 30;

    @Test
    void kafkasConsumerReadsEveryRecordAndDeviationsFail(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(directory, 1, Map.of())) {
            brokers.createTopic(TOPIC, PARTITIONS, 1);
            try (var generator = new LoadGenerator(brokers.bootstrap(), TOPIC, PARTITIONS, 2, BATCH_RECORDS);
                    var other = new ProduceConnection(brokers.bootstrap(), TOPIC, PARTITIONS + 1, 1)) {
                long requestBytes = generator.produce(1).bytes();
                generator.produce((REQUESTS - 1) * requestBytes);
                generator.verifyEndOffsets();
                assertThat(generator.replay().bytes()).isEqualTo(REQUESTS * requestBytes);
                assertThat(consume(brokers.bootstrap()))
                        .hasSize(REQUESTS * PARTITIONS * BATCH_RECORDS)
                        .allMatch(value -> value.length == ProduceConnection.RECORD_BYTES);

                assertThatThrownBy(() -> other.produce(() -> true)).hasMessageContaining("UNKNOWN_TOPIC_OR_PARTITION");
                assertThatThrownBy(generator::verifyEndOffsets).hasMessageContaining("The end offsets of load");
            }
        }
    }

    private static List<byte[]> consume(String bootstrap) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "check.crcs", true);
        List<byte[]> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList());
            consumer.endOffsets(consumer.assignment()).forEach((partition, end) -> {
                while (consumer.position(partition) < end) {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                }
            });
        }
        return values;
    }
}
