// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.SortOrderComparators;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.InternalRecordWrapper;
import org.apache.iceberg.data.Record;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one commit in files: one for each of the table's partitions, and another one when the table changes. If it has a sort
 * order, rows are sorted in runs; a rewrite sorts whole files.
 */
public final class RowFiles {
    /** Each takes some memory, so of more partitions at a time the largest file is ended. */
    private static final int MAX_OPEN = 50;

    private static final long MAX_FILE_BYTES = 128L << 20;
    private static final int RUN_ROWS = 20_000;
    private static final int ROWS_PER_LOOK = 1_000;
    private static final long RUN_BYTES = 32L << 20;

    private final String commitId;
    private final List<RowFile> all = new ArrayList<>();
    private final Map<StructLike, RowFile> open = new HashMap<>();
    private final List<Record> run = new ArrayList<>();
    private long runBytes;
    private long written;
    private @Nullable Target target;

    /** @param commitId is in the names of the files, which no other commit may use */
    public RowFiles(String commitId) {
        this.commitId = commitId;
    }

    /** Where rows of one shape go. */
    private static final class Target {
        final Table table;
        final FileShape shape;
        final boolean hasFields;
        final PartitionKey partition;
        final InternalRecordWrapper wrapper;
        final Set<String> plainColumns;

        Target(Table table, FileShape shape, List<Record> sample) {
            plainColumns = PlainColumns.of(shape.schema(), sample);
            this.table = table;
            this.shape = shape;
            hasFields = RowLayout.of(table).value().hasColumns();
            partition = new PartitionKey(shape.spec(), shape.schema());
            wrapper = new InternalRecordWrapper(shape.schema().asStruct());
        }
    }

    /** Shows rows that are about to be added. The first ones of a shape decide how its columns are encoded. */
    public void expect(Table table, FileShape shape, Supplier<List<Record>> sample) {
        targetFor(table, shape, sample);
    }

    /**
     * Adds a row and returns its digest.
     *
     * @param shape that {@code row} was made for
     * @param sizeBytes about what the row takes in memory
     */
    public long add(Table table, FileShape shape, Record row, long sizeBytes) {
        Target current = targetFor(table, shape, List::of);
        if (current.shape.order().isUnsorted()) {
            write(current, row);
        } else {
            run.add(row);
            runBytes += sizeBytes;
            if (run.size() >= RUN_ROWS || runBytes >= RUN_BYTES) {
                writeRun(current);
            }
        }
        return RowDigest.of(row, current.hasFields);
    }

    private Target targetFor(Table table, FileShape shape, Supplier<List<Record>> sample) {
        Target current = target;
        if (current == null || !current.shape.equals(shape)) {
            if (current != null) {
                endFiles(current);
            }
            current = new Target(table, shape, sample.get());
            target = current;
        }
        return current;
    }

    private void endFiles(Target current) {
        writeRun(current);
        open.values().forEach(RowFile::finish);
        open.clear();
    }

    private void writeRun(Target current) {
        if (run.isEmpty()) {
            return;
        }
        Comparator<StructLike> order = SortOrderComparators.forSchema(current.shape.schema(), current.shape.order());
        record Sorted(StructLike key, Record row) {}
        run.stream()
                .map(row -> new Sorted(new InternalRecordWrapper(row.struct()).wrap(row), row))
                .sorted((a, b) -> order.compare(a.key(), b.key()))
                .forEach(sorted -> write(current, sorted.row()));
        run.clear();
        runBytes = 0;
    }

    private void write(Target current, Record row) {
        current.partition.partition(current.wrapper.wrap(row));
        RowFile file = open.get(current.partition);
        if (file == null) {
            if (open.size() == MAX_OPEN) {
                endLargest();
            }
            PartitionKey partition = current.partition.copy();
            file = RowFile.create(
                    current.table,
                    new RowFile.Content(
                            current.shape.schema(),
                            current.shape.spec(),
                            current.shape.spec().isUnpartitioned() ? null : partition,
                            current.plainColumns),
                    commitId,
                    all.size());
            all.add(file);
            open.put(partition, file);
        }
        file.write(row);
        written++;
        if (written % ROWS_PER_LOOK == 0 && file.sizeBytes() >= MAX_FILE_BYTES) {
            file.finish();
            open.remove(current.partition);
        }
    }

    private void endLargest() {
        open.entrySet().stream()
                .max(Comparator.comparingLong(entry -> entry.getValue().sizeBytes()))
                .ifPresent(largest -> {
                    largest.getValue().finish();
                    open.remove(largest.getKey());
                });
    }

    /** About what the files will take on the disk. */
    public long sizeBytes() {
        return runBytes + all.stream().mapToLong(RowFile::sizeBytes).sum();
    }

    /** Ends the files; afterwards they are on the disk. */
    public List<DataFile> finish() {
        if (target != null) {
            endFiles(target);
        }
        return all.stream().map(RowFile::finish).toList();
    }

    /** Deletes the files, which must not be in the table. */
    public void discard() {
        all.forEach(RowFile::discard);
    }
}
