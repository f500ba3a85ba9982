// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.replica.ReplicaNodes.Role;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.StoreStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which replicas receive a slot, and how they change. The owner is broker 5, whose plan in the racks abcabc is 5, 3 and the spare 4. */
class ReplicaChangesTest {
    private final ExpressCluster cluster = new ExpressCluster();
    private final SimRuntime runtime = cluster.runtime;
    private final SimReplicas nodes;

    ReplicaChangesTest(@TempDir Path directory) {
        nodes = new SimReplicas(runtime, directory);
        nodes.role = Role.BROKER;
        nodes.sendsThreeCopies = false;
        cluster.replicas = nodes;
        cluster.batching = S3WalConfig.Batching.IMMEDIATE;
    }

    @AfterEach
    void close() {
        nodes.nodes().nodes().forEach(node -> nodes.remove(node.id()));
    }

    private S3Wal open(String racks) {
        for (int id = 0; id < racks.length(); id++) {
            nodes.start(id, racks.substring(id, id + 1).replace("-", ""));
        }
        S3Wal wal = runtime.await(cluster.start(List.of()));
        runtime.advance(10); // reserves the IDs of slots
        return wal;
    }

    private String placement() {
        return cluster.wal().placement().stores().stream()
                .map(store -> store.nodeId() + (store.isMarked() ? "" : "?"))
                .collect(Collectors.joining(" "));
    }

    /** Returns the latency in milliseconds. */
    private long write(S3Wal wal) {
        nodes.receivers.clear();
        long startMs = runtime.wallMs();
        SimEntry entry = new SimEntry(1, 1, wal.endLsn(), "record");
        wal.append(entry);
        runtime.await(entry.lsn);
        return runtime.wallMs() - startMs;
    }

    private List<Integer> receiversOfNextSlot(S3Wal wal) {
        write(wal);
        return nodes.receivers.stream().sorted().toList();
    }

    private void upload(S3Wal wal) {
        runtime.await(wal.trim(wal.endLsn()));
    }

    @ParameterizedTest
    @CsvSource({"abcabc, false, 2", "abcabc, true, 3", "------, false, 3", "ababab, false, 3", "ab-ab-, false, 3"})
    void twoCopiesNeedThreeRacks(String racks, boolean sendsThreeCopies, int copies) {
        nodes.sendsThreeCopies = sendsThreeCopies;
        assertThat(receiversOfNextSlot(open(racks))).hasSize(copies).contains(5);
    }

    @Test
    void theSpareReceivesASlotAtOnceAfterAnErrorAndAllLaterOnes() {
        S3Wal wal = open("abcabc");
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 5);

        nodes.down.add(3);
        assertThat(write(wal)).isLessThan(2);
        nodes.down.clear();
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 4, 5);
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 5);
    }

    @ParameterizedTest
    @CsvSource({"3, 200", "3, 20", "5, 200"})
    void aSlowReplicaDelaysFewSlotsAndIsUsedAgainLater(int slow, long delayMs) {
        S3Wal wal = open("abcabc");
        nodes.putDelaysMs.put(slow, delayMs);
        List<Long> latenciesMs = new ArrayList<>();
        int puts = 0;
        for (int i = 0; i < 1000; i++) {
            latenciesMs.add(write(wal));
            puts += nodes.receivers.size();
            runtime.advance(5);
        }
        assertThat(latenciesMs).allMatch(ms -> ms <= 6).filteredOn(ms -> ms > 1).hasSizeLessThan(10);
        assertThat(puts).isLessThan(2010);

        nodes.putDelaysMs.clear();
        upload(wal);
        runtime.advance(10_000);
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 5);
    }

    @Test
    void aReplicaThatBecomesSlowGraduallyIsAvoided() {
        S3Wal wal = open("abcabc");
        nodes.putDelaysMs.put(4, 2L);
        long lastHundredMs = 0;
        for (int i = 0; i < 600; i++) {
            nodes.putDelaysMs.put(3, i / 20L);
            lastHundredMs += write(wal) * (i / 500);
            runtime.advance(2);
        }
        assertThat(lastHundredMs).isLessThan(100 * 3);
    }

    @Test
    void substitutesDoNotWaitForRequestsToFrozenReplicas() {
        S3Wal wal = open("------");
        write(wal);
        upload(wal);
        List<Integer> frozen =
                receiversOfNextSlot(wal).stream().filter(id -> id != 5).toList();
        upload(wal);
        frozen.forEach(nodes::pause);

        assertThat(write(wal)).isLessThan(8000);
        runtime.advance(3000);
        assertThat(receiversOfNextSlot(wal)).hasSize(3).doesNotContainAnyElementsOf(frozen);
    }

    @Test
    void distantReplicasGetFewThirdCopies() {
        S3Wal wal = open("abcabc");
        List.of(3, 4).forEach(id -> nodes.putDelaysMs.put(id, 20L));
        int puts = 0;
        for (int i = 0; i < 400; i++) {
            puts += receiversOfNextSlot(wal).size();
        }
        assertThat(puts).isLessThan(2 * 400 + 400 / 20);
    }

    @Test
    void equallySlowDisksGetNoThirdCopies() {
        S3Wal wal = open("abcabc");
        List.of(3, 4, 5).forEach(id -> nodes.putDelaysMs.put(id, 100L));
        write(wal);
        runtime.advance(100);
        for (int i = 0; i < 50; i++) {
            assertThat(receiversOfNextSlot(wal)).containsExactly(3, 5);
        }
    }

    @Test
    void allReplicasReceiveSlotsWhileUploadsAreOverdue() {
        S3Wal wal = open("abcabc");
        write(wal);
        runtime.advance(12_000);
        assertThat(receiversOfNextSlot(wal)).hasSize(2);
        runtime.advance(5_000);
        assertThat(receiversOfNextSlot(wal)).hasSize(3);
        upload(wal);
        runtime.advance(1_000);
        assertThat(receiversOfNextSlot(wal)).hasSize(2);
    }

    @Test
    void aRackWithReadersReceivesEverySlot() {
        S3Wal wal = open("abcabc");
        wal.expectReaders("b");
        assertThat(receiversOfNextSlot(wal)).containsExactly(4, 5);
        wal.expectReaders("a");
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 4, 5);
        upload(wal);
        runtime.advance(32_000);
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 5);
    }

    @Test
    void aLeavingNodeIsReplacedAfterAnUploadAndCoversAFailureUntilThen() {
        S3Wal wal = open("abcabc");
        write(wal);
        nodes.leave(3);
        runtime.advance(1_100);
        assertThat(wal.maxUploadAgeMs()).isLessThan(1_000);
        assertThat(receiversOfNextSlot(wal)).containsExactly(4, 5);
        assertThat(placement()).isEqualTo("5 3 4");

        nodes.down.add(4);
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 5);
        nodes.down.clear();
        write(wal);
        runtime.await(wal.trim(2));
        runtime.advance(2_000);
        assertThat(placement()).isEqualTo("5 3 4");

        upload(wal);
        runtime.advance(200);
        assertThat(placement()).isEqualTo("5 0 4");
        assertThat(wal.stores()).allMatch(StoreStatus::isAvailable);
    }

    @Test
    void aLeavingNodeIsReplacedBesideASlowReplica() {
        S3Wal wal = open("abcabc");
        write(wal);
        nodes.putDelaysMs.put(4, 600L);
        nodes.leave(3);
        runtime.advance(1_100);

        // As under a steady load, the trim lags behind the writes.
        for (int i = 0; i < 20 && placement().contains("3"); i++) {
            write(wal);
            runtime.await(wal.trim(wal.endLsn() - 1));
        }

        assertThat(placement()).isEqualTo("5 0 4");
    }

    @Test
    void theDelayOfTheThirdCopyIsShortAgainAfterAReplacement() {
        S3Wal wal = open("abcabc");
        write(wal);
        nodes.leave(3);
        runtime.advance(5_000);
        write(wal);
        upload(wal);
        runtime.advance(150);
        assertThat(placement()).isEqualTo("5 0 4");

        nodes.putDelaysMs.put(5, 1_000L);

        assertThat(write(wal)).isLessThanOrEqualTo(6);
    }

    @Test
    void aLeavingNodeWithoutASuccessorInItsRackIsWithdrawn() {
        S3Wal wal = open("bbbabc");
        write(wal);
        nodes.leave(3);
        upload(wal);
        runtime.advance(1_200);
        assertThat(placement()).contains("3?");

        runtime.advance(5_000);
        nodes.start(3, "a");
        runtime.advance(1_200);
        assertThat(placement()).contains("3").doesNotContain("?");
    }

    @Test
    void allThreeNodesOfAWalCanLeaveTogether() {
        S3Wal wal = open("abcabc");
        write(wal);
        List.of(3, 4, 5).forEach(nodes::leave);
        for (int i = 0; i < 25; i++) {
            assertThat(write(wal)).isLessThan(2);
            upload(wal);
            runtime.advance(100);
        }
        assertThat(placement()).isEqualTo("2 0 1");
    }

    @Test
    void aWalMovesToAddedNodesWithoutReportingAProblem() {
        S3Wal wal = open("abc");
        List.of(3, 4, 5).forEach(id -> nodes.start(id, "abcabc".substring(id, id + 1)));
        for (int i = 0; i < 100; i++) {
            assertThat(write(wal)).isLessThan(2);
            assertThat(wal.stores()).allMatch(StoreStatus::isAvailable);
            upload(wal);
            runtime.advance(100);
        }
        assertThat(placement().split(" ", -1)).containsExactlyInAnyOrder("3", "4", "5");
        assertThat(receiversOfNextSlot(wal)).containsExactly(3, 5);
    }

    @Test
    void aTakeoverCopiesOnlyTheSlotWhoseAcknowledgmentIsNotRecorded() {
        S3Wal wal = open("abcabc");
        for (int i = 0; i < 200; i++) {
            write(wal);
        }
        cluster.quorum.register();
        nodes.down.add(5);

        runtime.await(cluster.takeOver(List.of()));

        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(200);
        assertThat(nodes.copies).containsExactly("199 to 4");
    }
}
