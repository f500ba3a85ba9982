// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.formats.FormatModelRegistry;
import org.apache.iceberg.formats.ReadBuilder;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.TypeUtil;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the rows of many files whose keys were deleted later. A table whose rows replace others gets a file of deleted keys with each
 * commit, and all earlier files need it: here each is read once for all, not once for each. Holds a limited number of keys in memory, and
 * reads the files' key columns again for the next ones.
 */
final class DeletedKeys {
    private static final int MAX_KEYS = 200_000;

    private final Turns turns = new Turns();
    private final Table table;
    private final Collection<FileScanTask> tasks;
    private final Map<FileScanTask, RoaringBitmap> deleted;

    /** Files of deleted keys that have the same columns and hold for the same partitions, and the data files that they concern. */
    private static final class Group {
        final Set<Integer> columns;
        final List<DeleteFile> files = new ArrayList<>();
        final List<FileScanTask> tasks = new ArrayList<>();

        Group(Set<Integer> columns) {
            this.columns = columns;
        }
    }

    private DeletedKeys(Table table, Collection<FileScanTask> tasks, Map<FileScanTask, RoaringBitmap> deleted) {
        this.table = table;
        this.tasks = tasks;
        this.deleted = deleted;
    }

    /** Adds the positions of the rows that equality deletes hide to {@code deleted}, which has an entry for each task. */
    static void addTo(Map<FileScanTask, RoaringBitmap> deleted, Table table, Collection<FileScanTask> tasks) {
        try {
            new DeletedKeys(table, tasks, deleted).find();
        } catch (IOException | UncheckedIOException e) {
            throw FileRows.unreadable(table, e);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void find() throws IOException {
        Map<String, Group> groups = new LinkedHashMap<>();
        Map<String, Group> byFile = new HashMap<>();
        for (FileScanTask task : tasks) {
            for (DeleteFile file : task.deletes()) {
                if (file.content() != FileContent.EQUALITY_DELETES) {
                    continue;
                }
                Group group = byFile.get(file.location());
                if (group == null) {
                    Set<Integer> columns = new TreeSet<>(file.equalityFieldIds());
                    group = groups.computeIfAbsent(columns + partition(file), ignored -> new Group(columns));
                    group.files.add(file);
                    byFile.put(file.location(), group);
                }
                int last = group.tasks.size() - 1;
                if (last < 0 || group.tasks.get(last) != task) {
                    group.tasks.add(task);
                }
            }
        }
        for (Group group : groups.values()) {
            find(group);
        }
    }

    /** Empty for a file that holds for all partitions. */
    private String partition(DeleteFile file) {
        PartitionSpec spec = Objects.requireNonNull(table.specs().get(file.specId()));
        return spec.isUnpartitioned() ? "" : file.specId() + "/" + spec.partitionToPath(file.partition());
    }

    private void find(Group group) throws IOException {
        Schema columns = columns(group.columns);
        Map<Object, Long> deletedAt = new HashMap<>();
        for (DeleteFile file : group.files) {
            ReadBuilder<Record, ?> reader = FormatModelRegistry.readBuilder(
                    file.format(), Record.class, table.io().newInputFile(file));
            try (CloseableIterable<Record> keys = reader.project(columns).build()) {
                keys.forEach(key -> deletedAt.merge(keyOf(key), file.dataSequenceNumber(), Math::max));
            }
            if (deletedAt.size() >= MAX_KEYS) {
                mark(group.tasks, columns, deletedAt);
                deletedAt.clear();
            }
        }
        mark(group.tasks, columns, deletedAt);
    }

    /** Also such that the table does not have any more. */
    private Schema columns(Set<Integer> ids) {
        Stream<Schema> earlier = table.schemas().values().stream()
                .sorted(Comparator.comparingInt(Schema::schemaId).reversed());
        return Stream.concat(Stream.of(table.schema()), earlier)
                .map(schema -> TypeUtil.select(schema, ids))
                .filter(schema -> TypeUtil.getProjectedIds(schema).containsAll(ids))
                .findFirst()
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.CORRUPT,
                        "Rows of " + table.name() + " were deleted by field IDs that are not in any of its schemas: "
                                + ids));
    }

    private void mark(List<FileScanTask> group, Schema columns, Map<Object, Long> deletedAt) throws IOException {
        if (deletedAt.isEmpty()) {
            return;
        }
        for (FileScanTask task : group) {
            RoaringBitmap rows = Objects.requireNonNull(deleted.get(task));
            long writtenAt = task.file().dataSequenceNumber();
            int number = 0;
            try (CloseableIterable<Record> keys = FileRows.open(table, task, columns)) {
                for (Record row : keys) {
                    Long at = deletedAt.get(keyOf(row));
                    if (at != null && at > writtenAt) {
                        rows.add(number);
                    }
                    number++;
                    turns.step();
                }
            }
        }
    }

    /** Iceberg's own sets of keys share the wrapper of a nested struct, and confuse two keys that have the same hash code. */
    private static Object keyOf(Record row) {
        List<@Nullable Object> key = new ArrayList<>(row.size());
        for (int i = 0; i < row.size(); i++) {
            key.add(KeyValues.comparable(row.get(i)));
        }
        return key;
    }
}
