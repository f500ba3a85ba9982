// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.repair.RowExpiry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code table.row.retention.ms} */
@Tag("slow")
@Tag("tables")
class RowExpiryTest extends RemovalFixture {
    private static final long RETENTION_MS = Duration.ofDays(100).toMillis();
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final long nowMs = Clock.system().wallMs();

    @BeforeEach
    void setRetention() {
        orders.settings.put("table.row.retention.ms", Long.toString(RETENTION_MS));
    }

    private long daysAgo(int days) {
        return nowMs - days * DAY_MS;
    }

    private void expireAfter(int days) {
        RowExpiry.run(table(), Tables.letters(warehouse, NAME), nowMs + days * DAY_MS, true, Randomness.secure());
    }

    @ParameterizedTest
    @CsvSource({"append,,2", "upsert,positions,2", "upsert,positions,3", "upsert,keys,2"})
    void expiredRowsAndDeadLettersStayRemoved(String mode, @Nullable String deletes, String formatVersion) {
        orders.settings.putAll(Map.of(
                "table.mode",
                mode,
                "table.format.version",
                formatVersion,
                "table.deletes",
                Objects.requireNonNullElse(deletes, "")));
        add(daysAgo(300), "a", 0);
        add(daysAgo(300), "b", 1);
        addInvalid(daysAgo(300));
        publish();
        add(daysAgo(200), "c", 3);
        add(daysAgo(1), "a", 4);
        add(-1, "timeless", 5);
        add(daysAgo(1), "d", 6);
        addInvalid(daysAgo(1));
        publish();

        maintain();
        add(daysAgo(0), "b", 8);
        add(daysAgo(0), "d", 9);
        publish();

        List<String> rows = mode.equals("append")
                ? List.of("a4", "b8", "d6", "d9", "timeless5")
                : List.of("a4", "b8", "d9", "timeless5");
        assertThroughAllRepairs(rows, List.of(7L));
    }

    @Test
    void anEarlierVersionOfAnExpiredRowDoesNotReturn() {
        orders.settings.put("table.mode", "upsert");
        add(daysAgo(1), "b", 0);
        add(daysAgo(1), "c", 1);
        add(daysAgo(1), "d", 2);
        add(daysAgo(1), "e", 3);
        add(daysAgo(1), "a", 4);
        add(daysAgo(200), "a", 5);
        publish();

        maintain();

        assertThroughAllRepairs(List.of("b0", "c1", "d2", "e3"), List.of());
    }

    @Test
    void aWholeFileIsDroppedAndAnotherOneIsRewrittenOnlyWhenOverdue() {
        add(daysAgo(101), "a", 0);
        publish();
        add(daysAgo(101), "b", 1);
        add(daysAgo(85), "c", 2);
        add(daysAgo(1), "d", 3);
        publish();

        expireAfter(0);
        assertThat(rows()).containsExactly("b1", "c2", "d3");
        assertThat(table().currentSnapshot().operation()).isEqualTo("delete");

        expireAfter(10);
        assertThat(rows()).containsExactly("c2", "d3");
        assertThat(table().currentSnapshot().operation())
                .as("streaming readers must not get the kept rows again")
                .isEqualTo("overwrite");

        long snapshotId = table().currentSnapshot().snapshotId();
        expireAfter(20);
        assertThat(table().currentSnapshot().snapshotId()).isEqualTo(snapshotId);
        assertThat(findings()).isEmpty();
    }

    @Test
    void filesWithoutBoundsAreRead() {
        orders.table(warehouse)
                .updateProperties()
                .set("write.metadata.metrics.column._kafka.timestamp", "none")
                .commit();
        add(daysAgo(101), "a", 0);
        add(daysAgo(1), "b", 1);
        publish();

        expireAfter(0);
        assertThat(rows()).containsExactly("a0", "b1");
        expireAfter(10);
        assertThat(rows()).containsExactly("b1");
    }

    @Test
    void nothingExpiresAfterTheSettingIsRemovedAndABackfillCanRestoreTheRows() {
        add(daysAgo(200), "a", 0);
        publish();
        long before = table().currentSnapshot().snapshotId();
        maintain();
        assertThatThrownBy(() -> Tables.rollBack(warehouse, NAME, before)).hasMessageContaining("--restore-erased");

        orders.settings.remove("table.row.retention.ms");
        add(daysAgo(200), "b", 1);
        publish();
        maintain();
        seek("earliest");
        assertThat(rows()).containsExactly("b1");

        backfill(true);
        assertThat(rows()).containsExactly("a0", "b1");
        assertThat(findings()).isEmpty();
    }

    @Test
    void aRunningRepairDelaysItByADay() {
        add(daysAgo(101), "a", 0);
        publish();
        Claim.take(table(), "running");

        expireAfter(9);
        assertThat(rows()).containsExactly("a0");
        expireAfter(11);
        assertThat(rows()).isEmpty();
    }
}
