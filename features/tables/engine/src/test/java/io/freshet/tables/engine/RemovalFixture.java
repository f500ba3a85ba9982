// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.ColumnNames;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.repair.Backfill;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.TableRepair;
import io.freshet.tables.engine.rows.LiveRows;
import io.freshet.tables.engine.rows.RowPlace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A table whose rows have a key and a number, and the repairs of it. */
abstract class RemovalFixture {
    static final TableName NAME = PublishedTopic.NAME;

    @TempDir
    Path directory;

    final PublishedTopic orders = new PublishedTopic("string", "json");
    Warehouse warehouse;

    @BeforeEach
    void open() {
        warehouse = Warehouse.create(directory);
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    void add(long timestampMs, String key, int number) {
        orders.topic.add(0, timestampMs, key, "{\"n\":" + number + "}", Map.of());
    }

    void addInvalid(long timestampMs) {
        orders.topic.add(0, timestampMs, "invalid", "not JSON", Map.of());
    }

    PublishSettings settings() {
        return PublishSettings.of("orders", NAME, orders.settings).endingWhenCaughtUp(true);
    }

    void publish() {
        Tables.publish(warehouse, orders.topic.open(), settings(), () -> false, _ -> {});
    }

    Table table() {
        return warehouse.open(NAME);
    }

    Table letterTable() {
        return warehouse.open(NAME.deadLetters());
    }

    TableRepair repair() {
        return new TableRepair(warehouse, settings(), Randomness.secure());
    }

    Backfill.Done backfill(boolean restoresErased) {
        return repair().backfill()
                .restoringErased(restoresErased)
                .acceptingDeadLetters(restoresErased)
                .run(orders.topic.open(), LogPoint.parse("earliest"), LogPoint.parse("latest"), () -> false, _ -> {})
                .orElseThrow();
    }

    void rewrite() {
        Rewrite rewrite = new Rewrite(warehouse, "orders", NAME, orders.settings, Randomness.secure());
        assertThat(rewrite.run(orders.topic.open(), RewriteFixture.NOTHING, () -> false, _ -> {}))
                .isPresent();
    }

    void seek(String point) {
        repair().seek().run(orders.topic.open(), LogPoint.parse(point));
        publish();
    }

    void maintain() {
        Tables.maintain(warehouse, NAME, new TableMaintenance.Limits(1 << 20, Duration.ofDays(1)));
    }

    List<String> rows() {
        List<String> rows = new ArrayList<>();
        LiveRows.read(table(), row -> rows.add(row.getField(ColumnNames.KEY) + "" + row.getField("n")));
        return rows.stream().sorted().toList();
    }

    List<Long> letters() {
        List<Long> offsets = new ArrayList<>();
        warehouse
                .find(NAME.deadLetters())
                .ifPresent(found ->
                        LiveRows.read(found, row -> offsets.add(RowPlace.of(row).offset())));
        return offsets.stream().sorted().toList();
    }

    List<String> findings() {
        return orders.check(warehouse).findings();
    }

    /** Runs each repair, and lastly one without the topic's first records and the table's history. */
    void assertThroughAllRepairs(List<String> rows, List<Long> letters) {
        Map<String, Runnable> steps = new LinkedHashMap<>();
        steps.put("nothing", () -> {});
        steps.put("backfill", () -> backfill(false));
        steps.put("rewrite", this::rewrite);
        steps.put("seek", () -> seek("earliest"));
        steps.put("replay", () -> repair().replay().run(DeadLetterFilter.ALL, orders.topic::open));
        steps.put("expiry", () -> {
            orders.topic.deleteBefore(0, 4);
            Deletions.expireSnapshots(table());
            assertThat(backfill(false).lost()).isZero();
        });
        steps.forEach((name, step) -> {
            step.run();
            assertThat(rows()).as("rows after %s", name).isEqualTo(rows);
            assertThat(letters()).as("dead letters after %s", name).isEqualTo(letters);
            assertThat(findings()).as("findings after %s", name).isEmpty();
        });
    }
}
