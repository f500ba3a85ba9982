// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static io.freshet.wal.s3.ExpressCluster.DOWN;
import static io.freshet.wal.s3.ExpressCluster.LEASE_MS;
import static io.freshet.wal.s3.ExpressCluster.UP;
import static io.freshet.wal.s3.ExpressCluster.URIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.s3.SimBucket.Fate;
import io.freshet.wal.slot.StoreStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the express simulation does not show: messages, bounds, timing and stored formats. */
class ExpressWalTest {
    private final ExpressCluster cluster = new ExpressCluster();
    private final SimRuntime runtime = cluster.runtime;
    private long nextOffset;

    private SimEntry append(S3Wal wal) {
        SimEntry entry = new SimEntry(1, 1, nextOffset, "record " + nextOffset++);
        wal.append(entry);
        return entry;
    }

    private SimEntry write(S3Wal wal) {
        SimEntry entry = append(wal);
        runtime.await(entry.lsn);
        return entry;
    }

    private void set(int store, SimBucket.Network network) {
        cluster.stores.get(store).network = network;
    }

    @Test
    void aSlowStoreHoldsABoundedNumberOfPayloadsUntilItsPutsEnd() {
        S3Wal wal = cluster.open();
        set(2, (op, key) -> Fate.after(20_000, 0));
        List<SimEntry> entries = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            entries.add(write(wal));
        }
        assertThat(entries.stream().filter(entry -> !entry.isReleased())).hasSize(16);
        runtime.advance(21_000);
        assertThat(entries).allMatch(SimEntry::isReleased);
        assertThat(cluster.stores.get(2).changedBuffers).isZero();
    }

    @Test
    void withTwoStoresGoneItReportsThemAndResumesSoonAfterOneReturns() {
        S3Wal wal = cluster.open();
        write(wal);
        set(0, DOWN);
        set(2, DOWN);
        SimEntry entry = append(wal);
        runtime.advance(60_000);
        assertThat(entry.lsn).isNotDone();
        assertThat(wal.stalledBy().orElseThrow())
                .hasMessageContainingAll("needs two of its three stores", "sim://a", "sim://c")
                .hasMessageNotContaining("sim://b");
        set(0, UP);
        runtime.advance(850);
        assertThat(entry.isDurable()).isTrue();
    }

    @Test
    void anUploadedWalIsTakenOverWithoutItsStoresAfterAnOutage() {
        S3Wal wal = cluster.open();
        write(wal);
        runtime.await(wal.trim(wal.endLsn()));
        cluster.stores.forEach(store -> store.network = DOWN);
        runtime.advance(5_000);
        runtime.await(cluster.takeOver(List.of()));
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    @Test
    void storesAreWithdrawnOnlyAfterTheTrimAndAdmittedWhenTheyReturn() {
        S3Wal wal = cluster.open();
        write(wal);
        set(0, DOWN);
        set(2, DOWN);
        SimEntry waiting = append(wal);
        runtime.advance(10_000);
        assertThat(cluster.wal().placement().stores()).allMatch(WalStore::isMarked);

        runtime.await(wal.trim(wal.endLsn()));
        runtime.advance(1_100);
        assertThat(cluster.wal().placement().stores()).map(WalStore::isMarked).containsExactly(false, true, false);

        set(0, UP);
        runtime.advance(2_000);
        assertThat(waiting.isDurable()).isTrue();
        runtime.await(cluster.takeOver(URIS));
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(2);
    }

    @Test
    void anOwnerThatWithdrewItsStoresAcknowledgesNothingUntilTheQuorumAdmitsThem() {
        S3Wal wal = cluster.open();
        cluster.stores.forEach(store -> store.network = DOWN);
        SimEntry entry = append(wal);
        runtime.advance(5_000);
        cluster.quorum.network = (op, key) -> op.equals("place") ? DOWN.next(op, key) : UP.next(op, key);
        runtime.await(cluster.takeOver(List.of()));

        cluster.stores.forEach(store -> store.network = UP);
        runtime.advance(60_000);
        assertThat(cluster.wal().sealedEndSlot()).isZero();
        assertThat(entry.lsn).isNotDone();
    }

    @Test
    void storesAreNotWithdrawnWhileTheMainBucketIsUnavailable() {
        S3Wal wal = cluster.open();
        cluster.main.network = DOWN;
        cluster.stores.forEach(store -> store.network = DOWN);
        SimEntry entry = append(wal);
        runtime.advance(10_000);

        cluster.stores.forEach(store -> store.network = UP);
        runtime.advance(2_000);
        assertThat(entry.isDurable()).isTrue();
    }

    @Test
    void aListingThatMakesProgressHasNoDeadline() {
        write(cluster.open());
        for (SimBucket store : cluster.stores) {
            String slot = store.keys().get(0);
            for (int i = 0; i < 5_000; i++) {
                store.copy(slot, slot + "." + i);
            }
            store.network = (op, key) -> op.equals("list") ? Fate.after(30_000, 0) : UP.next(op, key);
        }
        runtime.await(cluster.takeOver(URIS));
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    @Test
    void aStartWaitsForTheStoresOfItsEarlierWal() {
        write(cluster.open());
        cluster.stores.forEach(store -> store.network = DOWN);
        CompletableFuture<S3Wal> restart = cluster.start(URIS);
        runtime.advance(900_000);
        assertThat(restart).isNotDone();
        cluster.stores.forEach(store -> store.network = UP);
        runtime.await(restart);
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    @Test
    void discardingIsSuggestedOnlyIfTwoStoresHaveLostTheirContents() {
        write(cluster.open());
        cluster.empty(0);
        assertThatThrownBy(() -> runtime.await(cluster.takeOver(URIS.subList(0, 2))))
                .hasMessageContaining("got no answer")
                .hasMessageNotContaining("--accept-loss");
        cluster.empty(1);
        assertThatThrownBy(() -> runtime.await(cluster.takeOver(URIS))).hasMessageContaining("--accept-loss");
    }

    @Test
    void largePutsThatTimeOutTogetherAreRetriedAFewAtATime() {
        S3Wal wal = cluster.open();
        SimBucket.Network congested =
                (op, key) -> op.equals("create") ? new Fate(-1, 5_000, false, -1) : UP.next(op, key);
        cluster.stores.forEach(store -> store.network = congested);
        List<SimEntry> entries = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            entries.add(new SimEntry(1, 1, nextOffset++, "large", new byte[3 << 20]));
        }
        entries.forEach(wal::append);
        runtime.advance(4_900);
        int firstAttempts = cluster.stores.get(0).requests("create");

        runtime.advance(3_000);
        assertThat(cluster.stores.get(0).requests("create") - firstAttempts).isEqualTo(2);

        cluster.stores.forEach(store -> store.network = UP);
        runtime.advance(5_000);
        assertThat(entries).allMatch(SimEntry::isDurable);
    }

    @Test
    void aTakeoverWithOneStoreFailsAndListsTheOthers() {
        write(cluster.open());
        assertThatThrownBy(() -> runtime.await(cluster.takeOver(URIS.subList(0, 1))))
                .hasMessageContainingAll("without two of its three stores", "sim://b", "sim://c");
        assertThat(cluster.wal().isSealed()).isFalse();
    }

    @Test
    void threeFencesDoNotWaitForTheLease() {
        write(cluster.open());
        cluster.takeOver(URIS);
        runtime.advance(200);
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    @Test
    void twoFencesWaitForTheLease() {
        write(cluster.open());
        cluster.takeOver(URIS.subList(0, 2));
        runtime.advance(LEASE_MS);
        assertThat(cluster.wal().isSealed()).isFalse();
        runtime.advance(200);
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    @Test
    void twoFencesDoNotEndTheWalIfOneIsLostDuringTheLease() {
        S3Wal wal = cluster.open();
        CompletableFuture<Void> takeover = cluster.takeOver(URIS.subList(0, 2));
        runtime.advance(500);
        cluster.empty(0);
        set(1, (op, key) -> op.equals("create") ? DOWN.next(op, key) : UP.next(op, key));
        write(wal);
        assertThatThrownBy(() -> runtime.await(takeover)).hasMessageContaining("has lost its contents");
        assertThat(cluster.wal().isSealed()).isFalse();
    }

    @Test
    void anEmptiedStoreIsAdmittedAgainOnlyAfterTheTrim() {
        S3Wal wal = cluster.open();
        write(wal);
        String before = cluster.wal().placement().stores().get(1).mark();
        cluster.empty(1);
        runtime.advance(5_000);
        assertThat(wal.stores().get(1).problem()).contains("has lost its contents");
        assertThat(wal.maxUploadAgeMs()).isEqualTo(1_000);
        runtime.await(wal.trim(wal.endLsn()));
        runtime.advance(2_000);
        assertThat(wal.stores()).allMatch(StoreStatus::isAvailable);
        assertThat(cluster.wal().placement().stores().get(1).mark())
                .startsWith("cluster:")
                .isNotEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withdrawnStoresThatKeptOnlyTheirSlotsAreUsedAgain(boolean restarts) {
        S3Wal wal = cluster.open();
        write(wal);
        runtime.advance(100);
        for (SimBucket store : cluster.stores) {
            store.remove(ObjectKeys.WAL_STORE_MARK);
            store.remove(ObjectKeys.WAL_STORE_OWNER);
        }
        runtime.advance(5_000);
        cluster.stores.forEach(store -> store.network = DOWN);
        runtime.await(wal.trim(wal.endLsn()));
        runtime.advance(1_100);
        assertThat(cluster.wal().placement().stores()).noneMatch(WalStore::isMarked);
        if (restarts) {
            runtime.await(wal.shutdown());
        }

        cluster.stores.forEach(store -> store.network = UP);
        SimEntry entry = append(restarts ? cluster.open() : wal);
        runtime.advance(5_000);
        assertThat(entry.isDurable()).isTrue();
    }

    @Test
    void anS3WalStopsWhenItsOwnStoreIsEmptiedAndCanBeTakenOverAfterTheTrim() {
        S3Wal wal = runtime.await(cluster.start(URIS.subList(0, 1)));
        write(wal);
        cluster.empty(0);
        runtime.advance(1_100);
        SimEntry entry = append(wal);
        runtime.advance(5_000);
        assertThat(entry.lsn).isNotDone();
        assertThat(wal.checkFence(0, 0)).isCompletedWithValue(false);
        assertThat(wal.outage().orElseThrow()).hasMessageContainingAll("sim://a", "has lost its contents");
        assertThat(wal.maxUploadAgeMs()).isEqualTo(1_000);
        runtime.await(wal.trim(wal.endLsn()));
        runtime.advance(2_000);
        assertThat(entry.isDurable()).isTrue();
        assertThat(wal.outage()).isEmpty();
        runtime.await(cluster.takeOver(URIS));
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(2);
    }

    @Test
    void anS3WalThatWasTrimmedAndClosedIsSealedWithoutItsOwnStore() {
        S3Wal wal = runtime.await(cluster.start(URIS.subList(0, 1)));
        write(wal);
        runtime.await(wal.trim(wal.endLsn()));
        runtime.await(wal.shutdown());
        runtime.await(cluster.takeOver(List.of()));
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    @Test
    void anUnusedS3WalIsTakenOverWithoutItsOwnStore() {
        S3Wal wal = runtime.await(cluster.start(URIS.subList(0, 1)));
        set(0, DOWN);
        runtime.advance(10_000);
        assertThat(wal.outage()).isEmpty();

        cluster.quorum.network = (op, key) -> op.equals("place") ? DOWN.next(op, key) : UP.next(op, key);
        runtime.await(cluster.takeOver(List.of()));
        set(0, UP);
        SimEntry entry = append(wal);
        runtime.advance(10_000);

        assertThat(cluster.wal().sealedEndSlot()).isZero();
        assertThat(entry.lsn).isNotDone();
        assertThat(wal.checkFence(0, 0)).isCompletedWithValue(false);
    }

    @Test
    void anS3WalAdmitsItsWithdrawnStoreAgain() {
        S3Wal wal = runtime.await(cluster.start(URIS.subList(0, 1)));
        set(0, DOWN);
        runtime.advance(10_000);
        SimEntry entry = append(wal);
        runtime.advance(3_000);
        assertThat(wal.outage()).isPresent();

        set(0, UP);
        runtime.advance(3_000);
        assertThat(entry.isDurable()).isTrue();
        runtime.await(cluster.takeOver(URIS));
        assertThat(cluster.wal().sealedEndSlot()).isEqualTo(1);
    }

    @Test
    void rejectsTheSameStoreTwice() {
        assertThatThrownBy(() -> runtime.await(cluster.start(List.of("sim://a", "sim://b", "sim://a"))))
                .hasMessageContaining("it is the same store as sim://a");
    }

    @Test
    void anOwnerThatClosesWritesTheEndInTheDocumentedFormat() {
        S3Wal wal = cluster.open();
        write(wal);
        runtime.await(wal.shutdown());
        List<WalStore> stores = cluster.wal().placement().stores();
        assertThat(note("wal/5/0010000000000001/end")).matches("end 1\ncrc32c [0-9a-f]{8}\n");
        assertThat(note("wal/5/0010000000000001/stores"))
                .startsWith("version 1\nhome sim:bucket\nstore " + stores.get(0).mark() + " sim://a\nstore "
                        + stores.get(1).mark() + " sim://b\nstore "
                        + stores.get(2).mark() + " sim://c\ncrc32c ");
        cluster.main.flipBit("wal/5/0010000000000001/end", 32);
        assertThatThrownBy(() -> runtime.await(cluster.takeOver(URIS)))
                .hasMessageContainingAll("0010000000000001/end", "is corrupt");
    }

    private String note(String key) {
        ByteBuffer bytes = ByteBuffer.allocate(cluster.main.sizeBytes(key));
        runtime.await(cluster.main.client(runtime.host()).read(key, 0, bytes));
        return new String(bytes.array(), StandardCharsets.UTF_8);
    }

    @Test
    void aStartWaitsForItsOnlyStoreAndForTheMainBucket() {
        set(0, DOWN);
        cluster.main.network = DOWN;
        CompletableFuture<S3Wal> opening = cluster.start(ExpressCluster.URIS.subList(0, 1));
        runtime.advance(80_000);
        set(0, UP);
        runtime.advance(80_000);
        cluster.main.network = UP;

        assertThat(write(runtime.await(opening)).isDurable()).isTrue();
    }
}
