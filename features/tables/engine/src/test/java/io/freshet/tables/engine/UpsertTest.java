// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.service.TopicSettings;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.verify.TableReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows that are replaced by key. */
class UpsertTest {
    @TempDir
    Path directory;

    private static PublishedTopic topic(String keyFormat, String valueFormat) {
        PublishedTopic topic = new PublishedTopic(keyFormat, valueFormat);
        topic.settings.put("table.mode", "upsert");
        return topic;
    }

    @Test
    void theNewestRecordOfAKeyIsItsRowAndATombstoneDeletesIt() throws IOException {
        PublishedTopic orders = topic("string", "string");
        orders.topic.add(0, "a", "1");
        orders.topic.add(0, "b", "1");
        orders.topic.add(0, "a", "2");
        orders.topic.add(0, null, "no key");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
            assertThat(TableRows.of(orders.table(warehouse))).containsExactly("0/1 b=1", "0/2 a=2");
            assertThat(orders.letters(warehouse)).singleElement().asString().contains("key must not be null");
            orders.topic.add(0, "b", null);
            orders.topic.add(0, "c", null);
            orders.topic.add(0, "a", "3");
            orders.publish(warehouse);
            assertThat(TableRows.of(orders.table(warehouse))).containsExactly("0/6 a=3");
            assertThat(orders.check(warehouse).findings()).isEmpty();
            TableReport.PartitionReport report =
                    orders.check(warehouse).partitions().get(0);
            assertThat(report.rows()).isEqualTo(1);
            assertThat(report.rows() + report.replaced() + report.deadLetters()).isEqualTo(report.endOffset());

            orders.settings.put("table.mode", "append");
            assertThatThrownBy(() -> orders.publish(warehouse))
                    .hasMessageContaining("is an upsert table with the key columns key");
        }
    }

    @Test
    void aNewTableDeletesPositionsUnlessTheClusterHasOldBrokers() {
        Map<String, String> upsert = Map.of("table.mode", "upsert");
        Map<String, String> mixed = Map.of("table.mode", "upsert", TopicTable.OLD_BROKERS, "true");

        assertThat(TopicSettings.of(new TopicTable("t", "id", upsert))
                        .newTable()
                        .properties())
                .containsEntry(DeleteMode.PROPERTY, "positions");
        assertThat(TopicSettings.of(new TopicTable("t", "id", mixed)).newTable().properties())
                .doesNotContainKey(DeleteMode.PROPERTY);
        assertThatThrownBy(() -> RowSettings.of(Map.of("table.deletes", "keys")))
                .hasMessageContaining("table.deletes applies only to upsert tables");
    }

    @Test
    void anExistingTableKeepsItsDeletesAndRejectsAnotherSetting() {
        PublishedTopic orders = topic("string", "string");
        orders.settings.put("table.deletes", "keys");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            for (int i = 0; i < 2; i++) {
                orders.topic.add(0, "a", "1");
                orders.publish(warehouse);
                orders.settings.remove("table.deletes");
            }
            assertThat(orders.table(warehouse).currentSnapshot().summary())
                    .containsEntry("total-equality-deletes", "1");

            orders.settings.put("table.deletes", "positions");
            assertThatThrownBy(() -> orders.publish(warehouse))
                    .hasMessageContaining("Run freshet table convert --topic orders --deletes positions");
            assertThatThrownBy(() -> PublishSettings.of("sales", PublishedTopic.NAME, orders.settings)
                            .requireDeletesOf(orders.table(warehouse)))
                    .hasMessageContaining("Run freshet table convert --table topics.orders --deletes positions");
        }
    }

    /** A row may move to another partition, and columns may come in between. */
    @Test
    void keysMayBeFieldsAndRowsMayChangeTheirPartition() throws IOException {
        PublishedTopic orders = topic("json", "json");
        orders.settings.put("table.key.columns", "id,shop");
        orders.settings.put("table.partition.by", "kind");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.topic.add(0, "{\"id\": 1, \"shop\": \"s\"}", "{\"id\": 1, \"shop\": \"s\", \"kind\": \"a\"}");
            orders.topic.add(0, "{\"id\": 2, \"shop\": \"s\"}", "{\"id\": 2, \"shop\": \"s\", \"kind\": \"a\"}");
            orders.publish(warehouse);
            for (int i = 0; i < 10; i++) {
                orders.topic.add(0, null, "{\"id\": 1, \"shop\": \"s\", \"kind\": \"b\", \"n" + i + "\": " + i + "}");
            }
            orders.topic.add(0, "{\"id\": 2, \"shop\": \"s\"}", null);
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse)).containsExactly("0/11 [id=1, shop=s, kind=b, n9=9]");
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    private static String change(String operation, String before, String after) {
        return "{\"schema\": {}, \"payload\": {\"op\": \"" + operation + "\", \"before\": " + before + ", \"after\": "
                + after + ", \"source\": {\"db\": \"d\"}}}";
    }

    @Test
    void changesOfADatabaseAreAppliedOrKept() throws IOException {
        for (String mode : new String[] {"upsert", "append"}) {
            PublishedTopic orders = topic("json", "json");
            orders.settings.put("table.mode", mode);
            orders.settings.put("table.envelope", "debezium");
            if (mode.equals("upsert")) {
                orders.settings.put("table.key.columns", "id");
            }
            try (Warehouse warehouse = Warehouse.create(directory.resolve(mode))) {
                orders.topic.add(0, "{\"id\": 1}", change("c", "null", "{\"id\": 1, \"v\": \"a\"}"));
                orders.topic.add(0, "{\"id\": 2}", change("r", "null", "{\"id\": 2, \"v\": \"b\"}"));
                orders.publish(warehouse);
                orders.topic.add(0, "{\"id\": 1}", change("u", "null", "{\"id\": 1, \"v\": \"c\"}"));
                orders.topic.add(0, "{\"id\": 2}", change("d", "{\"id\": 2}", "null"));
                orders.topic.add(0, "{\"id\": 2}", null);
                orders.topic.add(0, "{\"id\": 2}", "{\"id\": 3}");
                orders.publish(warehouse);
                if (mode.equals("upsert")) {
                    assertThat(orders.rows(warehouse)).containsExactly("0/2 [_key=[id=1], id=1, v=c]");
                } else {
                    assertThat(orders.rows(warehouse))
                            .hasSize(4)
                            .last()
                            .asString()
                            .contains("0/3");
                    assertThat(orders.rows(warehouse).get(3)).contains("id=2").contains("_op=d");
                }
                assertThat(orders.letters(warehouse))
                        .singleElement()
                        .asString()
                        .contains("not a Debezium change event");
                assertThat(orders.check(warehouse).findings()).isEmpty();
            }
        }
    }

    @Test
    @Tag("slow")
    @Tag("tables")
    void aPublisherThatIsKilledLeavesTheNewestRows() throws IOException {
        PublishedTopic orders = topic("string", "string");
        orders.settings.put("table.lag.ms", "0");
        TreeMap<String, String> expected = new TreeMap<>();
        Random random = new Random(5);
        for (int life = 0; life < 15; life++) {
            for (int i = random.nextInt(15); i >= 0; i--) {
                String key = "k" + random.nextInt(8);
                String value = random.nextInt(4) == 0 ? null : life + "." + i;
                orders.topic.add(0, key, value);
                if (value == null) {
                    expected.remove(key);
                } else {
                    expected.put(key, value);
                }
            }
            try (Warehouse warehouse = FaultyWarehouse.dyingAfter(directory, random.nextInt(80))) {
                orders.publish(warehouse);
            } catch (FaultyWarehouse.Killed e) {
                // The next life goes on.
            }
        }
        try (Warehouse warehouse = Warehouse.open(directory)) {
            orders.publish(warehouse);
            assertThat(TableRows.of(orders.table(warehouse)))
                    .extracting(row -> row.substring(row.indexOf(' ') + 1))
                    .containsExactlyInAnyOrderElementsOf(
                            expected.entrySet().stream().map(Object::toString).toList());
            assertThat(orders.check(warehouse).findings()).isEmpty();

            Table table = orders.table(warehouse);
            Deletions.asFault(table, table.newDelete().deleteFromRowFilter(Expressions.alwaysTrue()));
            assertThat(orders.check(warehouse).findings()).isNotEmpty();
        }
    }
}
