// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.verify.TableReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values of JSON in columns, and dead letters, through whole publishers. */
class FieldsTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("string", "json");
    private final MemoryTopic topic = orders.topic;

    @Test
    void fieldsBecomeColumnsWithTheFirstRecordsThatHaveThem() throws IOException {
        topic.add(0, "a", "{\"id\": 1, \"price\": 5, \"who\": {\"name\": \"Zoë 🦊 \\u0000\"}}");
        topic.add(0, "b", "{\"id\": 2, \"price\": 5.5, \"tags\": [\"x\", null], \"none\": null, \"empty\": {}}");
        topic.add(0, "c", null);
        try (Warehouse warehouse = Warehouse.create(directory)) {
            assertThat(orders.publish(warehouse)).containsExactly(new CommitReport(3, 3, 0));
            topic.add(0, "d", "{\"id\": 3, \"who\": {\"mail\": \"z@y\", \"age\": 7}}");
            orders.publish(warehouse);
            assertThat(orders.rows(warehouse))
                    .containsExactly(
                            "0/0 [_key=a, id=1, price=5.0, who=[name=Zoë 🦊 \0]]",
                            "0/1 [_key=b, id=2, price=5.5, tags=[x, null], _exact={empty={}}]",
                            "0/2 [_key=c]",
                            "0/3 [_key=d, id=3, who=[mail=z@y, age=7]]");
            assertThat(orders.type(warehouse, "price")).isEqualTo("double");
            assertThat(orders.type(warehouse, "who.age")).isEqualTo("long");
            assertThat(orders.type(warehouse, "_key")).isEqualTo("string");
            assertThat(orders.check(warehouse).findings()).isEmpty();
            assertThat(orders.letters(warehouse)).isEmpty();
        }
    }

    @Test
    void whatDoesNotFitGoesToTheDeadLettersAndIsAccountedFor() throws IOException {
        orders.rejectingMismatches();
        topic.add(0, "a", "{\"id\": 1}");
        topic.add(0, "b", "{\"id\": \"one\"}");
        topic.add(0, "c", "no JSON");
        topic.addGap(0, 2);
        topic.add(0, "d", "{\"id\": 1.5, \"id\": 1}");
        topic.add(0, "e", "{\"y\": [1, true]}");
        topic.add(0, "f", "{\"x\": \"\\ud83e\"}");
        topic.add(0, "g", "[1]");
        topic.add(0, "h", "{\"id\": 2}");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            assertThat(orders.publish(warehouse)).containsExactly(new CommitReport(2, 2, 2, 6, 0));
            assertThat(orders.rows(warehouse)).containsExactly("0/0 [_key=a, id=1]", "0/9 [_key=h, id=2]");
            assertThat(orders.letters(warehouse))
                    .hasSize(6)
                    .contains(
                            "0/1 b={\"id\": \"one\"}: The field id has type string, but its column has type long; declare the field as json or another type that holds both in table.column.types and rewrite the table");
            TableReport report = orders.check(warehouse);
            assertThat(report.findings()).isEmpty();
            assertThat(report.partitions().get(0).deadLetters()).isEqualTo(6);

            orders.settings.put("table.errors", "skip");
            topic.add(0, "i", "{");
            assertThat(orders.publish(warehouse)).containsExactly(new CommitReport(0, 2, 2, 0, 1));
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    /** Dies at any of its file operations, also between the commits of the two tables. */
    @Test
    void aPublisherThatIsKilledLeavesEachRecordInOneOfBothTablesOnce() throws IOException {
        orders.settings.put("table.lag.ms", "0");
        Random random = new Random(3);
        int records = 0;
        int kills = 0;
        for (int life = 0; life < 20; life++) {
            for (int i = random.nextInt(6); i >= 0; i--) {
                boolean isFitting = random.nextInt(3) > 0;
                topic.add(0, "k", isFitting ? "{\"f" + random.nextInt(life + 1) + "\": " + i + "}" : "life " + life);
                records++;
            }
            try (Warehouse warehouse = FaultyWarehouse.dyingAfter(directory, random.nextInt(60))) {
                orders.publish(warehouse);
            } catch (FaultyWarehouse.Killed e) {
                kills++;
            }
        }
        assertThat(kills).isPositive();
        try (Warehouse warehouse = Warehouse.open(directory)) {
            orders.publish(warehouse);
            List<String> letters = orders.letters(warehouse);
            List<String> all = new ArrayList<>(letters);
            all.addAll(orders.rows(warehouse));
            assertThat(letters).isNotEmpty().allMatch(letter -> letter.contains("k=life"));
            assertThat(all)
                    .extracting(row -> row.split(" ")[0])
                    .doesNotHaveDuplicates()
                    .hasSize(records);
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void aRollbackTakesItsDeadLettersAlong() throws IOException {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            topic.add(0, "a", "first");
            orders.publish(warehouse);
            Table table = orders.table(warehouse);
            long before = table.currentSnapshot().snapshotId();
            topic.add(0, "b", "second");
            orders.publish(warehouse);
            table.refresh();
            table.manageSnapshots().rollbackTo(before).commit();
            topic.add(0, "c", "third");
            orders.publish(warehouse);
            assertThat(orders.letters(warehouse))
                    .extracting(letter -> letter.split(":")[0])
                    .containsExactly("0/0 a=first", "0/1 b=second", "0/2 c=third");
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }
}
