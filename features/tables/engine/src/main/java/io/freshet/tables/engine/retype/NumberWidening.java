// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.CatalogErrors;
import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.ExactValues;
import io.freshet.tables.engine.columns.FieldColumn;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.columns.ValueKind;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.RewriteCommit;
import io.freshet.tables.engine.commit.Rewrites;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.NarrowColumns;
import io.freshet.tables.engine.rows.RowDigest;
import io.freshet.tables.engine.rows.RowFiles;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.RowPlace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.CloseableIterable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the integer columns of JSON that have received wider numbers, which Iceberg cannot do in place. The publisher runs it between
 * two commits. It copies the table's own rows and does not read the topic, so it keeps what other engines have changed. Used once, by one thread.
 */
public final class NumberWidening {
    private static final Logger LOG = LoggerFactory.getLogger(NumberWidening.class);
    private static final int ATTEMPTS = 5;

    private final Table table;
    private final Arrangement arrangement;
    private final Map<String, ColumnChange> changes = new TreeMap<>();

    /** @param pending by field path, the numbers of a record that waits; those that the table has kept as mismatches are added */
    public NumberWidening(Table table, Map<String, ValueKind> pending, Arrangement arrangement) {
        this.table = table;
        this.arrangement = arrangement;
        if (arrangement.mismatchPolicy(table) != MismatchPolicy.keep) {
            return;
        }
        Map<String, ValueKind> numbers =
                new HashMap<>(ColumnAliases.of(table).mismatches().numbers());
        pending.forEach((path, kind) -> numbers.merge(path, kind, ValueKind::and));
        if (numbers.isEmpty()) {
            return;
        }
        NarrowColumns narrow = new NarrowColumns(table);
        Table arranged = new GrowingTable(table, arrangement).table();
        narrow.among(numbers, arranged).forEach((path, kind) -> {
            FieldColumn found = narrow.columnOf(path, arranged).orElseThrow();
            changes.put(
                    path,
                    new ColumnChange(
                            found.column(),
                            table.schema().findColumnName(found.column().fieldId()),
                            found.widened(kind)));
        });
    }

    public boolean isDue() {
        return !changes.isEmpty();
    }

    /**
     * Returns without an error if another commit has made the work obsolete. After a failure that is not retriable, the table keeps such
     * numbers as mismatches.
     */
    public void run(TablePosition position, long epoch, String writer, Randomness randomness) {
        String id = Rewrites.AUTOMATIC + randomness.nextUuid();
        int schemaId = table.schema().schemaId();
        try {
            rewrite(position, id, epoch, writer);
        } catch (RuntimeException e) {
            FreshetException error = CatalogErrors.of(e);
            if (error.kind().isRetriable() || error.kind() == ErrorKind.FENCED || error.kind() == ErrorKind.MISSING) {
                throw error;
            }
            LOG.warn(
                    "Failed to widen the columns {} of {}, so their numbers are kept in {}; see freshet table info",
                    changes.keySet(),
                    table.name(),
                    ExactValues.COLUMN,
                    e);
            table.updateProperties()
                    .set(NarrowColumns.FAILED_PROPERTY, Integer.toString(schemaId))
                    .commit();
        }
    }

    private void rewrite(TablePosition position, String id, long epoch, String writer) {
        DraftTable real = DraftTable.copy(table);
        DraftTable draft = DraftTable.emptyCopy(real.table(), id);
        StreamHead from = position.head().orElseThrow();
        Map<Integer, PartitionProgress> partitions = new HashMap<>(from.partitions());
        Retyping retyping = new Retyping(draft, null, List.copyOf(changes.values()), arrangement);
        retyping.keep(ColumnAliases.of(table).mismatches().withoutNumbers(changes.keySet()));
        List<DataFile> files;
        try {
            files = copyRows(real.table(), draft.table(), retyping, partitions, id);
        } catch (RuntimeException e) {
            draft.deleteFilesExcept(Set.of());
            throw e;
        }
        RewriteCommit commit = new RewriteCommit(real.current(), retyping.finish(), files, Optional.empty());
        StreamHead to = new StreamHead(from.topic(), from.topicId(), epoch, writer, id, partitions);
        // Compaction may commit meanwhile. The files of an attempt that fails are left as orphans, because it may still
        // be applied.
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            TablePosition now = new CommitStream(table).read();
            if (!now.head().equals(position.head()) || !RewriteCommit.hasSameDefinition(table, real.current())) {
                return;
            }
            if (commit.commit(table, now, to)) {
                LOG.info(
                        "Rewrote {} with wider columns: {}",
                        table.name(),
                        changes.values().stream().map(ColumnChange::describe).toList());
                return;
            }
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Failed to widen the columns " + changes.keySet() + " of " + table.name()
                        + ", because the table is being modified concurrently");
    }

    /** Adds the change of each row's digest to {@code partitions}, so that a table that was damaged before still fails its verification. */
    private static List<DataFile> copyRows(
            Table real, Table draft, Retyping retyping, Map<Integer, PartitionProgress> partitions, String id) {
        List<FileScanTask> tasks = new ArrayList<>();
        try (CloseableIterable<FileScanTask> planned = real.newScan().planFiles()) {
            planned.forEach(tasks::add);
        } catch (IOException e) {
            throw FileRows.unreadable(real, e);
        }
        retyping.addColumns(reader -> FileRows.read(real, tasks, real.schema(), reader));
        boolean hasDigests = !KeyColumns.of(real).isPresent();
        boolean hasFields = RowLayout.of(real).value().hasColumns();
        FileShape shape = FileShape.of(draft);
        RowFiles files = new RowFiles(id);
        FileRows.read(real, tasks, real.schema(), old -> {
            long digest = files.add(draft, shape, retyping.convert(old, shape.schema()), 0);
            if (hasDigests) {
                long change = digest - RowDigest.of(old, hasFields);
                partitions.computeIfPresent(
                        RowPlace.of(old).partition(), (_, progress) -> progress.plus(progress.next(), 0, change));
            }
        });
        return files.finish();
    }
}
