// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three voters and three other brokers in three racks, with SASL on the inter-broker listener. */
@Slow.Cluster
@Slow.Storage
class BrokerReplicasST {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void brokersHoldReplicasSurviveAPowerLossAndLeaveWithoutTheirDisks() throws Exception {
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), 6)
                        .nodeSettings(BrokerReplicasST::settings)
                        .start();
                Workload workload = Workload.mixed(cluster.bootstrap(), "checked", 6)
                        .producers(1, 100)
                        .consumers(1)
                        .start(directory.resolve("history.jsonl"))) {
            awaitHolders(cluster, cluster.ids());
            awaitProgress(workload);

            FaultErrors.LOST_STORE.allow();
            cluster.ids().forEach(cluster::kill);
            cluster.ids().forEach(cluster::start);
            cluster.awaitReady();
            awaitHolders(cluster, cluster.ids());
            awaitProgress(workload);
            FaultErrors.end();

            cluster.stop(6);
            assertThat(cluster.log(6))
                    .contains("The WALs released the replica of this node")
                    .doesNotContain("Keep this disk");
            Utils.delete(cluster.dataDirectory(6).toFile());
            awaitHolders(cluster, List.of(1, 2, 3, 4, 5));
            awaitProgress(workload);
            assertThat(workload.verify()).isPositive();
        }
    }

    @Test
    @LongRun
    void aBrokerThatRejoinsKeepsItsIncarnation() throws Exception {
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), 4)
                .nodeSettings(BrokerReplicasST::settings)
                .start()) {
            awaitHolders(cluster, cluster.ids());

            FaultErrors.LOST_SESSION.allow();
            cluster.pause(4);
            await().atMost(TIMEOUT)
                    .until(() -> StreamSupport.stream(wals(cluster).spliterator(), false)
                            .noneMatch(wal -> wal.path("brokerId").asInt() == 4
                                    && wal.path("sealedEndSlot").asLong() < 0));
            awaitHolders(cluster, cluster.voters());
            cluster.resume(4);
            awaitHolders(cluster, cluster.ids());
            cluster.awaitReady();
            FaultErrors.end();

            assertThat(cluster.log(4)).contains("re-register").containsOnlyOnce("Opened the WAL replica");
        }
    }

    @Test
    @LongRun
    void aNodeThatDoesNotWaitForTheWalsWarnsAboutItsDisk() throws Exception {
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), 3)
                .settings(Map.of("controlled.shutdown.timeout.ms", "0"))
                .start()) {
            awaitHolders(cluster, cluster.ids());

            cluster.stop(3);

            assertThat(cluster.log(3)).contains("Keep this disk").doesNotContain("The WALs released the replica");
        }
    }

    private static Map<String, String> settings(LocalClusterNode node) {
        Map<String, String> settings = new HashMap<>(
                Map.of(
                        "broker.rack", "rack-" + node.id() % 3,
                        "wal.lane", "replicated",
                        "broker.session.timeout.ms", "10000",
                        "offsets.topic.num.partitions", "3",
                        "group.initial.rebalance.delay.ms", "0",
                        "inter.broker.listener.name", "INTERNAL",
                        "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms", "PLAIN",
                        "sasl.mechanism.inter.broker.protocol", "PLAIN",
                        "listener.name.internal.plain.sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"secret\" user_node=\"secret\";"));
        for (String key : List.of("listeners", "advertised.listeners")) {
            if (node.settings().containsKey(key)) {
                settings.put(key, node.settings().get(key) + ",INTERNAL://localhost:0");
            }
        }
        return settings;
    }

    private static void awaitProgress(Workload workload) {
        long sinceNanos = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> workload.availability().isAllUpSince(sinceNanos));
    }

    /** Waits until the open WALs are on exactly these nodes, and each broker that is not a voter holds the WAL of another. */
    private static void awaitHolders(Cluster cluster, List<Integer> ids) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            Set<Integer> holders = new TreeSet<>();
            for (JsonNode wal : wals(cluster)) {
                for (JsonNode store : wal.path("stores")) {
                    int id = Integer.parseInt(store.path("uri").asText().substring("node://".length()));
                    if (wal.path("sealedEndSlot").asLong() < 0
                            && !store.path("mark").asText().isEmpty()
                            && (id != wal.path("brokerId").asInt()
                                    || cluster.voters().contains(id))) {
                        holders.add(id);
                    }
                }
            }
            assertThat(holders).containsExactlyElementsOf(ids);
        });
    }

    private static JsonNode wals(Cluster cluster) throws IOException {
        URLConnection request = URI.create("http://" + cluster.http(1) + "/api/storage/wals")
                .toURL()
                .openConnection();
        request.setRequestProperty(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString("node:secret".getBytes(StandardCharsets.UTF_8)));
        try (InputStream json = request.getInputStream()) {
            return new ObjectMapper().readTree(json).path("wals");
        }
    }
}
