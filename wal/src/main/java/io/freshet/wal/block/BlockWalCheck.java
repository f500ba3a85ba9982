// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

import io.freshet.common.stream.BlockWalMark;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares the block WAL that a start finds with the one that the quorum knows, before anything is written. A pure function: the
 * same for brokers and simulations. The order of a start is {@link BlockWalDevice#inspect}, {@link #evaluate}, {@link BlockWalDevice#claim} or {@link
 * BlockWalDevice#format}, the registration with the mark that this gives, {@link BlockWal#open}.
 */
public final class BlockWalCheck {
    private BlockWalCheck() {}

    /** What the quorum has kept of the broker's earlier starts. */
    public enum Past {
        /** No process of it ever registered: no WAL can be its own. */
        NONE,
        /** It registered, or may have done so before registrations were kept. */
        KEPT,
        /** The quorum was rebuilt from objects: whatever WAL is found may be its own. */
        LOST
    }

    /**
     * What the quorum knows of this broker.
     *
     * @param mark the WAL that its last start used; null if none is known
     * @param mayHoldRecords whether that WAL may hold records that no object holds
     * @param word the confirmation token with which an operator discards that WAL
     */
    public record Known(@Nullable BlockWalMark mark, boolean mayHoldRecords, String word, Past past) {
        /** Nothing was kept, as before levels of the metadata: what is found is taken. */
        public static final Known NOTHING = new Known(null, false, "", Past.KEPT);
    }

    /** Who starts. */
    public record Owner(int brokerId, String clusterId) {}

    /**
     * @param discarded confirmation tokens of the WALs that the operator discards: {@link Known#word()}, or {@link BlockWalMark#word()} of
     *     the one found
     */
    public static BlockWalVerdict evaluate(Owner owner, Known known, FoundBlockWal found, Set<String> discarded) {
        boolean isMissed = known.mayHoldRecords && !discarded.contains(known.word);
        BlockWalMark mark = found.mark();
        if (mark == null) {
            return isMissed ? BlockWalVerdict.MISSING : BlockWalVerdict.FORMAT;
        }
        BlockWalMark last = known.mark;
        if (last != null && last.walId().equals(mark.walId()) && found.brokerId() == owner.brokerId) {
            return evaluateOwn(last, found, mark, isMissed, discarded);
        }
        boolean mayFormat = !isMissed && discarded.contains(mark.word());
        if (isForeign(owner, known, found, mark)) {
            return mayFormat ? BlockWalVerdict.FORMAT : BlockWalVerdict.FOREIGN;
        }
        if (last == null) {
            return BlockWalVerdict.CONTINUE;
        }
        if (mark.isEmpty()) {
            return isMissed ? BlockWalVerdict.OTHER : BlockWalVerdict.CONTINUE;
        }
        return mayFormat ? BlockWalVerdict.FORMAT : BlockWalVerdict.OTHER;
    }

    private static BlockWalVerdict evaluateOwn(
            BlockWalMark known, FoundBlockWal found, BlockWalMark mark, boolean isMissed, Set<String> discarded) {
        if (mark.generation() >= known.generation() && !found.isBehind()) {
            return BlockWalVerdict.CONTINUE;
        }
        if (known.isEmpty()) {
            // Its records have since been uploaded or discarded and must not reappear.
            return discarded.contains(mark.word()) ? BlockWalVerdict.FORMAT : BlockWalVerdict.OLDER;
        }
        return isMissed ? BlockWalVerdict.OLDER : BlockWalVerdict.CONTINUE;
    }

    private static boolean isForeign(Owner owner, Known known, FoundBlockWal found, BlockWalMark mark) {
        if (found.brokerId() != owner.brokerId) {
            return true;
        }
        if (mark.isEmpty()) {
            return false;
        }
        return switch (known.past) {
            case LOST -> false;
            case NONE -> true; // records are written only after a registration, so an equal cluster ID was reused
            case KEPT -> !found.clusterId().isEmpty() && !found.clusterId().equals(owner.clusterId);
        };
    }
}
