// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.cli.cluster.ClusterBrokers;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker with many partitions is drained within a time bound. */
@Timeout(240)
@RunsAlone
@Slow.Cluster
class MassHandOverIT {
    @TempDir
    Path temp;

    @Test
    void aThousandPartitionsMoveAtOnce() throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(temp, 3, Map.of())) {
            int count = 1_000;
            brokers.createTopic("many", count, 1);
            try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", brokers.bootstrap(), "linger.ms", 5),
                    new ByteArraySerializer(),
                    new ByteArraySerializer())) {
                produceToAll(producer, count);
                long beganNs = System.nanoTime();
                try (ClusterBrokers cluster = new ClusterBrokers(Map.of("bootstrap.servers", brokers.bootstrap()))) {
                    cluster.drain(1, true);
                }
                await().atMost(Duration.ofSeconds(60))
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> !brokers.leaders("many").containsValue(1));
                long movedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
                produceToAll(producer, count);
                long writableMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
                System.out.println(
                        count + " partitions moved in " + movedMs + " ms, all written to after " + writableMs + " ms");
                Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
                for (int i = 0; i < count; i++) {
                    ends.put(new TopicPartition("many", i), OffsetSpec.latest());
                }
                assertThat(brokers.admin
                                .listOffsets(ends)
                                .all()
                                .get(60, TimeUnit.SECONDS)
                                .values())
                        .extracting(ListOffsetsResult.ListOffsetsResultInfo::offset)
                        .containsOnly(2L);
                assertThat(movedMs).isLessThan(20_000);
            }
        }
    }

    private static void produceToAll(KafkaProducer<byte[], byte[]> producer, int partitions) throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        for (int i = 0; i < partitions; i++) {
            sent.add(producer.send(new ProducerRecord<>("many", i, null, new byte[100])));
        }
        for (Future<?> one : sent) {
            one.get(60, TimeUnit.SECONDS);
        }
    }
}
