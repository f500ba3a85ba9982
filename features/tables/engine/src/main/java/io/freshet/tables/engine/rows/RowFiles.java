// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.InternalRecordWrapper;
import org.apache.iceberg.data.Record;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one commit, with one file for each table partition. Used by one thread.
 *
 * <p>An open Parquet file takes megabytes, so only two partitions with many rows are written as the rows arrive. The rows of all others
 * wait in a {@link RowBuffer}, and their files are written one after the other. Publishers commit when {@link #isFull}, which needs no
 * local disk and makes a backlog visible early. A caller that cannot commit, such as a backfill, gets another file for the largest
 * partitions each time the buffer overflows.
 */
public final class RowFiles {
    private static final int MAX_OPEN = 2;

    /** A partition that has buffered this much gets an open file, if one is available. */
    private static final long OPEN_AT_BYTES = 1 << 20;

    private static final long COMMIT_BYTES = 128L << 20;

    private final String commitId;
    private final FileLimits limits;
    private final RowBuffer buffer = new RowBuffer();
    private final Map<StructLike, PartitionWriter> open = new HashMap<>();
    private final Set<StructLike> reserved = new HashSet<>();
    private final List<DataFile> finished = new ArrayList<>();
    private long finishedBytes;
    private int fileCount;
    private @Nullable Partitioner partitioner;
    private @Nullable Target target;
    private @Nullable Schema fileColumns;
    private Function<String, Consumer<Record>> observers = location -> row -> {};

    /** @param commitId is in the names of the files, and no other commit may use it */
    public RowFiles(String commitId) {
        this(commitId, FileLimits.ofSlot(WriterMemory.slotBytes()));
    }

    RowFiles(String commitId, FileLimits limits) {
        this.commitId = commitId;
        this.limits = limits;
    }

    /** Computes the partitions of rows of one shape. */
    private static final class Partitioner {
        final FileShape shape;
        final PartitionKey key;
        final InternalRecordWrapper wrapper;
        final int maxPartitions;

        Partitioner(FileShape shape, FileLimits limits) {
            this.shape = shape;
            // After a widening, Iceberg keeps a transform that is bound to the old type until the table is loaded
            // again.
            key = new PartitionKey(shape.spec().toUnbound().bind(shape.schema(), true), shape.schema());
            wrapper = new InternalRecordWrapper(shape.schema().asStruct());
            maxPartitions = limits.maxPartitions(shape.schema());
        }

        /** The next call overwrites the result. */
        PartitionKey partitionOf(Record row) {
            key.partition(wrapper.wrap(row));
            return key;
        }
    }

    /**
     * What new files look like.
     *
     * @param shape covers the shapes of all buffered rows
     * @param added the shape of the latest rows
     * @param isDirect whether these rows can be written without conversion
     */
    private record Target(
            Table table,
            FileShape shape,
            FileShape added,
            boolean isDirect,
            boolean hasFields,
            Set<String> plainColumns) {}

    /**
     * For a rewrite, whose rows all have one shape.
     *
     * @param columns of the files. They correspond by position to the first columns of the rows
     * @param observers returns, for the location of each new file, who receives its rows in the order of their positions
     */
    public void writeAs(Schema columns, Function<String, Consumer<Record>> observers) {
        fileColumns = columns;
        this.observers = observers;
    }

    /** Announces rows that are about to be added. The first ones of a shape decide how its columns are encoded. */
    public void expect(Table table, FileShape shape, Supplier<List<Record>> sample) {
        targetFor(table, shape, sample);
    }

    /** Counts the partition of a row that will be added later toward {@link #isFull}. */
    public void reserve(FileShape shape, Record row) {
        if (shape.spec().isPartitioned()) {
            PartitionKey partition = partitioner(shape).partitionOf(row);
            if (!reserved.contains(partition)) {
                reserved.add(partition.copy());
            }
        }
    }

    /**
     * Adds a row and returns its digest.
     *
     * @param shape that {@code row} was created for
     * @param sizeBytes the size of the row's record; 0 if unknown
     */
    public long add(Table table, FileShape shape, Record row, long sizeBytes) {
        Target current = targetFor(table, shape, List::of);
        Partitioner partitions = partitioner(shape);
        PartitionKey partition = partitions.partitionOf(row);
        PartitionWriter writer = current.isDirect ? open.get(partition) : null;
        if (writer == null && current.isDirect && isSingleFile(current, partition)) {
            writer = open.isEmpty()
                    ? open(current, partition.copy())
                    : open.values().iterator().next();
        }
        if (writer != null) {
            writer.write(row, sizeBytes);
        } else {
            long partitionBytes = buffer.add(partition, shape.schema(), row);
            if (partitionBytes >= OPEN_AT_BYTES && open.size() < MAX_OPEN && current.isDirect) {
                open(current, partition.copy());
            }
            makeRoom(current, partitions.maxPartitions);
        }
        return RowDigest.of(row, current.hasFields);
    }

    /** The files of a trial are discarded, so a file for each partition would only take time. */
    private static boolean isSingleFile(Target current, PartitionKey partition) {
        return partition.size() == 0 || TrialTable.isTrial(current.table);
    }

    private Partitioner partitioner(FileShape shape) {
        Partitioner known = partitioner;
        if (known == null || !known.shape.equals(shape)) {
            known = new Partitioner(shape, limits);
            partitioner = known;
        }
        return known;
    }

    /** Buffered rows survive a change of columns, because they can be read with the wider schema. */
    private Target targetFor(Table table, FileShape shape, Supplier<List<Record>> sample) {
        Target current = target;
        if (current != null && current.added.equals(shape)) {
            return current;
        }
        if (current != null && current.shape.covers(shape)) {
            boolean isDirect = current.shape.schema().sameSchema(shape.schema());
            current = new Target(table, current.shape, shape, isDirect, current.hasFields, current.plainColumns);
        } else {
            if (current != null && shape.covers(current.shape)) {
                finishOpen(current);
            } else if (current != null) {
                finishAll(current);
            }
            boolean hasFields = RowLayout.of(table).value().hasColumns();
            current = new Target(table, shape, shape, true, hasFields, PlainColumns.of(shape.schema(), sample.get()));
        }
        target = current;
        return current;
    }

    /** The margin above {@link #isFull} lets a publisher add the rest of its records before it commits. */
    private void makeRoom(Target current, int maxPartitions) {
        if (buffer.partitionCount() > 2 * maxPartitions) {
            buffer.largestFirst().forEach(partition -> finish(current, partition));
        } else if (buffer.sizeBytes() > limits.bufferBytes() + limits.bufferBytes() / 4) {
            for (StructLike partition : buffer.largestFirst()) {
                if (buffer.sizeBytes() > limits.bufferBytes() / 2) {
                    finish(current, partition);
                }
            }
        }
    }

    /** Returns the partition's writer, which has received the buffered rows. */
    private PartitionWriter open(Target current, StructLike partition) {
        PartitionWriter writer = open.computeIfAbsent(
                partition,
                key -> new PartitionWriter(current.shape, limits.runBytes(), () -> create(current, key), this::keep));
        buffer.drain(partition, current.shape.schema(), row -> writer.write(row, 0));
        return writer;
    }

    private RowFile create(Target current, StructLike partition) {
        FileShape shape = current.shape;
        int maxFiles = limits.maxFiles(shape.schema());
        if (fileCount >= maxFiles) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "A single commit to " + current.table.name() + " needs more than " + maxFiles
                            + " files. Process a smaller range, use fewer table partitions, or increase the heap");
        }
        RowFile.Content content = new RowFile.Content(
                fileColumns == null ? shape.schema() : fileColumns,
                shape.spec(),
                shape.spec().isUnpartitioned() ? null : partition,
                current.plainColumns);
        return RowFile.create(current.table, content, commitId, fileCount++).observedBy(observers);
    }

    private void keep(DataFile file) {
        finished.add(file);
        finishedBytes += file.fileSizeInBytes();
    }

    private void finish(Target current, StructLike partition) {
        open(current, partition).finish();
        open.remove(partition);
    }

    private void finishOpen(Target current) {
        List.copyOf(open.keySet()).forEach(partition -> finish(current, partition));
    }

    private void finishAll(Target current) {
        finishOpen(current);
        buffer.largestFirst().forEach(partition -> finish(current, partition));
    }

    /** The approximate size of all rows, in files or in memory. */
    public long sizeBytes() {
        return finishedBytes
                + buffer.sizeBytes()
                + open.values().stream().mapToLong(PartitionWriter::sizeBytes).sum();
    }

    /** Whether the caller should commit now: more rows would make the commit too large, or split partitions into several files. */
    public boolean isFull() {
        return sizeBytes() >= COMMIT_BYTES
                || buffer.sizeBytes() >= limits.bufferBytes()
                || (partitioner != null && expectedFiles() >= partitioner.maxPartitions);
    }

    /** The number of files that the rows so far need. */
    public int expectedFiles() {
        return Math.max(reserved.size(), fileCount + buffer.partitionCount());
    }

    /** Writes the remaining rows. The files are durable afterward. */
    public List<DataFile> finish() {
        if (target != null) {
            finishAll(target);
        }
        return List.copyOf(finished);
    }

    /** Deletes the files, which must not be in the table. */
    public void discard() {
        buffer.clear();
        List<PartitionWriter> unfinished = List.copyOf(open.values());
        open.clear();
        unfinished.forEach(PartitionWriter::discard);
        Target current = target;
        if (current != null) {
            finished.forEach(file -> current.table.io().deleteFile(file.location()));
        }
    }
}
