// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes on the replicated WAL stop, crash and start while the object store does not respond, and then denies access. */
@Slow.Cluster
@Slow.Storage
class StoreOutageST {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Pattern STAGED_BYTES = Pattern.compile("(?m)^freshet_storage_staged_bytes\\S* (\\S+)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** The offset of the next record that the consumer must receive. */
    private final Map<TopicPartition, Long> positions = new HashMap<>();

    @Test
    void clientsContinueThroughARestartAndACrash() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 3, Map.of("broker.session.timeout.ms", "10000"))) {
            Cluster nodes = cluster.nodes();
            List<TopicPartition> partitions = cluster.createTopic("orders", 6);
            try (Workload workload = cluster.clients()
                            .workload(partitions)
                            .producers(1, 100)
                            .start();
                    KafkaConsumer<byte[], byte[]> consumer =
                            cluster.clients().consumer(Map.of("auto.offset.reset", "none"))) {
                workload.awaitProgress();
                FaultErrors.LOST_STORE.allow();
                cluster.s3().inject(Fault.HANGS);
                consumer.assign(partitions);
                positions.putAll(consumer.endOffsets(partitions)); // earlier records may be only in the store
                positions.forEach(consumer::seek);
                consumeNewRecords(consumer);

                nodes.stop(1);
                assertThat(nodes.log(1)).doesNotContain("still leads partitions");
                consumeNewRecords(consumer);
                nodes.start(1);
                cluster.awaitWhole();
                assertThat(nodes.log(1)).contains("Starting without the object store");

                nodes.kill(2); // node 1 is now needed as a voter and as a replica
                consumeNewRecords(consumer);
                await().atMost(TIMEOUT).until(() -> stagedBytes(nodes) > 0);
                cluster.s3()
                        .inject(Fault.DENIED); // neither the checks of node 1 nor those of node 2 may stop their node
                nodes.start(2);
                cluster.awaitWhole();
                consumeNewRecords(consumer);

                cluster.s3().heal();
                for (int id : List.of(1, 2)) {
                    await().atMost(TIMEOUT)
                            .untilAsserted(() -> assertThat(nodes.log(id)).contains("is now in use"));
                }
                await().atMost(TIMEOUT).until(() -> stagedBytes(nodes) == 0);
                consumeNewRecords(consumer);
                workload.verify(); // reads everything again
            }
        }
    }

    @Test
    @LongRun
    void aHandoverNeedsNoStoreWhenTwoOfThreeNodesStop() throws Exception {
        try (ClusterOnS3 cluster = ClusterOnS3.start(directory, 3, Map.of("broker.session.timeout.ms", "10000"));
                Workload workload = cluster.clients()
                        .workload(cluster.createTopic("orders", 6))
                        .producers(1, 100)
                        .start()) {
            Cluster nodes = cluster.nodes();
            workload.awaitProgress();
            FaultErrors.LOST_STORE.allow();
            cluster.s3().inject(Fault.HANGS);
            CompletableFuture<Void> first = CompletableFuture.runAsync(() -> nodes.stop(1));
            nodes.stop(2);
            first.get();
            // The node that exits first takes the quorum from the other.
            assertThat(nodes.log(1) + nodes.log(2)).contains("Handed over all partitions");

            nodes.start(1);
            nodes.start(2);
            cluster.s3().heal();
            workload.awaitProgress();
            workload.verify();
        }
    }

    private static double stagedBytes(Cluster nodes) throws IOException {
        try (InputStream metrics =
                URI.create("http://" + nodes.http(3) + "/metrics").toURL().openStream()) {
            Matcher gauge = STAGED_BYTES.matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8));
            assertThat(gauge.find()).isTrue();
            return Double.parseDouble(gauge.group(1));
        }
    }

    /** Reads without a gap until each partition has returned a record that was written after this call. */
    private void consumeNewRecords(KafkaConsumer<byte[], byte[]> consumer) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(positions.keySet(), TIMEOUT);
        await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                Long expected = positions.put(partition, record.offset() + 1);
                if (expected != record.offset()) {
                    throw new IllegalStateException(
                            partition + " returned offset " + record.offset() + " instead of " + expected);
                }
            }
            assertThat(positions)
                    .allSatisfy((partition, next) -> assertThat(next).isGreaterThan(ends.get(partition)));
        });
    }
}
