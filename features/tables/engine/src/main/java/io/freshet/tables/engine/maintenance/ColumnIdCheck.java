// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.MisnamedColumn;
import io.freshet.tables.engine.commit.Rewrites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/** Finds the column IDs that a rewrite by release 0.5.0 or earlier has used without recording them. Changes nothing. */
public final class ColumnIdCheck {
    private final Table table;

    /** By the location of a file of the current snapshot. */
    private final Map<String, StrayColumn> strays = new HashMap<>();

    private ColumnIdCheck(Table table) {
        this.table = table;
    }

    /** For a table that was rewritten, reads the manifests and one footer of each rewrite, and a column that seems damaged. */
    public static ColumnIdCheck of(Table table) {
        ColumnIdCheck check = new ColumnIdCheck(table);
        Snapshot current = table.currentSnapshot();
        if (current != null && !Rewrites.commitIds(table).isEmpty()) {
            List<DataFile> live = new LiveFiles(table).data(current);
            for (String rewrite : Rewrites.commitIds(table)) {
                check.add(live.stream()
                        .filter(file -> file.location().contains(rewrite))
                        .toList());
            }
        }
        return check;
    }

    /** All files of a rewrite have its columns {@code NAME_old}, so one footer is enough. */
    private void add(List<DataFile> files) {
        if (!files.isEmpty()) {
            StrayColumn.in(table, files.get(0))
                    .filter(stray -> !isRenamed(stray, files))
                    .ifPresent(stray -> files.forEach(file -> strays.put(file.location(), stray)));
        }
    }

    /** A column also seems stray if it was renamed, and all schemas with its first name have been removed. But it has values. */
    private boolean isRenamed(StrayColumn stray, List<DataFile> files) {
        int id = stray.column().fieldId();
        return table.schema().findField(id) != null
                && files.stream().anyMatch(file -> StrayColumn.hasValues(table, file, stray.fileColumns(), id));
    }

    /** Whether the metadata alone shows the damage, as it does until the first repair. */
    static boolean isInMetadata(Table table) {
        return Rewrites.exist(table)
                && (lastNamedId(table) > lastRecordedId(table)
                        || !MisnamedColumn.in(table).isEmpty());
    }

    private static int lastNamedId(Table table) {
        return ColumnAliases.of(table).fields().keySet().stream()
                .mapToInt(Integer::intValue)
                .max()
                .orElse(0);
    }

    static int lastRecordedId(Table table) {
        return ((HasTableOperations) table).operations().current().lastColumnId();
    }

    /** The highest ID that a file or a property refers to, if the catalog may not have recorded it. */
    int lastUsedId() {
        return IntStream.concat(
                        strays.values().stream().mapToInt(StrayColumn::lastId), IntStream.of(lastNamedId(table)))
                .max()
                .orElseThrow();
    }

    Map<String, StrayColumn> strays() {
        return strays;
    }

    /** False if readers would take the stray column of a file for a column of the table. */
    public boolean isReadable() {
        return strays.values().stream()
                .noneMatch(stray -> stray.collides(id -> table.schema().findField(id) != null));
    }

    /** CORRUPT unless the table {@link #isReadable}. */
    public void requireReadable() {
        if (!isReadable()) {
            throw new FreshetException(ErrorKind.CORRUPT, finding().orElseThrow());
        }
    }

    /** What is wrong and what to do; empty if nothing is. */
    public Optional<String> finding() {
        if (!Rewrites.exist(table)) {
            return Optional.empty();
        }
        List<String> misnamed =
                MisnamedColumn.in(table).stream().map(MisnamedColumn::name).toList();
        String effect;
        if (!isReadable()) {
            effect = "a later column has the same ID, so queries can fail and the rows cannot be checked";
        } else if (!misnamed.isEmpty()) {
            effect = "the later column " + String.join(", ", misnamed)
                    + " has the same ID, so its field may not fill it";
        } else if (lastUsedId() > lastRecordedId(table)) {
            effect = "the next new column would get the same ID";
        } else {
            return Optional.empty();
        }
        return Optional.of(
                "A rewrite by release 0.5.0 or earlier has used a column ID that the catalog did not record, and "
                        + effect + ". Run freshet table maintain to repair the table");
    }
}
