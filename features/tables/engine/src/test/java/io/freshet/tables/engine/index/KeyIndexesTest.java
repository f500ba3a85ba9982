// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.index.HookedTable.Step;
import io.freshet.tables.engine.index.UpsertTable.Pending;
import io.freshet.tables.engine.rows.StoredPositions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.SnapshotChanges;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ContentFileUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link KeyIndexModelTest} does not check: the written files, errors, and the directories of indexes. */
@SuppressWarnings("NullAway.Init")
@Tag("slow")
@Tag("tables")
class KeyIndexesTest {
    @TempDir
    Path directory;

    private final List<IndexProgress> reports = new ArrayList<>();
    private KeyIndexes indexes;
    private UpsertTable items;

    private void start(String... settings) {
        Map<String, String> all = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        items = new UpsertTable(directory.resolve("tables"), all);
        indexes = newIndexes();
    }

    private KeyIndexes newIndexes() {
        return KeyIndexes.in(directory.resolve("keys"), Clock.system());
    }

    @AfterEach
    void close() {
        indexes.close();
        items.close();
    }

    private void upsert(long... keysAndValues) {
        items.upsert(indexes, rows(keysAndValues));
    }

    private static Map<Long, Long> rows(long... keysAndValues) {
        Map<Long, Long> rows = new TreeMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            rows.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return rows;
    }

    private List<Path> tableFiles(String part) {
        return UpsertTable.filesIn(directory.resolve("tables")).stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .toList();
    }

    private List<Path> databases() {
        return UpsertTable.filesIn(directory.resolve("keys")).stream()
                .filter(file -> file.endsWith("CURRENT"))
                .map(Path::getParent)
                .toList();
    }

    /** Commits, and runs {@code meanwhile} just before the first request to the catalog. */
    private Optional<TablePosition> overtaken(Pending pending, Runnable meanwhile) {
        HookedTable hooked = new HookedTable(items.open());
        AtomicBoolean isFirst = new AtomicBoolean(true);
        hooked.hook = (step, location) -> {
            if (step == Step.COMMIT && isFirst.getAndSet(false)) {
                meanwhile.run();
            }
        };
        return pending.commit(indexes, hooked.table);
    }

    @Test
    void formatTwoHasOneSortedFileWithBoundsForEachTouchedPartition() throws IOException {
        start("table.partition.by", "p");
        upsert(1, 1, 2, 4, 3, 2, 4, 3);
        upsert(5, 7, 6, 10);
        upsert(6, 5, 5, 5, 2, 5, 1, 5, 3, -1);

        Table table = items.open();
        List<DeleteFile> deletes = new ArrayList<>();
        SnapshotChanges.builderFor(table).build().addedDeleteFiles().forEach(deletes::add);
        assertThat(deletes).extracting(DeleteFile::recordCount).containsExactlyInAnyOrder(4L, 1L);
        for (DeleteFile file : deletes) {
            List<String> content = new ArrayList<>();
            StoredPositions.read(
                    table.io(), List.of(file), (any, data, position) -> content.add(data + " " + position));
            assertThat(content).isSorted();
            assertThat(content.get(0)).startsWith(path(file.lowerBounds()) + " ");
            assertThat(content.get(content.size() - 1)).startsWith(path(file.upperBounds()) + " ");
        }
        assertThat(items.rows()).isEqualTo(rows(1, 5, 2, 5, 4, 3, 5, 5, 6, 5));
        assertThat(tableFiles("-deletes")).as("key files").isEmpty();
    }

    private static String path(Map<Integer, ByteBuffer> bounds) {
        return StandardCharsets.UTF_8
                .decode(Objects.requireNonNull(bounds.get(MetadataColumns.DELETE_FILE_PATH.fieldId()))
                        .duplicate())
                .toString();
    }

    @Test
    void aVectorReplacesTheEarlierDeletesOfItsFile() {
        start();
        upsert(1, 1, 2, 2, 3, 3, 4, 4);
        upsert(1, -1);
        items.open().updateProperties().set(TableProperties.FORMAT_VERSION, "3").commit();
        upsert(2, -1);
        upsert(3, -1);

        assertThat(items.open().currentSnapshot().summary()).containsEntry("total-delete-files", "1");
        assertThat(items.deleteFiles()).singleElement().matches(ContentFileUtil::isDV);
        assertThat(items.rows()).isEqualTo(rows(4, 4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "3"})
    void aCommitMayWidenTheKeyThatPartitionsTheTable(String formatVersion) {
        start("table.format.version", formatVersion, "table.partition.by", "truncate(10, id)");
        items.open().updateSchema().addColumn("id", Types.IntegerType.get()).commit();
        upsert(1, 1, 2, 2, 3, 3);
        upsert(1, 4);
        assertThat(items.open().schema().findType("id")).isEqualTo(Types.IntegerType.get());

        Pending wider = items.write(rows(2, 5, 1L << 40, 6));
        assertThat(indexes.commit(items.open(), wider.from(), wider.to(), wider.change(), reports::add))
                .isPresent();
        upsert(3, 7);

        assertThat(items.open().schema().findType("id")).isEqualTo(Types.LongType.get());
        assertThat(items.rows()).isEqualTo(rows(1, 4, 2, 5, 3, 7, 1L << 40, 6));
        assertThat(reports).noneMatch(IndexProgress::isRebuild);
        items.assertIndexEqualsTable(indexes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "3"})
    void aCommitThatLosesToACompactionKeepsItsRowsAndConvertsAgain(String formatVersion) {
        start("table.format.version", formatVersion);
        upsert(1, 1, 2, 2, 3, 3);

        assertThat(overtaken(items.write(rows(1, 4)), () -> items.rewrite(1))).isPresent();

        assertThat(items.rows()).isEqualTo(rows(1, 4, 2, 2, 3, 3));
        assertThat(tableFiles("-positions")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "3"})
    void aCommitThatIsReportedAsAConflictWithItselfKeepsItsFiles(String formatVersion) {
        start("table.format.version", formatVersion);
        upsert(1, 1, 2, 2);
        HookedTable hooked = new HookedTable(items.open());
        hooked.hook = (step, location) -> {
            if (step == Step.RESPONSE) {
                throw new CommitFailedException("the retry of a proxy has failed");
            }
        };

        assertThat(items.write(rows(1, 3)).commit(indexes, hooked.table)).isPresent();

        assertThat(items.rows()).isEqualTo(rows(1, 3, 2, 2));
    }

    @Test
    void aCommitDoesNotAddKeyFilesToATableThatWasJustConverted() {
        start("table.deletes", "keys");
        upsert(1, 1);
        upsert(1, 2);
        assertThat(items.deleteFiles()).extracting(DeleteFile::content).containsExactly(FileContent.EQUALITY_DELETES);
        assertThat(databases()).isEmpty();

        overtaken(
                items.write(rows(1, 3)),
                () -> items.open()
                        .updateProperties()
                        .set(DeleteMode.PROPERTY, "positions")
                        .commit());

        assertThat(items.open().currentSnapshot().summary()).containsEntry("total-equality-deletes", "1");
        assertThat(items.rows()).isEqualTo(rows(1, 3));
    }

    @Test
    void aForeignRowWithALiveKeyStopsCommitsUntilItIsDeleted() {
        start();
        upsert(41, 1, 42, 2);
        DataFile foreign = items.write(rows(42, 9, 43, 9)).change().added().get(0);
        items.open().newAppend().appendFile(foreign).commit();

        assertThatThrownBy(() -> upsert(41, 3))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID))
                .hasMessageContainingAll("two rows with the same key", foreign.location())
                .hasMessageNotContaining("key 42");

        items.deleteValue(2);
        upsert(41, 3, 43, 4);
        assertThat(items.rows()).isEqualTo(rows(41, 3, 42, 9, 43, 4));
    }

    @Test
    void aFullDiskStopsCommitsAndLosesNothing() {
        start();
        upsert(1, 1);
        indexes.close();
        Pending pending = items.write(rows(1, 2));

        indexes = new KeyIndexes(directory.resolve("keys"), false, Long.MAX_VALUE, Clock.system(), Randomness.secure());
        assertThatThrownBy(() -> pending.commit(indexes, items.open()))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID))
                .hasMessageContainingAll(directory.resolve("keys") + " is full", "table.brokers");
        indexes.close();

        indexes = newIndexes();
        assertThat(pending.commit(indexes, items.open())).isPresent();
        assertThat(items.rows()).isEqualTo(rows(1, 2));
    }

    @Test
    void anIndexContinuesAfterARestartAndTheExpirationOfItsSnapshot() {
        start();
        upsert(1, 1, 2, 2, 3, 3);
        long indexed = items.open().currentSnapshot().snapshotId();
        try (KeyIndexes other = newIndexes()) {
            items.upsert(other, rows(1, 4));
            assertThat(databases()).as("one for each process").hasSize(2);
            other.discard(items.open());
        }
        indexes.close();
        items.open().expireSnapshots().expireSnapshotId(indexed).commit();

        indexes = newIndexes();
        indexes.update(items.open(), () -> false, reports::add);

        assertThat(reports).singleElement().matches(report -> !report.isRebuild() && report.addedRows() == 1);
        items.assertIndexEqualsTable(indexes);
    }

    @Test
    void anIndexThatIsDamagedOrDeletedIsRebuilt() throws IOException {
        start();
        upsert(1, 1, 2, 2);
        indexes.close();
        for (Path file : UpsertTable.filesIn(directory.resolve("keys"))) {
            if (file.toString().endsWith(".sst")) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[20] ^= 1;
                Files.write(file, bytes);
            }
        }
        indexes = newIndexes();
        upsert(1, 3);

        for (Path file : UpsertTable.filesIn(directory.resolve("keys"))) {
            Files.delete(file);
        }
        indexes.update(items.open(), () -> false, reports::add);
        upsert(2, 4);

        assertThat(reports).singleElement().matches(IndexProgress::isRebuild);
        assertThat(items.rows()).isEqualTo(rows(1, 3, 2, 4));
        assertThat(databases()).hasSize(1);
    }

    @Test
    void anIndexIsDeletedAfterADayWithoutUse() throws IOException {
        start();
        upsert(1, 1);
        Path database = databases().get(0);
        FileTime old = FileTime.fromMillis(
                Clock.system().wallMs() - Duration.ofHours(25).toMillis());
        Files.setLastModifiedTime(database, old);
        try (KeyIndexes other = newIndexes()) {
            other.cleanUp();
        }
        assertThat(databases()).as("open").hasSize(1);

        indexes.close();
        try (KeyIndexes other = newIndexes()) {
            other.cleanUp();
        }
        assertThat(databases()).as("recent").hasSize(1);

        Files.setLastModifiedTime(database, old);
        indexes = newIndexes();
        indexes.cleanUp();
        assertThat(directory.resolve("keys")).isEmptyDirectory();
    }

    @Test
    void onlyTheMostRecentlyUsedIndexesStayOpen() {
        start();
        IndexDirectory files = new IndexDirectory(directory.resolve("keys"), 0, Clock.system(), Randomness.secure());
        try (OpenIndexes open = new OpenIndexes(files, false, 2, Clock.system())) {
            open.acquire("busy", true).ifPresent(busy -> {
                for (String name : List.of("a", "b", "c")) {
                    open.release(open.acquire(name, true).orElseThrow());
                }
                databases().forEach(IndexDirectory::delete);
                open.release(busy);
            });
        }
        assertThat(databases())
                .extracting(database ->
                        database.getName(database.getNameCount() - 2).toString())
                .containsExactly("busy", "c");
    }

    @Test
    void aDraftHasAnIndexOfItsOwn() {
        start();
        upsert(1, 1, 2, 2);
        Table draft = DraftTable.emptyCopy(items.open(), "draft").table();
        draft.updateProperties().set(DeleteMode.PROPERTY, "positions").commit();
        TablePosition position = new CommitStream(draft).read();
        for (long value : new long[] {3, 4}) {
            Pending pending = items.write(rows(1, value));
            position = indexes.commit(draft, position, pending.to(), pending.change())
                    .orElseThrow();
        }

        assertThat(draft.currentSnapshot().summary()).containsEntry("total-position-deletes", "1");
        items.assertIndexEqualsTable(indexes);
    }

    @Test
    void aTemporaryIndexThatAKilledCommandHasLeftIsDeleted(@TempDir Path parent) throws IOException {
        start();
        Path killed = parent.resolve("freshet-keys-1");
        try (KeyIndexes left = KeyIndexes.in(killed, Clock.system())) {
            items.upsert(left, rows(1, 1));
        }
        try (KeyIndexes running = KeyIndexes.in(parent.resolve("freshet-keys-2"), Clock.system())) {
            items.upsert(running, rows(1, 2));
            IndexDirectory.temporaryRoot(parent, Clock.system(), Randomness.secure());
            assertThat(killed).isNotEmptyDirectory();
            try (Stream<Path> all = Files.walk(parent, 3)) {
                all.forEach(path -> assertThat(path.toFile().setLastModified(0)).isTrue());
            }

            IndexDirectory.temporaryRoot(parent, Clock.system(), Randomness.secure());

            assertThat(killed).doesNotExist();
            items.assertIndexEqualsTable(running);
        }
    }

    @Test
    void theCacheFollowsASmallHeap() {
        start();
        assertThat(IndexMemory.cacheBytes(256L << 20)).isEqualTo(32L << 20);
        assertThat(IndexMemory.cacheBytes(8L << 30)).isEqualTo(96L << 20);
    }

    @Test
    void longKeysAreHashed() {
        start();
        byte[] one = IndexKeys.encode(List.of("x".repeat(1_000) + 1));
        assertThat(one).hasSize(33).isNotEqualTo(IndexKeys.encode(List.of("x".repeat(1_000) + 2)));
        assertThat(IndexKeys.encode(List.of("a\",\"b", "c"))).isNotEqualTo(IndexKeys.encode(List.of("a", "b\",\"c")));
    }
}
