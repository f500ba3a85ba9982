// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.store.FileOwnership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.deletes.EqualityDeleteWriter;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.StructType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@link Upserts} of one commit. Its rows replace all earlier rows with the same keys: the delete file belongs to no partition,
 * so it also finds a row that was in another one. Used by one thread.
 */
public final class UpsertFiles {
    /** The summary property that shows whether a commit deletes keys, as opposed to only replacing rows. */
    public static final String TOMBSTONES = "freshet.tombstones";

    /** In the name of a key file, so that it reaches the committer from a writer of any release. */
    private static final String WITHOUT_TOMBSTONES = "updates-deletes";

    private final Table before;
    private final Table table;
    private final Upserts upserts;
    private final String commitId;
    private final RowKeys keys;
    private final MovedRows moved;
    private Optional<String> movedRows = Optional.empty();
    private @Nullable OutputFile deletes;

    /**
     * @param before the table as it is committed
     * @param table the same with the columns that the rows need
     */
    public UpsertFiles(Table before, Table table, Upserts upserts, String commitId) {
        this.before = before;
        this.table = table;
        this.upserts = upserts;
        this.commitId = commitId;
        keys = RowKeys.of(table);
        moved = new MovedRows(before, table.schema(), newFile("moved"));
    }

    private OutputFile newFile(String suffix) {
        return OutputFileFactory.builderFor(table, 0, 0)
                .operationId(FileOwnership.marked(table, commitId))
                .suffix(suffix)
                .format(FileFormat.PARQUET)
                .build()
                .newOutputFile()
                .encryptingOutputFile();
    }

    /**
     * Adds the rows to {@code files}, and returns the records that turn out not to fit, with the reasons. After a TRUNCATE the commit
     * replaces all files of the table, so the committed rows that follow the TRUNCATE are added too.
     *
     * @param isCaughtUp whether a partition has been read to its end
     */
    public Map<ConsumerRecord<byte @Nullable [], byte @Nullable []>, String> writeRows(
            RowFiles files, IntPredicate isCaughtUp) {
        FileShape shape = FileShape.of(table);
        StructType columns = shape.schema().asStruct();
        Consumer<Record> write = row -> files.add(table, shape, RowValues.in(columns, row), HeapSize.of(row));
        StoredRows stored = new StoredRows(before, shape.schema(), keys);
        RowCompletion completion = new RowCompletion(upserts, stored, moved, keys, RowLayout.of(table), isCaughtUp);
        try {
            upserts.latest().values().stream()
                    .filter(version -> !version.isDeleted())
                    .forEach(version -> completion.add(version, write));
            upserts.forEachOpenMove((version, position) ->
                    completion.add(version, row -> moved.add(RowValues.in(columns, row), position)));
            Map<ConsumerRecord<byte @Nullable [], byte @Nullable []>, String> rejected = completion.finish();
            movedRows = moved.finish();
            upserts.truncate()
                    .filter(any -> !upserts.isOrdered())
                    .ifPresent(truncate -> stored.readSince(truncate, row -> {
                        if (!upserts.isTruncated(Origin.of(row))
                                && !upserts.latest().containsKey(keys.keyOf(row))) {
                            write.accept(row);
                        }
                    }));
            return rejected;
        } catch (IOException | UncheckedIOException | NotFoundException e) {
            throw unavailable(e);
        }
    }

    /** Whether a reason from {@link #writeRows} means that the earlier row of the record's key does not exist. */
    public static boolean lacksEarlierRow(String reason) {
        return reason.equals(RowCompletion.NO_ROW);
    }

    /** The location of the file of {@link MovedRows}, if {@link #writeRows} has written one. */
    public Optional<String> movedRows() {
        return movedRows;
    }

    /** Writes the keys whose earlier rows are deleted; empty if there can be no such rows. */
    public Optional<DeleteFile> writeDeletes() {
        if (upserts.latest().isEmpty() || upserts.truncate().isPresent()) {
            return Optional.empty();
        }
        Schema columns = TypeUtil.select(table.schema(), keys.deleteIds());
        OutputFile output = newFile(upserts.hasTombstones() ? "deletes" : WITHOUT_TOMBSTONES);
        deletes = output;
        try {
            EqualityDeleteWriter<Record> writer = HadoopDefaults.skip(Parquet::writeDeletes, output)
                    .forTable(table)
                    .metricsConfig(UuidBounds.omittedFromDeletes(table))
                    .rowSchema(columns)
                    .withSpec(RowFile.unpartitioned(table))
                    .createWriterFunc(GenericParquetWriter::create)
                    .equalityFieldIds(List.copyOf(keys.deleteIds()))
                    .buildEqualityWriter();
            try (writer) {
                upserts.latest().keySet().forEach(key -> writer.write(keys.deleteRow(columns, key)));
            }
            return Optional.of(writer.toDeleteFile());
        } catch (IOException | UncheckedIOException e) {
            throw unavailable(e);
        }
    }

    /** The value of {@link #TOMBSTONES} for files from {@link #writeDeletes}. */
    public static boolean hasTombstones(List<DeleteFile> keyFiles) {
        return keyFiles.stream().anyMatch(file -> !file.location().endsWith(WITHOUT_TOMBSTONES + ".parquet"));
    }

    /** Deletes the files other than those of rows. They must not be in the table. */
    public void discard() {
        if (deletes != null) {
            table.io().deleteFile(deletes.location());
        }
        try {
            moved.discard();
        } catch (IOException e) {
            throw unavailable(e);
        }
    }

    private FreshetException unavailable(Exception e) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE, "Cannot access the files of " + table.name() + ": " + e.getMessage(), e);
    }
}
