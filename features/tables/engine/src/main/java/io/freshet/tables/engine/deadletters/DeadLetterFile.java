// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.deadletters;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.rows.RowFile;
import io.freshet.tables.engine.rows.RowLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.formats.FormatModelRegistry;
import org.apache.iceberg.formats.ReadBuilder;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.InputFile;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** The dead letters of one commit, before they are in their table. */
public final class DeadLetterFile {
    private static final int MAX_REASON_LENGTH = 2_000;
    private static final long COMMIT_BYTES = 128L << 20;

    private final RowFile file;
    private final RowLayout layout;

    DeadLetterFile(Table table, String commitId) {
        file = RowFile.create(table, commitId);
        layout = RowLayout.of(table.schema());
    }

    /** Adds the record and returns its digest. */
    public long add(ConsumerRecord<byte @Nullable [], byte @Nullable []> record, String reason) {
        Record row = layout.row(record);
        row.setField(
                DeadLetterLayout.REASON,
                reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) + "..." : reason);
        return file.add(row);
    }

    /** Adds the rows of another file of dead letters. */
    void copy(InputFile source) {
        ReadBuilder<Record, ?> reader = FormatModelRegistry.readBuilder(FileFormat.PARQUET, Record.class, source);
        try (CloseableIterable<Record> rows = reader.project(layout.schema()).build()) {
            rows.forEach(file::add);
        } catch (IOException | UncheckedIOException | NotFoundException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Cannot read " + source.location() + ": " + e.getMessage(), e);
        }
    }

    /** Whether the file is so large that it should be committed. */
    public boolean isFull() {
        return file.sizeBytes() >= COMMIT_BYTES;
    }

    /** Ends the file, which is then on the disk; returns where. */
    public String finish() {
        return file.finish().location();
    }

    /** Deletes the file, which no commit may have named. */
    public void discard() {
        file.discard();
    }
}
