// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedCluster;
import io.freshet.tests.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Partitions move between whole brokers while clients use them. */
@Timeout(240)
@Slow.Cluster
class HandOverIT {
    private static final int RECORDS_PER_SECOND = 400;
    /** Only the test moves partitions. */
    private static final Map<String, String> NO_BALANCING = Map.of("balance.enabled", "false");

    @TempDir
    Path temp;

    @Test
    void clientsSeeNothingOfAMoveEachSecond() throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(temp, 3, NO_BALANCING)) {
            brokers.createTopic("t", 6, 1);
            try (Workload traffic = startTraffic(brokers, 6)) {
                traffic.awaitRecords(4 * RECORDS_PER_SECOND);
                String calm = traffic.acknowledgements().latencies();
                traffic.acknowledgements().mark();
                int moves = 0;
                for (int second = 0; second < 12; second++) {
                    int partition = second % 6;
                    int target = brokers.leader("t", partition) % 3 + 1;
                    brokers.reassign("t", partition, List.of(target, target % 3 + 1));
                    traffic.awaitRecords(RECORDS_PER_SECOND);
                    await().atMost(Duration.ofSeconds(20)).until(() -> brokers.leader("t", partition) == target);
                    moves++;
                }
                String moving = traffic.acknowledgements().latencies();
                traffic.verify();
                System.out.println(moves + " moves: calm " + calm + ", moving " + moving);
                assertThat(traffic.errors()).isEmpty();
            }
        }
    }

    @Test
    void aGroupGoesOnWhileItsCoordinatorMoves() throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(temp, 3, NO_BALANCING)) {
            brokers.createTopic("t", 3, 1);
            try (Workload traffic = startTraffic(brokers, 3)) {
                traffic.awaitRecords(2 * RECORDS_PER_SECOND);
                await("the consumer has caused the offsets topic to be created")
                        .atMost(Duration.ofSeconds(60))
                        .ignoreException(ExecutionException.class)
                        .until(() -> brokers.leaders("__consumer_offsets").size() == 3);
                brokers.awaitMetadata();
                for (int round = 0; round < 6; round++) {
                    for (int partition = 0; partition < 3; partition++) {
                        int target = brokers.leader("__consumer_offsets", partition) % 3 + 1;
                        brokers.reassign("__consumer_offsets", partition, List.of(target));
                    }
                    traffic.awaitRecords(3 * RECORDS_PER_SECOND / 2);
                }
                traffic.verify();
                assertThat(traffic.errors()).isEmpty();
            }
            Map<TopicPartition, OffsetAndMetadata> committed = brokers.admin
                    .listConsumerGroupOffsets("watchers")
                    .partitionsToOffsetAndMetadata()
                    .get(30, TimeUnit.SECONDS);
            Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
            committed.keySet().forEach(partition -> ends.put(partition, OffsetSpec.latest()));
            assertThat(committed).hasSize(3);
            brokers.admin
                    .listOffsets(ends)
                    .all()
                    .get(30, TimeUnit.SECONDS)
                    .forEach((partition, end) -> assertThat(committed)
                            .extractingByKey(partition)
                            .extracting(OffsetAndMetadata::offset)
                            .isEqualTo(end.offset()));
        }
    }

    @Test
    void aBrokerThatStopsHandsAllOverFirst() throws Exception {
        try (EmbeddedCluster brokers = new EmbeddedCluster(temp, 4, NO_BALANCING)) {
            brokers.createTopic("t", 6, 4);
            try (Workload traffic = startTraffic(brokers, 6)) {
                traffic.awaitRecords(4 * RECORDS_PER_SECOND);
                String calm = traffic.acknowledgements().latencies();
                traffic.acknowledgements().mark();

                long beganNs = System.nanoTime();
                brokers.stop(4);
                long stopMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
                brokers.awaitMetadata();
                assertThat(brokers.leaders("t").values()).hasSize(6).doesNotContain(4);
                traffic.awaitRecords(5 * RECORDS_PER_SECOND);
                String stopped = traffic.acknowledgements().latencies();
                brokers.start(4);
                brokers.reassign("t", 0, List.of(4));
                traffic.awaitRecords(2 * RECORDS_PER_SECOND);
                traffic.verify();
                System.out.println("a stop in " + stopMs + " ms: calm " + calm + ", stopping " + stopped);
                assertThat(traffic.errors()).isEmpty();
                await().atMost(Duration.ofSeconds(20))
                        .untilAsserted(() -> assertThat(brokers.leaders("t")).containsEntry(0, 4));
            }
        }
    }

    private static Workload startTraffic(EmbeddedCluster brokers, int partitions) throws Exception {
        return new Clients(brokers.bootstrap())
                .workload("t", partitions)
                .producers(1, RECORDS_PER_SECOND)
                .maxRecordBytes(20)
                .group("watchers")
                .start();
    }
}
