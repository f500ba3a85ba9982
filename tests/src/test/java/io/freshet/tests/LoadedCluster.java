// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.workload.Workload;
import io.freshet.tests.workload.WorkloadOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/** A cluster whose clients write, commit transactions and feed a table while its nodes are restarted. Used by one thread. */
@NullMarked
final class LoadedCluster implements AutoCloseable {
    static final String CHECKED_TOPIC = "checked";

    private static final String TABLE_TOPIC = "events";
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int PARTITIONS = 8;
    private static final int RECORDS_PER_SECOND = 50;

    private final Cluster cluster;
    private final Clients clients;
    private final Workload workload;
    private int rows;

    private LoadedCluster(Cluster cluster, Clients clients, Workload workload) {
        this.cluster = cluster;
        this.clients = clients;
        this.workload = workload;
    }

    /** Creates the topics and starts the clients, which record their operations in {@code history}. */
    static LoadedCluster start(Cluster cluster, Path history) throws Exception {
        Clients clients = new Clients(cluster.bootstrap());
        clients.createTopic(
                TABLE_TOPIC, 1, Map.of("table.enable", "true", "table.value.format", "string", "table.lag.ms", "1000"));
        WorkloadOptions options = Workload.mixed(cluster.bootstrap(), CHECKED_TOPIC, PARTITIONS)
                .producers(2, RECORDS_PER_SECOND)
                .consumers(1)
                .transactors(1);
        return new LoadedCluster(cluster, clients, options.start(history));
    }

    /** Stops a node with SIGTERM, and starts it from {@code distribution}. */
    void replace(int id, Path distribution) throws Exception {
        cluster.stop(id);
        cluster.install(id, distribution);
        cluster.start(id);
        cluster.awaitReady();
        awaitProgress("restarted node " + id + " with " + distribution.getFileName());
    }

    void killAndRestart(int id) throws Exception {
        awaitLeadership(id);
        FaultErrors.LOST_SESSION.allow();
        cluster.kill(id);
        awaitProgress("killed node " + id);
        cluster.start(id);
        cluster.awaitReady();
        FaultErrors.end();
    }

    /** Moves a partition to the broker, so that its WAL has records for another broker to take over. */
    void awaitLeadership(int id) throws Exception {
        TopicPartition partition = new TopicPartition(CHECKED_TOPIC, 0);
        try (Admin admin = clients.admin()) {
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
                admin.alterPartitionReassignments(
                                Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(id)))))
                        .all()
                        .get();
                return admin.describeTopics(List.of(CHECKED_TOPIC)).allTopicNames().get().values().stream()
                        .allMatch(topic -> topic.partitions().get(0).leader().id() == id);
            });
        }
        awaitProgress("moved " + partition + " to node " + id);
    }

    /** All partitions accept writes, a transaction commits, and the table's topic gets another record. */
    void awaitProgress(String step) throws Exception {
        long sinceNanos = System.nanoTime();
        workload.awaitProgress(TIMEOUT);
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("request.timeout.ms", "5000"))) {
            producer.send(new ProducerRecord<>(TABLE_TOPIC, step.getBytes(StandardCharsets.UTF_8)))
                    .get();
        }
        rows++;
        System.out.println(step + ": clients continue after " + (System.nanoTime() - sinceNanos) / 1_000_000 + " ms");
    }

    /** The table has each record of its topic once. */
    void awaitTable() {
        await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
            Command verified = Command.run(
                    120,
                    Map.of(),
                    "freshet",
                    "table",
                    "verify",
                    "--topic",
                    TABLE_TOPIC,
                    "--http",
                    cluster.http(1),
                    "--bootstrap-server",
                    cluster.bootstrap());
            assertThat(verified.output()).as(verified.errors()).contains("Sound: " + rows + " row");
        });
    }

    /** Stops the clients and checks their history. */
    void finishAndVerify() throws Exception {
        workload.verify();
    }

    /** Stops the clients, but not the cluster. */
    @Override
    public void close() throws IOException {
        workload.close();
    }
}
