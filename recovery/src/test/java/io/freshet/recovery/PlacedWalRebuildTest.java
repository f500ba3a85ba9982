// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.storage.inspect.Finding;
import io.freshet.wal.slot.WalNotes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlacedWalRebuildTest {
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

    private record Found(WalContent content, List<Finding> findings) {
        WalState state() {
            return content.usable().get(0).wal();
        }
    }

    private Found read() {
        return read(wal.main, WalStoreOptions.RECORDED);
    }

    private Found read(OpenStore main, WalStoreOptions options) {
        Findings findings = new Findings(wal);
        try (PlacedWals placed = new PlacedWals(main, options)) {
            WalContent content = new WalContent(main, placed, wal.reads, 1, findings);
            content.read();
            content.checkAgainst(List.of());
            return new Found(content, findings.kept());
        }
    }

    private WalState sealed(long start, long end) {
        return new WalState(1, wal.epoch, start, end, wal.state.placement());
    }

    @Test
    void twoStoresWithHolesGiveTheWholeWalAndEpochsFollowTheRegistration() throws IOException {
        wal.empty("a");
        wal.delete(1, 4, "b");
        wal.delete(5, 8, "c");

        Found found = read();

        assertThat(found.findings).isEmpty();
        assertThat(found.state()).isEqualTo(sealed(0, 8));
        assertThat(found.content.usable().get(0).streamEnds()).isEqualTo(Map.of(1L, 8L));
        assertThat(found.content.maxBrokerEpoch()).isEqualTo(WalFixture.REGISTRATION);
    }

    @Test
    void aDelayedWithdrawalHidesNoSlots() throws IOException {
        wal.delete(4, 8, "c");
        wal.main.await(WalNotes.writePlacement(
                wal.main.writable(),
                1,
                wal.epoch,
                wal.state.placement().withMark(0, "").withMark(1, "")));

        Found found = read();

        assertThat(found.findings).isEmpty();
        assertThat(found.state().sealedEndSlot()).isEqualTo(8);
        assertThat(found.state().placement().stores())
                .isEqualTo(wal.state.placement().stores());
    }

    @Test
    void theNotedEndCounts() throws IOException {
        wal.noteEnd(6);
        assertThat(read().state()).isEqualTo(sealed(0, 6));

        wal.delete(5, 6, "a", "b", "c");
        assertThat(read().findings).extracting(Finding::key).containsExactly(wal.key(5));
    }

    @Test
    void slotsThatOneStoreKeptAfterATrimDoNotHideTheLaterOnes() throws IOException {
        wal.delete(0, 5, "a", "b");
        wal.delete(2, 5, "c");

        Found found = read();

        assertThat(found.findings).isEmpty();
        assertThat(found.state()).isEqualTo(sealed(5, 8));
    }

    @Test
    void slotsAfterALostOneAreReported() throws IOException {
        wal.delete(5, 6, "a", "b", "c");

        Found found = read();

        assertThat(found.findings).extracting(Finding::startOffset).containsExactly(6L, 7L);
        assertThat(found.state()).isEqualTo(sealed(0, 5));
    }

    @Test
    void oneStoreIsEnoughOnlyWithAnEndAndAllSlots() throws IOException {
        wal.empty("a", "b");
        assertThat(read().findings).singleElement().asString().contains("may hold acknowledged records");
        assertThat(read().state()).isEqualTo(sealed(0, 8));

        wal.noteEnd(8);
        assertThat(read().findings).isEmpty();

        wal.delete(0, 1, "c");
        assertThat(read().findings).hasSize(1);
    }

    @Test
    void slotsWithoutAPlacementAreReported() throws IOException {
        Files.delete(temp.resolve("main").resolve(ObjectKeys.walPlacementKey(1, wal.epoch)));
        wal.main.await(WalNotes.writePlacement(wal.main.writable(), 2, wal.epoch, wal.state.placement()));

        assertThat(read().findings)
                .hasSize(8)
                .allMatch(finding -> finding.message().contains("cannot be recovered without"));
    }

    @Test
    void theConfiguredStoresAreSearchedIfNoPlacementIsLeft() throws IOException {
        Files.delete(temp.resolve("main").resolve(ObjectKeys.walPlacementKey(1, wal.epoch)));
        StoreClaim.prepare(wal.main, new StoreClaim.Request("old", null, 0L)).apply();
        RebuiltNode local = RebuiltNode.local(temp.resolve("data"), 1);
        RebuiltNode node = new RebuiltNode(
                local.directory(), 1, "CONTROLLER", "localhost", 1, local.settings(), List.of(wal.uri("a")));

        Rebuild.Report report = Rebuild.run(
                        wal.main,
                        new Rebuild.Options(
                                node,
                                List.of(),
                                null,
                                null,
                                false,
                                false,
                                2,
                                wal.uri("main"),
                                wal.uri("main"),
                                WalStoreOptions.RECORDED),
                        wal)
                .report();

        assertThat(report.written()).isFalse();
        assertThat(report.findings()).hasSize(8);
    }

    @Test
    void aCopyOfTheBucketDoesNotUseTheOriginalStoresByAccident() throws IOException {
        Files.move(temp.resolve("main"), temp.resolve("copy"));
        try (OpenStore copy = OpenStore.open(wal.uri("copy"))) {
            assertThatThrownBy(() -> read(copy, WalStoreOptions.RECORDED))
                    .hasMessageContaining("--take-over-wal-stores");
            assertThat(read(copy, new WalStoreOptions(Map.of(), true)).state()).isEqualTo(sealed(0, 8));

            Map<String, String> uris = new HashMap<>();
            for (String name : List.of("a", "b", "c")) {
                Files.move(temp.resolve(name), temp.resolve(name + "2"));
                uris.put(wal.uri(name), wal.uri(name + "2"));
            }
            WalState state = read(copy, new WalStoreOptions(uris, false)).state();
            assertThat(state.sealedEndSlot()).isEqualTo(8);
            assertThat(state.placement().stores())
                    .extracting(WalStore::uri)
                    .containsExactly(wal.uri("a2"), wal.uri("b2"), wal.uri("c2"));
        }
    }

    @Test
    void aWalStoreIsNotAcceptedAsTheClustersStore() {
        try (OpenStore a = OpenStore.open(wal.uri("a"))) {
            assertThatThrownBy(() -> StoreClaim.prepare(a, new StoreClaim.Request("new", null, 0L)))
                    .hasMessageContaining("is a WAL store");
        }
    }

    @Test
    void anS3WalIsFoundInItsOwnStore() throws IOException {
        useOwnStore();
        assertThat(read().state()).isEqualTo(sealed(0, 8));
        assertThat(read().findings).isEmpty();

        wal.empty("a");
        assertThat(read().findings).singleElement().asString().contains("was emptied");
    }

    @Test
    void aLostLastSlotOfAnS3WalInItsOwnStoreIsReported() throws IOException {
        useOwnStore();
        wal.noteEnd(8);
        assertThat(read().findings).isEmpty();

        wal.delete(7, 8, "a");
        assertThat(read().findings).extracting(Finding::key).containsExactly(wal.key(7));
    }

    private void useOwnStore() throws IOException {
        wal.close();
        wal = new WalFixture(temp.resolve("single"), "a");
    }
}
