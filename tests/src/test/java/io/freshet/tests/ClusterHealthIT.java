// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalZones;
import io.freshet.server.BrokerServer;
import io.freshet.server.NodeServer;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.workload.Workload;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Probes, warnings and failovers of whole brokers in one process. */
@Slow.Cluster
@RunsAlone
@Timeout(300)
class ClusterHealthIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String BUCKET = "health";

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();

    /** Never reset, because a broker may outlive a test that timed out, and its credentials. */
    @BeforeAll
    static void disableInstanceCredentials() {
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    @AfterEach
    void clearCredentials() {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    @Test
    void aBrokerOnTheReplicatedWalReturnsFromTheLossOfTheStoreAlthoughItsReplicasHaveRestarted() throws Exception {
        losesTheStoreAndReturns("express", List.of(1, 2));
    }

    @Test
    @LongRun
    void aBrokerThatAloneCannotReachTheStoreReleasesItsPartitionsAndReturns() throws Exception {
        losesTheStoreAndReturns("s3", List.of());
    }

    /** @param restarted the voters that restart while broker 3 is out */
    private void losesTheStoreAndReturns(String lane, List<Integer> restarted) throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), BUCKET);
                Store proxy = s3.newEndpoint()) {
            String proxied = useThrough(s3, proxy);
            Map<String, String> settings = settings(Map.of(
                    "storage.isolation.timeout.ms",
                    "2000",
                    "wal.lanes",
                    lane,
                    "wal.lane",
                    lane,
                    "broker.forget.after.ms",
                    "0",
                    "storage.upload.interval.ms",
                    "2000"));
            try (EmbeddedCluster cluster = new EmbeddedCluster(
                    directory.resolve("cluster"),
                    3,
                    settings,
                    Map.of(),
                    LocalZones.NONE,
                    node -> Map.of("storage.uri", node.id() == 3 ? proxied : s3.uri()))) {
                cluster.createTopic("orders", 2, 3);
                Workload writers = new Clients(cluster.bootstrap())
                        .workload("orders", 2)
                        .producers(2)
                        .seed(34)
                        .start();
                writers.awaitProgress();
                BrokerServer isolated = cluster.server(3);
                assertThat(get(isolated, "/api/cluster")).doesNotContain("cannot fail over");

                FaultErrors.LOST_STORE.allow();
                proxy.inject(Fault.HANGS);

                await().atMost(TIMEOUT).until(() -> get(isolated, "/readyz").contains("cannot reach the object store"));
                await().atMost(TIMEOUT).until(() -> isolated.image().cluster().broker(3) == null);
                writers.awaitProgress();
                assertThat(cluster.leaders("orders").values()).hasSize(2).doesNotContain(3);
                assertThat(get(isolated, "/metrics")).contains("freshet_membership_isolated 1", "freshet_node_ready 0");
                assertThat(get(isolated, "/livez")).isEqualTo("ok\n");
                assertThat(isolated.failure()).as("its voter keeps running").isNotDone();

                for (int id : restarted) {
                    cluster.stop(id);
                    cluster.start(id);
                    awaitReady(cluster, id);
                }

                proxy.heal();

                awaitReturn(cluster);
                writers.awaitProgress();
                writers.verify();
            }
        }
    }

    @Test
    @LongRun
    void aBrokerThatAloneCannotReachTwoExpressStoresReleasesItsPartitionsAndReturns() throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), BUCKET);
                Store proxy = s3.newEndpoint()) {
            String proxied = useThrough(s3, proxy);
            String direct = s3.uri();
            Map<String, String> settings = settings(Map.of("storage.isolation.timeout.ms", "2000"));
            try (EmbeddedCluster cluster =
                    new EmbeddedCluster(directory.resolve("cluster"), 3, settings, Map.of(), LocalZones.NONE, node -> {
                        String faulty = node.id() == 3 ? proxied : direct;
                        return Map.of(
                                "wal.lanes",
                                "express",
                                "wal.lane",
                                "express",
                                "wal.express.uris",
                                direct + "&prefix=a," + faulty + "&prefix=b," + faulty + "&prefix=c");
                    })) {
                cluster.createTopic("orders", 2, 3);
                Workload writers = new Clients(cluster.bootstrap())
                        .workload("orders", 2)
                        .producers(2)
                        .seed(34)
                        .start();
                writers.awaitProgress();

                FaultErrors.LOST_STORE.allow();
                proxy.inject(Fault.HANGS);

                String cause = "released its partitions because it cannot reach the WAL stores";
                await().atMost(TIMEOUT)
                        .until(() -> get(cluster.server(3), "/readyz").contains(cause));
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(get(cluster.server(1), "/api/status"))
                                .contains("Broker 3 " + cause)
                                .doesNotContain("Start the broker"));
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> assertThat(cluster.leaders("orders").values())
                                        .hasSize(2)
                                        .isSubsetOf(1, 2));
                writers.awaitProgress();

                proxy.heal();

                awaitReturn(cluster);
                writers.awaitProgress();
                writers.verify();
            }
        }
    }

    @Test
    @LongRun
    @Expects("the final write of the metadata mirror timed out")
    void nothingMovesWhenNoBrokerReachesTheStoreOfItsS3WalAndAShutdownEndsInTime() throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), BUCKET);
                Store proxy = s3.newEndpoint()) {
            String proxied = useThrough(s3, proxy);
            Map<String, String> settings = settings(Map.of(
                    "wal.lane",
                    "s3",
                    "storage.isolation.timeout.ms",
                    "1000",
                    "controlled.shutdown.timeout.ms",
                    "1000"));
            try (EmbeddedCluster cluster = new EmbeddedCluster(
                            directory.resolve("cluster"),
                            3,
                            settings,
                            Map.of(),
                            LocalZones.NONE,
                            node -> Map.of("storage.uri", proxied));
                    KafkaProducer<String, String> producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", cluster.bootstrap()),
                            new StringSerializer(),
                            new StringSerializer())) {
                cluster.createTopic("orders", 1, 3);
                BrokerServer leader = cluster.server(3);
                assertThat(producer.send(new ProducerRecord<>("orders", "before")))
                        .succeedsWithin(TIMEOUT);

                FaultErrors.LOST_STORE.allow();
                proxy.inject(Fault.HANGS);
                Future<RecordMetadata> waiting = producer.send(new ProducerRecord<>("orders", "during"));

                // Longer than the two rounds of probes after which an isolated broker leaves.
                await().during(Duration.ofSeconds(16))
                        .atMost(TIMEOUT)
                        .until(() -> get(leader, "/metrics").contains("freshet_membership_isolated 0"));
                assertThat(cluster.leader("orders", 0)).isEqualTo(3);
                assertThat(waiting).isNotDone();
                assertThat(get(leader, "/api/status"))
                        .contains("Do not stop a broker")
                        .doesNotContainIgnoringCase("restart");
                assertThat(get(leader, "/livez")).isEqualTo("ok\n");

                long beganNs = System.nanoTime();
                cluster.stop(3);
                assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isLessThan(NodeServer.CLOSE_TIMEOUT);

                proxy.heal();
                assertThat(waiting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).offset())
                        .isEqualTo(1);
            }
        }
    }

    @Test
    @LongRun
    void duringAnOutageOfTheStoreTheReplicatedWalNeedsOnlyItsDisks() throws Exception {
        try (Store s3 = Store.start(directory.resolve("s3"), BUCKET);
                Store proxy = s3.newEndpoint();
                EmbeddedCluster cluster = new EmbeddedCluster(
                        directory.resolve("cluster"),
                        3,
                        settings(Map.of("wal.lanes", "express,s3", "wal.lane", "express")),
                        Map.of(),
                        LocalZones.NONE,
                        node -> Map.of("storage.uri", useThrough(s3, proxy)))) {
            FaultErrors.LOST_STORE.allow();
            proxy.inject(Fault.HANGS);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(get(cluster.server(1), "/api/status"))
                            .contains(
                                    "The object store fails for brokers 1, 2, 3",
                                    "gets no response from the object store",
                                    "Keep all disks")
                            .doesNotContain("Do not stop a broker"));

            int leader =
                    cluster.admin.describeMetadataQuorum().quorumInfo().get().leaderId();
            BrokerServer survivor = cluster.server(leader % 3 + 1);
            await().atMost(TIMEOUT).until(() -> get(survivor, "/api/events").contains("mirror has not been written"));
            long before = mirrorAgeSeconds(survivor);
            cluster.stop(leader);
            await().atMost(TIMEOUT).until(() -> get(survivor, "/api/status").contains("\"check\":\"voter\""));
            assertThat(mirrorAgeSeconds(survivor)).isGreaterThan(before);

            proxy.heal();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(get(survivor, "/api/status"))
                            .doesNotContain("Keep all disks", "mirror has not been written"));
        }
    }

    @Test
    @LongRun
    void theConsoleWarnsOfBlockWalsAndANodeWithoutAQuorumIsLiveButNotReady() throws Exception {
        Map<String, String> settings =
                settings(Map.of("wal.lanes", "block", "wal.lane", "block", "wal.capacity.bytes", "25165824"));
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, 3, settings)) {
            BrokerServer survivor = cluster.server(1);
            await().atMost(TIMEOUT)
                    .until(() -> get(survivor, "/api/cluster")
                            .contains("The block WAL of brokers 1, 2, 3 cannot fail over"));
            assertThat(get(survivor, "/readyz")).isEqualTo("ok\n");

            FaultErrors.LOST_SESSION.allow();
            cluster.stop(2);
            cluster.stop(3);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(get(survivor, "/readyz"))
                            .contains("no contact with a leader", "lease has expired"));
            assertThat(get(survivor, "/livez")).isEqualTo("ok\n");
        }
    }

    /** Restarts broker 3 when it asks for that, as its process would, and gives it a partition. */
    private void awaitReturn(EmbeddedCluster cluster) {
        assertThat(cluster.server(3).failure()).succeedsWithin(TIMEOUT);
        assertThat(cluster.server(3).mayRejoin()).isTrue();
        cluster.stop(3);
        cluster.start(3);
        awaitReady(cluster, 3);
        FaultErrors.end();
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            cluster.reassign("orders", 0, List.of(3));
            assertThat(cluster.leader("orders", 0)).isEqualTo(3);
        });
    }

    private void awaitReady(EmbeddedCluster cluster, int id) {
        await().atMost(TIMEOUT).until(() -> get(cluster.server(id), "/readyz").equals("ok\n"));
    }

    /** Sets the credentials, and returns the URI of the bucket behind the proxy. */
    private static String useThrough(Store s3, Store proxy) {
        System.setProperty("aws.accessKeyId", s3.credentials().get("AWS_ACCESS_KEY_ID"));
        System.setProperty("aws.secretAccessKey", s3.credentials().get("AWS_SECRET_ACCESS_KEY"));
        return proxy.uri();
    }

    private static Map<String, String> settings(Map<String, String> own) {
        Map<String, String> settings = new HashMap<>(own);
        settings.put("http.listener", "127.0.0.1:0");
        settings.put("balance.enabled", "false");
        settings.put("broker.session.timeout.ms", "6000");
        return settings;
    }

    private long mirrorAgeSeconds(BrokerServer server) throws Exception {
        String status = get(server, "/api/status");
        Matcher age =
                Pattern.compile("mirror has not been written for (\\d+) s").matcher(status);
        assertThat(age.find()).as(status).isTrue();
        return Long.parseLong(age.group(1));
    }

    private String get(BrokerServer server, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.httpUrl().orElseThrow() + path))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
