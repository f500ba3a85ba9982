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
 * Accepts a commit only if it follows the position that it was prepared for. Iceberg calls it on each attempt with the ancestors of the
 * snapshot that the catalog then compares and swaps, so no change can occur between the check and the commit.
 */
final class CommitGuard implements SnapshotAncestryValidator {
    /** Why a commit did not pass. */
    enum Rejection {
        /** A publisher with a higher epoch, or one that took this epoch first, has the table. */
        FENCED,
        /** The table is somewhere else than it was. */
        MOVED,
        /** An earlier attempt succeeded, although its response indicated otherwise. */
        LANDED,
        /** The operation that the commit belongs to was canceled. */
        DROPPED,
        /** The offsets are as expected, but something else that the change depends on is not. */
        STALE
    }

    private final TablePosition from;
    private final StreamHead to;
    private @Nullable Rejection rejection;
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
                        || reject(Rejection.STALE, "the table has changed since the commit was prepared"));
    }

    private boolean follows(Iterable<Snapshot> ancestors) {
        rejection = null;
        Optional<StreamHead> found = StreamHead.newest(ancestors);
        if (isIn(ancestors)) {
            return reject(Rejection.LANDED, "the commit " + to.commitId() + " is already in the table");
        }
        if (!isClaimHeld.getAsBoolean()) {
            return reject(
                    Rejection.DROPPED,
                    "This backfill was aborted or superseded by another backfill. The table is " + "unchanged");
        }
        if (found.isPresent()) {
            StreamHead head = found.get();
            boolean isTaken = head.epoch() == to.epoch() && !head.writer().equals(to.writer());
            if (head.epoch() > to.epoch() || isTaken) {
                return reject(Rejection.FENCED, "another publisher has epoch " + head.epoch());
            }
            String expected = from.head().map(StreamHead::commitId).orElse("none");
            return head.commitId().equals(expected)
                    || reject(Rejection.MOVED, "the latest commit is " + head.commitId() + ", not " + expected);
        }
        // No ancestor records a position. A position from another source is valid only for the snapshot that it was
        // determined for.
        Iterator<Snapshot> newest = ancestors.iterator();
        Long parent = newest.hasNext() ? (Long) newest.next().snapshotId() : null;
        return Objects.equals(parent, from.snapshotId())
                || reject(Rejection.MOVED, "the current snapshot is " + parent + ", not " + from.snapshotId());
    }

    private boolean isIn(Iterable<Snapshot> ancestors) {
        for (Snapshot snapshot : ancestors) {
            if (StreamHead.isOf(snapshot, to.commitId())) {
                return true;
            }
        }
        return false;
    }

    private boolean reject(Rejection kind, String why) {
        rejection = kind;
        reason = why;
        return false;
    }

    /** Of the last attempt; null if it passed. */
    @Nullable
    Rejection rejection() {
        return rejection;
    }

    @Override
    public String errorMessage() {
        return reason;
    }
}
