// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.rows;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.BaseDeleteLoader;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.formats.FormatModelRegistry;
import org.apache.iceberg.formats.ReadBuilder;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DeleteSchemaUtil;
import org.apache.iceberg.types.Comparators;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * Reads position delete files and deletion vectors. A position delete file may cover all data files of a partition; it is read once for
 * all of them, whereas Iceberg's reader opens it for each.
 */
public final class DeletedPositions {
    private final Table table;
    private final Map<FileScanTask, BitSet> deleted = new IdentityHashMap<>();

    /** The tasks that have position delete files, by the locations of their data files. */
    private final Map<String, FileScanTask> byLocation = new HashMap<>();

    private DeletedPositions(Table table) {
        this.table = table;
    }

    /** For each task, the rows that are deleted by position. Equality deletes are ignored. */
    public static Map<FileScanTask, BitSet> of(Table table, Collection<FileScanTask> tasks) {
        return of(table, tasks, file -> true);
    }

    /** The same from the delete files that {@code isRead}. */
    public static Map<FileScanTask, BitSet> of(
            Table table, Collection<FileScanTask> tasks, Predicate<DeleteFile> isRead) {
        DeletedPositions positions = new DeletedPositions(table);
        try {
            positions.find(tasks, isRead);
        } catch (IOException | UncheckedIOException e) {
            throw FileRows.unreadable(table, e);
        }
        return positions.deleted;
    }

    private void find(Collection<FileScanTask> tasks, Predicate<DeleteFile> isRead) throws IOException {
        Map<String, DeleteFile> files = new HashMap<>();
        for (FileScanTask task : tasks) {
            deleted.put(task, new BitSet());
            for (DeleteFile file : task.deletes()) {
                if (file.content() != FileContent.POSITION_DELETES || !isRead.test(file)) {
                    continue;
                }
                if (ContentFileUtil.isDV(file)) {
                    new BaseDeleteLoader(table.io()::newInputFile)
                            .loadPositionDeletes(List.of(file), task.file().location())
                            .forEach(position -> mark(task, position));
                } else {
                    files.putIfAbsent(file.location(), file);
                    byLocation.putIfAbsent(task.file().location(), task);
                }
            }
        }
        for (DeleteFile file : files.values()) {
            read(file);
        }
    }

    private void read(DeleteFile file) throws IOException {
        ReadBuilder<Record, ?> reader = FormatModelRegistry.readBuilder(
                file.format(), Record.class, table.io().newInputFile(file));
        try (CloseableIterable<Record> rows = reader.project(DeleteSchemaUtil.pathPosSchema())
                .reuseContainers()
                .build()) {
            String location = "";
            FileScanTask task = null;
            for (Record row : rows) {
                String next = row.get(0).toString();
                if (!next.equals(location)) {
                    location = next;
                    FileScanTask named = byLocation.get(location);
                    task = named != null && applies(file, named.file()) ? named : null;
                }
                if (task != null) {
                    mark(task, (long) row.get(1));
                }
            }
        }
    }

    /** The scope of a position delete file in Iceberg's specification. Other engines ignore entries outside of it. */
    private boolean applies(DeleteFile deletes, DataFile data) {
        return deletes.dataSequenceNumber() >= data.dataSequenceNumber()
                && deletes.specId() == data.specId()
                && Comparators.forType(requireNonNull(table.specs().get(data.specId()))
                                        .partitionType())
                                .compare(deletes.partition(), data.partition())
                        == 0;
    }

    private void mark(FileScanTask task, long position) {
        if (position >= 0 && position < task.file().recordCount()) {
            requireNonNull(deleted.get(task)).set(Math.toIntExact(position));
        }
    }
}
