// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
    /** Only the test moves partitions. */
    private static final Map<String, String> NO_BALANCING = Map.of("balance.enabled", "false");

    @TempDir
    Path temp;

    @Test
    void clientsSeeNothingOfAMoveEachSecond() throws Exception {
        try (BrokersInOneProcess brokers = new BrokersInOneProcess(temp, 3, NO_BALANCING)) {
            brokers.createTopic("t", 6, 1);
            try (MovedTraffic traffic = new MovedTraffic(brokers.bootstrap(), "t", 6)) {
                traffic.run(Duration.ofSeconds(4));
                MovedTraffic.Latencies calm = traffic.latencies();
                int moves = 0;
                for (int second = 0; second < 12; second++) {
                    int partition = second % 6;
                    int target = brokers.leader("t", partition) % 3 + 1;
                    brokers.reassign("t", partition, List.of(target, target % 3 + 1));
                    traffic.run(Duration.ofSeconds(1));
                    await().atMost(Duration.ofSeconds(20)).until(() -> brokers.leader("t", partition) == target);
                    moves++;
                }
                MovedTraffic.Latencies moving = traffic.latencies();
                traffic.finish();
                System.out.println(moves + " moves: calm " + calm + ", moving " + moving);
                assertThat(traffic.problems()).isEmpty();
            }
        }
    }

    @Test
    void aGroupGoesOnWhileItsCoordinatorMoves() throws Exception {
        try (BrokersInOneProcess brokers = new BrokersInOneProcess(temp, 3, NO_BALANCING)) {
            brokers.createTopic("t", 3, 1);
            try (MovedTraffic traffic = new MovedTraffic(brokers.bootstrap(), "t", 3)) {
                traffic.run(Duration.ofSeconds(2));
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
                    traffic.run(Duration.ofMillis(1_500));
                }
                traffic.finish();
                assertThat(traffic.problems()).isEmpty();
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
        try (BrokersInOneProcess brokers = new BrokersInOneProcess(temp, 4, NO_BALANCING)) {
            brokers.createTopic("t", 6, 4);
            try (MovedTraffic traffic = new MovedTraffic(brokers.bootstrap(), "t", 6)) {
                traffic.run(Duration.ofSeconds(4));
                MovedTraffic.Latencies calm = traffic.latencies();
                Thread stopping = new Thread(() -> brokers.stop(4));
                long beganNs = System.nanoTime();
                stopping.start();
                while (stopping.isAlive()) {
                    traffic.run(Duration.ofMillis(20));
                }
                long stopMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
                brokers.awaitMetadata();
                assertThat(brokers.leaders("t").values()).hasSize(6).doesNotContain(4);
                traffic.run(Duration.ofSeconds(5));
                MovedTraffic.Latencies stopped = traffic.latencies();
                brokers.start(4);
                brokers.reassign("t", 0, List.of(4));
                traffic.run(Duration.ofSeconds(2));
                traffic.finish();
                System.out.println("a stop in " + stopMs + " ms: calm " + calm + ", stopping " + stopped);
                assertThat(traffic.problems()).isEmpty();
                await().atMost(Duration.ofSeconds(20))
                        .untilAsserted(() -> assertThat(brokers.leaders("t")).containsEntry(0, 4));
            }
        }
    }
}
