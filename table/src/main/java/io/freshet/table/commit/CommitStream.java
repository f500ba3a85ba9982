// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.commit;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.rows.RowScan;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ManageSnapshots;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commits of publishers to one table, each of which follows the one before, whoever makes it. The table is the only memory:
 * a commit is a snapshot with its rows and the offsets after them.
 */
public final class CommitStream {
    /** Keeps the newest commit when another engine expires old snapshots. */
    static final String HEAD_TAG = "stream-head";

    private static final Logger LOG = LoggerFactory.getLogger(CommitStream.class);

    private final Table table;

    public CommitStream(Table table) {
        this.table = table;
    }

    /**
     * Reads where the table is now: from the snapshots that led to the current one, else from the tag if the rows agree with it.
     * INVALID if neither tells, for a wrong guess would lose or double records.
     */
    public TablePosition read() {
        refresh();
        Snapshot current = table.currentSnapshot();
        if (current == null) {
            return new TablePosition(Optional.empty(), null);
        }
        Optional<StreamHead> head = StreamHead.newest(SnapshotUtil.currentAncestors(table));
        if (head.isEmpty()) {
            head = Optional.of(readTag());
        }
        return new TablePosition(head, current.snapshotId());
    }

    /** How far the table says that it is; empty if its snapshots do not tell. Reads no rows. */
    public Optional<StreamHead> peek() {
        refresh();
        return table.currentSnapshot() == null
                ? Optional.empty()
                : StreamHead.newest(SnapshotUtil.currentAncestors(table));
    }

    private void refresh() {
        try {
            table.refresh();
        } catch (NoSuchTableException e) {
            throw dropped(e);
        } catch (RuntimeException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read the table " + table.name() + " from its catalog: " + e, e);
        }
    }

    private FreshetException dropped(NoSuchTableException e) {
        return new FreshetException(
                ErrorKind.MISSING, "The table " + table.name() + " was dropped during the operation", e);
    }

    /** The tag may also be newer than the rows, after a rollback. Only the rows themselves can tell. */
    private StreamHead readTag() {
        Snapshot tagged = table.snapshot(HEAD_TAG);
        StreamHead head = tagged == null ? null : StreamHead.of(tagged).orElse(null);
        if (tagged == null || head == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + table.name()
                            + " has rows but no snapshot with published offsets: it was written by another "
                            + "application, or its snapshots were expired together with the tag " + HEAD_TAG
                            + ". Publish to a new table with --table");
        }
        LOG.info(
                "The snapshot history of {} no longer contains published offsets; comparing all "
                        + "rows with the tagged snapshot",
                table.name());
        if (!head.isExactly(RowScan.of(table))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The snapshot history of the table " + table.name()
                            + " no longer contains published offsets, and its rows differ from those of the "
                            + "tag " + HEAD_TAG + ". Roll the table back to snapshot "
                            + tagged.snapshotId()
                            + ", which has the tag, or publish to a new table with --table");
        }
        return head;
    }

    /**
     * Commits {@code file} and the offsets after it, if the table is still at {@code from}.
     *
     * @param file null if all new offsets are gaps
     * @return the position after it; empty if the table has moved and {@code file} is not in it. Errors: FENCED if another
     *     publisher has taken over; MISSING if the table was dropped; UNAVAILABLE if it is not in the table as far as can be read now; INDETERMINATE if the table
     *     cannot be read. After the last two {@link #read} tells, and {@code file} must not be deleted.
     */
    public Optional<TablePosition> commit(TablePosition from, StreamHead to, @Nullable DataFile file) {
        return commit(from, to, TableChange.adding(file == null ? List.of() : List.of(file)));
    }

    /** The same with a change of any kind. */
    public Optional<TablePosition> commit(TablePosition from, StreamHead to, TableChange change) {
        CommitGuard guard = new CommitGuard(from, to);
        try {
            return Optional.of(new TablePosition(Optional.of(to), commit(guard, to, change)));
        } catch (ValidationException e) {
            if (guard.refusal() == null || guard.refusal() == CommitGuard.Refusal.LANDED) {
                return Optional.of(resolve(to, e));
            }
            if (guard.refusal() == CommitGuard.Refusal.FENCED) {
                throw new FreshetException(
                        ErrorKind.FENCED,
                        "Another publisher has taken over the table " + table.name() + " (" + guard.errorMessage()
                                + ", this publisher has epoch " + to.epoch()
                                + "). No data was lost; run only one publisher per table",
                        e);
            }
            if (guard.refusal() == CommitGuard.Refusal.DROPPED) {
                throw new FreshetException(ErrorKind.INVALID, guard.errorMessage(), e);
            }
            LOG.info("The table {} was modified concurrently: {}", table.name(), guard.errorMessage());
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(resolve(to, e));
        }
    }

    private long commit(CommitGuard guard, StreamHead to, TableChange change) {
        Transaction transaction = table.newTransaction();
        SnapshotUpdate<?> snapshot = change.applyTo(transaction);
        Optional<Claim> claim = change.correction().flatMap(Correction::claim);
        claim.ifPresent(held -> guard.requireAlso(() -> held.isHeld(transaction.table())));
        snapshot.validateWith(guard);
        to.summary().forEach(snapshot::set);
        change.correction().ifPresent(correction -> snapshot.set(Correction.CORRECTED, correction.json()));
        snapshot.commit();
        long snapshotId = transaction.table().currentSnapshot().snapshotId();
        ManageSnapshots tags = transaction.manageSnapshots();
        if (transaction.table().refs().containsKey(HEAD_TAG)) {
            tags.replaceTag(HEAD_TAG, snapshotId);
        } else {
            tags.createTag(HEAD_TAG, snapshotId);
        }
        tags.commit();
        claim.ifPresent(held -> held.release(transaction, snapshotId));
        transaction.commitTransaction();
        return snapshotId;
    }

    /** Whether the commit is in the history of the table as it was read last, even if a later one has undone it. */
    public boolean contains(String commitId) {
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (StreamHead.isOf(snapshot, commitId)) {
                return true;
            }
        }
        return false;
    }

    /** An error does not say whether the commit is in the table. Reading does. */
    private TablePosition resolve(StreamHead to, RuntimeException error) {
        try {
            table.refresh();
        } catch (NoSuchTableException e) {
            throw dropped(e);
        } catch (RuntimeException e) {
            error.addSuppressed(e);
            throw new FreshetException(
                    ErrorKind.INDETERMINATE,
                    "The table " + table.name() + " is not responding, so the outcome of the last commit is unknown: "
                            + error + ". Publish again when the table is available; publishing resumes from the last "
                            + "committed offsets",
                    error);
        }
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (StreamHead.isOf(snapshot, to.commitId())) {
                LOG.info(
                        "Commit {} to {} succeeded despite the error {}",
                        to.commitId(),
                        table.name(),
                        error.toString());
                return new TablePosition(Optional.of(to), snapshot.snapshotId());
            }
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The commit to the table " + table.name() + " failed: " + error + "; retry the operation",
                error);
    }
}
