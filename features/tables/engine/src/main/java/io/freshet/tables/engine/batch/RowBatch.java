// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.batch;

import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.SchemaChange;
import io.freshet.tables.engine.columns.ValueKind;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.UpsertEffects;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.ExcludedFields;
import io.freshet.tables.engine.formats.RowConverter;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.HeapSize;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.MovedRows;
import io.freshet.tables.engine.rows.NarrowColumns;
import io.freshet.tables.engine.rows.RowChange;
import io.freshet.tables.engine.rows.RowFiles;
import io.freshet.tables.engine.rows.Truncation;
import io.freshet.tables.engine.rows.UpsertFiles;
import io.freshet.tables.engine.rows.Upserts;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Makes rows of records and writes them to files. Used by one thread, for one commit. */
public final class RowBatch {

    private final String commitId;
    private final Table committed;
    private final GrowingTable table;
    private final RowConverter converter;
    private final RowFiles rows;
    private final Upserts upserts;
    private final boolean isUpsert;
    private final boolean isFirst;

    /** The records of each partition that have been applied, including those of earlier commits. */
    private final Map<Integer, Long> applied = new HashMap<>();

    private Optional<Truncation> truncation;
    private @Nullable UpsertFiles upsertFiles;
    private FileShape shape;

    /** A batch that does not continue the table's progress. */
    public RowBatch(Table table, RowSettings settings, Decoders decoders, String commitId) {
        this(table, settings, decoders, commitId, Map.of());
    }

    /**
     * @param commitId is in the names of the files, which no other commit may use
     * @param from the progress of all partitions before this batch
     */
    public RowBatch(
            Table table,
            RowSettings settings,
            Decoders decoders,
            String commitId,
            Map<Integer, PartitionProgress> from) {
        this.commitId = commitId;
        committed = table;
        this.table = new GrowingTable(table, ConfiguredArrangement.of(settings));
        rows = new RowFiles(commitId);
        from.forEach((partition, progress) -> applied.put(partition, progress.rows()));
        truncation = Truncation.of(table, partition -> applied.getOrDefault(partition, 0L));
        upserts = new Upserts(from.size() <= 1, truncation.map(Truncation::origin));
        isUpsert = KeyColumns.of(table).isPresent();
        isFirst = table.currentSnapshot() == null;
        shape = FileShape.of(this.table.table());
        converter = new RowConverter(this.table, decoders, settings.envelope() == Envelope.debezium, from.size() > 1);
    }

    /** Makes {@link #convert} throw {@link GrowingTable.Frozen} instead of changing the columns. */
    void freezeColumns() {
        table.freeze();
    }

    /** See {@link RowConverter#stopFor}. */
    void stopForNarrowColumns() {
        converter.stopFor(new NarrowColumns(committed));
    }

    Map<String, ValueKind> widerNumbers() {
        return converter.widerNumbers();
    }

    /** Reports which records fit; nothing is written yet. Each must be added before the next is taken, which may change the columns. */
    public Iterable<ConvertedRecord> convert(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        return converter.convert(records, slice -> {
            if (!shape.isOf(table.table())) {
                shape = FileShape.of(table.table());
            }
            if (!isUpsert) {
                rows.expect(table.table(), shape, () -> rowsOf(slice));
            }
        });
    }

    private static List<Record> rowsOf(List<ConvertedRecord> converted) {
        return converted.stream()
                .map(ConvertedRecord::row)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Writes the row of a record that fits; returns its digest, 0 if it may still be replaced. */
    public long add(ConvertedRecord converted) {
        Record row = converted.row();
        if (!isUpsert) {
            return row == null ? 0 : rows.add(table.table(), shape, row, HeapSize.ofRecord(converted.record()));
        }
        long count = applied.merge(converted.record().partition(), 1L, Long::sum);
        RowChange change = converted.change();
        if (change != null) {
            upserts.apply(change, row, converted.record(), converter.layout());
        }
        if (row != null) {
            rows.reserve(shape, row);
        }
        if (change instanceof RowChange.Truncate && upserts.truncate().equals(Optional.of(change.origin()))) {
            truncation = Optional.of(new Truncation(change.origin(), count));
        }
        return 0;
    }

    ExcludedFields excluded() {
        return converter.excluded();
    }

    boolean changesProperties() {
        return !converter.properties().isEmpty();
    }

    long keyMovedMs() {
        return upserts.keyMovedMs();
    }

    int expectedFiles() {
        return rows.expectedFiles();
    }

    /** Whether it is time to commit, however little time has passed. */
    boolean isFull() {
        return rows.isFull() || upserts.isFull();
    }

    /**
     * Writes the rows of an upsert table, after which nothing can be added. Returns the added records that do not fit after all, with the
     * reasons: those that need values of an earlier row that does not exist.
     *
     * @param isCaughtUp whether a partition has been read to its end
     */
    Map<ConsumerRecord<byte @Nullable [], byte @Nullable []>, String> settle(IntPredicate isCaughtUp) {
        if (!isUpsert || upsertFiles != null) {
            return Map.of();
        }
        upsertFiles = new UpsertFiles(committed, table.table(), upserts, commitId);
        return upsertFiles.writeRows(rows, isCaughtUp);
    }

    /** Ends the files of rows. */
    public List<DataFile> finishRows() {
        settle(partition -> true);
        return rows.finish();
    }

    /** The keys whose earlier rows are deleted. Follows {@link #finishRows}. */
    List<DeleteFile> finishDeletes() {
        return isFirst || upsertFiles == null
                ? List.of()
                : upsertFiles.writeDeletes().stream().toList();
    }

    /** What else the commit must do. Follows {@link #finishRows}. */
    UpsertEffects effects() {
        if (upsertFiles == null) {
            return new UpsertEffects(false, Map.of(), converter.properties());
        }
        String text = truncation.map(Truncation::text).orElse("");
        Map<String, String> properties = new HashMap<>(converter.properties());
        if (!text.equals(committed.properties().getOrDefault(Truncation.PROPERTY, ""))) {
            properties.put(Truncation.PROPERTY, text);
        }
        return new UpsertEffects(
                upserts.truncate().isPresent(),
                upsertFiles
                        .movedRows()
                        .map(location -> Map.of(MovedRows.SUMMARY, location))
                        .orElse(Map.of()),
                properties);
    }

    /** The columns that the files need. */
    public Optional<SchemaChange> columns() {
        return table.change();
    }

    /** Deletes the files, which must not be in the table. */
    public void discard() {
        rows.discard();
        if (upsertFiles != null) {
            upsertFiles.discard();
        }
    }
}
