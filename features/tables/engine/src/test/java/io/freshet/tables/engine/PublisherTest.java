// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.verify.TableCheck;
import io.freshet.tables.engine.verify.TableReport;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublisherTest {
    private static final TableName NAME = TableName.parse("topics.orders");

    @TempDir
    Path directory;

    private final MemoryTopic topic = new MemoryTopic("orders");

    @BeforeEach
    void twoPartitions() {
        topic.createPartition(0);
        topic.createPartition(1);
    }

    private PublishSettings settings(Duration commitInterval, boolean acceptLoss) {
        return PublishSettings.of("orders", NAME, Map.of("table.lag.ms", Long.toString(commitInterval.toMillis())))
                .endingWhenCaughtUp(true)
                .acceptingLoss(acceptLoss);
    }

    private static Table table(Warehouse warehouse, ColumnFormat format) {
        return warehouse.openOrCreate(NAME, format, format);
    }

    private List<CommitReport> publish(Warehouse warehouse, PublishSettings settings) {
        List<CommitReport> commits = new ArrayList<>();
        Tables.publish(
                table(warehouse, ColumnFormat.string),
                Tables.letters(warehouse, NAME),
                topic.open(),
                settings,
                () -> false,
                commits::add);
        return commits;
    }

    private List<CommitReport> publish(Warehouse warehouse) {
        return publish(warehouse, settings(Duration.ofMinutes(1), false));
    }

    private TableReport check(Warehouse warehouse) {
        return new TableCheck(table(warehouse, ColumnFormat.string), Tables.letters(warehouse, NAME), "topics.orders")
                .run(Optional.of(topic.open()));
    }

    @Test
    void eachRecordIsARowAndEachOffsetIsAccountedFor() throws IOException {
        topic.add(0, "a", "1");
        topic.addGap(0, 3);
        topic.add(0, null, "Grüße");
        topic.add(0, "", null);
        topic.addGap(0, 1);
        topic.add(1, "b", "2");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            assertThat(publish(warehouse)).containsExactly(new CommitReport(4, 4, 4));
            assertThat(TableRows.of(table(warehouse, ColumnFormat.string)))
                    .containsExactly("0/0 a=1", "0/4 null=Grüße", "0/5 =null", "1/0 b=2");
            TableReport report = check(warehouse);
            assertThat(report.findings()).isEmpty();
            assertThat(report.partitions())
                    .usingRecursiveFieldByFieldElementComparatorIgnoringFields("digest")
                    .containsExactly(
                            new PartitionReport(0, 0, 7, 3, 4, 0, 0, 3, 0, 0, 0, ""),
                            new PartitionReport(1, 0, 1, 1, 0, 0, 0, 1, 0, 0, 0, ""));

            assertThat(publish(warehouse)).as("nothing new, nothing committed").isEmpty();
            topic.createPartition(2);
            topic.add(2, "c", "3");
            topic.add(0, "a", "4");
            assertThat(publish(warehouse)).containsExactly(new CommitReport(2, 6, 4));
            assertThat(TableRows.of(table(warehouse, ColumnFormat.string))).isEqualTo(topic.rows());
            assertThat(check(warehouse).findings()).isEmpty();
        }
    }

    /** Dies at any of its file operations: before, within and after a commit. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    @Tag("slow")
    @Tag("tables")
    void aPublisherThatIsKilledAtAnyMomentLeavesEachRecordOnce(long seed) throws IOException {
        Random random = new Random(seed);
        int kills = 0;
        for (int life = 0; life < 25; life++) {
            for (int i = random.nextInt(30); i >= 0; i--) {
                topic.add(random.nextInt(2), "k" + life, "v" + i);
                topic.addGap(random.nextInt(2), random.nextInt(2));
            }
            try (Warehouse warehouse = FaultyWarehouse.dyingAfter(directory, random.nextInt(60))) {
                publish(warehouse, settings(Duration.ZERO, false));
            } catch (FaultyWarehouse.Killed e) {
                kills++;
            }
            try (Warehouse warehouse = Warehouse.open(directory)) {
                Table table = table(warehouse, ColumnFormat.string);
                assertThat(topic.rows()).as("seed %d, life %d", seed, life).containsAll(TableRows.of(table));
                assertThat(TableRows.of(table)).doesNotHaveDuplicates();
            }
        }
        assertThat(kills).isPositive();
        try (Warehouse warehouse = Warehouse.open(directory)) {
            publish(warehouse);
            assertThat(TableRows.of(table(warehouse, ColumnFormat.string))).isEqualTo(topic.rows());
            assertThat(check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void publishersThatRunAtTheSameTimeLeaveEachRecordOnce() throws Exception {
        for (int i = 0; i < 200; i++) {
            topic.add(i % 2, "k", "v" + i);
        }
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            List<Future<?>> runs = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                runs.add(threads.submit(() -> {
                    try (Warehouse warehouse = Warehouse.create(directory)) {
                        publish(warehouse, settings(Duration.ZERO, false));
                    } catch (FreshetException e) {
                        assertThat(e.kind()).as(e.toString()).isEqualTo(ErrorKind.FENCED);
                    }
                }));
            }
            for (Future<?> run : runs) {
                run.get();
            }
        } finally {
            threads.shutdownNow();
        }
        try (Warehouse warehouse = Warehouse.open(directory)) {
            assertThat(TableRows.of(table(warehouse, ColumnFormat.string))).isEqualTo(topic.rows());
            assertThat(check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    @Tag("tables")
    void aLongHistoryIsExpiredAndTheTableStaysWhole() throws IOException {
        for (int i = 0; i < 400; i++) {
            topic.add(0, "k", "v" + i);
        }
        try (Warehouse warehouse = Warehouse.create(directory)) {
            Table table = table(warehouse, ColumnFormat.string);
            table.updateProperties()
                    .set("history.expire.max-snapshot-age-ms", "1")
                    .set("history.expire.min-snapshots-to-keep", "2")
                    .commit();
            assertThat(publish(warehouse, settings(Duration.ZERO, false))).hasSizeGreaterThan(50);
            table.refresh();
            assertThat(table.snapshots()).hasSizeLessThan(20);
            assertThat(TableRows.of(table)).isEqualTo(topic.rows());
            assertThat(check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void lostRecordsStopItUntilSomebodyAcceptsThat() throws IOException {
        topic.add(0, "a", "1");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            publish(warehouse);
            topic.add(0, "a", "2");
            topic.add(0, "a", "3");
            topic.deleteBefore(0, 2);
            assertThatThrownBy(() -> publish(warehouse))
                    .hasMessageContaining("starts at offset 2")
                    .hasMessageContaining("--accept-loss");
            publish(warehouse, settings(Duration.ofMinutes(1), true));
            assertThat(TableRows.of(table(warehouse, ColumnFormat.string))).containsExactly("0/0 a=1", "0/2 a=3");
            assertThat(check(warehouse).partitions().get(0))
                    .usingRecursiveComparison()
                    .ignoringFields("digest")
                    .isEqualTo(new PartitionReport(0, 0, 3, 2, 0, 1, 0, 1, 0, 0, 0, ""));
        }
    }

    @Test
    void aDirectoryMayHaveAnyName() throws IOException {
        topic.add(0, "a", "1");
        Path odd = directory.resolve("Bestände 100%25 # neu");
        try (Warehouse warehouse = Warehouse.create(odd)) {
            publish(warehouse);
        }
        try (Warehouse warehouse = Warehouse.open(odd)) {
            Table table = table(warehouse, ColumnFormat.string);
            assertThat(TableRows.of(table)).containsExactly("0/0 a=1");
            assertThat(Path.of(table.location().substring("file://".length()))).isDirectory();
        }
    }

    @Test
    void anotherTopicOfTheSameNameDoesNotGetIntoTheTable() {
        topic.add(0, "a", "1");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            publish(warehouse);
            topic.recreate();
            topic.add(0, "b", "2");
            assertThatThrownBy(() -> publish(warehouse))
                    .hasMessageContaining("with ID first")
                    .hasMessageContaining("--table");
            assertThatThrownBy(() -> check(warehouse)).hasMessageContaining("topic of that name has a different ID");
        }
    }

    @Test
    void bytesThatAreNoTextStopATableOfTextIfItIsToHalt() throws IOException {
        topic.add(0, null, new byte[] {(byte) 0xff});
        try (Warehouse warehouse = Warehouse.create(directory)) {
            PublishSettings halting = PublishSettings.of("orders", NAME, Map.of("table.errors", "halt"))
                    .endingWhenCaughtUp(true);
            assertThatThrownBy(() -> publish(warehouse, halting))
                    .hasMessageContaining("The record at offset 0 in partition 0 of orders")
                    .hasMessageContaining("is not valid UTF-8")
                    .hasMessageContaining("table.errors=table");
            assertThat(TableRows.of(table(warehouse, ColumnFormat.string))).isEmpty();
        }
    }

    @Test
    void theCheckFindsRowsThatAreMissingDoubledOrChanged() {
        topic.add(0, "a", "1");
        topic.add(0, "a", "2");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            publish(warehouse);
            Table table = table(warehouse, ColumnFormat.string);
            DataFile file = table.newScan().planFiles().iterator().next().file();
            Deletions.asFault(table, table.newDelete().deleteFile(file));
            assertThat(check(warehouse).findings())
                    .containsExactly(
                            "Partition 0: 2 records of the topic are missing from the table",
                            "Partition 0: the commits added 2 rows, but the table contains 0");
            table.newAppend().appendFile(file).commit();
            assertThat(check(warehouse).findings()).isEmpty();
            table.newAppend().appendFile(file).commit();
            assertThat(check(warehouse).findings())
                    .containsExactly(
                            "Partition 0: 2 rows are duplicates",
                            "Partition 0: the commits added 2 rows, but the table contains 4");
        }
    }
}
