// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.ForeignDeletes;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.rows.PartitionRows;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.RowScan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.util.SnapshotUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the rows and dead letters that other engines have deleted since the table last recorded its {@link Erasures}. It compares their
 * snapshots with the preceding ones. If those have expired, it compares the whole table with its counts, and every record that is missing
 * counts as erased. It changes nothing. Used by one thread.
 */
public final class ErasureScan {
    private static final Logger LOG = LoggerFactory.getLogger(ErasureScan.class);

    private final Table table;
    private final StreamHead head;
    private final Recount rowCounts = new Recount();
    private final Recount letterCounts = new Recount();
    private final boolean hasForeignDeletes;
    private OffsetRuns rows = new OffsetRuns();
    private OffsetRuns letters = new OffsetRuns();

    /** @param head the newest commit of {@code table}, as it was last read */
    public ErasureScan(Table table, DeadLetters deadLetters, StreamHead head) {
        this(table, head, ForeignDeletes.of(table), deadLetters);
    }

    private ErasureScan(Table table, StreamHead head, Optional<ForeignDeletes> deletes, DeadLetters deadLetters) {
        this.table = table;
        this.head = head;
        hasForeignDeletes = deletes.isPresent();
        deletes.ifPresent(this::findRows);
        if (deadLetters.mayLackSome(head)) {
            findLetters(deadLetters.table());
        }
    }

    /** Whether dead letters were deleted and the table has not recorded that yet. Reads no file of {@code table}. */
    public static boolean lacksLetters(Table table, DeadLetters deadLetters, StreamHead head) {
        return new ErasureScan(table, head, Optional.empty(), deadLetters).hasLetters();
    }

    private void findRows(ForeignDeletes deletes) {
        Optional<List<Snapshot>> snapshots = deletes.snapshots(table);
        Optional<DeletedRecords> deleted = snapshots.flatMap(all -> compare(table, all));
        boolean isUpsert = KeyColumns.of(table).isPresent();
        if (deleted.isPresent()) {
            rows = deleted.get().records().runs();
            if (!isUpsert && !rows.isEmpty()) {
                deleted.get().readDigests(rowCounts::skipRow);
            }
        } else if (isUpsert) {
            rows = deletes.maxRows() == 0
                    ? rows
                    : absent(List.of(table), head.partitions().keySet());
        } else {
            recountRows(deletes);
        }
    }

    /** Empty if the files of the snapshots are gone. */
    private Optional<DeletedRecords> compare(Table changed, List<Snapshot> snapshots) {
        try {
            return Optional.of(new DeletedRecords(changed, snapshots, this::isPublished));
        } catch (NotFoundException e) {
            LOG.info(
                    "The rows that another engine has deleted from {} cannot be read: {}",
                    changed.name(),
                    e.getMessage());
            return Optional.empty();
        }
    }

    private boolean isPublished(RowPlace place) {
        PartitionProgress progress = head.partitions().get(place.partition());
        return progress != null && progress.start() <= place.offset() && place.offset() < progress.next();
    }

    /** The counts stay wrong, so that a check reports them, if the deletes cannot explain the difference. */
    private void recountRows(ForeignDeletes deletes) {
        Map<Integer, PartitionRows> found = RowScan.of(table, this::isPublished);
        Recount missing = new Recount();
        head.partitions().forEach((partition, progress) -> {
            PartitionRows present = found.getOrDefault(partition, new PartitionRows());
            long count = progress.rows() - (present.count() - present.duplicates());
            long digest = deletes.hasWrites() ? 0 : present.digest() - progress.digest();
            if (count > 0) {
                missing.add(partition, whole(progress, new ProgressChange(-count, digest, 0, 0, 0, count, 0)));
            }
        });
        if (deletes.maxRows() > 0) {
            rows = absent(List.of(table), missing.ranges().keySet());
        }
        if (skipped(missing) <= deletes.maxRows()) {
            missing.ranges().forEach(rowCounts::add);
        }
    }

    private static Correction.Range whole(PartitionProgress progress, ProgressChange change) {
        return new Correction.Range(progress.start(), progress.next(), change);
    }

    private static long skipped(Recount counts) {
        return counts.ranges().values().stream()
                .mapToLong(range -> range.change().skipped())
                .sum();
    }

    /** The published offsets of these partitions at which none of the tables has a row. */
    private OffsetRuns absent(List<Table> tables, Set<Integer> partitions) {
        if (partitions.isEmpty()) {
            return new OffsetRuns();
        }
        RecordSet present = new RecordSet();
        tables.forEach(one -> StoredPlaces.read(one.newScan(), 0, Long.MAX_VALUE, present::add));
        OffsetRuns absent = new OffsetRuns();
        for (int partition : partitions) {
            PartitionProgress progress =
                    Objects.requireNonNull(head.partitions().get(partition));
            present.addAbsentTo(absent, partition, progress.start(), progress.next());
        }
        return absent;
    }

    private void findLetters(Optional<Table> letterTable) {
        Map<Integer, PartitionRows> found =
                letterTable.map(some -> RowScan.of(some, this::isPublished)).orElse(Map.of());
        Recount missing = new Recount();
        head.partitions().forEach((partition, progress) -> {
            PartitionRows present = found.getOrDefault(partition, new PartitionRows());
            long count = progress.deadLetters() - present.count();
            long digest = present.digest() - progress.deadLetterDigest();
            if (count > 0) {
                missing.add(partition, whole(progress, new ProgressChange(0, 0, 0, -count, digest, count, count)));
            }
        });
        if (missing.ranges().isEmpty()) {
            return;
        }
        Optional<RecordSet> deleted = letterTable.flatMap(some -> latestDeleted(some, skipped(missing)));
        letters = deleted.map(RecordSet::runs)
                .orElseGet(() -> absent(
                        Stream.concat(Stream.of(table), letterTable.stream()).toList(),
                        missing.ranges().keySet()));
        missing.ranges()
                .forEach((partition, range) -> letterCounts.add(
                        partition,
                        deleted.isEmpty()
                                ? range
                                : new Correction.Range(
                                        letters.start(partition), letters.end(partition), range.change())));
    }

    /** The dead letters that the latest deletes have removed, if they are exactly {@code count}. */
    private Optional<RecordSet> latestDeleted(Table letterTable, long count) {
        RecordSet deleted = new RecordSet();
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(letterTable)) {
            boolean hasParent = snapshot.parentId() != null && letterTable.snapshot(snapshot.parentId()) != null;
            if (deleted.size() < count && hasParent && ForeignDeletes.maxRows(snapshot) > 0) {
                compare(letterTable, List.of(snapshot)).ifPresent(some -> deleted.addAll(some.records()));
            }
        }
        return Optional.of(deleted).filter(all -> all.size() == count);
    }

    /** Whether the table has something to record. */
    boolean isNew() {
        return hasForeignDeletes || hasLetters();
    }

    boolean hasLetters() {
        return !letterCounts.ranges().isEmpty();
    }

    /** The corrections that count the deleted rows as skipped. An upsert table has none, because it counts replaced rows too. */
    public Map<Integer, Correction.Range> rowCorrections() {
        return rowCounts.ranges();
    }

    /** The same for the rows and the dead letters. */
    Map<Integer, Correction.Range> corrections() {
        Recount all = new Recount();
        rowCounts.ranges().forEach(all::add);
        letterCounts.ranges().forEach(all::add);
        return all.ranges();
    }

    /** All erasures of the table, as the commit {@code commitId} would record them. */
    public Erasures erasures(String commitId) {
        Erasures before = Erasures.of(table);
        return new Erasures(
                before.rows().plus(rows),
                before.letters().plus(letters),
                before.expiredBeforeMs(),
                hasForeignDeletes ? TopicBinding.metadata(table).lastSequenceNumber() : before.sequenceNumber(),
                hasForeignDeletes ? commitId : before.commitId());
    }
}
