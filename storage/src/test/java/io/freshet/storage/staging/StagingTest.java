// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.storage.UploadTarget;
import io.freshet.storage.staging.StagingCluster.StoreState;
import io.freshet.wal.replica.StagingDisk;
import io.freshet.wal.replica.StagingHistory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StagingTest {
    private static final int SIZE_BYTES = 2 * StagingDisk.MAX_CHUNK_BYTES + 17;

    private StagingCluster cluster = new StagingCluster(1, "a", "b", "c");
    private int sizeBytes = SIZE_BYTES;
    private UploadTarget.Waiter waiter = UploadTarget.Waiter.WAL;

    private ByteBuffer content(long id) {
        byte[] bytes = new byte[sizeBytes];
        new Random(id).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private UploadTarget.Put begin(int broker, long id, boolean isUrgent) {
        ByteBuffer bytes = content(id);
        UploadTarget.Put put = cluster.node(broker)
                .target
                .put(
                        id,
                        List.of(bytes.slice(0, 100), bytes.slice(100, sizeBytes - 100)),
                        () -> isUrgent ? UploadTarget.Waiter.HANDOVER : waiter);
        put.durable().thenRun(() -> cluster.committed.add(id));
        put.released().thenRun(() -> Arrays.fill(bytes.array(), (byte) 0));
        return put;
    }

    /** Returns how long the put took. */
    private long put(long id, boolean isUrgent) {
        long beganMs = cluster.sim.wallMs();
        cluster.sim.await(begin(1, id, isUrgent).durable());
        return cluster.sim.wallMs() - beganMs;
    }

    @Test
    void aLargeObjectWaitsLongerForTheStoreWhileNothingWaitsForIt() {
        sizeBytes = 8 << 20;
        cluster.storeState = StoreState.SILENT;
        waiter = UploadTarget.Waiter.NONE;
        UploadTarget.Put put = begin(1, 1, false);
        cluster.sim.advance(3_500);
        assertThat(put.durable()).isNotDone();

        waiter = UploadTarget.Waiter.WAL;
        cluster.sim.advance(300);
        assertThat(put.durable()).isCompleted();
    }

    private ByteBuffer read(int broker, long id) {
        cluster.node(broker).catchUp();
        ByteBuffer target = ByteBuffer.allocate(sizeBytes);
        cluster.sim.await(cluster.node(broker).store.read(ObjectKeys.dataKey(id), 0, target));
        return target.flip();
    }

    private List<Integer> holders(long id) {
        return cluster.nodes.values().stream()
                .filter(node -> Arrays.equals(
                        node.disk.files.get(fileOf(id)), content(id).array()))
                .map(node -> node.id)
                .toList();
    }

    private static String fileOf(long id) {
        return ObjectKeys.dataKey(id).replace('/', '_');
    }

    private void assertUploadedAfterRecovery() {
        cluster.storeState = StoreState.WORKS;
        cluster.nodes.values().forEach(node -> node.isUp = true);
        cluster.sim.advance(130_000);
        cluster.committed.forEach(
                id -> assertThat(cluster.objects.bytes(ObjectKeys.dataKey(id))).isEqualTo(content(id)));
        assertThat(cluster.entries).isEmpty();
        assertThat(cluster.nodes.values()).allMatch(node -> node.disk.files.isEmpty());
    }

    @Test
    void aStoreThatWorksCostsOnePutAndNoCopy() {
        assertThat(put(1, true)).isEqualTo(30);
        cluster.sim.advance(5_000);

        assertThat(cluster.puts).isOne();
        assertThat(cluster.entries).isEmpty();
        assertThat(holders(1)).isEmpty();
    }

    @Test
    void closingFailsAPutAtOnceButReleasesItsBodyOnlyAfterTheRequest() {
        cluster.storeState = StoreState.SILENT;
        UploadTarget.Put put = begin(1, 1, false);

        cluster.node(1).target.close();

        assertThat(put.durable()).isCompletedExceptionally();
        cluster.sim.advance(59_000);
        assertThat(put.released()).isNotDone();
        cluster.sim.advance(2_000);
        assertThat(put.released()).isCompleted();
        assertThat(cluster.entries).isEmpty();
    }

    @Test
    void onlyTheFirstUploadWaitsForASilentStore() {
        cluster.storeState = StoreState.SILENT;

        assertThat(put(1, false)).isBetween(StagingUploads.STORE_TIMEOUT_MS, StagingUploads.STORE_TIMEOUT_MS + 300);
        assertThat(put(2, false)).isLessThan(50);
        cluster.sim.advance(300_000);
        assertThat(put(3, false)).isLessThan(50);

        assertThat(holders(1)).containsExactly(1, 2, 3);
        assertThat(read(2, 1)).isEqualTo(content(1));
        assertThat(cluster.puts).as("one probe at a time").isLessThan(8);
        assertThat(cluster.sim
                        .await(cluster.node(1).store.delete(List.of(ObjectKeys.dataKey(1))))
                        .failed())
                .hasSize(1);
        assertUploadedAfterRecovery();
        assertThat(put(4, false)).isEqualTo(30);
    }

    @Test
    void aHandOverDoesNotWaitForASlowStoreAndNothingIsUploadedTwice() {
        cluster.storeLatencyMs = 1_200;

        assertThat(put(1, false)).isEqualTo(1_200);
        assertThat(put(2, true)).isLessThan(600);
        assertUploadedAfterRecovery();
        assertThat(cluster.puts).isEqualTo(2);
    }

    @Test
    void aSlowDiskDelaysNeitherWritesNorReadsForLong() {
        cluster.storeState = StoreState.REJECTS;
        put(1, false);
        cluster.node(2).latencyMs = 5_000;

        assertThat(put(2, false)).isLessThan(300);
        assertThat(read(2, 1)).isEqualTo(content(1));
        long beganMs = cluster.sim.wallMs();
        assertThat(read(2, 2)).isEqualTo(content(2));
        assertThat(cluster.sim.wallMs() - beganMs).isLessThan(10);
    }

    @Test
    void aNodeThatWasDownOrEmptiedReceivesItsCopies() {
        cluster.storeState = StoreState.REJECTS;
        cluster.node(3).crash();
        put(1, false);
        assertThat(holders(1)).containsExactly(1, 2);

        cluster.node(3).isUp = true;
        cluster.node(2).disk.files.clear();
        cluster.sim.advance(3 * CopyWatch.PERIOD_MS);

        assertThat(holders(1)).containsExactly(1, 2, 3);
    }

    @Test
    void aFullOrLeavingNodeHasASubstituteInAnotherRack() {
        cluster = new StagingCluster(1, "a", "b", "c", "a", "b", "c");
        cluster.storeState = StoreState.REJECTS;
        cluster.node(2).disk.capacityBytes = SIZE_BYTES - 1;
        cluster.node(1).isLeaving = true;

        put(1, false);

        assertThat(holders(1)).containsExactly(3, 4, 5);
    }

    @Test
    void uploadsFailAtTheReserveWhichIsPredicted() {
        sizeBytes = 1000;
        cluster.storeState = StoreState.REJECTS;
        cluster.nodes.values().forEach(node -> node.disk.capacityBytes = 200_000);
        for (long id = 1; id <= 200; id++) {
            cluster.sim.advance(1_000 - put(id, false));
            if (id == 80) {
                assertThat(cluster.node(2).copies.backlog().leftMs().orElseThrow())
                        .isBetween(110_000L, 130_000L);
            }
        }

        assertThatThrownBy(() -> put(201, false)).hasMessageContaining("has reached its reserve");
        assertThat(cluster.node(1).upload.stagingFailure()).isPresent();
        cluster.sim.advance(90_000);
        assertThat(cluster.node(1).copies.backlog().leftMs()).hasValue(0);
        assertUploadedAfterRecovery();
        assertThat(cluster.node(1).upload.stagingFailure()).isEmpty();
    }

    @Test
    void oneFullDiskOfThreeDoesNotShortenTheTimeThatIsLeft() {
        sizeBytes = 1000;
        cluster.storeState = StoreState.REJECTS;
        cluster.nodes.values().forEach(node -> node.disk.capacityBytes = node.id == 3 ? 10_000 : 200_000);
        for (long id = 1; id <= 80; id++) {
            cluster.sim.advance(1_000 - put(id, false));
        }

        assertThat(cluster.node(2).copies.backlog().leftMs().orElseThrow()).isBetween(110_000L, 130_000L);
    }

    @Test
    void aDamagedCopyIsNeverUploadedAndReadersMoveOn() {
        cluster.storeState = StoreState.REJECTS;
        put(1, false);
        Objects.requireNonNull(cluster.node(1).disk.files.get(fileOf(1)))[5] ^= 1;

        assertThat(read(1, 1)).isNotEqualTo(content(1));
        cluster.node(1).store.suspect(1);
        assertThat(read(1, 1)).isEqualTo(content(1));
        assertUploadedAfterRecovery();
    }

    @Test
    void anObjectIsLostOnlyIfEveryNodeLacksItAndReturnsWithADisk() {
        cluster.storeState = StoreState.REJECTS;
        put(1, false);
        cluster.node(3).crash();
        cluster.node(1).disk.files.clear();
        cluster.node(2).disk.files.clear();
        cluster.storeState = StoreState.WORKS;
        cluster.sim.advance(60_000);
        assertThat(cluster.node(1).copies.backlog().lostObjects()).isZero();
        assertThatThrownBy(() -> read(1, 1)).hasMessageContaining("Node 3 is unavailable");

        Map<String, byte[]> unmounted = Map.copyOf(cluster.node(3).disk.files);
        cluster.node(3).disk.files.clear();
        cluster.node(3).isUp = true;
        cluster.sim.advance(120_000);
        assertThat(cluster.node(1).copies.backlog().lostObjects()).isOne();

        cluster.node(3).disk.files.putAll(unmounted);
        assertUploadedAfterRecovery();
    }

    @Test
    void aNodeKeepsTheCopiesThatRestoredMetadataLacks() {
        assertKeptAfter(() -> cluster.offset += WalEpochs.SKIPPED_BY_RESTORE);
    }

    @Test
    void aNodeKeepsTheCopiesThatRebuiltMetadataLacks() {
        assertKeptAfter(
                () -> cluster.nodes.values().forEach(node -> node.history = new StagingHistory("cluster", "new", 0)));
    }

    /** The new metadata has the commit of object 1, only the entry of object 2, and nothing of object 3. */
    private void assertKeptAfter(Runnable newMetadata) {
        cluster.storeState = StoreState.REJECTS;
        LongStream.rangeClosed(1, 3).forEach(id -> put(id, false));
        cluster.nodes.values().forEach(StagingCluster.Node::catchUp);
        newMetadata.run();
        cluster.entries.keySet().retainAll(List.of(2L));
        cluster.committed.retainAll(List.of(1L));
        put(4, false);
        cluster.storeState = StoreState.WORKS;
        cluster.sim.advance(130_000);

        for (StagingCluster.Node node : cluster.nodes.values()) {
            assertThat(node.disk.files).containsOnlyKeys(fileOf(2) + ".kept", fileOf(3) + ".kept");
            assertThat(node.disk.files.get(fileOf(3) + ".kept"))
                    .isEqualTo(content(3).array());
            assertThat(node.local.keptObjects()).isEqualTo(2);
        }

        cluster.storeState = StoreState.REJECTS;
        put(5, false);
        cluster.committed.clear(); // an upload of the new history that is never committed
        cluster.nodes.values().forEach(node -> node.disk.files.keySet().removeIf(name -> name.endsWith(".kept")));
        assertUploadedAfterRecovery();
        assertThat(cluster.node(1).local.keptObjects()).isZero();
    }

    @Test
    void noCommittedObjectIsLostOnABadDay() {
        for (long seed = 0; seed < 60; seed++) {
            badDay(seed, false);
        }
    }

    @Test
    void theBadDaysFindANodeThatDeletesWithoutCatchingUp() {
        assertThatThrownBy(() -> LongStream.range(0, 60).forEach(seed -> badDay(seed, true)))
                .hasMessageContaining("copies of object");
    }

    /** Every committed object must be in the store or on two disks at all times. */
    private void badDay(long seed, boolean skipsBarrier) {
        Random random = new Random(seed);
        sizeBytes = 300;
        cluster =
                new StagingCluster(seed, Arrays.copyOf(new String[] {"a", "b", "c", "a", "b"}, 3 + random.nextInt(3)));
        cluster.skipsBarrier = skipsBarrier;
        cluster.lostResponses = 0.05;
        for (long step = 1; step <= 150; step++) {
            StagingCluster.Node node = cluster.node(1 + random.nextInt(cluster.nodes.size()));
            switch (random.nextInt(12)) {
                case 0 -> cluster.storeState = StoreState.values()[random.nextInt(3)];
                case 1 -> cluster.storeLatencyMs = random.nextBoolean() ? 30 : 3_000;
                case 2 -> node.crash();
                case 3, 4, 5 -> node.isUp = true;
                case 6 -> node.latencyMs = random.nextInt(4) == 0 ? 1_500 : 1;
                default -> begin(node.id, step, random.nextBoolean());
            }
            cluster.sim.advance(random.nextInt(10) == 0 ? 20_000 : random.nextInt(500));
            for (long id : cluster.committed) {
                if (!cluster.objects.keys().contains(ObjectKeys.dataKey(id))) {
                    assertThat(holders(id))
                            .as("seed %d: copies of object %d", seed, id)
                            .hasSizeGreaterThan(1);
                    assertThat(cluster.entries).containsKey(id);
                }
            }
        }
        cluster.lostResponses = 0;
        cluster.storeLatencyMs = 30;
        cluster.nodes.values().forEach(node -> node.latencyMs = 1);
        assertUploadedAfterRecovery();
    }
}
