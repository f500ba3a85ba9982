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

/** Which WALs a start takes, and which it refuses. */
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

    private static BlockWalVerdict judge(Known known, FoundBlockWal found, String... givenUp) {
        return BlockWalCheck.judge(OWNER, known, found, Set.of(givenUp));
    }

    @Test
    void goesOnWithTheLastWalAndWithOneThatIsAhead() {
        assertThat(judge(USED, found(LAST))).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(judge(USED, found(LAST.withGeneration(9)))).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(judge(EMPTIED, found(LAST))).isEqualTo(BlockWalVerdict.CONTINUE);
    }

    @Test
    void missesAWalOnlyIfItMayHoldRecords() {
        assertThat(judge(USED, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.MISSING);
        assertThat(judge(EMPTIED, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(judge(Known.NOTHING, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.FORMAT);
        Known unnamed = new Known(null, true, "epoch:12", Past.KEPT);
        assertThat(judge(unnamed, FoundBlockWal.NOTHING)).isEqualTo(BlockWalVerdict.MISSING);
        assertThat(judge(unnamed, FoundBlockWal.NOTHING, "epoch:12")).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(judge(unnamed, found(OTHER))).isEqualTo(BlockWalVerdict.CONTINUE);
    }

    @Test
    void refusesOlderCopies() {
        FoundBlockWal older = found(LAST.withGeneration(6));
        FoundBlockWal behind = new FoundBlockWal(LAST, 1, "ours", true, 1 << 20);
        assertThat(judge(USED, older)).isEqualTo(BlockWalVerdict.OLDER);
        assertThat(judge(USED, behind)).isEqualTo(BlockWalVerdict.OLDER);
        assertThat(judge(USED, older, LAST.word())).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(judge(EMPTIED, older)).isEqualTo(BlockWalVerdict.OLDER);
        assertThat(judge(EMPTIED, older, LAST.withGeneration(6).word()))
                .as("what was uploaded or given up since must not come back")
                .isEqualTo(BlockWalVerdict.FORMAT);
    }

    @Test
    void refusesAnotherWalUntilBothAreGivenUp() {
        assertThat(judge(USED, found(OTHER))).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(judge(USED, found(OTHER), LAST.word())).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(judge(USED, found(OTHER), OTHER.word())).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(judge(USED, found(OTHER), LAST.word(), OTHER.word())).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(judge(EMPTIED, found(OTHER))).isEqualTo(BlockWalVerdict.OTHER);
        assertThat(judge(EMPTIED, found(OTHER.emptied()))).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(judge(USED, found(OTHER.emptied()))).isEqualTo(BlockWalVerdict.OTHER);
    }

    @Test
    void refusesWalsOfOthers() {
        FoundBlockWal anothers = new FoundBlockWal(OTHER, 2, "ours", false, 1 << 20);
        FoundBlockWal strange = new FoundBlockWal(OTHER, 1, "theirs", false, 1 << 20);
        FoundBlockWal unnamed = new FoundBlockWal(OTHER, 1, "", false, 1 << 20);
        Known newcomer = new Known(null, false, "", Past.NONE);
        Known rebuilt = new Known(null, false, "", Past.LOST);
        assertThat(judge(newcomer, anothers)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(judge(USED, strange)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(judge(newcomer, strange)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(judge(newcomer, unnamed)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(judge(newcomer, strange, OTHER.word())).isEqualTo(BlockWalVerdict.FORMAT);
        assertThat(judge(newcomer, found(OTHER)))
                .as("written by an earlier cluster with the same ID")
                .isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(judge(newcomer, found(OTHER.emptied())))
                .as("claimed by a start that died before it registered")
                .isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(judge(rebuilt, strange)).isEqualTo(BlockWalVerdict.CONTINUE);
        assertThat(judge(Known.NOTHING, strange)).isEqualTo(BlockWalVerdict.FOREIGN);
        assertThat(judge(Known.NOTHING, unnamed)).isEqualTo(BlockWalVerdict.CONTINUE);
    }
}
