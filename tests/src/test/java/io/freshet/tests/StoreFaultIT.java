// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.server.wal.WalDevices;
import io.freshet.tests.kit.BufferLeaks;
import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A whole server under load whose object store fails in every way, one after the other. Seed: {@code -Dfreshet.seed}.
 */
@Timeout(170)
@RunsAlone
@Slow.Storage
class StoreFaultIT {
    private static final String BUCKET = "faults";
    private static final int PARTITIONS = 3;
    private static final long FAULT_MS = 1500;

    private final long seed = Long.getLong("freshet.seed", 20260717);

    @TempDir
    Path directory;

    private Store s3;

    @BeforeEach
    void startStore() throws Exception {
        s3 = Store.start(directory.resolve("s3"), BUCKET);
        System.setProperty("aws.accessKeyId", s3.credentials().get("AWS_ACCESS_KEY_ID"));
        System.setProperty("aws.secretAccessKey", s3.credentials().get("AWS_SECRET_ACCESS_KEY"));
    }

    @AfterEach
    void stopStore() throws Exception {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        s3.close();
    }

    /** The faults affect both the WAL and the uploads. */
    @Test
    void everyFaultOnlyDelaysTheS3Wal() throws Exception {
        assertEveryFaultOnlyDelays("s3");
    }

    @Test
    @Slow.Storage
    @LongRun
    void everyFaultOnlyDelaysTheBlockWal() throws Exception {
        assertEveryFaultOnlyDelays("block");
    }

    /** The other two stores complete each slot, so the requests to this one outlive the server. */
    @ParameterizedTest
    @EnumSource(names = {"HANGS", "SLOW_DOWN"})
    void aStopReleasesThePayloadsOfUnfinishedRequests(Fault fault) throws Exception {
        String stores = s3.uri() + "&attemptTimeoutMs=60000&maxAttempts=100,file://" + directory.resolve("b")
                + ",file://" + directory.resolve("c");
        Map<String, String> settings =
                Map.of("wal.lanes", "express", "wal.lane", "express", "wal.express.uris", stores);
        writeAndStop(settings, fault);
        // The buffers are reachable until the store's event loops have ended.
        await().during(Duration.ofSeconds(3))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(BufferLeaks::detect);
        assertThat(Incidents.takeExcept()).isEmpty();
    }

    private void writeAndStop(Map<String, String> settings, Fault fault) throws Exception {
        try (EmbeddedServer server = EmbeddedServer.start(directory.resolve("data"), settings)) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic("written", 1, Map.of());
            try (Workload writers =
                    clients.workload("written", 1).producers(1, 100).start()) {
                writers.awaitProgress();
                failAWhile(fault);
                writers.awaitProgress();
            }
        }
    }

    private void assertEveryFaultOnlyDelays(String lane) throws Exception {
        Map<String, String> settings = Map.of("storage.uri", s3.uri(), "wal.lanes", lane, "wal.lane", lane);
        int port = Ports.free();
        Workload writers;
        try (EmbeddedServer server =
                EmbeddedServer.start(directory.resolve("data"), port, WalDevices.ofThisMachine(), settings)) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic("survivors", PARTITIONS, Map.of());
            writers = clients.workload("survivors", PARTITIONS)
                    .producers(3)
                    .seed(seed)
                    .start();
            for (Fault fault : Fault.values()) {
                writers.awaitProgress();
                failAWhile(fault);
                long end = System.nanoTime();
                s3.heal();
                writers.awaitProgress();
                long resumedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - end);
                System.out.println(lane + " lane, " + fault + ": acknowledges again after " + resumedMs + " ms");
                assertThat(resumedMs)
                        .as("ms until the end of %s is noticed", fault)
                        .isLessThan(10_000);
                assertThat(server.hasFailed())
                        .as("the server goes on after %s", fault)
                        .isFalse();
                assertThat(server.status("/livez")).isEqualTo(200);
            }
            await().atMost(Duration.ofSeconds(20)).until(() -> server.status("/readyz") == 200);
        }
        try (EmbeddedServer again =
                EmbeddedServer.start(directory.resolve("data"), port, WalDevices.ofThisMachine(), settings)) {
            writers.awaitProgress();
            writers.verify();
            assertThat(again.hasFailed()).isFalse();
        }
    }

    /** Until requests were spoiled and the fault has lasted. */
    private void failAWhile(Fault fault) {
        if (fault == Fault.NONE) {
            return;
        }
        long before = s3.faulted();
        s3.inject(fault);
        await().during(Duration.ofMillis(FAULT_MS))
                .atMost(Duration.ofSeconds(20))
                .until(() -> s3.faulted() > before);
    }
}
