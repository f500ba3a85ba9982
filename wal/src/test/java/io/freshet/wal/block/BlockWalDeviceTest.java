// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalCheck.Owner;
import io.freshet.wal.block.BlockWalCheck.Past;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Devices and their copies, as starts find them. */
@Timeout(30)
class BlockWalDeviceTest {
    private static final Owner OWNER = new Owner(1, "4pDSXuDBTvWd7Xfy0vt0Aw");

    private final MemoryBlockDevice device = new MemoryBlockDevice(Wals.SMALL_BYTES);

    private BlockWalVerdict evaluate(byte[] image, BlockWalMark known) {
        FoundBlockWal found = BlockWalDevice.inspect(new MemoryBlockDevice(image), known);
        return BlockWalCheck.evaluate(OWNER, new Known(known, true, known.word(), Past.KEPT), found, Set.of());
    }

    /** Returns once the lane has also published its end LSN, which happens shortly after its last callback. */
    private static void append(BlockWal wal, int count) {
        List<Long> lsns = Wals.appendAll(wal, count, 300).stream()
                .map(entry -> entry.lsn.join())
                .toList();
        long last = lsns.get(count - 1);
        Awaitility.await().until(() -> wal.endLsn() > last);
    }

    @Test
    void blankDeviceBecomesAWalThatRecoversAndKeepsItsMark() {
        assertThat(BlockWalDevice.inspect(device, null)).isEqualTo(FoundBlockWal.NOTHING);
        assertThat(device.writeCount()).isZero();
        BlockWalMark first = BlockWalDevice.format(device, OWNER, () -> 5);
        try (BlockWal wal = Wals.open(device)) {
            append(wal, 10);
            assertThat(wal.mark().walId()).isEqualTo(first.walId());
        }
        FoundBlockWal found = BlockWalDevice.inspect(device, first);
        assertThat(found.clusterId()).isEqualTo(OWNER.clusterId());
        assertThat(found.brokerId()).isEqualTo(1);
        assertThat(Objects.requireNonNull(found.mark()).isEmpty()).isFalse();
        assertThat(found.mark().generation()).isGreaterThan(first.generation());
        List<TestEntry.Seen> seen = new ArrayList<>();
        BlockWalMark second = BlockWalDevice.claim(device, OWNER, 40);
        assertThat(second.generation()).isGreaterThan(41);
        Wals.open(device, seen).close();
        assertThat(seen).hasSize(10);
    }

    @Test
    void copyFromBeforeAStartIsOlderThanWhatThatStartRegistered() {
        BlockWalDevice.format(device, OWNER, () -> 5);
        try (BlockWal wal = Wals.open(device)) {
            append(wal, 10);
        }
        byte[] copy = device.image();
        BlockWalMark registered = BlockWalDevice.claim(device, OWNER, 0);
        assertThat(evaluate(copy, registered)).isEqualTo(BlockWalVerdict.OLDER);
        assertThat(evaluate(device.image(), registered)).isEqualTo(BlockWalVerdict.CONTINUE);
    }

    @Test
    void onlyTheCopyThatWentOnLastIsTaken() {
        BlockWalMark first = BlockWalDevice.format(device, OWNER, () -> 5);
        byte[] copy = device.image();
        try (BlockWal wal = Wals.open(device)) {
            append(wal, 10);
        }
        BlockWalDevice.claim(device, OWNER, 0); // by a start that died before it registered
        MemoryBlockDevice other = new MemoryBlockDevice(copy);
        BlockWalMark registered = BlockWalDevice.claim(other, OWNER, first.generation() + 1);
        assertThat(evaluate(device.image(), registered))
                .as("the WAL that was given up for its copy, and has been opened since it was registered")
                .isEqualTo(BlockWalVerdict.OLDER);
        assertThat(evaluate(other.image(), registered)).isEqualTo(BlockWalVerdict.CONTINUE);
    }

    @Test
    void copyOfARunningWalIsOlderThanWhatThatWalWroteLater() {
        BlockWalDevice.format(device, OWNER, () -> 5);
        try (BlockWal wal = Wals.open(device)) {
            append(wal, 3);
            BlockWalMark early = wal.mark();
            byte[] copy = device.image();
            assertThat(evaluate(copy, early)).isEqualTo(BlockWalVerdict.CONTINUE);
            append(wal, 1);
            BlockWalMark late = wal.mark();
            assertThat(evaluate(copy, late)).isEqualTo(BlockWalVerdict.OLDER);
            assertThat(evaluate(device.image(), late)).isEqualTo(BlockWalVerdict.CONTINUE);
            for (int lap = 0; lap < 20; lap++) {
                wal.trim(wal.endLsn()).join();
                append(wal, 10);
                assertThat(evaluate(device.image(), late)).isEqualTo(BlockWalVerdict.CONTINUE);
                assertThat(evaluate(device.image(), wal.mark())).isEqualTo(BlockWalVerdict.CONTINUE);
                assertThat(evaluate(copy, wal.mark())).isEqualTo(BlockWalVerdict.OLDER);
            }
        }
    }

    @Test
    void knowsWhetherTheLogIsEmptyAlsoAfterACrash() {
        BlockWalDevice.format(device, OWNER, () -> 5);
        try (BlockWal wal = Wals.open(device)) {
            assertThat(isEmpty(device.image())).isTrue();
            append(wal, 3);
            assertThat(isEmpty(device.image())).isFalse();
            wal.trim(wal.endLsn()).join();
            assertThat(isEmpty(device.image())).isTrue();
        }
        assertThat(isEmpty(device.image())).isTrue();
    }

    private static boolean isEmpty(byte[] image) {
        return Objects.requireNonNull(BlockWalDevice.inspect(new MemoryBlockDevice(image), null)
                        .mark())
                .isEmpty();
    }

    @Test
    void aWalThatWasDiscardedIsNeverReadAgain() {
        BlockWalMark first = BlockWalDevice.format(device, OWNER, () -> 5);
        try (BlockWal wal = Wals.open(device)) {
            append(wal, 10);
        }
        BlockWalMark second = BlockWalDevice.format(device, OWNER, () -> 6);
        assertThat(second.walId()).isNotEqualTo(first.walId());
        List<TestEntry.Seen> seen = new ArrayList<>();
        Wals.open(device, seen).close();
        assertThat(seen).isEmpty();
    }

    @Test
    void doesNotTakeSomethingElseForABlankDevice() {
        device.bytes[100] = 1;
        assertThatThrownBy(() -> BlockWalDevice.inspect(device, null))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("position 100 is not blank");
    }
}
