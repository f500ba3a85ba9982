// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.SortOrderComparators;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.data.InternalRecordWrapper;
import org.apache.iceberg.data.Record;
import org.jspecify.annotations.Nullable;

/** Writes the rows of one table partition, and starts another file when one is large. With a sort order, it sorts the rows in runs. */
final class PartitionWriter {
    private static final long MAX_FILE_BYTES = 128L << 20;
    private static final int RUN_ROWS = 20_000;
    private static final int ROWS_PER_SIZE_CHECK = 1_000;

    private final FileShape shape;
    private final long maxRunBytes;
    private final Supplier<RowFile> files;
    private final Consumer<DataFile> finished;
    private final List<Record> run = new ArrayList<>();
    private long runBytes;
    private long rowCount;
    private @Nullable RowFile file;

    PartitionWriter(FileShape shape, long maxRunBytes, Supplier<RowFile> files, Consumer<DataFile> finished) {
        this.shape = shape;
        this.maxRunBytes = maxRunBytes;
        this.files = files;
        this.finished = finished;
    }

    /** @param recordBytes the size of the row's record; 0 if unknown */
    void write(Record row, long recordBytes) {
        if (shape.order().isUnsorted()) {
            append(row);
            return;
        }
        run.add(row);
        runBytes += Math.max(recordBytes, HeapSize.of(row));
        if (run.size() >= RUN_ROWS || runBytes >= maxRunBytes) {
            writeRun();
        }
    }

    private void writeRun() {
        if (run.isEmpty()) {
            return;
        }
        Comparator<StructLike> order = SortOrderComparators.forSchema(shape.schema(), shape.order());
        InternalRecordWrapper left = new InternalRecordWrapper(shape.schema().asStruct());
        InternalRecordWrapper right = new InternalRecordWrapper(shape.schema().asStruct());
        run.sort((a, b) -> order.compare(left.wrap(a), right.wrap(b)));
        run.forEach(this::append);
        run.clear();
        runBytes = 0;
    }

    private void append(Record row) {
        RowFile current = file;
        if (current == null) {
            current = files.get();
            file = current;
        }
        current.write(row);
        if (++rowCount % ROWS_PER_SIZE_CHECK == 0 && current.sizeBytes() >= MAX_FILE_BYTES) {
            finishFile();
        }
    }

    private void finishFile() {
        if (file != null) {
            finished.accept(file.finish());
            file = null;
        }
    }

    /** The approximate size of the rows that are not in a finished file. */
    long sizeBytes() {
        return runBytes + (file == null ? 0 : file.sizeBytes());
    }

    void finish() {
        writeRun();
        finishFile();
    }

    /** Deletes the unfinished file. */
    void discard() {
        run.clear();
        if (file != null) {
            file.discard();
        }
    }
}
