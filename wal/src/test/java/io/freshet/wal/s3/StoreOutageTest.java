// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.s3.SimBucket.Fate;
import io.freshet.wal.slot.WalNotes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The life of a replicated WAL while the object store fails. */
class StoreOutageTest {
    private static final long PROMPT_MS = 500;

    private final ExpressCluster cluster = new ExpressCluster();
    private final SimRuntime runtime = cluster.runtime;
    private final SimReplicas nodes;

    private enum Outage {
        SILENT,
        SLOW,
        REJECTING;

        Fate fate() {
            return switch (this) {
                case SILENT -> new Fate(-1, 3_600_000, false, -1);
                case SLOW -> Fate.after(1_500, 1_500);
                case REJECTING -> new Fate(-1, 1, false, -1);
            };
        }
    }

    StoreOutageTest(@TempDir Path directory) {
        nodes = new SimReplicas(runtime, directory);
        cluster.replicas = nodes;
        List.of(0, 1, 2).forEach(id -> nodes.start(id, ""));
    }

    @AfterEach
    void close() {
        nodes.nodes().nodes().forEach(node -> nodes.remove(node.id()));
    }

    private void begin(Outage outage) {
        cluster.main.network = (op, key) -> outage.fate();
    }

    private <T> T promptly(Supplier<T> step) {
        long startMs = runtime.wallMs();
        T result = step.get();
        assertThat(runtime.wallMs() - startMs).isLessThan(PROMPT_MS);
        return result;
    }

    private S3Wal open() {
        return promptly(() -> runtime.await(cluster.start(List.of())));
    }

    private SimEntry append(S3Wal wal, Integer... unreachable) {
        nodes.down.addAll(List.of(unreachable));
        SimEntry entry = new SimEntry(1, 1, wal.endLsn(), "record");
        wal.append(entry);
        runtime.advance(100);
        nodes.down.clear();
        return entry;
    }

    private CompletableFuture<Void> takeOver() {
        cluster.quorum.register();
        return cluster.takeOver(List.of());
    }

    private long markedStores() {
        return cluster.wal().placement().stores().stream()
                .filter(WalStore::isMarked)
                .count();
    }

    private ObjectStore main() {
        return cluster.main.client(runtime.host());
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaIsWithdrawnAndAdmitted(Outage outage) {
        begin(outage);
        S3Wal wal = open();
        nodes.down.add(2);
        runtime.advance(5_000);
        assertThat(markedStores()).isEqualTo(2);

        nodes.down.clear();
        nodes.start(2, "");
        runtime.advance(1_500);

        assertThat(append(wal, 0).isDurable()).isTrue();
    }

    @Test
    void theLatestPlacementIsWrittenWhenTheStoreReturns() {
        begin(Outage.REJECTING);
        open();
        nodes.start(2, "");
        runtime.advance(10_000);

        cluster.main.network = ExpressCluster.UP;
        runtime.advance(1_500);

        WalState wal = cluster.wal();
        assertThat(wal.placement().version()).isEqualTo(2);
        assertThat(runtime.await(WalNotes.readPlacement(main(), wal.brokerId(), wal.brokerEpoch())))
                .contains(wal.placement());
    }

    @ParameterizedTest
    @EnumSource
    void aTakeoverCopiesToASecondReplicaWhichThenSuffices(Outage outage) {
        begin(outage);
        S3Wal wal = open();
        append(wal);
        append(wal, 2);
        nodes.down.add(0);

        promptly(() -> runtime.await(takeOver()));

        nodes.remove(1);
        assertThat(promptly(cluster::readSealed)).containsExactly(0L, 1L);
    }

    @Test
    void aRestartedReplicaStoresACopyUnderItsEarlierMarkAndKeepsItThroughAnotherRestart() {
        begin(Outage.SILENT);
        S3Wal wal = open();
        assertThat(append(wal, 0, 2).lsn).isNotDone();
        nodes.start(2, "");
        nodes.start(0, "");

        promptly(() -> runtime.await(takeOver()));

        nodes.remove(0);
        nodes.remove(1);
        nodes.start(2, "");
        assertThat(cluster.readSealed()).containsExactly(0L);
    }

    @Test
    void aBlockedTakeoverContinuesWhenAReplicaReturns() {
        begin(Outage.SILENT);
        append(open());
        nodes.down.addAll(List.of(0, 1));
        CompletableFuture<Void> takeover = takeOver();
        runtime.advance(4_500);
        assertThat(takeover).isNotDone();

        nodes.down.remove(1);
        runtime.advance(1_000);

        assertThat(takeover).isCompleted();
    }

    @ParameterizedTest
    @EnumSource
    void aBlockedTakeoverReportsTheReplicasAndNotTheStore(Outage outage) {
        begin(outage);
        append(open());
        nodes.down.addAll(List.of(0, 1));

        assertThatThrownBy(() -> runtime.await(takeOver())).hasMessageContaining("Start nodes 0 and 1");
    }

    @Test
    void anAcceptedLossIsFoundInASlowStore() {
        append(open());
        WalState wal = cluster.wal();
        runtime.await(WalNotes.acceptLoss(main(), wal.brokerId(), wal.brokerEpoch(), WalNotes.AcceptedLoss.BY_COMMAND));
        begin(Outage.SLOW);
        nodes.remove(0);
        nodes.remove(1);

        runtime.await(takeOver());

        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    /** Slot 0 is only on replica 0. A broker below level 7 has proposed an end without it, but has not sealed the WAL. */
    @Test
    void theSealReplacesAnotherEndInTheObjectStore() {
        append(open(), 1, 2);
        WalState wal = cluster.wal();
        nodes.start(1, "");
        nodes.start(2, "");
        runtime.await(WalNotes.proposeEnd(main(), wal.brokerId(), wal.brokerEpoch(), 0));

        runtime.await(takeOver());
        runtime.advance(1_000);

        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
        assertThat(runtime.await(WalNotes.readEnd(main(), wal.brokerId(), wal.brokerEpoch())))
                .hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void anOwnerThatHasUploadedEverythingSealsItsWal(Outage outage) {
        begin(outage);
        S3Wal wal = open();
        append(wal);
        runtime.await(wal.trim(1));

        promptly(() -> runtime.await(wal.shutdown()));

        assertThat(cluster.wal().isFreed()).isTrue();
    }

    @Test
    void anOwnerWithRecordsLeavesTheSealToItsSuccessor() {
        begin(Outage.SILENT);
        S3Wal wal = open();
        append(wal);

        promptly(() -> runtime.await(wal.shutdown()));
        assertThat(cluster.wal().isSealed()).isFalse();
        open();

        assertThat(cluster.readSealed()).containsExactly(0L);
    }

    @ParameterizedTest
    @EnumSource
    void successiveWalsAreFreed(Outage outage) {
        begin(outage);
        WalReclaim reclaim = cluster.reclaim();
        for (int i = 0; i < 3; i++) {
            append(open());
            runtime.advance(200);
        }
        reclaim.close();

        assertThat(cluster.quorum.states()).extracting(WalState::isFreed).containsExactly(true, true, false);
    }

    @Test
    void anUnusedS3WalNeedsNoSealAndExtendsNoLease() {
        S3Wal unused = cluster.openOnDemand();
        assertThat(runtime.await(unused.checkFence(runtime.nanoTime(), runtime.wallMs())))
                .isFalse();
        assertThat(cluster.quorum.states()).isEmpty();

        begin(Outage.SILENT);
        assertThat(append(open()).isDurable()).isTrue();
    }

    @Test
    void anS3WalPutsNoSlotUntilTheQuorumHasConfirmedThatItsOwnerIsUnfenced() {
        S3Wal wal = cluster.openOnDemand();
        cluster.quorum.network = (op, key) -> op.equals("trim") ? Outage.REJECTING.fate() : Fate.after(2, 2);
        SimEntry entry = append(wal);
        runtime.advance(1_000);
        assertThat(cluster.main.keys()).isEmpty();

        cluster.quorum.network = ExpressCluster.UP;
        runtime.await(entry.lsn);

        assertThat(cluster.main.keys())
                .containsExactly(ObjectKeys.slotKey(ExpressCluster.BROKER, wal.brokerEpoch(), 0));
        assertThat(runtime.await(wal.checkFence(runtime.nanoTime(), runtime.wallMs())))
                .isTrue();
    }

    @Test
    void aReplacedBrokerCannotBeginToUseItsS3Wal() {
        S3Wal wal = cluster.openOnDemand();
        cluster.quorum.register();

        assertThat(append(wal).isFailed()).isTrue();
        assertThat(cluster.main.keys()).isEmpty();
    }
}
