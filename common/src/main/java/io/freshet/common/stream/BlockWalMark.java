// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import java.util.Optional;
import java.util.UUID;

/**
 * The identity and progress of a broker's block WAL. The quorum stores the latest mark that each broker has reported; a device that is
 * behind it is an older copy.
 *
 * @param walId generated when the WAL was formatted
 * @param generation increases with each startup that uses the WAL, before that startup is reported to the quorum ({@link #nextStart}), and
 *     by one each time the WAL is opened
 * @param groupLsn a group that begins at this LSN is durable; −1 if none is known
 * @param isEmpty whether all of the WAL's records are in objects and it accepts no more, so that losing it is safe
 */
public record BlockWalMark(UUID walId, long generation, long groupLsn, boolean isEmpty) {
    /** No group is known. */
    public static final long NO_GROUP = -1;

    private static final String EMPTY = "empty";

    /** Leaves room for all the times that a failed WAL may be reopened during one run. */
    private static final int START_BITS = 16;

    /** More than the starts that can follow one another without one that the quorum hears of. */
    private static final int BRANCH_BITS = 40;

    /** The generation of the start that follows {@code generation} on the same device. */
    public static long nextStart(long generation) {
        return ((generation >> START_BITS) + 1) << START_BITS;
    }

    /**
     * The generation of the first start that goes on without the WAL that was last known by {@code generation}, on an older copy of it or on
     * none. That WAL may have been claimed a few times more by starts that the quorum never heard of, and must stay behind.
     */
    public static long nextBranch(long generation) {
        return ((generation >> BRANCH_BITS) + 1) << BRANCH_BITS;
    }

    /** The same WAL at a later start. */
    public BlockWalMark withGeneration(long newGeneration) {
        return new BlockWalMark(walId, newGeneration, groupLsn, isEmpty);
    }

    /** The same WAL after all of its records have been uploaded or discarded. */
    public BlockWalMark emptied() {
        return new BlockWalMark(walId, generation, groupLsn, true);
    }

    /** The confirmation string with which an operator discards this WAL in its current state. It does not match after a later startup. */
    public String word() {
        return walId + ":" + generation;
    }

    /** {@code <id>:<generation>:<group LSN>}, and {@code :empty}. */
    public String encode() {
        return word() + ":" + groupLsn + (isEmpty ? ":" + EMPTY : "");
    }

    /** What {@link #encode} made, with whatever a later version has put behind it; empty if it is something else. */
    public static Optional<BlockWalMark> decode(String text) {
        String[] fields = text.split(":");
        if (fields.length < 3) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BlockWalMark(
                    UUID.fromString(fields[0]),
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    fields.length > 3 && fields[3].equals(EMPTY)));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
