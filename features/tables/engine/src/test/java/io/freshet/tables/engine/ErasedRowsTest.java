// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.rows.RowPlace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.SnapshotUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows and dead letters that another engine has deleted stay deleted. */
@Tag("slow")
@Tag("tables")
class ErasedRowsTest extends RemovalFixture {
    private static final long NOW_MS = 1_000_000;

    /** The key b has the offsets 1 and 3, and the dead letters have 4 and 5. */
    private void publish(String mode) {
        orders.settings.put("table.mode", mode);
        add(NOW_MS, "a", 0);
        add(NOW_MS, "b", 1);
        publish();
        add(NOW_MS, "c", 2);
        add(NOW_MS, "b", 3);
        addInvalid(NOW_MS);
        addInvalid(NOW_MS);
        publish();
    }

    private static boolean isOfB(RowPlace place) {
        return place.offset() == 1 || place.offset() == 3;
    }

    private static void erase(Table table, Predicate<RowPlace> isErased, String how) {
        if (how.contains("copy")) {
            Deletions.copyOnWrite(table, isErased).commit();
        } else {
            Deletions.mergeOnRead(table, isErased);
        }
        if (how.contains("expire")) {
            Deletions.compactAndExpire(table);
        }
    }

    @ParameterizedTest
    @CsvSource({"append,copy", "append,merge and expire", "upsert,merge", "upsert,copy and expire"})
    void noRepairRestoresThem(String mode, String how) {
        publish(mode);
        erase(table(), ErasedRowsTest::isOfB, how);
        erase(letterTable(), place -> place.offset() == 4, how);
        add(NOW_MS, "d", 6);
        publish();

        assertThroughAllRepairs(List.of("a0", "c2", "d6"), List.of(5L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void aBackfillRestoresThemWithConfirmation(String mode) {
        publish(mode);
        List<String> all = rows();
        erase(table(), ErasedRowsTest::isOfB, "copy");
        erase(letterTable(), _ -> true, "copy");
        seek("earliest");

        backfill(true);
        assertThat(rows()).isEqualTo(all);
        rewrite();
        assertThat(rows()).isEqualTo(all);
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void skippedRecordsArePublishedAndErasedOnesAreNot(String mode) {
        publish(mode);
        add(NOW_MS, "skipped", 6);
        seek("latest");
        erase(table(), ErasedRowsTest::isOfB, "copy");

        assertThatThrownBy(this::rewrite).hasMessageContaining("1 offsets were skipped");
        seek("earliest");

        assertThat(rows()).containsExactly("a0", "c2", "skipped6");
        assertThat(findings()).isEmpty();
    }

    @Test
    void anErasedDeadLetterThatFitsNowDoesNotReplaceItsRow() {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.json.mismatches", "reject"));
        orders.table(warehouse)
                .updateSchema()
                .addColumn("x", Types.LongType.get())
                .commit();
        add(NOW_MS, "a", 0);
        orders.topic.add(0, NOW_MS, "a", "{\"n\":1,\"x\":true}", Map.of());
        publish();
        erase(letterTable(), _ -> true, "copy");
        table().updateSchema().renameColumn("x", "y").commit();
        table().updateSchema().addColumn("x", Types.BooleanType.get()).commit();

        assertThat(findings()).isEmpty();
        backfill(false);
        rewrite();
        assertThat(rows()).containsExactly("a0");

        backfill(true);
        assertThat(rows()).containsExactly("a1");
    }

    @ParameterizedTest
    @CsvSource({"append,copy", "append,copy and expire", "upsert,copy"})
    void aRowThatFreshetHasLostIsReportedBesideThem(String mode, String how) {
        publish(mode);
        Deletions.asFault(table(), Deletions.copyOnWrite(table(), place -> place.offset() == 2));
        erase(table(), ErasedRowsTest::isOfB, how);
        assertThat(findings()).isNotEmpty();
        maintain();
        assertThat(findings()).isNotEmpty();

        backfill(how.contains("expire"));
        assertThat(rows()).contains("c2");
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "copy and expire"})
    void changedValuesAreReportedBesideThem(String how) {
        publish("append");
        erase(table(), ErasedRowsTest::isOfB, "copy");
        Deletions.update(table(), row -> row.setField("n", 9L)).commit();
        if (how.contains("expire")) {
            Deletions.compactAndExpire(table());
        }
        maintain();

        assertThat(findings()).singleElement().asString().contains("the rows differ from those that were published");
        assertThat(backfill(false).stay().values()).containsExactly(2L);
        assertThat(rows()).containsExactly("a0", "c2");
    }

    @Test
    void aTombstoneStillSupersedesADeadLetter() {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.json.mismatches", "reject"));
        orders.table(warehouse)
                .updateSchema()
                .addColumn("x", Types.LongType.get())
                .commit();
        add(NOW_MS, "a", 0);
        orders.topic.add(0, NOW_MS, "b", "{\"n\":1,\"x\":true}", Map.of());
        orders.topic.add(0, NOW_MS, "b", null, Map.of());
        addInvalid(NOW_MS);
        publish();
        erase(letterTable(), place -> place.offset() == 3, "copy and expire");
        table().updateSchema().renameColumn("x", "y").commit();
        table().updateSchema().addColumn("x", Types.BooleanType.get()).commit();

        assertThat(repair().replay()
                        .run(DeadLetterFilter.ALL, orders.topic::open)
                        .superseded())
                .isOne();

        assertThat(rows()).containsExactly("a0");
    }

    @Test
    void aRangeIsVerifiedBeforeAndAfterMaintenance() {
        publish("append");
        erase(table(), place -> place.offset() == 0, "copy");
        for (int i = 0; i < 2; i++) {
            for (String from : List.of("0", "2")) {
                TableRange range = new TableRange(LogPoint.parse(from), LogPoint.parse("3"));
                assertThat(Tables.verify(warehouse, NAME, range, Optional.empty(), Map.of())
                                .findings())
                        .isEmpty();
            }
            maintain();
        }
    }

    @Test
    void aRollbackPastAnErasureNeedsConfirmation() {
        publish("append");
        long before = table().currentSnapshot().snapshotId();
        erase(table(), ErasedRowsTest::isOfB, "copy");
        publish();
        long after = table().currentSnapshot().snapshotId();
        maintain();

        assertThatThrownBy(() -> Tables.rollBack(warehouse, NAME, before)).hasMessageContaining("--restore-erased");
        Tables.rollBack(warehouse, NAME, after);
        assertThat(findings()).isEmpty();
        rewrite();
        assertThat(rows()).containsExactly("a0", "c2");

        Tables.rollBack(warehouse, NAME, before, true);
        backfill(false);
        assertThat(rows()).containsExactly("a0", "b1", "b3", "c2");
        assertThat(findings()).isEmpty();
    }

    @Test
    void aRollbackPastErasedDeadLettersNeedsConfirmation() {
        publish("append");
        long first = SnapshotUtil.oldestAncestor(table()).snapshotId();
        erase(letterTable(), _ -> true, "copy");

        assertThatThrownBy(() -> Tables.rollBack(warehouse, NAME, first)).hasMessageContaining("--restore-erased");
        maintain();
        assertThatThrownBy(() -> Tables.rollBack(warehouse, NAME, first)).hasMessageContaining("--restore-erased");

        Tables.rollBack(warehouse, NAME, first, true);
        publish();
        assertThat(letters()).containsExactly(4L, 5L);
        assertThat(findings()).isEmpty();
    }

    @Test
    void anErasureUnderAnEarlierReleaseIsFound() {
        publish("append");
        erase(table(), ErasedRowsTest::isOfB, "copy");
        publish();
        table().updateProperties().remove("freshet.foreign-deletes").commit();
        Deletions.expireSnapshots(table());

        rewrite();

        assertThat(rows()).containsExactly("a0", "c2");
        assertThat(findings()).isEmpty();
    }

    @Test
    void startingOverOmitsThem() {
        publish("upsert");
        erase(table(), ErasedRowsTest::isOfB, "copy");

        repair().seek().startOver(orders.topic.open(), LogPoint.parse("earliest"), false);
        publish();

        assertThat(rows()).containsExactly("a0", "c2");
    }

    @Test
    void manyScatteredRowsTakeBoundedSpace() {
        int count = 3 * OffsetRuns.MAX_RUNS;
        orders.topic.recordsPerPoll = 1_000;
        IntStream.range(0, count).forEach(number -> add(NOW_MS, "k", number));
        publish();
        erase(table(), place -> place.offset() % 2 == 1, "copy");

        backfill(false);

        assertThat(rows()).hasSize(count / 2);
        assertThat(findings()).isEmpty();
        assertThat(table().properties().get("freshet.erasures")).hasSizeLessThan(5 * OffsetRuns.MAX_RUNS);
        assertThatThrownBy(() -> seek("earliest")).hasMessageContaining("use freshet table backfill");
    }
}
