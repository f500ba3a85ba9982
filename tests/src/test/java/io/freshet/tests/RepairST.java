// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage that stops a failover or a start needs no command but {@code freshet storage repair}. */
@Slow.Storage
@LongRun
@Expects({"Failed to open", "data/"})
class RepairST {
    private static final TopicPartition LOG = new TopicPartition("log", 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    @Test
    void aFailoverContinuesAfterALostSlot() throws Exception {
        try (Cluster cluster = startWithRecords(3)) {
            Files.delete(objectWith("wal", "value-2"));
            FaultErrors.LOST_STORE.allow();
            cluster.kill(3);
            await().atMost(TIMEOUT).until(() -> (cluster.log(1) + cluster.log(2)).contains("storage repair"));

            Command listed = repair(cluster, "--deep");
            assertThat(listed.output()).as(listed.errors()).contains("wal/3/", "Unreadable log-0: offsets 2 to 4");
            assertThat(listed.code()).isEqualTo(1);
            assertThat(repair(cluster, "--accept-loss").requireSuccess()).contains("Lost log-0: offsets 2 to 4");
            assertThat(read(cluster)).containsExactly(0L, 1L);

            Files.writeString(directory.resolve("store/meta/owner"), "fresh");
            cluster.start(3);
            cluster.awaitReady();
            FaultErrors.end();
            assertThat(repair(cluster, "--deep").requireSuccess()).contains("All objects are intact");
        }
    }

    @Test
    void aNodeStartsWithItsNewestObjectTruncated() throws Exception {
        try (Cluster cluster = startWithRecords(1)) {
            cluster.stop(1);
            Files.writeString(objectWith("data", "value-2"), "");
            cluster.start(1);
            cluster.awaitReady();
            assertThat(repair(cluster, "--accept-loss").requireSuccess()).contains("Lost log-0: offsets 0 to 4");
            assertThat(read(cluster)).isEmpty();
        }
    }

    /** The last node has five slots with one record each. */
    private Cluster startWithRecords(int nodes) throws Exception {
        Cluster cluster = Cluster.of(directory.resolve("cluster"), nodes)
                .settings(Map.of(
                        "storage.uri",
                        "file://" + directory.resolve("store"),
                        "wal.lanes",
                        "s3",
                        "wal.lane",
                        "s3",
                        "storage.upload.interval.ms",
                        "600000"))
                .start();
        Clients clients = new Clients(cluster.bootstrap());
        try (Admin admin = clients.admin();
                KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            admin.createTopics(List.of(new NewTopic(LOG.topic(), Map.of(0, List.of(nodes)))))
                    .all()
                    .get();
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>(LOG.topic(), ("value-" + i).getBytes(StandardCharsets.UTF_8)))
                        .get();
            }
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    private Path objectWith(String prefix, String text) throws IOException {
        for (Path file : Directories.walkAlive(directory.resolve("store").resolve(prefix)).stream()
                .filter(Files::isRegularFile)
                .toList()) {
            if (Directories.readAlive(file).contains(text)) {
                return file;
            }
        }
        throw new AssertionError("No object contains " + text);
    }

    private static Command repair(Cluster cluster, String option) throws Exception {
        return Command.run(120, Map.of(), "freshet", "storage", "repair", "--http", cluster.http(1), option);
    }

    private static List<Long> read(Cluster cluster) {
        List<Long> offsets = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = new Clients(cluster.bootstrap()).consumer(Map.of())) {
            consumer.assign(List.of(LOG));
            consumer.seek(LOG, 0);
            Map<TopicPartition, Long> ends = consumer.endOffsets(List.of(LOG), TIMEOUT);
            await().atMost(TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(read -> offsets.add(read.offset()));
                return ends.containsValue(consumer.position(LOG));
            });
        }
        return offsets;
    }
}
