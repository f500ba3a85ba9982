// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.verify;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.TableRange;
import io.freshet.tables.engine.columns.DroppedColumns;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.maintenance.ColumnIdCheck;
import io.freshet.tables.engine.repair.ErasureScan;
import io.freshet.tables.engine.repair.RemovedRecords;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.PartitionRows;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.RowScan;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.iceberg.Table;

/**
 * Proves that a table has each record once: reads every row and compares with what the commits have counted, then, if there is a
 * topic to ask, looks up each record that it still has. Used by one thread.
 */
public final class TableCheck {
    private final Table table;
    private final DeadLetterTable letters;
    private final String name;
    private final TableRange range;
    private final List<String> findings = new ArrayList<>();

    public TableCheck(Table table, DeadLetterTable letters, String name) {
        this(table, letters, name, TableRange.WHOLE);
    }

    public TableCheck(Table table, DeadLetterTable letters, String name, TableRange range) {
        this.range = range;
        this.table = table;
        this.letters = letters;
        this.name = name;
    }

    /** @param topic to compare with, if there is one */
    public TableReport run(Optional<TopicLog> topic) {
        return run(topic, RowSettings.of(Map.of()));
    }

    /** @param settings with which the table is published; they matter if rows are replaced */
    public TableReport run(Optional<TopicLog> topic, RowSettings settings) {
        TablePosition position = new CommitStream(table).read();
        StreamHead whole = published(position);
        topic.ifPresent(log -> requireSame(whole, log));
        Long snapshotId = position.snapshotId();
        ColumnIdCheck ids = ColumnIdCheck.of(table);
        ids.finding().ifPresent(findings::add);
        if (!ids.isReadable()) {
            return new TableReport(name, whole.topic(), snapshotId == null ? 0 : snapshotId, List.of(), findings);
        }
        ErasureScan erased = new ErasureScan(table, new DeadLetters(letters), whole);
        StreamHead counted = whole.only(Correction.apply(erased.rowCorrections(), whole.partitions()));
        StreamHead head = range.equals(TableRange.WHOLE)
                ? counted
                : whole.only(range.counted(table, counted, erased.rowCorrections(), topic));
        Map<Integer, PartitionRows> found = new HashMap<>(scan(table, head, place -> true));
        Map<Integer, PartitionRows> lettersFound = letters(whole, head, found);
        boolean isUpsert = KeyColumns.of(table).isPresent();
        RemovedRecords removed = new RemovedRecords(
                table, head, erased.erasures(""), place -> has(found, place) || has(lettersFound, place));
        Map<Integer, Long> compared = isUpsert
                ? new UpsertCheck(table, head, removed, findings).run(lettersFound, topic, settings)
                : topic.map(log -> new TopicComparison(head, found, lettersFound, findings).run(log))
                        .orElse(Map.of());
        List<PartitionReport> partitions = new ArrayList<>();
        new TreeMap<>(head.partitions()).forEach((partition, progress) -> {
            PartitionRows rows = found.getOrDefault(partition, new PartitionRows());
            found.remove(partition);
            evaluate(partition, progress, rows, isUpsert);
            partitions.add(new PartitionReport(
                    partition,
                    progress.start(),
                    progress.next(),
                    rows.count(),
                    progress.gaps(),
                    progress.lost(),
                    rows.duplicates(),
                    compared.getOrDefault(partition, 0L),
                    progress.deadLetters(),
                    progress.skipped(),
                    isUpsert ? Math.max(0, progress.rows() - rows.count()) : 0,
                    HexFormat.of().toHexDigits(rows.digest())));
        });
        found.forEach((partition, rows) ->
                findings.add("Partition " + partition + ": " + rows.count() + " rows are not recorded in any commit"));
        return new TableReport(name, head.topic(), snapshotId == null ? 0 : snapshotId, partitions, findings);
    }

    private static boolean has(Map<Integer, PartitionRows> rows, RowPlace place) {
        PartitionRows partition = rows.get(place.partition());
        return partition != null && partition.offsets().contains(place.offset());
    }

    /** Rows within the range. Of a whole table all, so that those are found that no commit has counted. */
    private Map<Integer, PartitionRows> scan(Table rows, StreamHead head, Predicate<RowPlace> isCounted) {
        if (range.equals(TableRange.WHOLE)) {
            return RowScan.of(rows, isCounted);
        }
        Collection<PartitionProgress> parts = head.partitions().values();
        long startOffset =
                parts.stream().mapToLong(PartitionProgress::start).min().orElseThrow();
        long endOffset = parts.stream().mapToLong(PartitionProgress::next).max().orElseThrow();
        return RowScan.of(rows, startOffset, endOffset, isCounted.and(place -> {
            PartitionProgress part = head.partitions().get(place.partition());
            return part != null && part.start() <= place.offset() && place.offset() < part.next();
        }));
    }

    /**
     * Scans the existing dead letters. Handled ones may be deleted, so a deficit is not a finding. A surplus is, unless its removal is
     * pending: records that the latest commit converted to rows remain dead letters until the next write.
     */
    private Map<Integer, PartitionRows> letters(StreamHead whole, StreamHead head, Map<Integer, PartitionRows> rows) {
        Map<Integer, PartitionProgress> counted = head.deadLetterProgress();
        Table table = counted.isEmpty() ? null : letters.find().orElse(null);
        if (table == null) {
            return Map.of();
        }
        boolean isInFlight = head.withdrawn().isPresent() && !new DeadLetters(letters).isSettled(whole);
        Map<Integer, PartitionRows> found = scan(
                table,
                head,
                place -> !isInFlight
                        || !rows.getOrDefault(place.partition(), new PartitionRows())
                                .offsets()
                                .contains(place.offset()));
        found.forEach((partition, letter) -> {
            PartitionProgress progress = counted.get(partition);
            long expected = progress == null ? 0 : progress.rows();
            if (letter.duplicates() > 0 || letter.count() > expected) {
                findings.add("Partition " + partition + ": the commits record " + expected
                        + " dead letters, but the dead-letter table contains " + letter.count());
            }
        });
        return found;
    }

    /** The topic that the table holds. */
    public String topic() {
        return published(new CommitStream(table).read()).topic();
    }

    private StreamHead published(TablePosition position) {
        return position.head()
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INVALID,
                        "Nothing has been published to the table " + name + " yet; run freshet table publish first"));
    }

    private void evaluate(int partition, PartitionProgress progress, PartitionRows rows, boolean isUpsert) {
        String where = "Partition " + partition + ": ";
        if (rows.duplicates() > 0) {
            findings.add(where + rows.duplicates() + " rows are duplicates");
        }
        if (isUpsert) {
            if (rows.count() > progress.rows()) {
                findings.add(where + rows.count() + " rows exceed the published record count of " + progress.rows());
            }
        } else if (rows.count() != progress.rows()) {
            findings.add(
                    where + "the commits added " + progress.rows() + " rows, but the table contains " + rows.count());
        } else if (rows.digest() != progress.digest()
                && !DroppedColumns.of(table).isInDigests()) {
            findings.add(where + "the row count is correct, but the rows differ from those that were published");
        }
        if (!rows.isWithin(progress.start(), progress.next())) {
            findings.add(where + "there are rows outside the published offset range [" + progress.start() + ", "
                    + progress.next() + ")");
        }
    }

    private void requireSame(StreamHead head, TopicLog topic) {
        if (!topic.identity().id().equals(head.topicId())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + name + " belongs to topic " + head.topic() + " with ID " + head.topicId()
                            + ", but the cluster's topic of that name has a different ID; check "
                            + "--bootstrap-server");
        }
    }
}
