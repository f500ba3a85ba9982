// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StoreMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WalEndingTest {
    @TempDir
    Path temp;

    private WalFixture wal;

    @BeforeEach
    void write() throws IOException {
        wal = new WalFixture(temp, "a", "b", "c");
    }

    @AfterEach
    void close() {
        wal.close();
    }

    private WalEnding.Report end(long slot, boolean acceptsLoss) {
        return end(slot, acceptsLoss, Optional.empty(), () -> {});
    }

    private WalEnding.Report end(long slot, boolean acceptsLoss, Optional<NodeStorage> node, Runnable watch) {
        return WalEnding.run(
                wal.main,
                wal.slot(slot),
                new WalEnding.Options(acceptsLoss, false, WalStoreOptions.RECORDED, node, watch));
    }

    @Test
    void withTwoStoresGoneTheSlotsOfTheThirdAreKept() throws IOException {
        wal.empty("a", "b");
        wal.delete(5, 6, "c");
        assertThatThrownBy(wal::takeOver).hasMessageContaining("end-wal " + wal.key(0));

        assertThat(end(0, false).isEnded()).isFalse();
        assertThat(wal.file("main", 0)).doesNotExist();
        WalEnding.Report report = end(0, true);

        assertThat(report.slot()).isEqualTo(wal.key(5));
        assertThat(report.slotsKept()).isEqualTo(5);
        assertThat(report.losses()).anyMatch(loss -> loss.contains("stream 1, offsets [6, 8)"));
        assertThat(wal.file("c", 8)).as("a fence for a suspended owner").exists();
        wal.empty("c");
        assertThat(wal.takeOver()).isEqualTo(5);
    }

    @Test
    void slotsInStoresThatLostOnlyTheirMarksAreKept() throws IOException {
        for (String store : List.of("a", "b", "c")) {
            Files.delete(temp.resolve(store).resolve(ObjectKeys.WAL_STORE_MARK));
        }
        end(0, true);
        assertThat(wal.takeOver()).isEqualTo(8);
    }

    @Test
    void slotsInStoresOfAnotherClusterWithTheSameIdAreNotKept() throws IOException {
        for (String store : List.of("a", "b", "c")) {
            Files.delete(temp.resolve(store).resolve(ObjectKeys.WAL_STORE_MARK));
        }
        Files.createDirectories(temp.resolve("main/meta"));
        Files.write(
                temp.resolve("main").resolve(StoreOwner.KEY),
                new StoreOwner("old", 0, new StoreMark(new UUID(2, 2), 0)).encode());
        assertThat(end(0, true).slotsKept()).isZero();
    }

    @Test
    void anEndIsMovedBackToALostSlot() throws IOException {
        wal.noteEnd(8);
        wal.delete(3, 4, "a", "b", "c");
        assertThatThrownBy(wal::takeOver).hasMessageContaining("end-wal " + wal.key(3));

        assertThat(end(3, true).slotsBehind()).isEqualTo(4);

        assertThat(wal.takeOver()).isEqualTo(3);
    }

    @Test
    void aWalThatBrokersCanTakeOverIsNotEnded() throws IOException {
        wal.empty("a");
        assertThatThrownBy(() -> end(0, true)).hasMessageContaining("take it over automatically");
        assertThatThrownBy(() -> end(8, true)).hasMessageContaining("take it over automatically");
    }

    @Test
    void aLiveOwnerIsRejected() throws IOException {
        wal.empty("a", "b");
        Path aside = Files.move(wal.file("c", 7), temp.resolve("aside"));
        Runnable ownerWrites = () ->
                assertThat(aside.toFile().renameTo(wal.file("c", 7).toFile())).isTrue();
        assertThatThrownBy(() -> end(0, true, Optional.empty(), ownerWrites))
                .hasMessageContaining("still being written");

        wal.isOwnerAlive = true;
        assertThatThrownBy(() -> end(0, true, Optional.of(wal), () -> {})).hasMessageContaining("running broker");
        assertThat(temp.resolve("main").resolve(ObjectKeys.walEndKey(1, wal.epoch)))
                .doesNotExist();
    }

    @Test
    void aSealedWalIsRejected() throws IOException {
        wal.takeOver();
        wal.empty("a", "b", "c");
        assertThatThrownBy(() -> end(0, true, Optional.of(wal), () -> {})).hasMessageContaining("already sealed");
    }

    @Test
    void anS3WalIsFencedInItsOwnStore() throws IOException {
        useOwnStore();
        wal.delete(3, 4, "a");
        assertThat(end(3, true).slotsBehind()).isEqualTo(4);
        assertThat(wal.takeOver()).isEqualTo(3);
    }

    @Test
    void anS3WalWhoseStoreIsGoneIsEndedInTheMainStore() throws IOException {
        useOwnStore();
        wal.empty("a");
        assertThatThrownBy(wal::takeOver).hasMessageContaining("end-wal " + wal.key(0));
        assertThat(end(0, true).losses()).singleElement().asString().contains("was emptied");
        assertThat(wal.takeOver()).isZero();
        assertThat(wal.state.isSealed()).isTrue();
    }

    @Test
    void aRepairEndsAnExpressWalAtALostSlot() throws IOException {
        WalRepair repair = new WalRepair(wal, wal.main, Map::of);
        wal.noteEnd(8);
        wal.delete(3, 4, "a", "b");
        assertThat(repair.find()).isEmpty();
        wal.delete(3, 4, "c");
        wal.isOwnerAlive = true;
        assertThat(repair.find()).isEmpty();
        wal.isOwnerAlive = false;
        assertThat(repair.find()).singleElement().matches(repair::end);
        assertThat(repair.find()).isEmpty();
        assertThat(wal.takeOver()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void aRepairEndsAnS3WalAtADamagedSlot(int slot) throws IOException {
        useOwnStore();
        WalRepair repair = new WalRepair(wal, wal.main, Map::of);
        byte[] bytes = Files.readAllBytes(wal.file("a", slot));
        bytes[bytes.length / 2] ^= 1;
        Files.write(wal.file("a", slot), bytes);
        assertThatThrownBy(wal::takeOver).hasMessageContaining("storage repair");
        assertThat(repair.find()).singleElement().matches(repair::end);
        assertThat(repair.find()).isEmpty();
        assertThat(wal.takeOver()).isEqualTo(slot);
    }

    @Test
    void aRepairDoesNotAbandonStores() throws IOException {
        WalRepair repair = new WalRepair(wal, wal.main, Map::of);
        wal.empty("a", "b");
        assertThat(repair.find())
                .singleElement()
                .matches(blocked -> !repair.end(blocked) && blocked.remedy().contains("end-wal " + wal.key(0)));
    }

    @Test
    void theOwnerOfAnS3WalIsFencedAtItsNextSlot() throws IOException {
        useOwnStore();
        wal.delete(3, 4, "a");
        assertThat(end(3, true).isEnded()).isTrue();
        assertThat(wal.file("a", 8)).exists();
        assertThat(wal.takeOver()).isEqualTo(3);
    }

    @Test
    void anS3WalThatAFencedBrokerStillWritesIsNotEnded() throws IOException {
        useOwnStore();
        wal.delete(3, 4, "a");
        Runnable write = removeUntilRun(7);
        assertThatThrownBy(() -> end(3, true, Optional.of(wal), write)).hasMessageContaining("still being written");
        assertThat(wal.file("a", 3)).doesNotExist();
    }

    @Test
    void aDamagedSlotThatIsRestoredMeanwhileIsKept() throws IOException {
        useOwnStore();
        Runnable restore = removeUntilRun(3);
        Files.writeString(wal.file("a", 3), "damaged");
        assertThat(end(3, true, Optional.of(wal), restore).isEnded()).isFalse();
        assertThat(wal.takeOver()).isEqualTo(8);
    }

    private Runnable removeUntilRun(int slot) throws IOException {
        Path saved = Files.move(wal.file("a", slot), temp.resolve("saved"));
        return () -> assertThat(saved.toFile().renameTo(wal.file("a", slot).toFile()))
                .isTrue();
    }

    private void useOwnStore() throws IOException {
        wal.close();
        wal = new WalFixture(temp.resolve("single"), "a");
    }
}
