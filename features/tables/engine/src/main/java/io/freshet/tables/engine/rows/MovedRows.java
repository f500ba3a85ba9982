// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * Carries rows from one commit to a later one. Debezium reports a key change as a delete and a create, and the create may omit unchanged
 * values. If a commit ends between the two, it writes the deleted row to a Parquet file that its snapshot summary names. The file is not
 * a part of the table, and is deleted later as an orphan.
 */
public final class MovedRows {
    /** The snapshot summary property with the location of the file. */
    public static final String SUMMARY = "freshet.moved-rows";

    private final Table table;
    private final Schema schema;
    private final OutputFile output;
    private @Nullable FileAppender<Record> writer;

    MovedRows(Table table, Schema schema, OutputFile output) {
        this.table = table;
        this.schema = schema;
        this.output = output;
    }

    /** @param position of the delete in the source's log */
    void add(Record row, long position) {
        Record copy = row.copy();
        copy.setField(RowLayout.KAFKA, ((Record) row.getField(RowLayout.KAFKA)).copy());
        Origin.stamp(copy, position);
        try {
            if (writer == null) {
                writer = HadoopDefaults.skip(Parquet::write, output)
                        .schema(schema)
                        .createWriterFunc(GenericParquetWriter::create)
                        .build();
            }
            writer.add(copy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the file and returns its location; empty if no row was added. */
    Optional<String> finish() throws IOException {
        if (writer == null) {
            return Optional.empty();
        }
        writer.close();
        return Optional.of(output.location());
    }

    /** Deletes the file, which no snapshot may name. */
    void discard() throws IOException {
        if (writer != null) {
            try {
                writer.close();
            } finally {
                table.io().deleteFile(output.location());
            }
        }
    }

    /** Reads the rows that earlier commits have left, newest commit first, until {@code isDone}. */
    void readEarlier(BooleanSupplier isDone, Consumer<Record> reader) throws IOException {
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (isDone.getAsBoolean()) {
                return;
            }
            String location =
                    snapshot.summary() == null ? null : snapshot.summary().get(SUMMARY);
            if (location != null && table.io().newInputFile(location).exists()) {
                try (CloseableIterable<Record> rows = Parquet.read(table.io().newInputFile(location))
                        .project(schema)
                        .createReaderFunc(inFile -> GenericParquetReaders.buildReader(schema, inFile))
                        .build()) {
                    rows.forEach(reader);
                }
            }
        }
    }
}
