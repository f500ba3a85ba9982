// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.SegmentCheckpoint.EpochStart;
import io.freshet.storage.StateBlock;
import java.util.ArrayList;
import java.util.List;

/** Builds the checkpoint of a merged segment from the state of the last input and the information that only earlier inputs have. */
final class Checkpoints {
    private Checkpoints() {}

    /** {@code ordered} are the inputs' checkpoints in offset order, at least one. */
    static SegmentCheckpoint merged(List<SegmentCheckpoint> ordered) {
        SegmentCheckpoint last = ordered.get(ordered.size() - 1);
        if (ordered.size() == 1) {
            return last;
        }
        List<AbortedTransaction> aborted = new ArrayList<>();
        List<EpochStart> epochs = new ArrayList<>();
        List<StateBlock> chain = new ArrayList<>();
        long startOffset = 0;
        for (SegmentCheckpoint checkpoint : ordered) {
            List<StateBlock> blocks = checkpoint.stateBlocks();
            long baseOffset = blocks.isEmpty() ? 0 : blocks.get(0).baseOffset();
            // No later block can have a base that a newer block has replaced.
            chain.removeIf(older -> older.endOffset() > baseOffset);
            chain.addAll(blocks);
            for (AbortedTransaction transaction : checkpoint.abortedTransactions()) {
                // A trailer can repeat an entry of its predecessor, whose marker may be gone.
                if (transaction.lastOffset() >= startOffset) {
                    aborted.add(transaction);
                }
            }
            startOffset = checkpoint.endOffset();
            epochs = continued(epochs, checkpoint.epochStarts());
        }
        return new SegmentCheckpoint(last.endOffset(), epochs, last.producerState(), aborted, chain);
    }

    /** Extends {@code younger} with the history that it no longer has: the older epochs and the actual start offset of its first epoch. */
    private static List<EpochStart> continued(List<EpochStart> older, List<EpochStart> younger) {
        if (younger.isEmpty()) {
            return older;
        }
        EpochStart first = younger.get(0);
        List<EpochStart> all = new ArrayList<>();
        for (EpochStart epoch : older) {
            if (epoch.leaderEpoch() <= first.leaderEpoch() && epoch.startOffset() < first.startOffset()) {
                all.add(epoch);
            }
        }
        boolean isFirstKnown = !all.isEmpty() && all.get(all.size() - 1).leaderEpoch() == first.leaderEpoch();
        all.addAll(younger.subList(isFirstKnown ? 1 : 0, younger.size()));
        return all;
    }
}
