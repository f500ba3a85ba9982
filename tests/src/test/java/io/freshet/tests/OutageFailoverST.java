// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.store.Fault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with the default WALs, whose object store does not respond. */
@Slow.Cluster
@Slow.Storage
class OutageFailoverST {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String TOPIC = "orders";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @LongRun
    void aCrashedBrokerIsTakenOverAndReturns() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 3, Map.of());
                KafkaProducer<byte[], byte[]> producer = cluster.clients().producer(Map.of())) {
            List<TopicPartition> partitions = cluster.createTopicOn(TOPIC, 1, 3);
            FaultErrors.LOST_STORE.allow();
            cluster.s3().inject(Fault.HANGS);
            write(producer, 0);

            cluster.nodes().kill(3);
            write(producer, 1);
            cluster.nodes().start(3);
            cluster.awaitWhole();
            write(producer, 2);

            assertThat(read(cluster.clients(), partitions, 3)).containsExactly(0, 1, 2);
            cluster.s3().heal();
        }
    }

    private static void write(KafkaProducer<byte[], byte[]> producer, int offset) throws Exception {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(TOPIC, new byte[] {(byte) offset});
        assertThat(producer.send(record).get().offset()).isEqualTo(offset);
    }

    private static List<Integer> read(Clients clients, List<TopicPartition> partitions, int count) {
        List<Integer> values = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add((int) record.value()[0]));
                return values.size() >= count;
            });
        }
        return values;
    }
}
