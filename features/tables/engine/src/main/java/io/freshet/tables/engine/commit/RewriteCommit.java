// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.columns.DroppedColumns;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;

/**
 * Replaces the definition and all rows of a table by those of a draft, in one commit.
 *
 * @param planned the table's metadata when the draft was copied from it
 * @param files of the draft, without deleted rows
 */
public record RewriteCommit(TableMetadata planned, TableMetadata draft, List<DataFile> files, Optional<Claim> claim) {
    /**
     * Whether the column IDs and partition spec IDs that a draft of {@code planned} assigns are still unused in the table, and no other engine
     * has changed rows since, which the draft would undo.
     */
    public static boolean hasSameDefinition(Table table, TableMetadata planned) {
        TableMetadata now = DraftTable.operations(table).current();
        return now.currentSchemaId() == planned.currentSchemaId()
                && now.lastColumnId() == planned.lastColumnId()
                && now.defaultSpecId() == planned.defaultSpecId()
                && now.specsById().keySet().equals(planned.specsById().keySet())
                && now.defaultSortOrderId() == planned.defaultSortOrderId()
                && ForeignChange.of(now).equals(ForeignChange.of(planned));
    }

    /** Returns false if the table is no longer at {@code from}, or the commit is not in the table after an error. */
    public boolean commit(Table table, TablePosition from, StreamHead to) {
        TableOperations operations = DraftTable.operations(table);
        TableMetadata base = operations.current();
        if (!hasSameDefinition(table, planned)) {
            return false;
        }
        DraftTable next = DraftTable.of(table, redefined(table, base, to.commitId()));
        // The counts of earlier snapshots no longer apply to any offset.
        Map<Integer, Correction.Range> ranges = new HashMap<>();
        to.partitions()
                .forEach((partition, progress) -> ranges.put(
                        partition, new Correction.Range(progress.start(), Long.MAX_VALUE, ProgressChange.NONE)));
        TableChange change =
                TableChange.correcting(Optional.empty(), files, List.of(), new Correction(ranges, null, claim, true));
        if (new CommitStream(next.table()).commit(from, to, change).isEmpty()) {
            return false;
        }
        try {
            operations.commit(base, next.current());
            return true;
        } catch (CommitFailedException | CommitStateUnknownException e) {
            table.refresh();
            return Correction.isIn(table, to.commitId());
        }
    }

    private TableMetadata redefined(Table table, TableMetadata base, String commitId) {
        if (draft.lastColumnId() > Math.max(base.lastColumnId(), draft.schema().highestFieldId())) {
            throw new FreshetException(
                    ErrorKind.INTERNAL,
                    "The rewrite has assigned the column ID " + draft.lastColumnId()
                            + ", which a REST catalog would not record, so nothing was changed");
        }
        TableMetadata.Builder next =
                TableMetadata.buildFrom(base).setCurrentSchema(draft.schema(), draft.lastColumnId());
        draft.specs().stream()
                .filter(spec -> !base.specsById().containsKey(spec.specId()))
                .forEach(next::addPartitionSpec);
        next.setDefaultPartitionSpec(draft.defaultSpecId()).setDefaultSortOrder(draft.sortOrder());

        Set<String> changed = new HashSet<>(planned.properties().keySet());
        changed.addAll(draft.properties().keySet());
        changed.removeIf(name -> Objects.equals(
                planned.properties().get(name), draft.properties().get(name)));
        changed.removeAll(DraftTable.NOT_COPIED);
        changed.addAll(ColumnAliases.PROPERTIES);
        changed.forEach(name -> Rewrites.set(next, name, draft.properties().get(name)));
        next.setProperties(DroppedColumns.afterRewrite(
                DraftTable.of(table, base).table(), DraftTable.of(table, draft).table()));
        changed.remove(DroppedColumns.KNOWN_PROPERTY); // a rollback removes it
        changed.remove(DeclaredTypes.PROPERTY); // later declarations are added to it
        Rewrites.record(next, base, commitId, changed);
        return next.build();
    }
}
