// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.common.runtime.Turns;
import io.freshet.tables.engine.index.SnapshotFiles.Delete;
import io.freshet.tables.engine.rows.DeletedRows;
import io.freshet.tables.engine.rows.StoredPositions;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.BaseFileScanTask;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.PartitionSpecParser;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.ResidualEvaluator;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * Determines the deleted rows of a snapshot's data files from those that an index has. It reads only the added delete files, except for data
 * files that are new or have lost a delete file. The two snapshots need not be related.
 */
final class DeleteChanges {
    private final Table table;
    private final SnapshotFiles snapshot;
    private final Map<String, DeleteScope> known;

    /** For each target of a removed delete file, the highest sequence number that one applied to. */
    private final Map<String, Long> removed = new HashMap<>();

    private final Set<String> addedTargets = new HashSet<>();

    /** A data file whose deleted rows may change. */
    private static final class Change {
        final IndexedFile before;
        final DataFile file;
        BitSet byPosition;
        BitSet byValue;

        /** The targets of the position deletes that apply. */
        List<String> targets = List.of();

        boolean hasVector;
        List<Delete> equalityDeletes = List.of();

        Change(IndexedFile before, DataFile file) {
            this.before = before;
            this.file = file;
            byPosition = before.byPosition();
            byValue = before.byValue();
        }
    }

    /** @param known the delete files that the index has applied, by ID */
    DeleteChanges(Table table, SnapshotFiles snapshot, Map<String, DeleteScope> known) {
        this.table = table;
        this.snapshot = snapshot;
        this.known = known;
        known.forEach((id, scope) -> {
            if (!snapshot.deletes().containsKey(id)) {
                removed.merge(scope.target(), scope.maxSequenceNumber(), Math::max);
            }
        });
        snapshot.deletes().values().stream()
                .filter(this::isAdded)
                .forEach(delete -> addedTargets.add(delete.scope().target()));
    }

    private boolean isAdded(Delete delete) {
        return !known.containsKey(delete.id());
    }

    /** Returns the data files that are not in {@code indexed}, or differ from it. */
    List<IndexedFile> apply(Map<String, IndexedFile> indexed) throws IOException {
        Map<String, Change> changes = new HashMap<>();
        Map<DeleteFile, DeleteScope> positions = new IdentityHashMap<>();
        Set<String> newFiles = new HashSet<>();
        for (DataFile file : snapshot.data().values()) {
            IndexedFile before = indexed.get(file.location());
            boolean isNew = before == null || !before.isOf(file);
            Change change = new Change(before == null || isNew ? IndexedFile.of(file) : before, file);
            boolean hasPositions = planPositions(change, isNew, positions);
            if (planValues(change, isNew) || hasPositions) {
                changes.put(file.location(), change);
            }
            if (isNew) {
                newFiles.add(file.location());
            }
        }
        readPositions(positions, changes);
        readValues(changes.values());
        return changes.values().stream()
                .filter(change -> newFiles.contains(change.file.location())
                        || !change.byPosition.equals(change.before.byPosition())
                        || !change.byValue.equals(change.before.byValue()))
                .map(change -> change.before.withDeletes(change.byPosition, change.byValue))
                .toList();
    }

    private boolean planPositions(Change change, boolean isNew, Map<DeleteFile, DeleteScope> toRead) {
        List<String> targets = DeleteScope.positionTargets(change.file);
        boolean isReset = isNew || hasLost(targets, change.file);
        if (!isReset && targets.stream().noneMatch(addedTargets::contains)) {
            return false;
        }
        List<Delete> deletes = snapshot.positionDeletes(change.file);
        change.targets = targets;
        change.hasVector = deletes.stream().anyMatch(delete -> ContentFileUtil.isDV(delete.file()));
        isReset |= change.hasVector;
        change.byPosition = isReset ? new BitSet() : (BitSet) change.byPosition.clone();
        for (Delete delete : deletes) {
            if (isReset || isAdded(delete)) {
                toRead.put(delete.file(), delete.scope());
            }
        }
        return true;
    }

    private boolean planValues(Change change, boolean isNew) {
        List<String> targets = DeleteScope.valueTargets(change.file);
        boolean isReset = isNew || hasLost(targets, change.file);
        if (!isReset && targets.stream().noneMatch(addedTargets::contains)) {
            return false;
        }
        change.byValue = isReset ? new BitSet() : (BitSet) change.byValue.clone();
        change.equalityDeletes = snapshot.equalityDeletes(change.file).stream()
                .filter(delete -> isReset || isAdded(delete))
                .toList();
        return true;
    }

    private boolean hasLost(List<String> targets, DataFile file) {
        return targets.stream().anyMatch(target -> removed.getOrDefault(target, -1L) >= file.dataSequenceNumber());
    }

    private void readPositions(Map<DeleteFile, DeleteScope> deletes, Map<String, Change> changes) throws IOException {
        Turns turns = new Turns();
        StoredPositions.read(table.io(), deletes.keySet(), (delete, location, position) -> {
            turns.step();
            Change change = changes.get(location);
            DeleteScope scope = Objects.requireNonNull(deletes.get(delete));
            if (change != null
                    && change.hasVector == ContentFileUtil.isDV(delete)
                    && scope.reaches(change.file)
                    && change.targets.contains(scope.target())
                    && position >= 0
                    && position < change.file.recordCount()) {
                change.byPosition.set((int) position);
            }
        });
    }

    private void readValues(Collection<Change> changes) {
        Map<FileScanTask, Change> tasks = new IdentityHashMap<>();
        String schema = SchemaParser.toJson(table.schema());
        for (Change change : changes) {
            if (!change.equalityDeletes.isEmpty()) {
                PartitionSpec spec = Objects.requireNonNull(table.specs().get(change.file.specId()));
                FileScanTask task = new BaseFileScanTask(
                        change.file,
                        change.equalityDeletes.stream().map(Delete::file).toArray(DeleteFile[]::new),
                        schema,
                        PartitionSpecParser.toJson(spec),
                        ResidualEvaluator.unpartitioned(Expressions.alwaysTrue()));
                tasks.put(task, change);
            }
        }
        DeletedRows.of(table, tasks.keySet())
                .forEach((task, rows) ->
                        Objects.requireNonNull(tasks.get(task)).byValue.or(rows));
    }
}
