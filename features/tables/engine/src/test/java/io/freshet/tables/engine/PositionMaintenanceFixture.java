// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.maintenance.DeleteConversion;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.rows.FileRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An upsert table, a map of its expected rows, and a warehouse whose commits are overtaken by others. */
abstract class PositionMaintenanceFixture {
    static final int KEYS = 60;

    @TempDir
    Path directory;

    final PublishedTopic orders = new PublishedTopic("json", "json");
    final Map<Long, Long> expected = new HashMap<>();
    private final Set<Long> checked = new HashSet<>();
    Random random = new Random(1);
    long lsn;

    /** Runs whenever {@link #slow} is about to commit, unless it has the right of way. */
    Runnable meanwhile = () -> {};

    Warehouse fast;
    Warehouse slow;

    @BeforeEach
    void open() {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.envelope", "debezium", "table.key.columns", "id"));
        fast = Warehouse.create(directory);
        slow = FaultyWarehouse.overtaken(directory, () -> {
            if (!new CommitPriority(table()).isRequested()) {
                meanwhile.run();
            }
        });
    }

    @AfterEach
    void close() {
        slow.close();
        fast.close();
    }

    void create(int formatVersion, boolean isArranged, DeleteMode mode) {
        orders.settings.put("table.format.version", Integer.toString(formatVersion));
        if (isArranged) {
            orders.settings.putAll(Map.of("table.sort.by", "n", "table.partition.by", "g"));
        }
        use(mode);
    }

    void use(DeleteMode mode) {
        table().updateProperties().set(DeleteMode.PROPERTY, mode.name()).commit();
    }

    Table table() {
        return orders.table(fast);
    }

    static TableMaintenance maintenance(Duration orphanAge) {
        return new TableMaintenance(
                Clock.system(), Randomness.secure(), new TableMaintenance.Limits(128 << 20, orphanAge));
    }

    TableMaintenance.Done compact(Warehouse warehouse) {
        return maintenance(Duration.ofDays(1)).compact(orders.table(warehouse));
    }

    DeleteConversion.Done convert(Warehouse warehouse, DeleteMode mode) {
        return new DeleteConversion(orders.table(warehouse), Randomness.secure()).run(mode);
    }

    void add(String operation, String fields) {
        String event = "{'op':'%s','%s':{%s},'source':{'connector':'postgresql','lsn':%d}}"
                .formatted(operation, operation.equals("d") ? "before" : "after", fields, ++lsn);
        orders.topic.add(0, null, event.replace('\'', '"'));
    }

    void put(long id) {
        long value = random.nextInt(1_000_000);
        add("c", "'id':%d,'n':%d,'g':%d".formatted(id, value, value % 2));
        expected.put(id, value);
    }

    void put(long from, long to) {
        LongStream.range(from, to).forEach(this::put);
        orders.publish(fast);
    }

    void delete(long id) {
        add("d", "'id':" + id);
        expected.remove(id);
    }

    void change(int count) {
        for (int i = 0; i < count; i++) {
            if (i % 5 == 4) {
                delete(random.nextInt(KEYS));
            } else {
                put(random.nextInt(KEYS));
            }
        }
    }

    void update(int count) {
        change(count);
        orders.publish(fast);
    }

    /** As a broker of an earlier release does. */
    void updateByKey(int count) {
        DeleteMode mode = DeleteMode.of(table());
        use(DeleteMode.keys);
        update(count);
        use(mode);
    }

    List<FileScanTask> tasks() {
        List<FileScanTask> tasks = new ArrayList<>();
        table().newScan().planFiles().forEach(tasks::add);
        return tasks;
    }

    Set<String> dataFiles() {
        return tasks().stream().map(task -> task.file().location()).collect(Collectors.toSet());
    }

    boolean hasEqualityDeletes() {
        return tasks().stream()
                .flatMap(task -> task.deletes().stream())
                .anyMatch(file -> file.content() == FileContent.EQUALITY_DELETES);
    }

    /** Compares the table with the map, with Iceberg's reader and with ours. */
    void check() {
        checkRewrites();
        orders.publish(fast); // after a rollback
        Table table = table();
        List<Record> ours = new ArrayList<>();
        FileRows.read(table, tasks(), table.schema(), ours::add);
        for (List<Record> rows : List.of(rows(table, table.currentSnapshot().snapshotId(), table.schema()), ours)) {
            assertThat(rows.stream().map(row -> Map.entry(row.getField("id"), row.getField("n"))))
                    .containsExactlyInAnyOrderElementsOf(
                            Map.<Object, Object>copyOf(expected).entrySet());
        }
    }

    /** Each rewrite has the rows of its parent, with their lineage, even if it was rolled back or its rows were replaced since. */
    void checkRewrites() {
        Table table = table();
        boolean hasLineage = TableUtil.formatVersion(table) >= 3;
        Schema columns = hasLineage ? MetadataColumns.schemaWithRowLineage(table.schema()) : table.schema();
        for (Snapshot snapshot : table.snapshots()) {
            boolean isRewrite = snapshot.operation().equals(DataOperations.REPLACE)
                    || (snapshot.summary().containsKey(SnapshotSummary.ADDED_POS_DELETES_PROP)
                            && snapshot.summary().containsKey(SnapshotSummary.REMOVED_EQ_DELETES_PROP));
            if (isRewrite && checked.add(snapshot.snapshotId())) {
                List<Record> after = rows(table, snapshot.snapshotId(), columns);
                assertThat(after).containsExactlyInAnyOrderElementsOf(rows(table, snapshot.parentId(), columns));
                assertThat(after).allMatch(row -> !hasLineage || row.getField("_row_id") != null);
            }
        }
    }

    static List<Record> rows(Table table, long snapshotId, Schema columns) {
        List<Record> rows = new ArrayList<>();
        try (CloseableIterable<Record> read = IcebergGenerics.read(table)
                .useSnapshot(snapshotId)
                .project(columns)
                .build()) {
            for (Record row : read) {
                Record copy = GenericRecord.create(columns); // the reader adds columns if a file has deletes
                columns.columns().forEach(column -> copy.setField(column.name(), row.getField(column.name())));
                rows.add(copy);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rows;
    }
}
