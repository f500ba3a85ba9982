// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.BlockWalMark;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalCheck.Owner;
import io.freshet.wal.block.BlockWalCheck.Past;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which WALs are accepted or rejected at startup. */
class BlockWalCheckTest {
    private static final Owner OWNER = new Owner(1, "ours");
    private static final BlockWalMark LAST = new BlockWalMark(new UUID(1, 1), 7, BlockWalMark.NO_GROUP, false);
    private static final BlockWalMark OTHER = new BlockWalMark(new UUID(2, 2), 3, BlockWalMark.NO_GROUP, false);
    private static final Known USED = known(LAST, true);
    private static final Known EMPTIED = known(LAST.emptied(), false);

    private static Known known(BlockWalMark mark, boolean mayHoldRecords) {
        return new Known(mark, mayHoldRecords, mark.word(), Past.KEPT);
    }

    private static FoundBlockWal found(BlockWalMark mark) {
        return new FoundBlockWal(mark, 1, "ours", false, 1 << 20);
    }

    private static BlockWalVerdict evaluate(Known known, FoundBlockWal found, String... discarded) {
        return BlockWalCheck.evaluate(OWNER, known, found, Set.of(discarded));
    }

    @Test
    void goesOnWithTheLastWalAndWithOneThatIsAhead() {
        assertThat(evaluate(USED, found(LAST))).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(evaluate(USED, found(LAST.withGeneration(9)))).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(evaluate(EMPTIED, found(LAST))).isEqualTo(BlockWalVerdict.CONTINUE);
    }

    @Test
    void missesAWalOnlyIfItMayHoldRecords() {
        assertThat(evaluate(USED, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.MISSING);
        assertThat(evaluate(EMPTIED, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(evaluate(Known.NOTHING, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.FORMAT);
        Known unnamed = new Known(null, true, "epoch:12", Past.KEPT);
        assertThat(evaluate(unnamed, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.MISSING);
        assertThat(evaluate(unnamed, FoundBlockWal.NOTHING, "epoch:12")).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(evaluate(unnamed, found(OTHER))).isEqualTo(BlockWalVerdict.CONTINUE);
    }

    @Test
    void rejectsOlderCopies() {
        FoundBlockWal older = found(LAST.withGeneration(6));
        FoundBlockWal behind = new FoundBlockWal(LAST, 1, "ours", true, 1 << 20);
        assertThat(evaluate(USED, older)).isEqualTo(BlockWalVerdict.OLDER);
        assertThat(evaluate(USED, behind)).isEqualTo(BlockWalVerdict.OLDER);
        assertThat(evaluate(USED, older, LAST.word())).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(evaluate(EMPTIED, older)).isEqualTo(BlockWalVerdict.OLDER);
        assertThat(evaluate(EMPTIED, older, LAST.withGeneration(6).word()))
                .as("what was uploaded or given up since must not come back")
                .isEqualTo(BlockWalVerdict.FORMAT);
    }

    @Test
    void rejectsAnotherWalUntilBothAreDiscarded() {
        assertThat(evaluate(USED, found(OTHER))).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(evaluate(USED, found(OTHER), LAST.word())).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(evaluate(USED, found(OTHER), OTHER.word())).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(evaluate(USED, found(OTHER), LAST.word(), OTHER.word())).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(evaluate(EMPTIED, found(OTHER))).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(evaluate(EMPTIED, found(OTHER.emptied()))).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(evaluate(USED, found(OTHER.emptied()))).isEqualTo(BlockWalVerdict.OTHER);
    }

    @Test
    void rejectsWalsOfOthers() {
        FoundBlockWal anothers = new FoundBlockWal(OTHER, 2, "ours", false, 1 << 20);
        FoundBlockWal strange = new FoundBlockWal(OTHER, 1, "theirs", false, 1 << 20);
        FoundBlockWal unnamed = new FoundBlockWal(OTHER, 1, "", false, 1 << 20);
        Known newcomer = new Known(null, false, "", Past.NONE);
        Known rebuilt = new Known(null, false, "", Past.LOST);
        assertThat(evaluate(newcomer, anothers)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(evaluate(USED, strange)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(evaluate(newcomer, strange)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(evaluate(newcomer, unnamed)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(evaluate(newcomer, strange, OTHER.word())).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(evaluate(newcomer, found(OTHER)))
                .as("written by an earlier cluster with the same ID")
                .isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(evaluate(newcomer, found(OTHER.emptied())))
                .as("claimed by a start that died before it registered")
                .isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(evaluate(rebuilt, strange)).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(evaluate(Known.NOTHING, strange)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(evaluate(Known.NOTHING, unnamed)).isEqualTo(BlockWalVerdict.CONTINUE);
    }
}
