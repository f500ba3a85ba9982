// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.TaskBatch;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.wal.replica.MemoryStamps;
import io.freshet.wal.replica.ReplicaDisk;
import io.freshet.wal.replica.ReplicaNodes.Role;
import io.freshet.wal.replica.RestoreGrace;
import io.freshet.wal.slot.WalNotes;
import io.freshet.wal.slot.WalNotes.AcceptedLoss;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the replicated simulation does not show: the choice of voters, timing, and takeovers after more than one failure. */
class ReplicatedWalTest {
    private final ExpressCluster cluster = new ExpressCluster();
    private final SimRuntime runtime = cluster.runtime;
    private final SimReplicas voters;
    private final MemoryStamps stamps = new MemoryStamps(() -> List.of(cluster.wal()));

    ReplicatedWalTest(@TempDir Path directory) {
        voters = new SimReplicas(runtime, directory);
        cluster.replicas = voters;
    }

    @AfterEach
    void close() {
        voters.nodes().nodes().forEach(node -> voters.remove(node.id()));
    }

    /** One character for each voter: its rack, or '-' for none. */
    private S3Wal open(String racks) {
        for (int id = 0; id < racks.length(); id++) {
            voters.start(id, racks.substring(id, id + 1).replace("-", ""));
        }
        return runtime.await(cluster.start(List.of()));
    }

    /** A store without a mark has a question mark. */
    private String placement() {
        return cluster.wal().placement().stores().stream()
                .map(store -> store.nodeId() + (store.isMarked() ? "" : "?"))
                .collect(Collectors.joining(" "));
    }

    private SimEntry append(S3Wal wal, Integer... unreachable) {
        voters.down.addAll(List.of(unreachable));
        SimEntry entry = new SimEntry(1, 1, wal.endLsn(), "record");
        wal.append(entry);
        runtime.advance(40);
        voters.down.clear();
        return entry;
    }

    /** Slot 0 is on all three voters, and slot 1 on voters 0 and 1. */
    private S3Wal writeTwoSlots() {
        S3Wal wal = open("---");
        assertThat(List.of(append(wal), append(wal, 2))).allMatch(SimEntry::isDurable);
        cluster.quorum.register();
        return wal;
    }

    private long takeOver() {
        runtime.await(cluster.takeOver(List.of()));
        return cluster.wal().sealedEndSlot();
    }

    private void acceptLoss() {
        acceptLoss(AcceptedLoss.BY_COMMAND);
    }

    private void acceptLoss(AcceptedLoss loss) {
        runtime.await(WalNotes.acceptLoss(
                cluster.main.client(runtime.host()),
                ExpressCluster.BROKER,
                cluster.wal().brokerEpoch(),
                loss));
    }

    private void empty(int id) throws IOException {
        voters.start(id, "");
        for (String name : voters.disk(id).list()) {
            voters.disk(id).delete(name);
        }
    }

    private void corrupt(int id, int slot) throws IOException {
        try (ReplicaDisk.File file = voters.disk(id).open(voters.disk(id).list().get(0))) {
            file.write(4096L * slot + 100, List.of(ByteBuffer.wrap(new byte[] {-1})));
        }
    }

    @Test
    void theAppendsOfOneBatchShareASlotThatTheirThreadPuts() {
        S3Wal wal = open("abc");
        append(wal);
        List<SimEntry> entries = List.of(new SimEntry(2, 1, 0, "a"), new SimEntry(3, 1, 0, "b"));

        TaskBatch.collect(() -> entries.forEach(entry -> {
            wal.append(entry);
            runtime.advance(5);
        }));
        assertThat(wal.pendingBytes()).as("nothing was put during the batch").isPositive();
        runtime.advance(40);

        assertThat(entries).allMatch(SimEntry::isDurable);
        assertThat(wal.endLsn()).isEqualTo(2);
    }

    /** The owner is broker 5. */
    @ParameterizedTest
    @CsvSource({
        "-------, -1, 5 6 0",
        "aabbc, -1, 0 2 4",
        "aabbc, 2, 0 3 4",
        "aabbc, 4, 0 2 4?",
        "aaaab, -1, 0 4 1",
        "aab, 2, 0 1 2?",
        "--, -1, 1 0 -1?"
    })
    void prefersItsOwnNodeAndDifferentRacks(String racks, int down, String expected) {
        voters.down.add(down);
        open(racks);
        assertThat(placement()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, 0 3 4", "4, 0 2 4?"})
    void aFailedVoterIsReplacedAfterTheTrimUnlessTwoStoresWouldShareARack(int down, String expected) {
        S3Wal wal = open("aabbc");
        append(wal);
        voters.down.add(down);
        runtime.advance(10_000);
        assertThat(placement()).isEqualTo("0 2 4");
        runtime.await(wal.trim(1));
        runtime.advance(3_000);
        assertThat(placement()).isEqualTo(expected);
    }

    /** The added voters have the next IDs. */
    @ParameterizedTest
    @CsvSource({"aab, bc, 2 0 1, 2 0 4", "aaa, bc, 2 0 1, 3 0 4", "aab, ab, 2 0 1, 2 0 4", "abc, de, 2 0 1, 2 0 1"})
    void aReplicaMovesAfterTheTrimWhenThePlanChanges(String racks, String added, String before, String after) {
        S3Wal wal = open(racks);
        append(wal);
        for (int i = 0; i < added.length(); i++) {
            voters.start(racks.length() + i, added.substring(i, i + 1));
        }
        runtime.advance(10_000);
        assertThat(append(wal).isDurable()).isTrue();
        assertThat(placement()).isEqualTo(before);
        runtime.await(wal.trim(2));
        runtime.advance(15_000);
        assertThat(placement()).isEqualTo(after);
        assertThat(append(wal, 0).isDurable()).isTrue();
    }

    @Test
    void aWalThatOpensBeforeAllVotersHaveStartedSurvivesTheLossOfARack() {
        voters.down.addAll(List.of(3, 4));
        S3Wal wal = open("aabbc");
        voters.down.remove(3);
        runtime.advance(3_000);
        voters.down.clear();
        runtime.advance(10_000);
        assertThat(append(wal).isDurable()).isTrue();
        cluster.quorum.register();
        voters.down.addAll(List.of(2, 3));
        assertThat(takeOver()).isEqualTo(1);
    }

    @Test
    void aTakeoverWaitsNeitherForTheLeaseNorForASilentVoter() {
        S3Wal wal = writeTwoSlots();
        voters.pause(0);
        long startMs = runtime.wallMs();
        assertThat(takeOver()).isEqualTo(2);
        assertThat(runtime.wallMs() - startMs).isLessThan(ExpressCluster.LEASE_MS / 4);
        assertThat(voters.copies).containsExactlyInAnyOrder("1 to 0", "1 to 2");
        assertThat(append(wal).isFailed()).isTrue();
    }

    @Test
    void belowLevel7ATakeoverCopiesToTheObjectStore() {
        voters.endsInQuorum = false;
        writeTwoSlots();
        voters.down.add(0);

        assertThat(takeOver()).isEqualTo(2);

        assertThat(voters.copies).isEmpty();
        assertThat(cluster.main.keys()).contains(slotKey(1)).doesNotContain(slotKey(0));
    }

    private String slotKey(long slot) {
        return ObjectKeys.slotKey(ExpressCluster.BROKER, cluster.wal().brokerEpoch(), slot);
    }

    @Test
    void withAnUnverifiedDiskATakeoverWaitsForAnUnavailableVoter() {
        writeTwoSlots();
        voters.down.add(0);
        voters.start(1, "");
        assertThatThrownBy(this::takeOver)
                .hasMessageContainingAll(
                        "node 0 is unavailable (no connection)",
                        "node 1 has restarted",
                        "node 2 is available",
                        "end-wal " + slotKey(2) + " --accept-loss");
        voters.down.clear();
        assertThat(takeOver()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void twoIntactDisksEndAWalAfterAShortWait(int restarted) {
        writeTwoSlots();
        voters.stamp(stamps);
        voters.down.add(0);
        for (int id = 1; id <= restarted; id++) {
            voters.start(id, "");
        }
        var takeover = cluster.takeOver(List.of());
        runtime.advance(2_000);
        voters.stamp(stamps);
        runtime.advance(2_500);
        assertThat(takeover).isNotDone();
        runtime.advance(1_500);
        assertThat(takeover).isCompleted();
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(2);
        assertThat(voters.events).singleElement().asString().contains("did not wait for node 0");
    }

    @Test
    void theWaitOfAnEarlierAttemptCounts() {
        writeTwoSlots();
        voters.stamp(stamps);
        voters.down.addAll(List.of(0, 1));
        assertThatThrownBy(this::takeOver).hasMessageContaining("cannot prove");
        runtime.advance(5_000);
        voters.down.remove(1);
        voters.start(1, "");
        voters.stamp(stamps);
        var takeover = cluster.takeOver(List.of());
        runtime.advance(1_000);
        assertThat(takeover).isCompleted();
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(2);
    }

    @Test
    void aVoterThatReturnsDuringTheWaitEndsIt() {
        writeTwoSlots();
        voters.stamp(stamps);
        voters.down.add(0);
        voters.start(1, "");
        voters.stamp(stamps);
        var takeover = cluster.takeOver(List.of());
        runtime.advance(1_000);
        voters.down.clear();
        runtime.advance(1_000);
        assertThat(takeover).isCompleted();
        assertThat(voters.events).isEmpty();
    }

    @Test
    void aDiskThatHasLostItsFilesDoesNotCountAsIntact() throws IOException {
        writeTwoSlots();
        voters.stamp(stamps);
        voters.down.add(0);
        voters.start(1, "");
        voters.disk(1).delete(voters.disk(1).list().get(0));
        voters.stamp(stamps);
        assertThatThrownBy(this::takeOver).hasMessageContaining("node 1 has an empty or damaged disk");
        voters.down.clear();
        assertThat(takeOver()).isEqualTo(2);
    }

    @Test
    void aStartThatWaitsForAVoterReportsWhy() {
        writeTwoSlots();
        voters.down.add(0);
        voters.start(1, "");
        var opening = cluster.start(List.of());
        runtime.advance(60_000);
        assertThat(opening).isNotDone();
        assertThat(cluster.lastWait).contains("node 0 is unavailable", "end-wal");
        voters.down.clear();
        runtime.await(opening);
    }

    @Test
    void acceptingALossLosesNothingWithTwoIntactDisks() {
        writeTwoSlots();
        voters.down.add(0);
        voters.start(1, "");
        acceptLoss();
        assertThat(takeOver()).isEqualTo(2);
    }

    @Test
    void twoEmptyDisksNeedAnAcceptedLossAndTheThirdVoter() throws IOException {
        writeTwoSlots();
        empty(0);
        empty(1);
        assertThatThrownBy(this::takeOver)
                .hasMessageContainingAll("node 0 has an empty or damaged disk", "--accept-loss");
        acceptLoss();
        voters.down.add(2);
        assertThatThrownBy(this::takeOver).hasMessageContaining("Start node 2, which may hold the only copies");
        voters.down.clear();
        assertThat(takeOver()).isEqualTo(1);
    }

    @Test
    void anAcceptedLossWaitsForEachNodeThatMayHoldTheOnlyCopyUntilItIsRemoved() {
        writeTwoSlots();
        voters.down.addAll(List.of(0, 1));
        acceptLoss();
        assertThatThrownBy(this::takeOver).hasMessageContainingAll("Start nodes 0 and 1", "unregister", "--id 1");
        voters.remove(0);
        assertThatThrownBy(this::takeOver).hasMessageContaining("Start node 1, which may hold the only copies");
        voters.remove(1);
        assertThat(takeOver()).isEqualTo(1);
    }

    /** Only node 1 has both slots after the restore, and it does not respond. */
    private void restoreWithout(Role role) throws IOException {
        writeTwoSlots();
        empty(0);
        empty(2);
        voters.role = role;
        voters.down.add(1);
        acceptLoss(new AcceptedLoss(100, 0));
        assertThatThrownBy(this::takeOver).hasMessageContaining("Start node 1 now");
        runtime.advance(RestoreGrace.PERIOD.toMillis());
    }

    @Test
    void aRestoredClusterAbandonsABrokerThatDoesNotReturn() throws IOException {
        restoreWithout(Role.ABSENT);
        assertThat(takeOver()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"CONTROLLER", "BROKER"})
    void aRestoredClusterWaitsForAVoterAndForABrokerThatHasRegistered(Role role) throws IOException {
        restoreWithout(role);
        assertThatThrownBy(this::takeOver).hasMessageContaining("Start node 1 now");
        voters.down.clear();
        assertThat(takeOver()).isEqualTo(2);
    }

    @Test
    void aRestoreAcceptsNoLaterLossOfAnOwnerThatSurvivedIt() throws IOException {
        S3Wal wal = open("---");
        append(wal);
        acceptLoss(new AcceptedLoss(100, 0));
        runtime.await(wal.trim(1));
        append(wal, 2);
        cluster.quorum.register();
        empty(0);
        empty(1);
        assertThatThrownBy(this::takeOver).hasMessageContaining("--accept-loss");
    }

    @Test
    void twoCorruptCopiesNeedAnAcceptedLoss() throws IOException {
        writeTwoSlots();
        corrupt(0, 1);
        corrupt(1, 1);
        assertThatThrownBy(this::takeOver).hasMessageContaining("--accept-loss");
        acceptLoss();
        assertThat(takeOver()).isEqualTo(1);
    }

    @Test
    void aCorruptCopyOfAnUnacknowledgedSlotCountsAsOneDamagedDisk() throws IOException {
        S3Wal wal = writeTwoSlots();
        voters.start(1, "");
        voters.start(2, "");
        assertThat(append(wal).lsn).isNotDone();
        corrupt(0, 2);
        assertThat(takeOver()).isEqualTo(2);
    }
}
