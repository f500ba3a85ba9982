// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rehearsal;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.TableHistory;
import io.freshet.tables.engine.TableSnapshot;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.rows.LiveRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.types.Types;

/** Does to a cluster's table, through its catalog, what engines other than its publisher do. Used by one thread. */
public final class OtherEngine implements AutoCloseable {
    private static final int ATTEMPTS = 10;

    /** Of each commit: a manifest, the list of manifests, and the table's metadata. */
    private static final int METADATA_OBJECTS = 3;

    private final Warehouse warehouse;
    private final TableName name;

    public OtherEngine(CatalogAddress address, TableName name) {
        this.warehouse = Warehouse.of(address);
        this.name = name;
    }

    /** By partition, how far the table is now; empty if there is none yet. */
    public Map<Integer, PartitionProgress> progress() {
        return warehouse
                .find(name)
                .flatMap(table -> new CommitStream(table).peek())
                .map(StreamHead::partitions)
                .orElse(Map.of());
    }

    /**
     * One snapshot of a table whose keys and values are strings.
     *
     * @param values those of all rows, by key
     */
    public record Content(Map<Integer, Long> nextOffsets, Map<String, List<String>> values) {}

    /** Reads the current snapshot into memory. */
    public Content content() {
        Table table = warehouse.open(name);
        Content content = new Content(new HashMap<>(), new HashMap<>());
        new CommitStream(table)
                .read()
                .head()
                .ifPresent(head -> head.partitions()
                        .forEach((partition, progress) -> content.nextOffsets().put(partition, progress.next())));
        LiveRows.read(
                table,
                row -> content.values()
                        .computeIfAbsent(String.valueOf(row.getField("key")), key -> new ArrayList<>())
                        .add(String.valueOf(row.getField("value"))));
        return content;
    }

    public boolean usesKeyIndex() {
        return DeleteMode.of(warehouse.open(name)) == DeleteMode.positions;
    }

    public boolean hasColumn(String column) {
        return warehouse.open(name).schema().findField(column) != null;
    }

    /** A column of texts. DENIED if callers of the catalog may not change tables. */
    public void addColumn(String column) {
        change(() -> {
            warehouse
                    .open(name)
                    .updateSchema()
                    .addColumn(column, Types.StringType.get())
                    .commit();
            return true;
        });
    }

    /** Makes larger files of small ones, unless publishers come first each time. */
    public TableMaintenance.Done compact() {
        TableMaintenance.Limits limits = new TableMaintenance.Limits(128L << 20, Duration.ofDays(3));
        return new TableMaintenance(Clock.system(), Randomness.secure(), limits).compact(warehouse.open(name));
    }

    /**
     * What the table's commits have written.
     *
     * @param objects with the metadata of each commit
     */
    public record Written(long commits, long objects, long bytes) {}

    /** As far as the history goes. */
    public Written written() {
        long commits = 0;
        long objects = 0;
        long bytes = 0;
        for (Snapshot snapshot : warehouse.open(name).snapshots()) {
            Map<String, String> summary = snapshot.summary();
            commits++;
            objects += METADATA_OBJECTS
                    + Long.parseLong(summary.getOrDefault(SnapshotSummary.ADDED_FILES_PROP, "0"))
                    + Long.parseLong(summary.getOrDefault(SnapshotSummary.ADDED_DELETE_FILES_PROP, "0"));
            bytes += Long.parseLong(summary.getOrDefault(SnapshotSummary.ADDED_FILE_SIZE_PROP, "0"));
        }
        return new Written(commits, objects, bytes);
    }

    /** The snapshots that the table can go back to, the newest first. */
    public List<TableSnapshot> snapshots() {
        return new TableHistory(warehouse.open(name)).snapshots();
    }

    /** Sets the table back, with its offsets. */
    public TableSnapshot rollBack(long snapshotId) {
        return change(() -> new TableHistory(warehouse.open(name)).rollBack(snapshotId));
    }

    /** Deletes the table and its dead letters with all files, and the namespace that they were alone in; false if there was neither. */
    public boolean drop() {
        boolean hadLetters = warehouse.drop(name.deadLetters());
        boolean wasThere = warehouse.drop(name);
        warehouse.dropNamespace(name);
        return hadLetters || wasThere;
    }

    private interface Work<T> {
        T run();
    }

    /** Publishers commit all the time, so one attempt may come too late. */
    private static <T> T change(Work<T> work) {
        for (int attempt = 1; ; attempt++) {
            try {
                return work.run();
            } catch (ForbiddenException e) {
                throw new FreshetException(ErrorKind.DENIED, String.valueOf(e.getMessage()), e);
            } catch (CommitFailedException e) {
                if (attempt == ATTEMPTS) {
                    throw new FreshetException(
                            ErrorKind.UNAVAILABLE, "Too many concurrent changes to the table: " + e.getMessage(), e);
                }
            } catch (FreshetException e) {
                if (attempt == ATTEMPTS || e.kind() != ErrorKind.UNAVAILABLE) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        warehouse.close();
    }
}
