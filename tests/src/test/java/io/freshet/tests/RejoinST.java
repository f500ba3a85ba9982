// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fenced broker rejoins while its bucket is missing. */
@Slow.Cluster
@RunsAlone
@LongRun
class RejoinST {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"s3, false", "s3, true", "replicated, false"})
    void aFencedBrokerWaitsForAMissingBucketOnlyOnTheS3Wal(String lane, boolean isStoppedMeanwhile) throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), "data");
                Cluster cluster = start(s3, lane)) {
            Clients clients = new Clients(cluster.bootstrap());
            clients.createTopic("orders", 6, Map.of());
            List<TopicPartition> partitions = Workload.partitionsOf("orders", 6);
            Workload writers = clients.workload(partitions).producers(3, 120).start();
            writers.awaitProgress();

            int controller = cluster.controller().orElseThrow();
            int victim = controller % 3 + 1;
            try (StaleLeaderProbe probe = new StaleLeaderProbe(cluster, victim, "orders")) {
                FaultErrors.LOST_STORE.allow();
                cluster.pause(victim);
                awaitLog(cluster, controller, "Fencing broker " + victim);
                probe.awaitFailover(controller);
                s3.inject(Fault.BUCKET_GONE);
                probe.resumeAndVerify();
            }
            awaitLog(cluster, victim, lane.equals("s3") ? "Restart failed, retrying" : "Rejoined the cluster");

            if (isStoppedMeanwhile) {
                cluster.stop(victim);
                assertThat(cluster.log(victim))
                        .contains("The shutdown is not clean")
                        .doesNotContainPattern("(?m) Stopped$");
                s3.heal();
                cluster.start(victim);
            } else {
                s3.heal();
                awaitLog(cluster, victim, "Rejoined the cluster");
            }
            cluster.awaitReady();
            writers.awaitProgress();
            FaultErrors.end();
            writers.verify();
        }
    }

    private Cluster start(Store s3, String lane) throws Exception {
        String uri = s3.uri("data");
        Map<String, String> settings = Map.of("storage.uri", uri, "wal.lane", lane);
        Path nodes = directory.resolve("nodes");
        return Cluster.of(nodes, 3)
                .settings(settings)
                .environment(s3.credentials())
                .start();
    }

    private static void awaitLog(Cluster cluster, int node, String text) {
        await().atMost(Duration.ofMinutes(4))
                .untilAsserted(() -> assertThat(cluster.log(node)).contains(text));
    }
}
