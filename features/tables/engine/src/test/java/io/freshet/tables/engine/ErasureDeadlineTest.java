// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.Checkpoints;
import io.freshet.tables.engine.maintenance.DeleteManifests;
import io.freshet.tables.engine.maintenance.Erasure;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.rows.PositionDeletes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.FileInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

/** Deleted rows leave all files within the default deadline of 24 hours. Files are not compressed, so their bytes show what they contain. */
class ErasureDeadlineTest {
    private final AgingTable aging = new AgingTable(Map.of("table.mode", "upsert"));

    @AfterEach
    void close() {
        aging.close();
    }

    private void create() {
        aging.table()
                .updateProperties()
                .set("write.parquet.compression-codec", "uncompressed")
                .set("write.delete.parquet.compression-codec", "uncompressed")
                .set("write.manifest.compression-codec", "uncompressed")
                .set("write.avro.compression-codec", "uncompressed")
                .commit();
        aging.orders.topic.add(0, "key-secret", "{\"v\": \"old-secret\"}");
        for (int i = 0; i < 20; i++) {
            aging.orders.topic.add(0, "k" + i, "{\"v\": \"v" + i + "\"}");
        }
        aging.round();
    }

    private void put(String key, @Nullable String value) {
        aging.orders.topic.add(0, key, value == null ? null : "{\"v\": \"" + value + "\"}");
        aging.round();
    }

    private static TableMaintenance after(int hours) {
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return Clock.system().wallMs() + Duration.ofHours(hours).toMillis();
            }

            @Override
            public long nanoTime() {
                return Clock.system().nanoTime();
            }
        };
        return new TableMaintenance(
                clock, Randomness.secure(), new TableMaintenance.Limits(128 << 20, Duration.ofDays(3)));
    }

    private TableMaintenance.Done maintainAfter(int hours) {
        return after(hours).run(aging.table(), Set.of());
    }

    private List<String> filesWith(String text) throws IOException {
        List<String> found = new ArrayList<>();
        for (FileInfo file : aging.files.listPrefix(aging.table().location())) {
            try (InputStream in = aging.files.newInputFile(file.location()).newStream()) {
                if (new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file.location());
                }
            }
        }
        return found;
    }

    private DataFile firstFile() {
        return aging.table().newScan().planFiles().iterator().next().file();
    }

    @ParameterizedTest
    @CsvSource({"positions,2,none", "positions,3,none", "keys,2,none", "positions,2,v", "positions,3,v"})
    void aTombstoneErasesAllVersionsOfItsRow(String deletes, String version, String partitioning) throws IOException {
        aging.orders.settings.putAll(
                Map.of("table.deletes", deletes, "table.format.version", version, "table.partition.by", partitioning));
        create();
        String orphan = firstFile().location().replace(".parquet", "-orphan.parquet");
        try (OutputStream out = aging.files.newOutputFile(orphan).create()) {
            out.write("secret".getBytes(StandardCharsets.UTF_8));
        }
        String manifest = aging.table()
                .currentSnapshot()
                .dataManifests(aging.files)
                .getFirst()
                .path();
        try (InputStream in = aging.files.newInputFile(manifest).newStream();
                OutputStream out = aging.files
                        .newOutputFile(manifest.replace("-m0", "-m9"))
                        .create()) {
            in.transferTo(out);
        }
        put("key-secret", "new-secret");
        put("key-secret", null);
        long first = Checkpoints.ancestors(aging.table()).getLast().snapshotId();
        assertThat(after(11).isErasureDue(aging.table())).isFalse();
        maintainAfter(1);
        assertThat(after(12).isErasureDue(aging.table())).isTrue();

        maintainAfter(13);
        assertThat(aging.table().snapshot(first))
                .as("a rollback is still possible")
                .isNotNull();
        assertThat(filesWith("old-secret")).isNotEmpty();
        assertThat(after(20).isErasureDue(aging.table())).isFalse();
        put("k1", "later");
        assertThat(after(21).isErasureDue(aging.table())).isTrue();
        assertThat(maintainAfter(21).erasureObstacle()).isEmpty();

        assertThat(filesWith("secret")).isEmpty();

        assertThat(aging.table().snapshots()).hasSizeGreaterThan(1);
        assertThat(after(100).isErasureDue(aging.table())).isFalse();
        assertThat(aging.orders.rows(aging.warehouse)).hasSize(20);
        assertThat(aging.orders.check(aging.warehouse).findings()).isEmpty();
    }

    @Test
    void aManifestKeepsOnlyItsLiveDeleteFiles() throws IOException {
        aging.orders.settings.put("table.partition.by", "v");
        create();
        aging.orders.topic.add(0, "k1", (String) null);
        put("key-secret", null);
        Table table = aging.table();
        FileScanTask secret = StreamSupport.stream(
                        table.newScan()
                                .filter(Expressions.equal("v", "old-secret"))
                                .planFiles()
                                .spliterator(),
                        false)
                .findAny()
                .orElseThrow();
        table.newRewrite()
                .validateFromSnapshot(table.currentSnapshot().snapshotId())
                .deleteFile(secret.file())
                .deleteFile(secret.deletes().getFirst())
                .commit();
        assertThat(table.currentSnapshot().deleteManifests(table.io()))
                .anyMatch(one -> one.hasDeletedFiles() && one.hasExistingFiles());

        DeleteManifests.withoutRemovedFiles(table.rewriteManifests(), table).commit();

        assertThat(table.currentSnapshot().deleteManifests(table.io()))
                .extracting(ManifestFile::path)
                .isNotEmpty()
                .doesNotContainAnyElementsOf(filesWith("old-secret"));
        assertThat(aging.orders.rows(aging.warehouse)).hasSize(19);
    }

    @Test
    void updatesAloneKeepTheFilesAndTheHistory() {
        create();
        put("k1", "later");
        maintainAfter(0);
        put("k2", "later");

        TableMaintenance.Done done = maintainAfter(48);

        assertThat(done.filesBefore()).isZero();
        assertThat(done.snapshotsExpired()).isZero();
    }

    @Test
    void aTombstoneCountsIfItsKeyReturnsInTheSameCommit() throws IOException {
        create();
        aging.orders.topic.add(0, "key-secret", (String) null);
        put("key-secret", "other");

        maintainAfter(24);

        assertThat(filesWith("old-secret")).isEmpty();
        assertThat(aging.orders.rows(aging.warehouse)).hasSize(21);
    }

    @Test
    void aTombstoneCountsIfItsSnapshotExpiresUnchecked() throws IOException {
        create();
        maintainAfter(0);
        put("key-secret", null);
        put("k1", "later");
        aging.table()
                .expireSnapshots()
                .expireOlderThan(Long.MAX_VALUE)
                .retainLast(1)
                .commit();

        maintainAfter(24);

        assertThat(filesWith("secret")).isEmpty();
    }

    @Test
    void filesThatARollbackRestoresAreRewrittenAgain() throws IOException {
        create();
        put("key-secret", null);
        long deleted = aging.table().currentSnapshot().snapshotId();
        maintainAfter(13);
        Tables.rollBack(aging.warehouse, PublishedTopic.NAME, deleted);
        put("k1", "later");

        maintainAfter(22);

        assertThat(filesWith("secret")).isEmpty();
        assertThat(aging.orders.rows(aging.warehouse)).hasSize(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEngineErasesRowsOfAnAppendTable(boolean isMergeOnRead) throws IOException {
        aging.orders.settings.put("table.mode", "append");
        create();
        DataFile file = firstFile();
        put("k1", "later");
        Table table = aging.table();
        if (isMergeOnRead) {
            PositionDeletes deletes = new PositionDeletes(table, "engine");
            deletes.add(file, RoaringBitmap.bitmapOf(0));
            RowDelta delta = table.newRowDelta();
            deletes.finish().forEach(delta::addDeletes);
            delta.commit();
        } else {
            table.newDelete().deleteFile(file).commit();
        }
        maintainAfter(1);
        assertThat(filesWith("secret")).isNotEmpty();

        maintainAfter(22);

        assertThat(filesWith("secret")).isEmpty();
        assertThat(aging.orders.rows(aging.warehouse)).hasSize(isMergeOnRead ? 21 : 1);
    }

    @Test
    void whatPreventsAnErasureIsReported() throws IOException {
        create();
        long first = aging.table().currentSnapshot().snapshotId();
        aging.table()
                .manageSnapshots()
                .createTag("audit", first)
                .createBranch("test", first)
                .commit();
        aging.table().updateProperties().set("gc.enabled", "false").commit();
        put("key-secret", null);
        assertThat(maintainAfter(13).erasureObstacle()).isEmpty();
        assertThat(maintainAfter(22).erasureObstacle()).contains("gc.enabled");

        aging.table().updateProperties().remove("gc.enabled").commit();
        assertThat(maintainAfter(23).erasureObstacle()).contains("the branch test, the tag audit");
        assertThat(after(24).isErasureDue(aging.table())).isFalse();
        assertThat(filesWith("secret")).isNotEmpty();

        aging.table()
                .manageSnapshots()
                .removeTag("audit")
                .removeBranch("test")
                .createTag("clean", aging.table().currentSnapshot().snapshotId())
                .commit();
        maintainAfter(24);
        assertThat(Erasure.obstacle(aging.table())).isEmpty();
        assertThat(filesWith("secret")).isEmpty();
    }
}
