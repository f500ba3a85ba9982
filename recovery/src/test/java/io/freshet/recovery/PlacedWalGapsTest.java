// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.WalNotes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlacedWalGapsTest {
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

    private PlacedWalGaps.Result gaps(WalState... mirrored) {
        try (PlacedWals placed = new PlacedWals(wal.main, WalStoreOptions.RECORDED)) {
            return PlacedWalGaps.find(placed, wal.reads, List.of(mirrored), state -> false);
        }
    }

    @Test
    void twoStoresAreEnough() throws IOException {
        wal.empty("a");
        assertThat(gaps(wal.state).recovered()).hasSize(8);
        assertThat(gaps(wal.state).losses()).isEmpty();

        wal.empty("b");
        assertThat(gaps(wal.state).losses()).singleElement().asString().contains("was emptied");
        assertThat(gaps(wal.state).missingSlots()).containsExactly(wal.key(0));
    }

    @Test
    void aMirrorThatEndsBeforeTheOpeningDoesNotCoverTheSlots() {
        assertThat(gaps().recovered()).isEmpty();
        assertThat(gaps().unreferenced()).hasSize(8);
    }

    @Test
    void aMirrorThatEndsBeforeATrimMissesSlots() throws IOException {
        wal.delete(0, 3, "a", "b", "c");
        assertThat(gaps(wal.state).missingSlots()).containsExactly(wal.key(0));
        assertThat(gaps(wal.state).unreferenced()).hasSize(5);
    }

    @Test
    void aMirrorThatLacksMarksLosesNothingAfterTheWalIsEnded() {
        WalPlacement current = wal.state.placement();
        WalPlacement mirrored = current.withMark(0, "").withMark(1, "");
        wal.main.await(WalNotes.writePlacement(
                wal.main.writable(), 1, wal.epoch, new WalPlacement(mirrored.version() + 2, current.stores())));
        wal.main.await(wal.place(1, wal.epoch, mirrored));
        assertThat(gaps(wal.state).losses())
                .singleElement()
                .asString()
                .contains("end-wal " + wal.key(0), "--assume-stopped");

        WalEnding.run(
                wal.main,
                wal.slot(0),
                new WalEnding.Options(true, true, WalStoreOptions.RECORDED, Optional.empty(), () -> {}));

        assertThat(gaps(wal.state).losses()).isEmpty();
        assertThat(wal.takeOver()).isEqualTo(8);
    }
}
