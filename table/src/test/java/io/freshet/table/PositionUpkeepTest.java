// SPDX-License-Identifier: Apache-2.0
package io.freshet.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.table.catalog.FaultyWarehouse;
import io.freshet.table.catalog.Warehouse;
import io.freshet.table.commit.Rearranging;
import io.freshet.table.commit.RightOfWay;
import io.freshet.table.index.DeleteMode;
import io.freshet.table.rows.FileRows;
import io.freshet.table.rows.FileShape;
import io.freshet.table.rows.RowFiles;
import io.freshet.table.upkeep.DeleteConversion;
import io.freshet.table.upkeep.Upkeep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.util.ContentFileUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Maintenance and conversion of upsert tables that delete rows by position, while their publishers go on. {@code -Dfreshet.upkeep.seeds} runs
 * more seeds.
 */
class PositionUpkeepTest {
    private static final int KEYS = 60;

    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("json", "json");
    private final Map<Long, Long> expected = new HashMap<>();
    private final Set<Long> checked = new HashSet<>();
    private Random random = new Random(1);
    private long lsn;

    /** Runs whenever {@link #slow} is about to commit, unless it has the right of way. */
    private Runnable meanwhile = () -> {};

    private Warehouse fast;
    private Warehouse slow;

    @BeforeEach
    void open() {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.envelope", "debezium", "table.key.columns", "id"));
        fast = Warehouse.create(directory);
        slow = FaultyWarehouse.overtaken(directory, () -> {
            if (!new RightOfWay(table()).isAsked()) {
                meanwhile.run();
            }
        });
    }

    @AfterEach
    void close() {
        slow.close();
        fast.close();
    }

    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "3, true"})
    void compactionFinishesUnderSteadyUpdates(int formatVersion, boolean isArranged) {
        create(formatVersion, isArranged, DeleteMode.positions);
        for (int i = 0; i < 4; i++) {
            update(KEYS / 3);
        }
        Set<String> old = dataFiles();
        long before = lsn;
        meanwhile = () -> update(6);

        compact(slow);

        assertThat(lsn).as("updates during the compaction").isGreaterThan(before);
        assertThat(dataFiles()).doesNotContainAnyElementsOf(old);
        assertThat(new RightOfWay(table()).isAsked()).isFalse();
        check();
        update(KEYS);
        check();
    }

    @ParameterizedTest
    @EnumSource(DeleteMode.class)
    void aConcurrentDeleteFileMayAlsoCoverFilesOutsideTheGroup(DeleteMode writtenAs) {
        create(2, false, DeleteMode.positions);
        for (int id = 0; id < 8; id += 2) {
            put(id, id + 2);
        }
        meanwhile = () -> {
            meanwhile = () -> {};
            put(100, 110);
            use(writtenAs);
            delete(0);
            delete(100);
            orders.publish(fast);
            use(DeleteMode.positions);
        };

        assertThat(compact(slow).filesBefore()).isEqualTo(4);

        check();
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("freshet.upkeep.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noConcurrentCommitChangesTheRows(long seed) {
        int formatVersion = 2 + (int) (seed % 2);
        random = new Random(seed);
        create(formatVersion, random.nextBoolean(), random.nextBoolean() ? DeleteMode.positions : DeleteMode.keys);
        meanwhile = this::anyCommit;
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 3; i++) {
                update(1 + random.nextInt(KEYS / 2));
            }
            if (DeleteMode.of(table()) == DeleteMode.keys && random.nextBoolean()) {
                try {
                    convert(slow, DeleteMode.positions);
                } catch (FreshetException e) {
                    assertThat(e.kind()).isEqualTo(ErrorKind.UNAVAILABLE);
                }
            }
            compact(slow);
            check();
        }
    }

    private void anyCommit() {
        switch (random.nextInt(12)) {
            case 0 -> {
                add("t", "");
                expected.clear();
                update(KEYS / 2);
            }
            case 1 -> {
                List<TableSnapshot> history = new TableHistory(table()).snapshots();
                new TableHistory(table())
                        .rollBack(history.get(Math.min(2, history.size() - 1)).id());
            }
            case 2 -> compact(fast);
            case 3 -> convert(fast, DeleteMode.positions);
            case 4, 5 -> updateByKey(5);
            case 6, 7, 8 -> update(5);
            default -> {}
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aFileIsRewrittenWhenThirtyPercentOfItsRowsAreDeleted(int formatVersion) {
        create(formatVersion, false, DeleteMode.positions);
        put(0, 100);
        Set<String> first = dataFiles();
        put(100, 200);
        put(90, 110);
        compact(fast);
        assertThat(dataFiles()).hasSize(3).containsAll(first);
        assertThat(tasks()).allMatch(task -> task.deletes().size() <= 1);
        long snapshotId = table().currentSnapshot().snapshotId();
        compact(fast);
        assertThat(table().currentSnapshot().snapshotId()).isEqualTo(snapshotId);

        for (long id = 0; id < 20; id++) {
            delete(id);
        }
        delete(199);
        orders.publish(fast);
        compact(fast);
        assertThat(dataFiles()).doesNotContainAnyElementsOf(first);
        assertThat(table().currentSnapshot().summary()).containsEntry("total-delete-files", "0");
        check();
    }

    @Test
    void thePublisherMergesItsDeleteFiles() {
        create(2, false, DeleteMode.positions);
        put(0, KEYS);
        for (int i = 0; i < 17; i++) {
            update(8);
        }
        assertThat(tasks()).allMatch(task -> task.deletes().size() <= 4);
        check();
    }

    @Test
    void aSharedDeleteFileIsReadOnce() {
        create(2, false, DeleteMode.positions);
        for (int i = 0; i < 5; i++) {
            update(KEYS / 2);
        }
        Collection<String> opened = new ConcurrentLinkedQueue<>();
        try (Warehouse noting = FaultyWarehouse.noting(directory, opened)) {
            List<Record> rows = new ArrayList<>();
            FileRows.read(orders.table(noting), tasks(), table().schema(), rows::add);
            assertThat(rows).hasSameSizeAs(expected.keySet());
        }
        assertThat(opened.stream().filter(file -> file.contains("-positions")))
                .hasSize(4)
                .doesNotHaveDuplicates();
    }

    /** Iceberg's own expiration would delete a Puffin file of two vectors when the first one is obsolete. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expirationAndOrphanRemovalKeepLiveVectors(boolean isForeign) throws IOException {
        create(3, false, DeleteMode.positions);
        table().updateProperties()
                .set("history.expire.max-snapshot-age-ms", "1")
                .set("history.expire.min-snapshots-to-keep", "1")
                .commit();
        put(0, 50);
        put(50, 100);
        for (List<Integer> ids : List.of(List.of(0, 50), List.of(1), List.of(2))) {
            ids.forEach(this::delete);
            orders.publish(fast);
        }
        if (isForeign) {
            table().expireSnapshots().commit();
        } else {
            upkeep(Duration.ofSeconds(-10)).run(table(), Set.of());
        }
        assertThat(table().snapshots()).hasSize(1);
        check();
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.toString().endsWith(".puffin")))
                    .as("one for each data file; without orphan removal, also the one that the last commit replaced")
                    .hasSize(isForeign ? 3 : 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAppendTableKeepsItsRowLineage(boolean isArranged) {
        orders.settings.clear();
        orders.settings.putAll(Map.of("table.key.format", "string", "table.value.format", "json"));
        create(3, isArranged, DeleteMode.keys);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 8; i++) {
                orders.topic.add(0, "k", "{\"id\":%d,\"n\":%d,\"g\":%d}".formatted(i, random.nextInt(99), i % 2));
                if (i % 2 == 1) {
                    orders.publish(fast);
                }
            }
            assertThat(compact(fast).filesAfter()).isEqualTo(isArranged ? 2 : 1);
            checkRewrites();
        }
        assertThat(orders.check(fast).findings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aTableIsConvertedInOneCommitAndBack(int formatVersion) {
        create(formatVersion, true, DeleteMode.keys);
        for (int i = 0; i < 3; i++) {
            update(KEYS / 2);
        }
        Set<String> files = dataFiles();
        long before = table().currentSnapshot().snapshotId();

        meanwhile = () -> {
            throw new IllegalStateException("killed");
        };
        assertThatThrownBy(() -> convert(slow, DeleteMode.positions)).hasMessageContaining("killed");
        assertThat(DeleteMode.of(table())).isEqualTo(DeleteMode.keys);

        assertThat(convert(fast, DeleteMode.positions).equalityFilesBefore()).isPositive();
        assertThat(convert(fast, DeleteMode.positions))
                .isEqualTo(new DeleteConversion.Done(DeleteMode.positions, DeleteMode.positions, 0, 0));
        assertThat(table().currentSnapshot().parentId()).isEqualTo(before);
        assertThat(dataFiles()).isEqualTo(files);
        check();

        new TableHistory(table()).rollBack(before);
        update(5);
        updateByKey(5);
        assertThat(hasEqualityDeletes()).isTrue();
        compact(fast);
        assertThat(hasEqualityDeletes()).isFalse();
        check();

        convert(fast, DeleteMode.keys);
        update(5);
        assertThat(hasEqualityDeletes()).isTrue();
        check();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aConversionFinishesUnderSteadyUpdates(int formatVersion) {
        create(formatVersion, false, DeleteMode.keys);
        update(KEYS);
        update(KEYS / 2);
        meanwhile = () -> update(6);

        assertThat(convert(slow, DeleteMode.positions).equalityFilesAfter()).isZero();

        assertThat(hasEqualityDeletes()).isFalse();
        check();
    }

    @Test
    void aCommitThatIsInFlightDuringAConversionIsKept() {
        create(2, false, DeleteMode.keys);
        update(KEYS);
        update(KEYS / 2);
        meanwhile = () -> {
            meanwhile = () -> {};
            convert(fast, DeleteMode.positions);
        };
        change(KEYS / 2);

        orders.publish(slow);

        assertThat(DeleteMode.of(table())).isEqualTo(DeleteMode.positions);
        check();
    }

    /** A broker of an earlier release compacts in the same way. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aForeignCompactionFailsIfAConversionHasRemovedTheEqualityDeletesThatItReliesOn(int formatVersion) {
        create(formatVersion, false, DeleteMode.keys);
        put(0, 4);
        Table foreign = table();
        Snapshot planned = foreign.currentSnapshot();
        RowFiles files = new RowFiles("foreign");
        FileRows.read(foreign, tasks(), foreign.schema(), row -> files.add(foreign, FileShape.of(foreign), row, 0));
        RewriteFiles rewrite = foreign.newRewrite()
                .validateFromSnapshot(planned.snapshotId())
                .dataSequenceNumber(planned.sequenceNumber());
        tasks().forEach(task -> rewrite.deleteFile(task.file()));
        files.finish().forEach(rewrite::addFile);
        delete(1);
        orders.publish(fast);
        convert(fast, DeleteMode.positions);

        assertThatThrownBy(rewrite::commit).isInstanceOf(ValidationException.class);

        check();
    }

    @Test
    void aCompactionThatIsReportedAsAConflictWithItselfKeepsItsFiles() {
        create(2, false, DeleteMode.positions);
        for (int i = 0; i < 4; i++) {
            update(KEYS / 3);
        }
        try (Warehouse repeating = FaultyWarehouse.proxied(directory, commit -> {
            commit.run();
            throw new CommitFailedException("the retry of a proxy has failed");
        })) {
            assertThat(compact(repeating).filesBefore()).isEqualTo(4);
            Rearranging manifests = new Rearranging(orders.table(repeating));
            assertThatThrownBy(() ->
                            manifests.commit(view -> view.rewriteManifests().clusterBy(file -> "")))
                    .isInstanceOf(CommitStateUnknownException.class);
        }
        check();
    }

    @Test
    void maintenanceReplacesPositionDeletesAfterAnUpgradeToFormatThree() {
        create(2, false, DeleteMode.positions);
        put(0, 20);
        put(0, 1);
        table().updateProperties().set("format-version", "3").commit();

        compact(fast);

        assertThat(tasks().stream().flatMap(task -> task.deletes().stream()))
                .singleElement()
                .matches(ContentFileUtil::isDV);
        assertThat(table().currentSnapshot().summary()).containsEntry("total-delete-files", "1");
        assertThat(rows(table(), table().currentSnapshot().snapshotId(), table().schema()))
                .hasSize(20);
    }

    @Test
    void anAppendTableIsNotConverted() {
        orders.settings.clear();
        assertThatThrownBy(() -> convert(fast, DeleteMode.positions)).hasMessageContaining("is append-only");
    }

    private void create(int formatVersion, boolean isArranged, DeleteMode mode) {
        orders.settings.put("table.format.version", Integer.toString(formatVersion));
        if (isArranged) {
            orders.settings.putAll(Map.of("table.sort.by", "n", "table.partition.by", "g"));
        }
        use(mode);
    }

    private void use(DeleteMode mode) {
        table().updateProperties().set(DeleteMode.PROPERTY, mode.name()).commit();
    }

    private Table table() {
        return orders.table(fast);
    }

    private static Upkeep upkeep(Duration orphanAge) {
        return new Upkeep(Clock.system(), Randomness.secure(), new Upkeep.Limits(128 << 20, orphanAge));
    }

    private Upkeep.Done compact(Warehouse warehouse) {
        return upkeep(Duration.ofDays(1)).compact(orders.table(warehouse));
    }

    private DeleteConversion.Done convert(Warehouse warehouse, DeleteMode mode) {
        return new DeleteConversion(orders.table(warehouse), Randomness.secure()).run(mode);
    }

    private void add(String operation, String fields) {
        String event = "{'op':'%s','%s':{%s},'source':{'connector':'postgresql','lsn':%d}}"
                .formatted(operation, operation.equals("d") ? "before" : "after", fields, ++lsn);
        orders.topic.add(0, null, event.replace('\'', '"'));
    }

    private void put(long id) {
        long value = random.nextInt(1_000_000);
        add("c", "'id':%d,'n':%d,'g':%d".formatted(id, value, value % 2));
        expected.put(id, value);
    }

    private void put(long from, long to) {
        LongStream.range(from, to).forEach(this::put);
        orders.publish(fast);
    }

    private void delete(long id) {
        add("d", "'id':" + id);
        expected.remove(id);
    }

    private void change(int count) {
        for (int i = 0; i < count; i++) {
            if (i % 5 == 4) {
                delete(random.nextInt(KEYS));
            } else {
                put(random.nextInt(KEYS));
            }
        }
    }

    private void update(int count) {
        change(count);
        orders.publish(fast);
    }

    /** As a broker of an earlier release does. */
    private void updateByKey(int count) {
        DeleteMode mode = DeleteMode.of(table());
        use(DeleteMode.keys);
        update(count);
        use(mode);
    }

    private List<FileScanTask> tasks() {
        List<FileScanTask> tasks = new ArrayList<>();
        table().newScan().planFiles().forEach(tasks::add);
        return tasks;
    }

    private Set<String> dataFiles() {
        return tasks().stream().map(task -> task.file().location()).collect(Collectors.toSet());
    }

    private boolean hasEqualityDeletes() {
        return tasks().stream()
                .flatMap(task -> task.deletes().stream())
                .anyMatch(file -> file.content() == FileContent.EQUALITY_DELETES);
    }

    /** Compares the table with the map, with Iceberg's reader and with ours. */
    private void check() {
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
    private void checkRewrites() {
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

    private static List<Record> rows(Table table, long snapshotId, Schema columns) {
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
