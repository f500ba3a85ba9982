// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.commit.Checkpoints;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.History;
import io.freshet.tables.engine.commit.Marks;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.TableRepair;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.util.SnapshotUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a table costs as it ages, in virtual time. */
class TableCostTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Random random = new Random(1);
    private int keys;

    private void commit(AgingTable aging, int rowBytes) {
        byte[] value = new byte[rowBytes];
        random.nextBytes(value);
        // In an upsert table, every other record replaces a row.
        int key = keys++ % 2 == 0 ? keys : random.nextInt(keys) | 1;
        aging.orders.topic.add(0, "k" + key, "{\"v\": \"" + HexFormat.of().formatHex(value) + "\"}");
        aging.round();
    }

    private static long total(Table table, String property) {
        return Long.parseLong(table.currentSnapshot().summary().get(property));
    }

    /** With {@code -Dfreshet.cost.hours=720}, it runs for a month. {@code freshet.cost.commits} is their number in an hour. */
    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    @Tag("slow")
    @Tag("tables")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void aQuietTableCostsWhatItsRowsCost(String mode) throws IOException {
        int hours = Integer.getInteger("freshet.cost.hours", 5);
        int commits = Integer.getInteger("freshet.cost.commits", 60);
        try (AgingTable aging = new AgingTable(Map.of("table.mode", mode))) {
            for (int hour = 1; hour <= hours; hour++) {
                for (int i = 0; i < commits; i++) {
                    commit(aging, 60_000 / commits);
                }
                long commitBytes = commitBytes(aging);
                long storedBytes = aging.bytes(file -> true);
                aging.maintain();
                Table table = aging.table();
                long rowBytes = total(table, "total-files-size");
                assertThat(commitBytes).isLessThan(1_000_000);
                assertThat(storedBytes).isLessThan(3 * rowBytes + 50_000_000);
                assertThat(table.snapshots()).hasSizeLessThanOrEqualTo(Math.min(hour, 122) + 240);
                if (hour % 24 == 0 || hour == hours) {
                    System.out.printf(
                            "%s, hour %d: rows %d, stored %d, of that Parquet %d, commit %d bytes; %d data files; idle round %d us%n",
                            mode,
                            hour,
                            rowBytes,
                            storedBytes,
                            aging.bytes(file -> file.endsWith(".parquet")),
                            commitBytes,
                            total(table, "total-data-files"),
                            idleRoundMicros(aging));
                }
                aging.pass(HOUR);
            }
            assertThat(TopicBinding.metadata(aging.table()).previousFiles()).hasSize(30);
            assertThat(Checkpoints.ancestors(aging.table()).getLast().timestampMillis())
                    .isLessThan(System.currentTimeMillis() - HOUR.toMillis() * Math.min(hours - 1, 118));
            assertThat(aging.orders.check(aging.warehouse).findings()).isEmpty();
        }
    }

    /** The metadata file, the manifest list and the manifests of the latest commit. */
    private static long commitBytes(AgingTable aging) {
        TableMetadata metadata = TopicBinding.metadata(aging.table());
        Snapshot current = metadata.currentSnapshot();
        Set<String> written = new HashSet<>(Set.of(metadata.metadataFileLocation(), current.manifestListLocation()));
        current.allManifests(aging.files).stream()
                .filter(manifest -> manifest.snapshotId() == current.snapshotId())
                .forEach(manifest -> written.add(manifest.path()));
        return aging.bytes(written::contains);
    }

    private static long idleRoundMicros(AgingTable aging) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        aging.round();
        long beganNanos = threads.getCurrentThreadCpuTime();
        for (int i = 0; i < 20; i++) {
            aging.round();
        }
        return (threads.getCurrentThreadCpuTime() - beganNanos) / 20_000;
    }

    @Test
    void aLargeFileIsNotRewrittenForSmallOnes() {
        try (AgingTable aging = new AgingTable(Map.of())) {
            commit(aging, 200_000);
            String large =
                    aging.table().newScan().planFiles().iterator().next().file().location();
            for (int run = 0; run < 3; run++) {
                for (int i = 0; i < 4; i++) {
                    commit(aging, 10);
                }
                aging.maintain();
            }
            assertThat(aging.table().newScan().planFiles())
                    .hasSize(2)
                    .anyMatch(task -> task.file().location().equals(large));

            for (int i = 0; i < 3; i++) {
                commit(aging, 200_000);
            }
            aging.maintain();
            assertThat(aging.table().newScan().planFiles()).hasSize(1);
        }
    }

    @Test
    void aGrowingTableKeepsOnlyTheSchemasOfItsSnapshotsAndOfFormerNames() {
        try (AgingTable aging = new AgingTable(Map.of())) {
            for (int i = 0; i < 5; i++) {
                String prefix = "\"c" + i + "_";
                aging.orders.topic.add(
                        0,
                        "k",
                        IntStream.range(0, 100)
                                .mapToObj(n -> prefix + n + "\":1")
                                .collect(Collectors.joining(",", "{", "}")));
                aging.round();
                if (i == 1) {
                    aging.table().updateSchema().renameColumn("c0_0", "renamed").commit();
                }
            }
            aging.table()
                    .updateProperties()
                    .set("history.expire.max-snapshot-age-ms", "0")
                    .set("history.expire.min-snapshots-to-keep", "2")
                    .commit();

            History.expire(aging.table());

            assertThat(aging.table().schemas().values())
                    .extracting(schema -> schema.columns().size() / 100, schema -> schema.findField("c0_0") != null)
                    .containsExactlyInAnyOrder(tuple(2, true), tuple(4, false), tuple(5, false));
            commit(aging, 10);
            assertThat(aging.orders.check(aging.warehouse).findings()).isEmpty();
        }
    }

    @Test
    void anIdleTableWithManyPartitionsGetsNoCommits() {
        try (AgingTable aging = new AgingTable(Map.of("table.partition.by", "v"))) {
            for (int i = 0; i < 12; i++) {
                commit(aging, 4);
            }
            aging.maintain();
            String metadata = TopicBinding.metadata(aging.table()).metadataFileLocation();

            aging.maintain();

            assertThat(TopicBinding.metadata(aging.table()).metadataFileLocation())
                    .isEqualTo(metadata);
            assertThat(aging.table().currentSnapshot().allManifests(aging.files))
                    .hasSize(1);
        }
    }

    @Test
    void aRoundParsesOnlyNewMetadataAndNoticesItsLoss() {
        try (AgingTable aging = new AgingTable(Map.of())) {
            commit(aging, 10);
            assertThat(aging.metadataOfRound()).isSameAs(aging.metadataOfRound());

            aging.table().updateProperties().set("a", "1").commit();
            assertThat(aging.metadataOfRound().properties()).containsEntry("a", "1");

            aging.files.deleteFile(aging.metadataOfRound().metadataFileLocation());
            assertThatThrownBy(aging::round).hasMessageContaining("does not exist");
        }
    }

    /** Iceberg would retry each manifest list for 7 seconds, and the metadata file for more than a minute. */
    @Test
    @Timeout(30)
    void damagedFilesAreNotRetried() throws IOException {
        try (AgingTable aging = new AgingTable(Map.of())) {
            for (int i = 0; i < 20; i++) {
                commit(aging, 10);
            }
            Table table = aging.table();
            List<Snapshot> history = Checkpoints.ancestors(table);
            history.subList(2, 19).forEach(snapshot -> aging.files.deleteFile(snapshot.manifestListLocation()));
            table.updateProperties()
                    .set("history.expire.max-snapshot-age-ms", "0")
                    .set("history.expire.min-snapshots-to-keep", "1")
                    .commit();

            History.expire(table);

            assertThat(table.snapshots()).hasSize(1);
            assertThat(aging.files
                            .newInputFile(history.getLast().manifestListLocation())
                            .exists())
                    .isFalse();
            assertThat(aging.orders.check(aging.warehouse).findings()).isEmpty();

            String metadata = TopicBinding.metadata(table).metadataFileLocation();
            aging.files.deleteFile(metadata);
            try (OutputStream truncated = aging.files.newOutputFile(metadata).create()) {
                truncated.write('{');
            }
            assertThatThrownBy(aging::maintain).hasMessageContaining(metadata);
        }
    }

    @Test
    @Tag("slow")
    @Tag("tables")
    void repairsReachTheCheckpointsOfAThinnedHistory() throws IOException {
        try (AgingTable aging = new AgingTable(Map.of())) {
            PublishedTopic orders = aging.orders;
            aging.table();
            TableRepair repair = new TableRepair(
                    aging.warehouse,
                    PublishSettings.of("orders", PublishedTopic.NAME, orders.settings),
                    Randomness.secure());
            for (int i = 0; i < 276; i++) {
                if (i < 36) {
                    orders.topic.add(0, "k", "no JSON");
                }
                commit(aging, 4);
                if (i == 5) {
                    Table table = aging.table();
                    table.manageSnapshots()
                            .createTag("kept", table.currentSnapshot().snapshotId())
                            .commit();
                } else if (i == 13) {
                    AppendFiles erasure = aging.table().newFastAppend();
                    Erasures.BARRIER.forEach(erasure::set);
                    erasure.commit();
                } else if (i == 25) {
                    backfill(repair, orders);
                } else if (i % 12 == 11 && i < 36) {
                    aging.maintain();
                    aging.pass(HOUR);
                }
            }
            aging.pass(HOUR.multipliedBy(2));
            assertNotThinnedOnRequest(aging);

            aging.maintain();

            Table table = aging.table();
            assertThat(SnapshotUtil.currentAncestorIds(table)).hasSize(240);
            List<Snapshot> ancestors = Checkpoints.ancestors(table);
            assertThat(ancestors).hasSize(244).endsWith(table.snapshot("kept"));
            assertThat(ancestors.subList(240, 243))
                    .noneMatch(snapshot -> snapshot.summary().containsKey("added-data-files"));
            assertThat(Marks.of(table).before(0, 60).orElseThrow().next()).isZero();
            assertThat(Marks.of(table).after(0, 1).orElseThrow().next()).isEqualTo(72);
            backfill(repair, orders);
            assertThat(orders.check(aging.warehouse).findings()).isEmpty();

            for (int back : List.of(3, 1)) {
                List<TableSnapshot> all = Tables.snapshots(aging.warehouse, PublishedTopic.NAME);
                TableSnapshot checkpoint = all.get(all.size() - back);
                boolean passesErasure = back == 1;
                if (passesErasure) {
                    assertThatThrownBy(() -> Tables.rollBack(aging.warehouse, PublishedTopic.NAME, checkpoint.id()))
                            .hasMessageContaining("--restore-erased");
                }
                Tables.rollBack(aging.warehouse, PublishedTopic.NAME, checkpoint.id(), passesErasure);
                assertThat(Tables.snapshots(aging.warehouse, PublishedTopic.NAME))
                        .hasSize(back)
                        .startsWith(checkpoint);
                aging.round();
                aging.maintain();
                assertThat(orders.rows(aging.warehouse)).hasSize(276);
                assertThat(orders.check(aging.warehouse).findings()).isEmpty();
            }
        }
    }

    private static void backfill(TableRepair repair, PublishedTopic orders) {
        assertThat(repair.backfill()
                        .run(
                                orders.topic.open(),
                                LogPoint.parse("25"),
                                LogPoint.parse("26"),
                                () -> false,
                                progress -> {}))
                .isPresent();
    }

    private static void assertNotThinnedOnRequest(AgingTable aging) {
        Table table = aging.table();
        long nowMs = System.currentTimeMillis();
        int count = SnapshotUtil.currentAncestorIds(table).size();
        table.updateProperties()
                .set("history.expire.max-snapshot-age-ms", "86400000")
                .commit();
        History.thin(table, nowMs);
        table.updateProperties()
                .remove("history.expire.max-snapshot-age-ms")
                .set("history.expire.min-snapshots-to-keep", "300")
                .commit();
        History.thin(table, nowMs);
        table.updateProperties().remove("history.expire.min-snapshots-to-keep").commit();
        Claim.take(table, "backfill");
        History.thin(table, nowMs);
        Claim.drop(table);
        assertThat(SnapshotUtil.currentAncestorIds(table)).hasSize(count + 2);
    }
}
