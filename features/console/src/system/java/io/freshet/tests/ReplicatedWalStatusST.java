// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.cluster.Cluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the log, the status, the console and the cost report show of a cluster on the replicated WAL. */
@Slow.Tools
@LongRun
@Timeout(300)
class ReplicatedWalStatusST {
    @TempDir
    static Path directory;

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.of(directory.resolve("cluster"), 4)
                .settings(Map.of(
                        "wal.lanes",
                        "express,s3,block",
                        "wal.lane",
                        "express",
                        "wal.capacity.bytes",
                        "25165824",
                        "wal.replicated.copies",
                        "3"))
                .nodeSettings(node -> Map.of("broker.rack", "zone-" + node.id(), "wal.replica.enable", "false"))
                .start();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static JsonNode get(String path) throws Exception {
        return new ObjectMapper()
                .readTree(HttpVisitor.as("", "", cluster.http(1)).get(path).body());
    }

    private static NewTopic topic(String name, String lane, int factor, int minInSync) {
        return new NewTopic(name, 4, (short) factor)
                .configs(Map.of("wal.lane", lane, "min.insync.replicas", "" + minInSync));
    }

    @Test
    void topicsThatAskForTooManyReplicasAreLoggedOnceAndListedUntilTheyMove() throws Exception {
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            admin.createTopics(List.of(
                            topic("usual", "express", 3, 2),
                            topic("in-s3", "s3", 4, 3),
                            topic("single", "block", 1, 1),
                            topic("four", "express", 4, 2),
                            topic("strict", "express", 3, 3),
                            topic("local", "block", 2, 1)))
                    .all()
                    .get();
            awaitSubjects("four", "local", "strict");

            AlterConfigOp toS3 = new AlterConfigOp(new ConfigEntry("wal.lane", "s3"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "local"), List.of(toS3)))
                    .all()
                    .get();
            awaitSubjects("four", "strict");
        }
        List<String> logged = new ArrayList<>();
        for (int id : cluster.ids()) {
            Pattern.compile("WARN.* Topic (\\S+) has replication factor")
                    .matcher(cluster.log(id))
                    .results()
                    .forEach(warning -> logged.add(warning.group(1)));
        }
        assertThat(logged).containsExactlyInAnyOrder("four", "local", "strict");
    }

    private static void awaitSubjects(String... topics) {
        await().atMost(WatchedServer.TIMEOUT)
                .untilAsserted(() -> assertThat(get("/api/status").findValuesAsText("subject"))
                        .containsExactly(topics));
    }

    @Test
    void theConsoleShowsTheVotersAsStores() throws Exception {
        assertThat(get("/api/storage/brokers").findValue("expressStores").findValuesAsText("name"))
                .containsExactlyInAnyOrder("node://1", "node://2", "node://3");
        await().atMost(WatchedServer.TIMEOUT).until(() -> storesLeftWithout("4") == 3);
        assertThat(storesLeftWithout("1")).isEqualTo(2);
        assertThat(storesLeftWithout("1,2")).isEqualTo(1);
    }

    private static int storesLeftWithout(String brokers) throws Exception {
        return get("/api/what-if?lost=" + brokers).path("walStoresLeft").asInt();
    }

    @Test
    void theCostReportCountsTwoCopiesAndNoRequests() throws Exception {
        assumeTrue(SourceTree.hasFeature("cost"));
        Clients clients = new Clients(cluster.bootstrap());
        try (Admin admin = clients.admin()) {
            // Broker 1 holds one of the three replicas, so two copies cross zones.
            admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1)))))
                    .all()
                    .get();
        }
        try (var producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("orders", new byte[500_000])).get();
        }

        JsonNode report = get("/api/cost");
        assertThat(report.path("walStores").findValuesAsText("lane"))
                .as("%s", report)
                .containsExactly("replicated");
        assertThat(report.at("/walStores/0/requests/writtenBytes").asLong()).isBetween(1_000_000L, 1_100_000L);
        assertThat(report.at("/express/slotsPerSecond").asInt()).isEqualTo(50);
        assertThat(report.path("walOptions"))
                .filteredOn(option -> option.path("isCurrent").asBoolean())
                .map(option -> option.path("lane").asText())
                .containsExactly("replicated");
    }
}
