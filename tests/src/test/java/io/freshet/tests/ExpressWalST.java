// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.nemesis.WalStoreGroup;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Idempotent and transactional clients write to WALs in separate S3 server processes while stores and brokers are killed. */
@Slow.Cluster
@Slow.Storage
@RunsAlone
class ExpressWalST {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int PARTITIONS = 3;
    private static final String LOOPBACK = "127.0.0.1";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void losesNothingWithAStoreAndABroker() throws Exception {
        try (WalStoreGroup stores = WalStoreGroup.start(directory, LOOPBACK, 3);
                Cluster cluster = start(3, "express", Map.of("wal.express.uris", stores.uris()));
                Workload workload = start(cluster)) {
            awaitCommit(workload);

            FaultErrors.LOST_STORE.allow();
            stores.get(0).stop();
            awaitWrites(workload);
            cluster.kill(otherThanController(cluster));
            awaitWrites(workload);
            awaitCommit(workload);

            assertThat(workload.verify()).isGreaterThan(50);
            assertThat(logs(cluster)).contains("Ended the express WAL");
        }
    }

    @Test
    @LongRun
    void stopsWithoutTwoStoresAndResumesWithOneOfThem() throws Exception {
        try (WalStoreGroup stores = WalStoreGroup.start(directory, LOOPBACK, 3);
                Cluster cluster = start(1, "express", Map.of("wal.express.uris", stores.uris()));
                Workload workload = start(cluster)) {
            awaitCommit(workload);

            FaultErrors.LOST_STORE.allow();
            stores.get(0).stop();
            stores.get(1).stop();
            long killedNanos = System.nanoTime();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(metrics(cluster, 1))
                            .contains("freshet_wal_express_stores_available 1", "freshet_wal_express_stalled 1"));
            assertThat(cluster.log(1))
                    .contains(
                            "Store " + stores.get(0).uri(),
                            "Store " + stores.get(1).uri());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(workload.availability().outagesSince(killedNanos))
                            .filteredOn(outage -> !outage.isOver() && outage.ms() > 5_000)
                            .hasSize(PARTITIONS));
            stores.get(1).restart();
            awaitWrites(workload);
            cluster.awaitReady();
            FaultErrors.end();

            assertThat(workload.verify()).isGreaterThan(50);
        }
    }

    @Test
    @LongRun
    void anS3WalInItsOwnStoreFailsOver() throws Exception {
        try (WalStoreGroup stores = WalStoreGroup.start(directory, LOOPBACK, 1);
                Cluster cluster = start(3, "s3", Map.of("wal.s3.uri", stores.uris(), "wal.s3.pacing", "fast"));
                Workload workload = start(cluster)) {
            awaitCommit(workload);

            int victim = otherThanController(cluster);
            FaultErrors.LOST_SESSION.allow();
            cluster.kill(victim);
            awaitWrites(workload);

            assertThat(workload.verify()).isGreaterThan(50);
            assertThat(Directories.walkAlive(stores.get(0).bucket().resolve("wal/" + victim)).stream()
                            .filter(Files::isRegularFile))
                    .as("the fence")
                    .isNotEmpty();
        }
    }

    @Test
    @LongRun
    void aRollingRestartReplacesALostStore() throws Exception {
        try (WalStoreGroup all = WalStoreGroup.start(directory, LOOPBACK, 4);
                Cluster cluster = start(3, "express", Map.of("wal.express.uris", uris(all, 0, 3)));
                Workload workload = start(cluster)) {
            awaitCommit(workload);
            FaultErrors.LOST_STORE.allow();
            all.get(0).empty();

            for (int id : cluster.ids()) {
                cluster.stop(id);
                Files.writeString(
                        cluster.propertiesFile(id),
                        "\nwal.express.uris=" + uris(all, 1, 4) + "\n",
                        StandardOpenOption.APPEND);
                cluster.start(id);
                cluster.awaitReady();
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(metrics(cluster, id)).contains("freshet_wal_express_stores_available 3"));
                awaitWrites(workload);
            }
            all.get(1).stop();
            cluster.kill(otherThanController(cluster));
            awaitWrites(workload);

            assertThat(workload.verify()).isGreaterThan(50);
        }
    }

    private static String uris(WalStoreGroup all, int start, int end) {
        return new WalStoreGroup(all.stores().subList(start, end)).uris();
    }

    private Cluster start(int brokers, String lane, Map<String, String> own) throws Exception {
        Map<String, String> settings = new HashMap<>(own);
        settings.put("wal.lanes", lane);
        settings.put("wal.lane", lane);
        settings.put("broker.session.timeout.ms", "5000"); // seven JVMs share the cores
        settings.put("controller.quorum.fetch.timeout.ms", "4000");
        settings.put("balance.enabled", "false");
        settings.put("wal.express.puts.per.second", "10");
        settings.put("offsets.topic.num.partitions", "3");
        settings.put("transaction.state.log.num.partitions", "3");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");
        return Cluster.of(directory.resolve("cluster"), brokers)
                .settings(settings)
                .environment(Store.CREDENTIALS)
                .start();
    }

    /** The clients do not crash. */
    private Workload start(Cluster cluster) throws Exception {
        return Workload.mixed(cluster.bootstrap(), "checked", PARTITIONS)
                .producers(2, 100)
                .consumers(1)
                .transactors(1)
                .start(directory.resolve("history.jsonl"));
    }

    private static int otherThanController(Cluster cluster) {
        OptionalInt controller = await().atMost(TIMEOUT).until(cluster::controller, OptionalInt::isPresent);
        return controller.getAsInt() % cluster.ids().size() + 1;
    }

    private static void awaitWrites(Workload workload) {
        long sinceNanos = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> workload.availability().isAllUpSince(sinceNanos));
    }

    private static void awaitCommit(Workload workload) {
        long before = workload.commits();
        await().atMost(TIMEOUT).until(() -> workload.commits() > before);
    }

    private static String logs(Cluster cluster) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int id : cluster.ids()) {
            text.append(cluster.log(id));
        }
        return text.toString();
    }

    private static String metrics(Cluster cluster, int id) throws IOException {
        try (InputStream body =
                URI.create("http://" + cluster.http(id) + "/metrics").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
