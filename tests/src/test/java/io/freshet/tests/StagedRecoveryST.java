// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Fault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The quorum is lost during an outage of the object store, and only the staged objects of node 1 survive. */
@Slow.Cluster
@Slow.Storage
class StagedRecoveryST {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String VALUE = "written during the outage";
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void aRebuildKeepsTheRecords() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 3, Map.of("broker.session.timeout.ms", "10000"))) {
            Cluster nodes = cluster.nodes();
            stageAndLoseTheQuorum(cluster);

            assertThat(storage(cluster, 1, "fsck", "--rebuild", "--accept-loss").output())
                    .contains("Wrote the metadata");
            Files.write(
                    nodes.propertiesFile(1),
                    List.of("wal.lanes=s3", "wal.lane=s3", "metadata.mirror=off"),
                    StandardOpenOption.APPEND);
            nodes.start(1);

            try (KafkaConsumer<byte[], byte[]> consumer =
                    cluster.clients().consumer(Map.of("auto.offset.reset", "earliest"))) {
                consumer.assign(List.of(PARTITION));
                List<String> values = new ArrayList<>();
                await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                    consumer.poll(Duration.ofMillis(200))
                            .forEach(record -> values.add(new String(record.value(), StandardCharsets.UTF_8)));
                    return !values.isEmpty();
                });
                assertThat(values).containsExactly(VALUE);
            }
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> !holdsTheRecord(nodes, ""));
        }
    }

    @Test
    void aRestoreReportsTheLossAndTheNodeKeepsTheFile() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 3, Map.of("broker.session.timeout.ms", "10000"))) {
            Cluster nodes = cluster.nodes();
            stageAndLoseTheQuorum(cluster);

            assertThat(storage(cluster, 1, "restore").errors()).contains("orders-0", "fsck --rebuild");
            for (int id : nodes.ids()) {
                assertThat(storage(cluster, id, "restore", "--accept-loss").requireSuccess())
                        .contains("Lost: orders-0");
            }
            nodes.ids().forEach(nodes::start);
            cluster.awaitWhole();

            await().atMost(TIMEOUT).ignoreExceptions().until(() -> holdsTheRecord(nodes, ".kept"));
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(Command.run(60, Map.of(), "freshet", "status", "--http", nodes.http(1))
                                            .output())
                                    .contains("which may hold acknowledged records"));
        }
    }

    private void stageAndLoseTheQuorum(ClusterOnS3 cluster) throws Exception {
        Cluster nodes = cluster.nodes();
        cluster.createTopic(PARTITION.topic(), 1);
        try (KafkaProducer<byte[], byte[]> producer =
                cluster.clients().producer(Map.of("enable.idempotence", "false"))) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> hasFileWith(cluster.s3().bucket().resolve("meta"), "", PARTITION.topic()));
            FaultErrors.LOST_STORE.allow();
            cluster.s3().inject(Fault.HANGS);
            producer.send(new ProducerRecord<>(PARTITION.topic(), VALUE.getBytes(StandardCharsets.UTF_8)))
                    .get();
        }
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> holdsTheRecord(nodes, ""));
        nodes.ids().forEach(nodes::kill);
        cluster.s3().heal();

        Path saved = Files.move(staged(nodes), directory.resolve("saved"));
        for (int id : nodes.ids()) {
            Utils.delete(nodes.dataDirectory(id).toFile());
        }
        Files.createDirectories(staged(nodes).getParent());
        Files.move(saved, staged(nodes));
    }

    private static Path staged(Cluster nodes) {
        return nodes.dataDirectory(1).resolve("wal/staged-1");
    }

    private static boolean holdsTheRecord(Cluster nodes, String suffix) throws IOException {
        return hasFileWith(staged(nodes), suffix, VALUE);
    }

    private static boolean hasFileWith(Path root, String suffix, String text) throws IOException {
        for (Path file : Directories.walkAlive(root).stream()
                .filter(Files::isRegularFile)
                .toList()) {
            if (file.toString().endsWith(suffix)
                    && !file.toString().endsWith(".part")
                    && Directories.readAlive(file).contains(text)) {
                return true;
            }
        }
        return false;
    }

    private static Command storage(ClusterOnS3 cluster, int node, String... command) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("storage"));
        arguments.addAll(List.of(command));
        arguments.addAll(
                List.of("--config", cluster.nodes().propertiesFile(node).toString()));
        Command result = Command.run(180, cluster.s3().credentials(), "freshet", arguments.toArray(String[]::new));
        System.out.println(arguments + "\n" + result.output() + result.errors());
        return result;
    }
}
