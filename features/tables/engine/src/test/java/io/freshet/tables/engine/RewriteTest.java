// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.api.WrongColumn;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.retype.WrongColumns;
import io.freshet.tables.engine.rows.WriterMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.expressions.Expressions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The columns, rows and files of a table after a rewrite. */
@Tag("slow")
@Tag("tables")
class RewriteTest extends RewriteFixture {
    @Test
    void wrongColumnsAreReportedAndReplacedAndDeletedRecordsKeepTheirRows() throws IOException {
        for (int i = 0; i < 4; i++) {
            write(i, i);
        }
        publish();
        publish();
        long before = table().currentSnapshot().snapshotId();
        int oldId = table().schema().findField("born").fieldId();
        orders.topic.deleteBefore(0, 1);
        orders.topic.compactAway(0, 2);
        assertThat(wrongColumns()).isEqualTo(WRONG);
        assertThat(command().plan(orders.topic.open(), () -> false)).contains(new Rewrite.Plan(WRONG, 2, 2, 0));

        assertThat(rewrite(NOTHING)).isEqualTo(new Rewrite.Done(WRONG, List.of(), 4, 2, 0, 0));

        write(4, 4);
        publish();
        assertThat(rows())
                .containsExactly(right(0, 0, 0), right(1, 1, 1), right(2, 2, 2), right(3, 3, 3), right(4, 4, 4));
        assertThat(TypeMapping.of(table())).isEqualTo(TypeMapping.V2);
        assertThat(table().schema().findField("born").fieldId()).isNotEqualTo(oldId);
        assertThat(table().schema().findField("born_old")).isNull();
        assertThat(wrongColumns()).isEmpty();
        assertThat(rows(IcebergGenerics.read(table()).useSnapshot(before))).contains(old(0, 0, 0));
        assertThat(countFiles(".parquet"))
                .as("old, converted, kept and new rows")
                .isEqualTo(4);
        assertValid();
    }

    @Test
    void valuesWithoutAProvenConversionStayInAnotherColumn() throws IOException {
        write(0, 0);
        event("c", "{\"id\":1,\"born\":3,\"at\":0}"); // zero is the same time in every unit
        publish();
        orders.topic.deleteBefore(0, 1);

        assertThat(rewrite(NOTHING).oldColumns()).containsExactly("at_old", "price_old");

        assertThat(orders.rows(warehouse).get(0))
                .contains("born=2024-10-04", "at_old=1767348000000001", "price_old=B88=")
                .doesNotContain(" at=", " price=");
        assertValid();
    }

    @Test
    void anUpsertTableKeepsTheLatestRowOfEachKeyAndHasNoDeleteFiles() throws IOException {
        upsertBy("id");
        write(1, 0);
        write(2, 0);
        write(3, 0);
        publish();
        write(2, 5);
        event("d", "{\"id\":3}");
        publish();
        orders.topic.deleteBefore(0, 3);

        assertThat(rewrite(NOTHING).keptRows()).isOne();

        assertThat(rows()).containsExactly(right(0, 1, 0), right(3, 2, 5));
        assertThat(table().currentSnapshot().summary()).containsEntry("total-delete-files", "0");
        write(1, 9);
        publish();
        assertThat(rows()).containsExactly(right(3, 2, 5), right(5, 1, 9));
        assertValid();
    }

    @Test
    void deadLettersFollowTheRewriteAndItsRollback() throws IOException {
        orders.topic.add(0, (String) null, "deleted later");
        write(1, 0);
        orders.topic.add(0, (String) null, "no JSON");
        event("c", "{\"id\":2,\"price\":\"not Base64!\"}");
        publish();
        long before = table().currentSnapshot().snapshotId();
        orders.topic.deleteBefore(0, 1);

        assertThatThrownBy(() -> rewrite(NOTHING)).hasMessageContaining("1 records that are currently rows");
        assertThat(rewrite(new Rewrite.Accepted(true, false, false)).deadLetters())
                .isEqualTo(3);
        assertThat(orders.letters(warehouse))
                .map(letter -> letter.substring(0, 3))
                .containsExactly("0/0", "0/2", "0/3");
        assertValid();

        Tables.rollBack(warehouse, NAME, before);
        assertThat(rows()).contains(old(1, 1, 0));
        publish();
        assertThat(orders.letters(warehouse)).hasSize(2);
        assertThat(wrongColumns()).isEqualTo(WRONG);
        assertValid();
    }

    @Test
    void theDefinitionFollowsARollbackByAnotherEngineInBothDirections() throws IOException {
        orders.settings.put("table.partition.by", "born, bucket(2, price)");
        orders.settings.put("table.sort.by", "at");
        write(1, 0);
        write(2, 1);
        publish();
        long before = table().currentSnapshot().snapshotId();
        orders.topic.deleteBefore(0, 1);
        rewrite(NOTHING);
        long after = table().currentSnapshot().snapshotId();
        assertThat(rows(IcebergGenerics.read(table()).where(Expressions.equal("born", "2024-10-04"))))
                .containsExactly(right(0, 1, 0));
        assertThat(rows(IcebergGenerics.read(table()).useSnapshot(before))).containsExactly(old(0, 1, 0), old(1, 2, 1));

        table().manageSnapshots().rollbackTo(before).commit();
        write(3, 2);
        publish();
        assertThat(rows()).containsExactly(old(0, 1, 0), old(1, 2, 1), old(2, 3, 2));
        assertValid();

        table().manageSnapshots().setCurrentSnapshot(after).commit();
        publish();
        assertThat(rows()).containsExactly(right(0, 1, 0), right(1, 2, 1), right(2, 3, 2));
        assertValid();
        Tables.maintain(warehouse, NAME, new TableMaintenance.Limits(1 << 20, Duration.ZERO));
        assertValid();
    }

    @Test
    void recordsThatArePublishedDuringTheRewriteAreIncluded() throws IOException {
        upsertBy("id");
        write(1, 0);
        write(2, 0);
        publish();
        AtomicInteger messages = new AtomicInteger();

        command().run(orders.topic.open(), NOTHING, () -> false, message -> {
            write(2, messages.incrementAndGet());
            publish();
        });

        assertThat(messages).hasValue(3);
        assertThat(rows()).containsExactly(right(0, 1, 0), right(4, 2, 3));
        assertValid();
    }

    @Test
    void maintenanceDuringTheRewriteLeavesItsFiles() throws IOException {
        for (int i = 0; i < 3; i++) {
            write(i, i);
            publish();
        }
        orders.topic.deleteBefore(0, 1);

        command().run(orders.topic.open(), NOTHING, () -> false, message -> {
            if (message.startsWith("Converted")) {
                Tables.maintain(warehouse, NAME, new TableMaintenance.Limits(1 << 20, Duration.ZERO));
            }
        });

        assertThat(rows()).containsExactly(right(0, 0, 0), right(1, 1, 1), right(2, 2, 2));
        assertValid();
    }

    @Test
    void aRunningPublisherSwitchesToTheNewMapping() throws IOException {
        write(1, 0);
        orders.settings.put("table.lag.ms", "0");
        AtomicInteger commits = new AtomicInteger();

        Tables.publish(
                warehouse,
                orders.topic.open(),
                settings().endingWhenCaughtUp(false),
                () -> commits.get() == 2,
                commit -> {
                    if (commits.incrementAndGet() == 1) {
                        rewrite(NOTHING);
                        write(2, 1);
                    }
                });

        assertThat(rows()).containsExactly(right(0, 1, 0), right(1, 2, 1));
        assertThat(orders.letters(warehouse)).isEmpty();
    }

    @Test
    void aStoppedOrAbortedRewriteLeavesNothing() throws IOException {
        write(1, 0);
        publish();
        AtomicInteger messages = new AtomicInteger();
        assertThat(command()
                        .run(
                                orders.topic.open(),
                                NOTHING,
                                () -> messages.get() == 3,
                                message -> messages.incrementAndGet()))
                .isEmpty();

        assertThatThrownBy(
                        () -> command().run(orders.topic.open(), NOTHING, () -> false, message -> Claim.drop(table())))
                .hasMessageContaining("aborted");

        assertThat(rows()).containsExactly(old(0, 1, 0));
        assertThat(countFiles(".parquet")).isOne();
        assertThat(TypeMapping.of(table())).isEqualTo(TypeMapping.V1);
    }

    @Test
    void aTableWithoutRowsReportsTheColumnsThatItWouldGetAndOnlyChangesItsMapping() throws IOException {
        write(1, 0);
        Table empty = warehouse.openOrCreate(NAME, settings().newTable());
        WrongColumns.check(empty, orders.topic.open(), settings().rows());
        assertThat(wrongColumns()).isEqualTo(WRONG);

        rewrite(NOTHING);

        publish();
        assertThat(rows()).containsExactly(right(0, 1, 0));
        assertThat(wrongColumns()).isEmpty();
    }

    @Test
    void aColumnThatContradictsItsDeclarationIsReplacedInANewTableToo() throws IOException {
        orders.settings.remove("table.envelope");
        orders.topic.add(0, (String) null, "{\"price\": 5, \"tags\": {\"a\": \"x\"}}");
        orders.topic.add(0, (String) null, "{\"price\": 6, \"tags\": {\"b\": \"y\"}}");
        orders.rejectingMismatches().publish(warehouse);
        orders.topic.deleteBefore(0, 1);
        orders.settings.put("table.column.types", "price:decimal(10,2), tags:map<string,string>");
        assertThat(wrongColumns())
                .containsExactly(
                        new WrongColumn("price", "long", "decimal(10, 2)"),
                        new WrongColumn("tags", "struct<a: string, b: string>", "map<string, string>"));

        rewrite(NOTHING);

        publish();
        assertThat(orders.rows(warehouse))
                .containsExactly("0/0 [price=5.00, tags_old=[a=x]]", "0/1 [price=6.00, tags={b=y}]");
        assertThat(wrongColumns()).isEmpty();
        assertValid();
    }

    @Test
    void aDeclarationCanKeepTheOldType() {
        orders.settings.put("table.column.types", "born:long");
        write(1, 0);
        publish();

        assertThat(wrongColumns()).map(WrongColumn::column).doesNotContain("born");
    }

    @Test
    void anUnchangedValueSurvivesTheDeletionOfItsRecordAndATruncateStaysApplied() throws IOException {
        upsertBy("id");
        orders.settings.put("table.key.format", "string");
        String event = "{\"op\":\"%s\",\"after\":{\"id\":%d,\"n\":%d,\"text\":\"%s\"}}";
        orders.topic.add(0, "9", event.formatted("c", 9, 0, "truncated"));
        orders.topic.add(0, (String) null, "{\"op\":\"t\"}");
        orders.topic.add(0, "1", event.formatted("c", 1, 1, "large"));
        orders.topic.add(0, "1", event.formatted("u", 1, 2, "__debezium_unavailable_value"));
        publish();
        List<String> before = orders.rows(warehouse);
        assertThat(before).singleElement().asString().contains("n=2", "text=large");

        rewrite(NOTHING);
        assertThat(orders.rows(warehouse)).isEqualTo(before);

        orders.topic.deleteBefore(0, 3);
        rewrite(NOTHING);
        assertThat(orders.rows(warehouse)).isEqualTo(before);
        assertValid();
    }

    @Test
    void anUpdateDoesNotInheritTheValuesOfAnErasedRow() throws IOException {
        upsertBy("id");
        String event = "{\"op\":\"%s\",\"after\":{\"id\":%d,\"text\":\"%s\"}}";
        orders.topic.add(0, (String) null, event.formatted("c", 1, "secret"));
        orders.topic.add(0, (String) null, event.formatted("c", 2, "large"));
        publish();
        Deletions.copyOnWrite(orders.table(warehouse), place -> place.offset() == 0)
                .commit();
        orders.topic.add(0, (String) null, event.formatted("u", 1, "__debezium_unavailable_value"));
        orders.topic.add(0, (String) null, event.formatted("u", 2, "__debezium_unavailable_value"));
        publish();

        assertThat(rewrite(NOTHING).deadLetters()).isOne();

        assertThat(orders.rows(warehouse)).singleElement().asString().contains("id=2", "text=large");
        assertValid();
    }

    @Test
    void anOutdatedUpdateWithoutItsInsertDoesNotBecomeADeadLetter() throws IOException {
        upsertBy("id");
        String event = "{\"op\":\"%s\",\"after\":{\"id\":%d,\"text\":\"%s\"}}";
        orders.topic.add(0, (String) null, event.formatted("c", 1, "large"));
        orders.topic.add(0, (String) null, event.formatted("u", 1, "__debezium_unavailable_value"));
        orders.topic.add(0, (String) null, event.formatted("u", 2, "__debezium_unavailable_value"));
        for (int i = 0; i < 2 * orders.topic.recordsPerPoll; i++) {
            orders.topic.add(0, (String) null, event.formatted("c", 3, "x".repeat(100_000)));
        }
        orders.topic.add(0, (String) null, "{\"op\":\"d\",\"before\":{\"id\":1}}");
        publish();
        orders.topic.deleteBefore(0, 1);

        // The draft fills its buffer, and commits between the update and the delete.
        WriterMemory.divideAmong((int) (Runtime.getRuntime().maxMemory() >> 18));
        try {
            assertThat(rewrite(NOTHING).deadLetters())
                    .as("only the update that never had a row")
                    .isOne();
        } finally {
            WriterMemory.divideAmong(1);
        }
        assertValid();
    }

    @Test
    void anUnchangedValueThatCannotBeConvertedIsKeptByTheRewriteAndByLaterUpdates() throws IOException {
        upsertBy("id");
        String event = "{\"op\":\"%s\",\"after\":{\"id\":1,\"n\":%d,\"data\":\"%s\"}}";
        orders.topic.add(0, (String) null, event.formatted("c", 1, "bGFyZ2U="));
        orders.topic.add(0, (String) null, event.formatted("u", 2, "__debezium_unavailable_value"));
        orders.rejectingMismatches().publish(warehouse);
        orders.topic.deleteBefore(0, 1);
        orders.settings.put("table.column.types", "data:binary");

        assertThat(rewrite(NOTHING).oldColumns()).containsExactly("data_old");
        assertThat(orders.rows(warehouse)).singleElement().asString().contains("n=2", "data_old=bGFyZ2U=");

        orders.topic.add(0, (String) null, event.formatted("u", 3, "__debezium_unavailable_value"));
        publish();
        assertThat(orders.rows(warehouse)).singleElement().asString().contains("n=3", "data_old=bGFyZ2U=");
        assertValid();
    }

    @Test
    void keptRowsAreConvertedFromSecondsAndKeepTheirExactValues() throws IOException {
        orders.settings.remove("table.envelope");
        orders.topic.add(0, (String) null, "{\"at\":1767348000,\"tags\":[]}");
        orders.topic.add(0, (String) null, "{\"at\":1767348001}");
        orders.publish(warehouse);
        orders.topic.deleteBefore(0, 1);
        orders.settings.put("table.column.types", "at:timestamptz(s)");

        assertThat(rewrite(NOTHING).oldColumns()).isEmpty();

        assertThat(orders.rows(warehouse).get(0)).contains("at=2026-01-02T10:00", "_exact={tags=[]}");
        assertValid();
    }

    @Test
    void declarationsDoNotApplyToFixedColumns() throws IOException {
        orders.settings.remove("table.envelope");
        orders.topic.add(0, "k", "{\"n\":1,\"tags\":[]}");
        orders.publish(warehouse);
        orders.settings.put("table.column.types", "_exact:json, _key:long, n:double");

        assertThat(wrongColumns()).containsExactly(new WrongColumn("n", "long", "double"));
    }

    @Test
    void aFieldOfTheRecordKeyGetsItsRightType() throws IOException {
        upsertBy("");
        orders.settings.put("table.key.format", "json");
        String key = """
                {"schema":{"type":"struct","fields":[{"type":"int32","name":"io.debezium.time.Date","field":"day"}]},
                 "payload":{"day":%d}}""";
        String value = "{\"op\":\"c\",\"after\":{\"n\":%d}}";
        orders.topic.add(0, key.formatted(1), value.formatted(1));
        orders.topic.add(0, key.formatted(2), value.formatted(2));
        publish();
        orders.topic.deleteBefore(0, 1);

        assertThat(rewrite(NOTHING).columns()).containsExactly(new WrongColumn("_key.day", "long", "date"));

        orders.topic.add(0, key.formatted(1), value.formatted(3));
        publish();
        assertThat(orders.rows(warehouse))
                .satisfiesExactly(
                        row -> assertThat(row).contains("day=1970-01-03", "n=2"),
                        row -> assertThat(row).contains("day=1970-01-02", "n=3"));
        assertValid();
    }
}
