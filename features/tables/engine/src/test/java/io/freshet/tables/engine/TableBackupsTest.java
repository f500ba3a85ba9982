// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Threads.SchedulerThread;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.tables.api.CatalogStore.Change;
import io.freshet.tables.api.TableBackups;
import io.freshet.tables.api.TableBackups.Outcome;
import io.freshet.tables.api.TableBackups.Point;
import io.freshet.tables.api.TableBackups.Relocated;
import io.freshet.tables.engine.backup.IcebergBackups;
import io.freshet.tables.engine.catalog.EntryNames;
import io.freshet.tables.engine.catalog.MemoryCatalogStore;
import io.freshet.tables.engine.catalog.QuorumCatalog;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.store.StoreFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.puffin.Puffin;
import org.apache.iceberg.puffin.PuffinReader;
import org.apache.iceberg.util.ContentFileUtil;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables are restored in another directory, and read with Iceberg's library after the original has been moved away. */
class TableBackupsTest {
    @TempDir
    Path directory;

    private final SchedulerThread scheduler = Threads.scheduler("test");
    private final TableBackups backups = new IcebergBackups();
    private final List<ObjectStore> stores = new ArrayList<>();

    @AfterEach
    void close() {
        stores.forEach(ObjectStore::close);
        scheduler.close();
    }

    private final class Cluster {
        final MemoryCatalogStore entries = new MemoryCatalogStore();
        final PublishedTopic orders = new PublishedTopic("string", "json");
        final Path bucket;
        final String location;
        final ObjectStore store;
        final Warehouse warehouse;

        Cluster(String name, Map<String, String> settings) throws IOException {
            bucket = Files.createDirectories(directory.resolve(name));
            String uri = bucket.toUri().toString();
            location = ObjectStores.address(uri).location();
            store = ObjectStores.open(uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
            stores.add(store);
            warehouse = Warehouse.of(new QuorumCatalog(
                    entries, new StoreFiles(store, location), location + "/tables", Randomness.secure()));
            orders.settings.putAll(settings);
        }

        /** Five records: a key of its own, two shared keys, one of them twice, and a dead letter. */
        void produce(int batch) {
            for (String key : List.of("own" + batch, "a", "b", "a")) {
                orders.topic.add(0, key, "{\"batch\":" + batch + "}");
            }
            orders.topic.add(0, "bad", "not JSON " + batch);
        }

        void publish(int... batches) {
            for (int batch : batches) {
                produce(batch);
                orders.publish(warehouse);
            }
        }

        Point point(ObjectStore files, long endOffset) {
            SortedMap<String, String> tables = new TreeMap<>(entries.entries(EntryNames.table(List.of())));
            return new Point(tables, location, files, (topicId, partition) -> OptionalLong.of(endOffset));
        }

        /** Returns the outcome for the main table. */
        Relocated restore(Cluster original, long endOffset) throws IOException {
            for (String key : keys(original.point(original.store, endOffset))) {
                Files.createDirectories(bucket.resolve(key).getParent());
                Files.copy(original.bucket.resolve(key), bucket.resolve(key));
            }
            Files.move(original.bucket, directory.resolve("gone"));
            Point point = original.point(store, endOffset);
            Map<String, Outcome> outcomes = backups.restore(point, location);
            assertThat(outcomes.values()).allMatch(Relocated.class::isInstance);
            for (Outcome outcome : outcomes.values()) { // as if the restore had been interrupted
                Files.delete(Path.of(URI.create(((Relocated) outcome).metadata())));
            }
            assertThat(backups.restore(point, location)).isEqualTo(outcomes);
            warehouse.namespaces().createNamespace(Namespace.of("topics"));
            outcomes.forEach(
                    (name, outcome) -> entries.swap(List.of(new Change(name, null, ((Relocated) outcome).metadata()))));
            return (Relocated) outcomes.values().iterator().next();
        }

        List<String> content() throws IOException {
            return Stream.concat(orders.rows(warehouse).stream(), orders.letters(warehouse).stream())
                    .toList();
        }
    }

    @Test
    void variantsAreRestored() throws IOException {
        Map<String, String> settings = Map.of("table.format.version", "3", "table.column.types", "*:variant");
        Cluster original = new Cluster("original", settings);
        original.publish(0);
        List<String> content = original.content();

        Cluster restored = new Cluster("restored", settings);
        restored.restore(original, 5);

        assertThat(restored.content()).isEqualTo(content).contains("0/0 [_key=own0, value={\"batch\":0}]");
    }

    @ParameterizedTest
    @CsvSource({
        "append, , 2, 3",
        "append, , 2, 0",
        "upsert, positions, 2, 2",
        "upsert, positions, 3, 2",
        "upsert, keys, 2, 2"
    })
    void aRestoredTableHasTheUploadedRecordsAndContinues(
            String mode, @Nullable String deletes, String version, int batches) throws IOException {
        Map<String, String> settings = Map.of(
                "table.mode",
                mode,
                "table.deletes",
                Objects.requireNonNullElse(deletes, ""),
                "table.format.version",
                version);
        Cluster original = new Cluster("original", settings);
        original.publish(0, 1, 2);
        keys(original.point(original.store, 15)); // the next point must not be served from this one
        Cluster restored = new Cluster("the-restored-bucket", settings);
        Cluster expected = new Cluster("expected", settings);
        IntStream.range(0, batches).forEach(restored::produce);
        expected.publish(IntStream.range(0, batches).toArray());

        Relocated table = restored.restore(original, 5L * batches);

        assertThat(table.isRolledBack()).isEqualTo(batches < 3);
        assertThat(table.isAhead()).isFalse();
        assertThat(restored.content()).isEqualTo(expected.content());
        assertVectorsReferToTheirDataFiles(restored.orders.table(restored.warehouse));

        restored.publish(7, 8);
        expected.publish(7, 8);
        Tables.maintain(restored.warehouse, PublishedTopic.NAME, new TableMaintenance.Limits(1 << 20, Duration.ZERO));
        assertThat(restored.content()).isEqualTo(expected.content());
        assertThat(restored.orders.check(restored.warehouse).findings()).isEmpty();
        assertThat(original.bucket).doesNotExist();
    }

    private static void assertVectorsReferToTheirDataFiles(Table table) throws IOException {
        try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
            for (FileScanTask task : tasks) {
                for (DeleteFile vector :
                        task.deletes().stream().filter(ContentFileUtil::isDV).toList()) {
                    try (PuffinReader reader =
                            Puffin.read(table.io().newInputFile(vector)).build()) {
                        assertThat(reader.fileMetadata().blobs().get(0).properties())
                                .containsEntry(
                                        "referenced-data-file", task.file().location());
                    }
                }
            }
        }
    }

    @Test
    void aCompactedSnapshotKeepsItsOffsetsAndATagItsRows() throws IOException {
        Cluster original = new Cluster("original", Map.of());
        original.publish(0);
        Table before = original.orders.table(original.warehouse);
        before.manageSnapshots()
                .createTag("audit", before.currentSnapshot().snapshotId())
                .commit();
        original.publish(1);
        original.orders
                .table(original.warehouse)
                .rewriteManifests()
                .clusterBy(file -> "")
                .commit();
        Cluster restored = new Cluster("restored", Map.of());
        restored.produce(0);
        restored.produce(1);

        assertThat(restored.restore(original, 10).isRolledBack()).isFalse();

        restored.publish(2);
        assertThat(restored.content()).hasSize(15);
        Table after = restored.orders.table(restored.warehouse);
        try (CloseableIterable<Record> tagged = IcebergGenerics.read(after)
                .useSnapshot(after.snapshot("audit").snapshotId())
                .build()) {
            assertThat(tagged).hasSize(4);
        }
    }

    @Test
    void aDeadLetterTableThatWasOneCommitBehindCatchesUp() throws IOException {
        Cluster original = new Cluster("original", Map.of());
        original.publish(0);
        String letters = EntryNames.table(PublishedTopic.NAME.deadLetters().parts());
        String behind = original.entries.entries(letters).get(letters);
        original.publish(1);
        original.entries.swap(
                List.of(new Change(letters, original.entries.entries(letters).get(letters), behind)));
        Cluster restored = new Cluster("restored", Map.of());
        restored.produce(0);
        restored.produce(1);

        restored.restore(original, 10);

        restored.publish(2);
        assertThat(restored.orders.letters(restored.warehouse)).hasSize(3);
    }

    @Test
    void aTableWithoutAnEarlierSnapshotIsReportedAsAhead() throws IOException {
        Cluster original = new Cluster("original", Map.of());
        original.publish(0, 1);
        original.orders
                .table(original.warehouse)
                .expireSnapshots()
                .expireOlderThan(Long.MAX_VALUE)
                .retainLast(1)
                .commit();
        Cluster restored = new Cluster("restored", Map.of());

        assertThat(restored.restore(original, 5).isAhead()).isTrue();
        assertThat(restored.content()).hasSize(10);
    }

    @Test
    void aTableWithoutItsManifestListIsLeftOut() throws IOException {
        Cluster original = new Cluster("original", Map.of());
        original.publish(0);
        Table table = original.orders.table(original.warehouse);
        table.io().deleteFile(table.currentSnapshot().manifestListLocation());

        Map<String, String> unreadable = new HashMap<>();

        var readable = backups.keys(original.point(original.store, 5), unreadable::put);

        assertThat(readable.keySet()).singleElement().asString().endsWith("orders__dlq");
        assertThat(unreadable.values()).singleElement().asString().contains("orders", "does not exist");
    }

    @Test
    void theSizesAndChecksumsOfFilesRevealDamage() throws IOException {
        Cluster original = new Cluster("original", Map.of());
        original.publish(0);
        Point point = original.point(original.store, 5);
        Map<String, Long> sizes = new HashMap<>();
        backups.keys(point, (table, reason) -> fail(reason)).values().forEach(sizes::putAll);
        assertThat(sizes.keySet())
                .anyMatch(key -> key.endsWith(".parquet"))
                .allMatch(key -> backups.isIntact(point, key));

        for (String key : sizes.keySet()) {
            Path file = original.bucket.resolve(key);
            byte[] bytes = Files.readAllBytes(file);
            if (key.endsWith(".avro")) {
                Files.write(file, Arrays.copyOf(bytes, bytes.length - 20));
                List<String> reasons = new ArrayList<>();
                new IcebergBackups().keys(point, (table, reason) -> reasons.add(reason));
                assertThat(reasons).singleElement().asString().contains(key + " is truncated");
            } else if (key.endsWith(".parquet")) {
                assertThat(sizes).containsEntry(key, (long) bytes.length);
                bytes[40] ^= 1;
                Files.write(file, bytes);
                assertThat(backups.isIntact(point, key)).as(key).isFalse();
            }
            Files.write(file, bytes);
        }
    }

    private List<String> keys(Point point) {
        return backups.keys(point, (table, reason) -> fail(reason)).values().stream()
                .flatMap(files -> files.keySet().stream())
                .distinct()
                .toList();
    }
}
