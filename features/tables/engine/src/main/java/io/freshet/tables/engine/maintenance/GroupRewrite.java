// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import static java.util.Objects.requireNonNull;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.MaintenanceCommit;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.rows.DeletedPositions;
import io.freshet.tables.engine.rows.DeletedRows;
import io.freshet.tables.engine.rows.FilePartition;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.RowFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.util.ContentFileUtil;
import org.apache.iceberg.util.DeleteFileSet;
import org.apache.iceberg.util.SnapshotUtil;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces one group of data files. Rows that are deleted by position in the meantime are deleted in the new files by the same commit, so
 * the rewrite succeeds under steady updates. Used once, by one thread.
 */
final class GroupRewrite {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRewrite.class);

    private final Table table;
    private final LiveFiles live;
    private final Plan plan;
    private final List<FileScanTask> tasks;
    private final Map<String, DataFile> old = new LinkedHashMap<>();
    private final Set<String> partitions = new HashSet<>();
    private final RowFiles files;
    private final NewDeletes newDeletes;
    private final RowMoves moves = new RowMoves();

    /** By the location of an old file: the rows that are not copied, and the rows that were deleted after that was decided. */
    private final Map<String, RoaringBitmap> skipped = new HashMap<>();

    private final Map<String, RoaringBitmap> late = new HashMap<>();
    private final Set<DeleteFile> seen = DeleteFileSet.create();
    private List<DataFile> written = List.of();
    private List<DeleteFile> added = List.of();
    private int rowCount;

    /**
     * What all groups of a compaction were planned from.
     *
     * @param deletes the delete files of {@code snapshot}
     * @param isTraced whether position deletes are expected. If not, no memory is spent on the moves of rows, and such a delete postpones the
     *     rewrite
     * @param follows whether a table without history continues {@code snapshot}
     * @param strays by the location of a file, its column that must not be read
     */
    record Plan(
            Snapshot snapshot,
            int formatVersion,
            Set<DeleteFile> deletes,
            boolean isTraced,
            Predicate<Table> follows,
            Map<String, StrayColumn> strays) {
        static Plan of(Table table, Snapshot start, LiveFiles live, Map<String, StrayColumn> strays) {
            return new Plan(
                    start,
                    TableUtil.formatVersion(table),
                    DeleteFileSet.of(live.deletes(start)),
                    DeleteMode.of(table) == DeleteMode.positions,
                    Correction.followsWithoutHistory(table),
                    strays);
        }
    }

    GroupRewrite(Table table, Randomness randomness, LiveFiles live, Plan plan, List<FileScanTask> tasks) {
        this.table = table;
        this.live = live;
        this.plan = plan;
        this.tasks = tasks;
        files = new RowFiles(randomness.nextUuid().toString());
        newDeletes = new NewDeletes(table, randomness);
        for (FileScanTask task : tasks) {
            old.put(task.file().location(), task.file());
            partitions.add(FilePartition.idOf(task.file()));
        }
    }

    /** The new files; empty if another commit has made the rewrite obsolete. */
    Optional<List<DataFile>> run() {
        Snapshot readAt = table.currentSnapshot();
        if (readAt == null
                || !hasSameRowIds(readAt)
                || !(SnapshotUtil.isAncestorOf(table, readAt.snapshotId(), plan.snapshot.snapshotId())
                        || plan.follows.test(table))) {
            return Optional.empty();
        }
        try {
            DeletedRows.of(table, tasks)
                    .forEach((task, rows) -> skipped.put(task.file().location(), rows));
            readNewDeletes(positionDeletes(live.deletes(readAt)), skipped);
            copyRows();
        } catch (RuntimeException e) {
            files.discard();
            throw e;
        }
        // After an error, the table may have the files. If it does not, they are removed later as orphans.
        if (new MaintenanceCommit(table).commitOnLatest(readAt.snapshotId(), plan.follows, this::replace)) {
            newDeletes.discardExcept(added);
            return Optional.of(written);
        }
        if (TableTraits.of(table).hasHistory()) {
            files.discard();
            newDeletes.discardExcept(List.of());
        }
        return Optional.empty();
    }

    private void copyRows() {
        CarriedColumns columns = CarriedColumns.of(table);
        FileShape shape = new FileShape(columns.buffered(), table.spec(), table.sortOrder());
        files.writeAs(columns.written(), location -> {
            if (!plan.isTraced) {
                return row -> {};
            }
            RowMoves.Numbers numbers = moves.newFile(location);
            return row -> numbers.add(columns.numberOf(row));
        });
        for (FileScanTask task : tasks) {
            StrayColumn stray = plan.strays.get(task.file().location());
            Schema read = stray == null ? columns.read() : stray.hiddenFrom(columns.read());
            FileRows.readWithout(skippedIn(task.file()), table, task, read, (from, position, row) -> {
                columns.setNumber(row, rowCount);
                rowCount = Math.incrementExact(rowCount);
                files.add(table, shape, row, 0);
            });
        }
        written = files.finish();
    }

    private RoaringBitmap skippedIn(DataFile file) {
        return requireNonNull(skipped.get(file.location()));
    }

    /** Those that may have entries for the old files. */
    private List<DeleteFile> positionDeletes(List<DeleteFile> all) {
        return all.stream()
                .filter(file -> LiveFiles.isShared(file)
                        ? partitions.contains(FilePartition.idOf(file))
                        : old.containsKey(ContentFileUtil.referencedDataFileLocation(file)))
                .toList();
    }

    /** A file is new by its identity, not by its sequence number: merged delete files keep old numbers. */
    private void readNewDeletes(List<DeleteFile> current, Map<String, RoaringBitmap> into) {
        List<DeleteFile> unread = current.stream()
                .filter(file -> !plan.deletes.contains(file) && !seen.contains(file))
                .toList();
        DeletedPositions.of(table, old.values(), unread)
                .forEach((location, rows) -> into.computeIfAbsent(location, any -> new RoaringBitmap())
                        .or(rows));
        seen.addAll(unread);
    }

    private Optional<RewriteFiles> replace(Transaction transaction, Snapshot latest) {
        List<DeleteFile> all = live.deletes(latest);
        List<DeleteFile> positions = positionDeletes(all);
        readNewDeletes(positions, late);
        RoaringBitmap deleted = numbersOfLateDeletes();
        List<DeleteFile> laterKeys = all.stream()
                .filter(file -> LiveFiles.isByKey(file) && !plan.deletes.contains(file))
                .toList();
        if (!hasSameRowIds(latest)
                || (!deleted.isEmpty() && (!plan.isTraced || positions.isEmpty()))
                || laterKeys.stream().anyMatch(this::missesNewFiles)) {
            LOG.info("Postponing the compaction of {} because the table was modified concurrently", table.name());
            return Optional.empty();
        }
        // Equality deletes that were not read must apply to the new files too.
        RewriteFiles change = transaction
                .newRewrite()
                .validateFromSnapshot(latest.snapshotId())
                .dataSequenceNumber((laterKeys.isEmpty() ? latest : plan.snapshot).sequenceNumber());
        old.values().forEach(change::deleteFile);
        written.forEach(change::addFile);
        positions.stream().filter(file -> !LiveFiles.isShared(file)).forEach(change::deleteFile);
        added = new ArrayList<>();
        if (!deleted.isEmpty()) {
            added.addAll(newDeletes.writeEach(written, moves.positionsOf(deleted)));
            added.forEach(change::addFile);
            if (positions.stream().allMatch(LiveFiles::isShared)) {
                replaceSmallest(positions, latest, change);
            }
        }
        return Optional.of(change);
    }

    /** Rows get their IDs with the first commit after an upgrade to format version 3. */
    private boolean hasSameRowIds(Snapshot latest) {
        return TableUtil.formatVersion(table) == plan.formatVersion
                && (plan.snapshot.firstRowId() == null) == (latest.firstRowId() == null);
    }

    /** Equality deletes of one partition do not apply to files of another partition spec. */
    private boolean missesNewFiles(DeleteFile keys) {
        if (keys.dataSequenceNumber() <= plan.snapshot.sequenceNumber()) {
            return true; // a reset of the catalog's branch reuses sequence numbers
        }
        return keys.partition().size() > 0
                && partitions.contains(FilePartition.idOf(keys))
                && written.stream().anyMatch(file -> file.specId() != keys.specId());
    }

    private RoaringBitmap numbersOfLateDeletes() {
        RoaringBitmap numbers = new RoaringBitmap();
        int first = 0;
        for (DataFile file : old.values()) {
            RoaringBitmap gone = skippedIn(file);
            RoaringBitmap deleted = late.getOrDefault(file.location(), new RoaringBitmap());
            for (int position : RoaringBitmap.andNot(deleted, gone)) {
                numbers.add(first + position - gone.rank(position));
            }
            first += Math.toIntExact(file.recordCount() - gone.getCardinality());
        }
        return numbers;
    }

    /** Iceberg lets a rewrite add delete files only if it also removes one. That file's entries for other data files are written again. */
    private void replaceSmallest(List<DeleteFile> shared, Snapshot latest, RewriteFiles change) {
        DeleteFile smallest = shared.stream()
                .min(Comparator.comparingLong(DeleteFile::recordCount))
                .orElseThrow();
        List<DataFile> others = live.data(latest).stream()
                .filter(file -> !old.containsKey(file.location()))
                .toList();
        change.deleteFile(smallest);
        for (DeleteFile rest : newDeletes.writeShared(others, DeletedPositions.of(table, others, List.of(smallest)))) {
            change.addFile(rest, smallest.dataSequenceNumber());
            added.add(rest);
        }
    }
}
