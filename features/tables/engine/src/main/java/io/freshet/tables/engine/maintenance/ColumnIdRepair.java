// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.columns.MisnamedColumn;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.ForeignChange;
import io.freshet.tables.engine.rows.FileRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.BinPacking;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs what {@link ColumnIdCheck} finds: it records the IDs in the catalog, writes the files again whose stray column has the ID of
 * another, and gives misnamed columns to their fields. Each step is a commit that changes no value. The names come last, so that an
 * interrupted repair is still {@linkplain #isDue due}. Used by one thread.
 */
public final class ColumnIdRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ColumnIdRepair.class);
    private static final long GROUP_BYTES = 128L << 20;

    private final Table table;
    private final Randomness randomness;

    public ColumnIdRepair(Table table, Randomness randomness) {
        this.table = table;
        this.randomness = randomness;
    }

    /** Whether the table must be repaired before it gets rows or columns. Reads no file. */
    public static boolean isDue(Table table) {
        return ColumnIdCheck.isInMetadata(table);
    }

    /**
     * Also finds the damage that only the files show, because the column with the first of their IDs was dropped. Files that cannot
     * be read are left to maintenance.
     */
    public static boolean isDueByFiles(Table table) {
        try {
            return ColumnIdCheck.of(table).finding().isPresent();
        } catch (RuntimeException e) {
            LOG.warn("Failed to check the column IDs in the files of {}: {}", table.name(), e.getMessage());
            return isDue(table);
        }
    }

    /** Does nothing to an intact table. Fails with UNAVAILABLE if other commits have prevented the repair. */
    public void run() {
        ColumnIdCheck check = ColumnIdCheck.of(table);
        if (check.finding().isEmpty()) {
            return;
        }
        try {
            reserve(check.lastUsedId());
            Optional<String> foreignChange = ForeignChange.of(table);
            Set<Integer> replaced = replaceableIds(check.strays());
            rewriteFiles(check.strays(), replaced);
            table.refresh();
            if (isDue(table) && ForeignChange.of(table).equals(foreignChange)) {
                repairNames(replaced);
            }
        } catch (CommitFailedException | CommitStateUnknownException e) {
            throw interrupted(String.valueOf(e.getMessage()));
        }
        if (ColumnIdCheck.of(table).finding().isPresent()) {
            throw interrupted("the table was modified concurrently");
        }
        LOG.info("Repaired the column IDs of {}, which a rewrite by an earlier release did not record", table.name());
    }

    private FreshetException interrupted(String reason) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Failed to repair the column IDs of " + table.name() + " after a rewrite by release 0.5.0 or earlier: "
                        + reason + "; retry the operation");
    }

    /** A REST catalog raises the last assigned ID only for a schema that has it. That schema never becomes the current one. */
    private void reserve(int lastId) {
        TableOperations operations = ((HasTableOperations) table).operations();
        TableMetadata base = operations.current();
        if (lastId <= base.lastColumnId()) {
            return;
        }
        List<NestedField> columns = new ArrayList<>(base.schema().columns());
        columns.add(NestedField.optional(lastId, "_freshet_reserved_" + lastId, Types.StringType.get()));
        try {
            operations.commit(
                    base,
                    TableMetadata.buildFrom(base).addSchema(new Schema(columns)).build());
        } catch (BadRequestException | IllegalArgumentException | UnsupportedOperationException e) {
            LOG.info(
                    "The catalog does not reserve column IDs of {}, so its files are written again: {}",
                    table.name(),
                    e.getMessage());
        }
    }

    /** The IDs of the misnamed columns that have a substitute and no values, and of the fields within them. */
    private Set<Integer> replaceableIds(Map<String, StrayColumn> strays) {
        Set<Integer> ids = new HashSet<>();
        if (hasForeignBranch()) {
            return ids;
        }
        for (MisnamedColumn misnamed : MisnamedColumn.in(table)) {
            int id = misnamed.column().fieldId();
            if (misnamed.isReplaceable(table) && files().stream().noneMatch(task -> hasValues(task, strays, id))) {
                ids.addAll(TypeUtil.indexById(Types.StructType.of(misnamed.column()))
                        .keySet());
            }
        }
        return ids;
    }

    /** Branches share the table's columns, and may have values in any of them. */
    private boolean hasForeignBranch() {
        return table.refs().entrySet().stream()
                .anyMatch(ref -> ref.getValue().isBranch()
                        && !ref.getKey().equals(SnapshotRef.MAIN_BRANCH)
                        && !ref.getKey().equals(Claim.BRANCH));
    }

    private boolean hasValues(FileScanTask task, Map<String, StrayColumn> strays, int id) {
        StrayColumn stray = strays.get(task.file().location());
        return (stray == null || id < stray.column().fieldId())
                && StrayColumn.hasValues(table, task.file(), table.schema(), id);
    }

    /** @param replaced IDs that are about to leave the schema, so that files may keep them */
    private void rewriteFiles(Map<String, StrayColumn> strays, Set<Integer> replaced) {
        int lastRecordedId = ColumnIdCheck.lastRecordedId(table);
        List<FileScanTask> damaged = new ArrayList<>();
        for (FileScanTask task : files()) {
            StrayColumn stray = strays.get(task.file().location());
            if (stray != null
                    && stray.collides(id ->
                            id > lastRecordedId || (table.schema().findField(id) != null && !replaced.contains(id)))) {
                damaged.add(task);
            }
        }
        Snapshot start = table.currentSnapshot();
        if (!damaged.isEmpty()) {
            LiveFiles live = new LiveFiles(table);
            GroupRewrite.Plan plan = GroupRewrite.Plan.of(table, start, live, strays);
            for (List<FileScanTask> group : new BinPacking.ListPacker<FileScanTask>(GROUP_BYTES, 1, false)
                    .pack(damaged, FileScanTask::length)) {
                if (new GroupRewrite(table, randomness, live, plan, group).run().isEmpty()) {
                    throw interrupted("its files were modified concurrently");
                }
            }
        }
    }

    private void repairNames(Set<Integer> replaced) {
        for (MisnamedColumn misnamed : MisnamedColumn.in(table)) {
            NestedField substitute = misnamed.substitute();
            if (substitute != null) {
                LOG.warn(
                        "The values for the column {} of {} went to the column {}, which {}",
                        misnamed.name(),
                        table.name(),
                        substitute.name(),
                        replaced.contains(misnamed.column().fieldId())
                                ? "now replaces it and takes its name"
                                : "keeps its name because both columns are in use");
            }
        }
        Transaction transaction = table.newTransaction();
        MisnamedColumn.repairAll(transaction, replaced);
        transaction.commitTransaction();
    }

    private List<FileScanTask> files() {
        List<FileScanTask> tasks = new ArrayList<>();
        try (CloseableIterable<FileScanTask> planned = table.newScan().planFiles()) {
            planned.forEach(tasks::add);
        } catch (IOException e) {
            throw FileRows.unreadable(table, e);
        }
        return tasks;
    }
}
