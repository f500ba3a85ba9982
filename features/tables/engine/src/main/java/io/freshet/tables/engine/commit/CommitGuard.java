// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotAncestryValidator;
import org.jspecify.annotations.Nullable;

/**
 * Lets a commit pass only if it follows the position that it was made for. Iceberg asks at each attempt, with the ancestors of the
 * very snapshot that the catalog then compares and swaps: between the answer and the commit nothing can come in between.
 */
final class CommitGuard implements SnapshotAncestryValidator {
    /** Why a commit did not pass. */
    enum Refusal {
        /** A publisher with a higher epoch, or one that took this epoch first, has the table. */
        FENCED,
        /** The table is somewhere else than it was. */
        MOVED,
        /** An earlier attempt came through, although its answer was another one. */
        LANDED,
        /** Somebody has ended the work that it belongs to. */
        DROPPED,
        /** The offsets are as expected, but something else that the change depends on is not. */
        STALE
    }

    private final TablePosition from;
    private final StreamHead to;
    private @Nullable Refusal refusal;
    private String reason = "";
    private BooleanSupplier isClaimHeld = () -> true;
    private BooleanSupplier isChangeValid = () -> true;

    CommitGuard(TablePosition from, StreamHead to) {
        this.from = from;
        this.to = to;
    }

    /** Asked at each attempt too. */
    void requireAlso(BooleanSupplier isHeld) {
        isClaimHeld = isHeld;
    }

    /** Checked last at each attempt. */
    void requireValid(BooleanSupplier isValid) {
        isChangeValid = isValid;
    }

    @Override
    public boolean validate(Iterable<Snapshot> ancestors) {
        return follows(ancestors)
                && (isChangeValid.getAsBoolean()
                        || refuse(Refusal.STALE, "the table has changed since the commit was prepared"));
    }

    private boolean follows(Iterable<Snapshot> ancestors) {
        refusal = null;
        Optional<StreamHead> found = StreamHead.newest(ancestors);
        if (isIn(ancestors)) {
            return refuse(Refusal.LANDED, "the commit " + to.commitId() + " is already in the table");
        }
        if (!isClaimHeld.getAsBoolean()) {
            return refuse(
                    Refusal.DROPPED,
                    "This backfill was aborted or superseded by another backfill. The table is " + "unchanged");
        }
        if (found.isPresent()) {
            StreamHead head = found.get();
            boolean isTaken = head.epoch() == to.epoch() && !head.writer().equals(to.writer());
            if (head.epoch() > to.epoch() || isTaken) {
                return refuse(Refusal.FENCED, "another publisher has epoch " + head.epoch());
            }
            String expected = from.head().map(StreamHead::commitId).orElse("none");
            return head.commitId().equals(expected)
                    || refuse(Refusal.MOVED, "the latest commit is " + head.commitId() + ", not " + expected);
        }
        // No ancestor tells. What was concluded from elsewhere holds for the very snapshot that was looked at, and no
        // other.
        Iterator<Snapshot> newest = ancestors.iterator();
        Long parent = newest.hasNext() ? (Long) newest.next().snapshotId() : null;
        return Objects.equals(parent, from.snapshotId())
                || refuse(Refusal.MOVED, "the current snapshot is " + parent + ", not " + from.snapshotId());
    }

    private boolean isIn(Iterable<Snapshot> ancestors) {
        for (Snapshot snapshot : ancestors) {
            if (StreamHead.isOf(snapshot, to.commitId())) {
                return true;
            }
        }
        return false;
    }

    private boolean refuse(Refusal kind, String why) {
        refusal = kind;
        reason = why;
        return false;
    }

    /** Of the last attempt; null if it passed. */
    @Nullable
    Refusal refusal() {
        return refusal;
    }

    @Override
    public String errorMessage() {
        return reason;
    }
}
