// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes without WAL settings serve idempotent and transactional clients while machines and disks are lost. */
@Slow.Cluster
@Slow.Storage
class ReplicatedWalST {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void theDefaultSurvivesTheLossOfAMachine() throws Exception {
        try (Cluster cluster = start(Map.of());
                Workload workload = start(cluster)) {
            awaitStores(cluster, 3, cluster.ids());
            awaitProgress(workload);
            assertThat(fsck(cluster).errors()).doesNotContain("does not count");

            FaultErrors.LOST_SESSION.allow();
            destroy(cluster, 3);

            awaitProgress(workload);
            awaitStores(cluster, 2, List.of(1, 2));
            assertThat(fsck(cluster).errors()).contains("store node://3 does not count");
            assertThat(workload.verify()).isGreaterThan(50);
        }
    }

    @Test
    @LongRun
    void aClusterMovesToItAndBackUnderLoad() throws Exception {
        try (Cluster cluster = start(Map.of("wal.lane", "block"));
                Workload workload = start(cluster)) {
            roll(cluster, workload, "wal.lanes=express,s3", "wal.lane=express");
            awaitStores(cluster, 3, cluster.ids());

            roll(cluster, workload, "wal.lanes=s3", "wal.lane=s3");

            assertThat(workload.verify()).isGreaterThan(50);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.dataDirectory(1).resolve("wal/replica-1"))
                            .isDirectoryNotContaining("glob:**.slots"));
        }
    }

    @Test
    @LongRun
    void twoIntactDisksSufficeAfterACrashOfAllNodesButARestoredSnapshotDoesNot() throws Exception {
        try (Cluster cluster = start(Map.of());
                Workload workload = start(cluster)) {
            awaitStores(cluster, 3, cluster.ids());
            awaitProgress(workload);
            FaultErrors.LOST_STORE.allow();
            cluster.ids().forEach(cluster::kill);
            Path replica = cluster.dataDirectory(1).resolve("wal/replica-1");
            Path snapshot = Files.createDirectory(directory.resolve("snapshot"));
            try (Stream<Path> files = Files.list(replica)) {
                for (Path file : files.toList()) {
                    Files.copy(file, snapshot.resolve(file.getFileName()));
                }
            }
            cluster.start(1);
            cluster.start(2);

            awaitProgress(workload);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> events(cluster).contains("did not wait for node 3"));

            cluster.start(3);
            awaitStores(cluster, 3, cluster.ids());
            cluster.ids().forEach(cluster::kill);
            Files.move(replica, directory.resolve("replaced"));
            Files.move(snapshot, replica);
            cluster.start(1);
            cluster.start(2);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.log(1))
                            .contains("the disk was restored from a snapshot")
                            .containsPattern("cannot prove .*node 1 has an empty or damaged disk"));
            cluster.start(3);
            awaitProgress(workload);
            assertThat(workload.verify()).isGreaterThan(50);
        }
    }

    private static String events(Cluster cluster) throws IOException {
        try (InputStream body =
                URI.create("http://" + cluster.http(1) + "/api/events").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @LongRun
    void aRestoreKeepsWhatTheLastVoterHolds() throws Exception {
        try (Cluster cluster = start(Map.of());
                Workload workload = start(cluster)) {
            awaitStores(cluster, 3, cluster.ids());
            awaitProgress(workload);
            FaultErrors.LOST_STORE.allow();
            destroy(cluster, 2);
            awaitProgress(workload); // voter 1 has every slot from here on
            destroy(cluster, 3);
            cluster.kill(1);
            Path old = Files.move(cluster.dataDirectory(1), directory.resolve("old"));
            Files.move(
                    old.resolve("wal"),
                    Files.createDirectory(cluster.dataDirectory(1)).resolve("wal"));

            Command rejected =
                    storage("restore", "--config", cluster.propertiesFile(1).toString());
            assertThat(rejected.code()).isEqualTo(1);
            assertThat(rejected.errors()).contains("no surviving replica holds", "--accept-loss");
            for (int id : cluster.ids()) {
                storage(
                                "restore",
                                "--accept-loss",
                                "--config",
                                cluster.propertiesFile(id).toString())
                        .requireSuccess();
            }
            cluster.ids().forEach(cluster::start);
            cluster.awaitReady();

            awaitStores(cluster, 3, cluster.ids());
            FaultErrors.end();
            awaitProgress(workload);
            assertThat(workload.verify()).isGreaterThan(50);
        }
    }

    @Test
    @LongRun
    void oneCommandResolvesAllBlockedWalsWhileNoBrokerIsReady() throws Exception {
        try (Cluster cluster = start(Map.of())) {
            awaitStores(cluster, 3, cluster.ids());
            FaultErrors.LOST_STORE.allow();
            cluster.ids().forEach(cluster::kill);
            for (int id : List.of(2, 3)) {
                Utils.delete(
                        cluster.dataDirectory(id).resolve("wal/replica-" + id).toFile());
            }
            cluster.start(1);
            cluster.start(2);
            String http = cluster.http(1);
            String advice = "bin/freshet storage end-wal --http " + http;

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(Command.run(120, Map.of(), "freshet", "status", "--http", http)
                                    .output())
                            .contains("Broker 1 waits for the takeover of its earlier WAL", advice)
                            .doesNotContain("--accept-loss"));
            assertThat(storage("repair", "--http", http).errors()).contains(advice);
            Command listed = await().atMost(TIMEOUT)
                    .until(
                            () -> storage("end-wal", "--http", http),
                            list -> list.output().contains("Blocked WALs: 3"));
            assertThat(listed.code()).isOne();
            assertThat(listed.output()).contains("wal/1/", "wal/2/", "wal/3/", "Would be lost", "Nothing was written");

            Command accepted = storage("end-wal", "--http", http, "--accept-loss");
            assertThat(accepted.code())
                    .as("the exit code while node 3 may hold records")
                    .isOne();
            assertThat(accepted.output()).contains("Accepted loss", "Start node 3");
            cluster.start(3);

            cluster.awaitReady();
            assertThat(storage("end-wal", "--http", http).requireSuccess()).contains("No WAL is blocked");
        }
    }

    private Cluster start(Map<String, String> walSettings) throws Exception {
        return Cluster.of(directory.resolve("cluster"), 3)
                .settings(Map.of(
                        "broker.session.timeout.ms", "10000",
                        "offsets.topic.num.partitions", "3",
                        "transaction.state.log.num.partitions", "3",
                        "group.initial.rebalance.delay.ms", "0",
                        "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000"))
                .settings(walSettings)
                .start();
    }

    private static void start(Cluster cluster, int id, String... walSettings) throws IOException {
        Path file = cluster.propertiesFile(id);
        Stream<String> others = Files.readAllLines(file).stream().filter(line -> !line.startsWith("wal."));
        Files.write(file, Stream.concat(others, Stream.of(walSettings)).toList());
        cluster.start(id);
    }

    private Workload start(Cluster cluster) throws Exception {
        return Workload.mixed(cluster.bootstrap(), "checked", 3)
                .producers(2, 100)
                .consumers(1)
                .transactors(1)
                .start(directory.resolve("history.jsonl"));
    }

    private static void roll(Cluster cluster, Workload workload, String... walSettings) throws IOException {
        for (int id : cluster.ids()) {
            cluster.stop(id);
            awaitProgress(workload);
            start(cluster, id, walSettings);
            cluster.awaitReady();
        }
        awaitProgress(workload);
    }

    private static void destroy(Cluster cluster, int id) throws IOException {
        cluster.kill(id);
        Utils.delete(cluster.dataDirectory(id).toFile());
    }

    private static Command fsck(Cluster cluster) throws Exception {
        Command fsck = storage("fsck", "--http", cluster.http(1));
        fsck.requireSuccess();
        return fsck;
    }

    private static Command storage(String... arguments) throws Exception {
        return Command.run(
                120,
                Map.of(),
                "freshet",
                Stream.concat(Stream.of("storage"), Stream.of(arguments)).toArray(String[]::new));
    }

    private static void awaitProgress(Workload workload) {
        long sinceNanos = System.nanoTime();
        long commits = workload.commits();
        await().atMost(TIMEOUT)
                .until(() -> workload.availability().isAllUpSince(sinceNanos) && workload.commits() > commits);
    }

    private static void awaitStores(Cluster cluster, int stores, List<Integer> brokers) {
        for (int id : brokers) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                try (InputStream metrics = URI.create("http://" + cluster.http(id) + "/metrics")
                        .toURL()
                        .openStream()) {
                    assertThat(metrics)
                            .asString(StandardCharsets.UTF_8)
                            .contains("freshet_wal_express_stores_available " + stores);
                }
            });
        }
    }
}
