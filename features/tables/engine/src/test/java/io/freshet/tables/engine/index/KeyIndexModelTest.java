// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.index.HookedTable.Step;
import io.freshet.tables.engine.index.UpsertTable.Pending;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random upserts must leave the rows of a plain map, and an index that equals the table. Each commit may fail, or be overtaken by another
 * engine or publisher, at any access to a file or the catalog. {@code -Dfreshet.index.seeds} runs more seeds.
 */
@SuppressWarnings("NullAway.Init")
@Tag("slow")
@Tag("tables")
class KeyIndexModelTest {
    private static final int KEYS = 12;
    private static final int ROUNDS = 10;

    @TempDir
    Path directory;

    /** The expected rows of each snapshot. */
    private final Map<Long, Map<Long, Long>> models = new HashMap<>();

    /** The changes of each commit that was attempted, by its ID. */
    private final Map<String, Map<Long, Long>> attempted = new HashMap<>();

    private final List<String> events = new ArrayList<>();
    private Random random;
    private UpsertTable items;
    private KeyIndexes indexes;
    private KeyIndexes second;
    private long value;

    static IntStream seeds() {
        int first = Integer.getInteger("freshet.index.seed", 0);
        return IntStream.range(first, first + Integer.getInteger("freshet.index.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theTableAndTheIndexEqualAMap(int seed) throws IOException {
        random = new Random(seed * 7919L);
        Map<String, String> settings = Map.of(
                "table.format.version", seed % 2 == 0 ? "2" : "3", "table.partition.by", seed % 4 < 2 ? "" : "p");
        indexes = newIndexes();
        second = newIndexes();
        try (UpsertTable table = new UpsertTable(directory.resolve("tables"), settings)) {
            items = table;
            write(Map.of(0L, ++value)).commit(indexes, items.open());
            for (int round = 0; round < ROUNDS; round++) {
                commitWithFault();
                assertRows();
                if (random.nextBoolean()) {
                    disturbTable();
                }
                if (random.nextInt(3) == 0) {
                    disturbIndex();
                }
                if (random.nextInt(3) == 0 || round == ROUNDS - 1) {
                    assertRows();
                    assertThat(indexes.update(items.open(), () -> false, progress -> {}))
                            .isTrue();
                    items.assertIndexEqualsTable(indexes);
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("Seed " + seed + " failed after " + events, e);
        } finally {
            indexes.close();
            second.close();
        }
    }

    private KeyIndexes newIndexes() {
        return KeyIndexes.in(directory.resolve("keys"), Clock.system());
    }

    private Map<Long, Long> changes(int parity) {
        Map<Long, Long> changes = new TreeMap<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            changes.put(random.nextInt(KEYS / 2) * 2L + parity, random.nextInt(5) == 0 ? -1 : ++value);
        }
        return changes;
    }

    @SafeVarargs
    private Pending write(Map<Long, Long>... writers) {
        Pending pending = items.write(writers);
        Map<Long, Long> all = new TreeMap<>();
        for (Map<Long, Long> one : writers) {
            all.putAll(one);
        }
        attempted.put(pending.to().commitId(), all);
        return pending;
    }

    private void commitWithFault() {
        Pending pending = write(changes(0), changes(1));
        HookedTable hooked = new HookedTable(items.open());
        Step kind = Step.values()[random.nextInt(Step.values().length)];
        int[] left = {random.nextInt(kind == Step.READ ? 10 : kind == Step.WRITE || kind == Step.REFRESH ? 3 : 1)};
        boolean fails = random.nextInt(3) == 0;
        hooked.hook = (step, location) -> {
            if (step == kind && left[0]-- == 0) {
                events.add((fails ? "failure at " : "overtaken at ") + step);
                if (fails) {
                    throw failure(step);
                }
                disturbTable();
            }
        };
        events.add("commit");
        try {
            Optional<TablePosition> after = pending.commit(indexes, hooked.table);
            model();
            assertThat(attempted.containsKey(pending.to().commitId())).isEqualTo(after.isEmpty());
        } catch (FreshetException e) {
            assertThat(e.kind()).as("%s", e).isEqualTo(ErrorKind.UNAVAILABLE);
            assertThat(left[0]).as("%s", e).isNegative();
        }
    }

    private RuntimeException failure(Step step) {
        if (step != Step.COMMIT && step != Step.RESPONSE) {
            return new UncheckedIOException(new IOException("injected"));
        }
        return random.nextBoolean()
                ? new CommitFailedException("injected")
                : new CommitStateUnknownException(new IOException("injected"));
    }

    /** The expected rows of the current snapshot. */
    private Map<Long, Long> model() {
        Table table = items.open();
        return model(table, table.currentSnapshot().snapshotId());
    }

    private Map<Long, Long> model(Table table, @Nullable Long snapshotId) {
        if (snapshotId == null) {
            return Map.of();
        }
        if (!models.containsKey(snapshotId)) {
            Snapshot snapshot = table.snapshot(snapshotId);
            Map<Long, Long> rows = new TreeMap<>(model(table, snapshot.parentId()));
            StreamHead.of(snapshot)
                    .map(head -> attempted.remove(head.commitId()))
                    .ifPresent(rows::putAll);
            rows.values().removeIf(one -> one < 0);
            models.put(snapshotId, rows);
        }
        return Objects.requireNonNull(models.get(snapshotId));
    }

    private void assertRows() {
        assertThat(items.rows()).isEqualTo(model());
    }

    private void disturbTable() {
        Map<Long, Long> rows = new TreeMap<>(model());
        Table table = items.open();
        int dice = random.nextInt(10);
        events.add("disturbance " + dice);
        switch (dice) {
            case 0 -> items.compact();
            case 1 -> items.rewrite(1 + random.nextInt(4));
            case 2 -> {
                Set<Long> ids = changes(random.nextInt(2)).keySet();
                items.deletePositions(ids);
                rows.keySet().removeAll(ids);
                models.put(items.open().currentSnapshot().snapshotId(), rows);
            }
            case 3 -> {
                long gone = rows.getOrDefault((long) random.nextInt(KEYS), 0L);
                items.deleteValue(gone);
                rows.values().remove(gone);
                models.put(items.open().currentSnapshot().snapshotId(), rows);
            }
            case 4 -> { // a broker of an earlier release
                Pending pending = write(changes(0), changes(1));
                assertThat(new CommitStream(table).commit(pending.from(), pending.to(), pending.change()))
                        .isPresent();
            }
            case 5 ->
                assertThat(write(changes(0), changes(1)).commit(second, table)).isPresent();
            case 6, 7 -> { // back, or to a snapshot that an earlier rollback has undone
                List<Snapshot> all = new ArrayList<>();
                table.snapshots().forEach(all::add);
                all.removeIf(snapshot -> StreamHead.of(snapshot).isEmpty());
                Snapshot target = all.get(Math.max(0, all.size() - 1 - random.nextInt(5)));
                table.manageSnapshots().setCurrentSnapshot(target.snapshotId()).commit();
            }
            case 8 -> table.rewriteManifests().clusterBy(file -> 0).commit();
            default ->
                table.updateProperties()
                        .set(TableProperties.FORMAT_VERSION, "3")
                        .commit();
        }
        model();
    }

    private void disturbIndex() throws IOException {
        int dice = random.nextInt(6);
        events.add("index disturbance " + dice);
        Path keys = directory.resolve("keys");
        Path backup = directory.resolve("backup");
        if (dice == 0) {
            indexes.discard(items.open());
            return;
        }
        indexes.close();
        second.close();
        List<Path> files = UpsertTable.filesIn(keys);
        if (dice == 1 && !files.isEmpty()) {
            Files.delete(files.get(random.nextInt(files.size())));
        } else if (dice == 2 && !files.isEmpty()) {
            Path file = files.get(random.nextInt(files.size()));
            byte[] bytes = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        } else if (dice < 5) {
            boolean restores = Files.exists(backup);
            copy(restores ? backup : keys, restores ? keys : backup);
        }
        indexes = newIndexes();
        second = newIndexes();
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : UpsertTable.filesIn(to)) {
            Files.delete(file);
        }
        for (Path file : UpsertTable.filesIn(from)) {
            Path copy = to.resolve(from.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
