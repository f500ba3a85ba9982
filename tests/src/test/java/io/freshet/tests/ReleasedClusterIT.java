// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.config.ServerConfig;
import io.freshet.server.BrokerServer;
import io.freshet.server.wal.WalDevices;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedNodes;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens the three voters of release 0.5.0, which were killed while some records were only in the replicated WAL. */
@Slow.Storage
@NullMarked
@Timeout(120)
class ReleasedClusterIT {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);

    private static final int PARTITIONS = 6;

    /** The voters get other addresses than those that the sample has recorded. */
    private final int portBase = Ports.free();

    private final Map<Integer, BrokerServer> servers = new ConcurrentHashMap<>();

    @Test
    @SuppressWarnings("try")
    void recordsAndOffsetsAreRecoveredAndWritesContinue(@TempDir Path directory) throws Exception {
        ReleasedSample sample = ReleasedSample.unpack("a0e76af5-cluster", directory);
        Path place = Path.of(sample.lines("place.txt").get(0));
        try (FixedPathLink link = FixedPathLink.create(place, sample.directory())) {
            try {
                EmbeddedNodes.inParallel(VOTERS, id -> start(id, place));
                Clients clients = new Clients(
                        servers.values().stream().map(BrokerServer::bootstrap).collect(Collectors.joining(",")));

                ReleasedExpressContract.assertHasNumbers(clients, "old", 5000);
                assertReadersAreAtTheEnd(clients);
                assertYoungRecordsAreRecoveredAndContinued(clients);
            } finally {
                EmbeddedNodes.inParallel(
                        servers.keySet(), id -> EmbeddedNodes.stop(Objects.requireNonNull(servers.get(id))));
            }
        }
    }

    private void start(int id, Path place) {
        String voters = VOTERS.stream()
                .map(voter -> voter + "@127.0.0.1:" + (portBase + voter))
                .collect(Collectors.joining(","));
        Map<String, String> settings = Map.of(
                "node.id",
                Integer.toString(id),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + (portBase + id),
                "controller.quorum.voters",
                voters,
                "log.dirs",
                place.resolve("disk" + id).toString(),
                "http.listener",
                "",
                "storage.upload.bytes",
                Integer.toString(4 << 20),
                "cache.tail.bytes",
                Integer.toString(48 << 20),
                "cache.block.bytes",
                Integer.toString(32 << 20));
        ServerConfig config = ServerConfig.load(place.resolve("node1.properties"), settings);
        servers.put(id, EmbeddedNodes.start(config, WalDevices.ofThisMachine()));
    }

    private static void assertReadersAreAtTheEnd(Clients clients) throws Exception {
        Map<TopicPartition, Long> committed = new HashMap<>();
        try (Admin admin = clients.admin()) {
            admin.listConsumerGroupOffsets("readers")
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((partition, offset) -> committed.put(partition, offset.offset()));
            assertThat(committed.values().stream().mapToLong(Long::longValue).sum())
                    .isEqualTo(5000);
            for (var entry : committed.entrySet()) {
                TopicPartition partition = entry.getKey();
                assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                .partitionResult(partition)
                                .get()
                                .offset())
                        .as("%s", partition)
                        .isEqualTo(entry.getValue());
            }
        }
    }

    private static void assertYoungRecordsAreRecoveredAndContinued(Clients clients) throws Exception {
        Map<Integer, List<String>> young = ReleasedDataContract.readByPartition(clients, "young", "read_uncommitted");
        assertThat(young.values())
                .allSatisfy(values -> assertThat(values.stream().map(ReleasedClusterIT::number))
                        .isSorted());
        assertThat(young.values().stream()
                        .flatMap(List::stream)
                        .map(ReleasedClusterIT::number)
                        .sorted()
                        .toList())
                .isEqualTo(IntStream.rangeClosed(1, 3000).boxed().toList());

        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var record = new ProducerRecord<>("young", partition, new byte[0], new byte[0]);
                assertThat(producer.send(record).get().offset())
                        .isEqualTo(young.getOrDefault(partition, List.of()).size());
            }
        }
    }

    private static int number(String value) {
        return Integer.parseInt(value.substring("young-".length()));
    }
}
