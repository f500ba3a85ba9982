// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.commit.MaintenanceCommit;
import io.freshet.tables.engine.index.DeleteMode;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compaction of tables that delete rows by position, while their publishers go on. {@code -Dfreshet.upkeep.seeds} runs more seeds. */
@Tag("slow")
@Tag("tables")
class PositionCompactionTest extends PositionMaintenanceFixture {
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
        assertThat(new CommitPriority(table()).isRequested()).isFalse();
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
            MaintenanceCommit manifests = new MaintenanceCommit(orders.table(repeating));
            assertThatThrownBy(() ->
                            manifests.commit(view -> view.rewriteManifests().clusterBy(file -> "")))
                    .isInstanceOf(CommitStateUnknownException.class);
        }
        check();
    }
}
