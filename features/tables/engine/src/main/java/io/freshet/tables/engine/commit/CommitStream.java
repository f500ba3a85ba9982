// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sequence of commits to one table, across all publishers. The table holds the only state: each commit is a snapshot with its rows and
 * their end offsets.
 */
public final class CommitStream {
    private static final Logger LOG = LoggerFactory.getLogger(CommitStream.class);

    private final Table table;

    public CommitStream(Table table) {
        this.table = table;
    }

    /**
     * Reads where the table is now: from the snapshots that led to the current one, else from the {@link SavedHead}. INVALID if neither
     * is conclusive, because a wrong guess would lose or duplicate records.
     */
    public TablePosition read() {
        refresh();
        Snapshot current = table.currentSnapshot();
        if (current == null) {
            return new TablePosition(Optional.empty(), null);
        }
        List<Snapshot> ancestors = Ancestors.of(table);
        StreamHead head = StreamHead.newest(ancestors)
                .orElseGet(() ->
                        SavedHead.of(table).orElseThrow(this::withoutOffsets).verified(table, ancestors));
        return new TablePosition(Optional.of(head), current.snapshotId(), Correction.last(table));
    }

    /**
     * Reads the position for a publisher. If another engine has committed since, it repeats the offsets in an empty snapshot, so that they
     * survive the expiration of snapshots on an idle topic too.
     */
    public TablePosition resume() {
        MetadataSize.limit(table);
        TablePosition position = read();
        Optional<StreamHead> head = position.head();
        if (head.isEmpty()) {
            return position;
        }
        try {
            Claim.dropOutdatedBranch(table);
            if (isAnchored(head.get())) {
                return position;
            }
            Rewrites.align(table); // the snapshot records the schema
            Transaction transaction = CheckedConflicts.view(table).newTransaction();
            AppendFiles empty = transaction.newFastAppend();
            head.get().summary().forEach(empty::set);
            empty.validateWith(ancestors -> {
                Iterator<Snapshot> newest = ancestors.iterator();
                return newest.hasNext() && Objects.equals(newest.next().snapshotId(), position.snapshotId());
            });
            empty.commit();
            long snapshotId = transaction.table().currentSnapshot().snapshotId();
            SavedHead.save(transaction, head.get());
            ForeignChange.save(table, transaction);
            transaction.commitTransaction();
            MetadataSize.limit(table);
            return new TablePosition(head, snapshotId, position.lastCorrection());
        } catch (RuntimeException e) {
            LOG.info(
                    "Failed to repeat the offsets of {} in a new snapshot; will retry later: {}",
                    table.name(),
                    e.toString());
            return position;
        }
    }

    private boolean isAnchored(StreamHead head) {

        return StreamHead.isOf(table.currentSnapshot(), head.commitId())
                && SavedHead.of(table)
                        .filter(saved ->
                                !saved.isTag() && saved.head().commitId().equals(head.commitId()))
                        .isPresent();
    }

    /** How far the table is according to its metadata; empty if that is not recorded. Reads no rows. */
    public Optional<StreamHead> peek() {
        refresh();
        return recorded(table);
    }

    /** The same for the table as it was last read. */
    public static Optional<StreamHead> recorded(Table table) {
        Snapshot current = table.currentSnapshot();
        if (current == null) {
            return Optional.empty();
        }
        return StreamHead.newest(Ancestors.of(table))
                .or(() -> SavedHead.of(table)
                        .filter(saved -> saved.precedes(current))
                        .map(SavedHead::head));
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

    private FreshetException withoutOffsets() {
        return new FreshetException(
                ErrorKind.INVALID,
                "The table " + table.name()
                        + " has rows but no snapshot with published offsets: it was written by another "
                        + "application, or its snapshots were expired and the property " + SavedHead.PROPERTY
                        + " was removed. Publish to a new table with --table");
    }

    /**
     * Commits {@code file} and its end offsets if the table is still at {@code from}.
     *
     * @param file null if all new offsets are gaps
     * @return the new position; empty if the table has moved and does not contain {@code file}. Fails with FENCED if another publisher has
     *     taken over, MISSING if the table was dropped, UNAVAILABLE if the commit is not currently visible in the table, and INDETERMINATE
     *     if the table cannot be read. After the last two, {@link #read} determines the outcome, and {@code file} must not be deleted.
     */
    public Optional<TablePosition> commit(TablePosition from, StreamHead to, @Nullable DataFile file) {
        return commit(from, to, TableChange.adding(file == null ? List.of() : List.of(file)));
    }

    /** The same with a change of any kind. */
    public Optional<TablePosition> commit(TablePosition from, StreamHead to, TableChange change) {
        return commit(from, to, new Prepared(change, now -> true)).after();
    }

    /**
     * A change that depends on more than the table's offsets.
     *
     * @param isValid tests the state of the table that the commit would follow, atomically with the commit
     */
    public record Prepared(TableChange change, Predicate<Table> isValid) {}

    /**
     * @param after empty if the commit was rejected
     * @param isStale whether the change was no longer valid, so that it may succeed if it is prepared again
     */
    public record Attempt(Optional<TablePosition> after, boolean isStale) {
        private static final Attempt MOVED = new Attempt(Optional.empty(), false);
        private static final Attempt STALE = new Attempt(Optional.empty(), true);
    }

    /** Commits a change that {@code prepare} creates for the refreshed table. It is not called if the table has left {@code from}. */
    public Attempt attempt(TablePosition from, StreamHead to, Supplier<Prepared> prepare) {
        refresh();
        CommitGuard guard = new CommitGuard(from, to);
        if (!guard.validate(SnapshotUtil.currentAncestors(table))) {
            return rejected(guard, to, new ValidationException("%s", guard.errorMessage()), metadata(), now -> true);
        }
        MetadataSize.requireRoomFor(table, to);
        return commit(from, to, prepare.get());
    }

    private Attempt commit(TablePosition from, StreamHead to, Prepared prepared) {
        MetadataSize.requireRoomFor(table, to);
        TableMetadata before = metadata();
        CommitGuard guard = new CommitGuard(from, to);
        try {
            return landed(to, commit(guard, to, prepared));
        } catch (ValidationException e) {
            return rejected(guard, to, e, before, prepared.isValid);
        } catch (RuntimeException e) {
            return resolve(to, e, before, prepared.isValid);
        }
    }

    private static Attempt landed(StreamHead to, long snapshotId) {
        return new Attempt(Optional.of(new TablePosition(Optional.of(to), snapshotId)), false);
    }

    private Attempt rejected(
            CommitGuard guard, StreamHead to, ValidationException e, TableMetadata before, Predicate<Table> isValid) {
        if (guard.rejection() == null || guard.rejection() == CommitGuard.Rejection.LANDED) {
            return resolve(to, e, before, isValid);
        }
        if (guard.rejection() == CommitGuard.Rejection.FENCED) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Another publisher has taken over the table " + table.name() + " (" + guard.errorMessage()
                            + ", this publisher has epoch " + to.epoch()
                            + "). No data was lost; run only one publisher per table",
                    e);
        }
        if (guard.rejection() == CommitGuard.Rejection.DROPPED) {
            throw new FreshetException(ErrorKind.INVALID, guard.errorMessage(), e);
        }
        if (guard.rejection() == CommitGuard.Rejection.STALE) {
            return Attempt.STALE;
        }
        LOG.info("The table {} was modified concurrently: {}", table.name(), guard.errorMessage());
        return Attempt.MOVED;
    }

    private long commit(CommitGuard guard, StreamHead to, Prepared prepared) {
        TableChange change = prepared.change;
        Transaction transaction = CheckedConflicts.view(table).newTransaction();
        guard.requireValid(() -> prepared.isValid.test(transaction.table()));
        SnapshotUpdate<?> snapshot = change.applyTo(transaction, !DraftTable.isOne(table));
        Optional<Claim> claim = change.correction().flatMap(Correction::claim);
        claim.ifPresent(held -> guard.requireAlso(() -> held.isHeld(transaction.table())));
        snapshot.validateWith(guard);
        to.summary().forEach(snapshot::set);
        change.correction().ifPresent(correction -> snapshot.set(Correction.CORRECTED, correction.json()));
        snapshot.commit();
        long snapshotId = transaction.table().currentSnapshot().snapshotId();
        SavedHead.save(transaction, to);
        ForeignChange.save(table, transaction);
        change.correction().ifPresent(correction -> Correction.save(transaction, to.commitId()));
        claim.ifPresent(held -> Claim.release(transaction));
        transaction.commitTransaction();
        MetadataSize.limit(table);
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

    /** Reads the table, because a commit that returned an error may still have been applied. */
    private Attempt resolve(StreamHead to, RuntimeException error, TableMetadata before, Predicate<Table> isValid) {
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
                return landed(to, snapshot.snapshotId());
            }
        }
        if (Correction.last(table).equals(to.commitId())) { // a later commit has displaced its snapshot
            return landed(to, table.currentSnapshot().snapshotId());
        }
        // Iceberg's own validations run before the guard.
        if ((error instanceof ValidationException || error instanceof IllegalArgumentException)
                && !isValid.test(table)) {
            return Attempt.STALE;
        }
        if (isRejection(error) && metadata().lastSequenceNumber() == before.lastSequenceNumber()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The catalog rejected a commit to the table " + table.name() + ": " + error.getMessage()
                            + ". Check the catalog's log and its limits",
                    error);
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The commit to the table " + table.name() + " failed: " + error + "; retry the operation",
                error);
    }

    /** Some catalogs also respond in this way to a concurrent commit. */
    private static boolean isRejection(RuntimeException error) {
        return error instanceof BadRequestException
                || error instanceof IllegalArgumentException
                || error instanceof UnsupportedOperationException;
    }

    private TableMetadata metadata() {
        return ((HasTableOperations) table).operations().current();
    }
}
