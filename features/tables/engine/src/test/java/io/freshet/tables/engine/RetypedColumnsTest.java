// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.TableRepair;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.verify.DeadLetterCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.expressions.Expressions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A table follows a column whose type changes in the schema, at the latest after a rewrite without any declaration. */
@Tag("slow")
@Tag("tables")
class RetypedColumnsTest {
    private static final String DECIMAL = "'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':";
    private static final Map<String, String> TYPES = Map.of(
            "date", "'int32','name':'io.debezium.time.Date'",
            "datetime", "'int64','name':'io.debezium.time.Timestamp'",
            "zoned", "'string','name':'io.debezium.time.ZonedTimestamp'",
            "cents", DECIMAL + "{'scale':'2','connect.decimal.precision':'6'}",
            "mills", DECIMAL + "{'scale':'3','connect.decimal.precision':'6'}",
            "ints", "'array','items':{'type':'int32'}",
            "strings", "'array','items':{'type':'string'}");

    @TempDir
    Path directory;

    private SchemaTopic mirror() throws IOException {
        SchemaTopic topic = new SchemaTopic(directory, "json", "json", TypeMapping.V2);
        topic.published.settings.putAll(Map.of("table.envelope", "debezium", "table.mode", "upsert"));
        return topic;
    }

    private static void write(SchemaTopic topic, Object id, String type, String value) {
        String idField = "{'field':'id','type':'" + (id instanceof String ? "string" : "int32") + "'}";
        String key = "{'schema':{'type':'struct','fields':[%s]},'payload':{'id':%s}}".formatted(idField, id);
        String event = """
                {'schema':{'type':'struct','fields':[{'field':'op','type':'string'},
                 {'field':'after','type':'struct','fields':[%s,{'field':'v','type':%s}]}]},
                 'payload':{'op':'u','after':{'id':%s,'v':%s}}}""".formatted(idField, TYPES.getOrDefault(type, "'" + type + "'"), id, value);
        topic.published.topic.add(0, key.replace('\'', '"'), event.replace('\'', '"'));
    }

    private static Rewrite command(SchemaTopic topic) {
        return new Rewrite(
                topic.warehouse, "orders", PublishedTopic.NAME, topic.published.settings, Randomness.secure());
    }

    private static Rewrite.Done rewrite(SchemaTopic topic) {
        return command(topic)
                .run(topic.published.topic.open(), RewriteFixture.NOTHING, () -> false, message -> {})
                .orElseThrow();
    }

    private static List<String> values(SchemaTopic topic) throws IOException {
        return topic.publish().stream()
                .map(row -> String.valueOf(row.getField("v")))
                .toList();
    }

    private static List<String> findings(SchemaTopic topic) {
        return DeadLetterCheck.addTo(topic.published.check(topic.warehouse), topic.warehouse, PublishedTopic.NAME)
                .findings();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            int32    | 7      | string   | 'SW1A'                 | string         | 7                 | SW1A
            int32    | 7      | double   | 19.99                  | double         | 7.0               | 19.99
            int32    | 7      | double   | 1e12                   | double         | 7.0               | 1.0E12
            int32    | 7      | cents    | 'B88='                 | decimal(12, 2) | 7.00              | 19.99
            cents    | 'B88=' | mills    | 'B88='                 | decimal(7, 3)  | 19.990            | 1.999
            cents    | 'B88=' | double   | 0.125                  | double         | 19.99             | 0.125
            cents    | 'B88=' | string   | 'free'                 | string         | 19.99             | free
            date     | 1      | datetime | 60000                  | timestamp      | 1970-01-02T00:00  | 1970-01-01T00:01
            date     | 1      | string   | 'soon'                 | string         | 1970-01-02        | soon
            datetime | 60000  | zoned    | '2026-01-02T10:00:00Z' | timestamptz    | 1970-01-01T00:01Z | 2026-01-02T10:00Z
            ints     | [7]    | strings  | ['a']                  | list<string>   | [7]               | [a]
            """)
    void oneRewriteWidensTheColumn(
            String from, String oldValue, String to, String newValue, String type, String oldCell, String newCell)
            throws IOException {
        try (SchemaTopic topic = mirror()) {
            for (int id = 1; id <= 3; id++) {
                write(topic, id, from, oldValue);
            }
            List<String> before = values(topic);
            topic.published.topic.deleteBefore(0, 1);
            write(topic, 3, to, newValue);
            assertThat(values(topic)).isEqualTo(before);
            assertThat(findings(topic)).singleElement().asString().contains("1 changes are dead letters");

            assertThat(rewrite(topic).oldColumns()).isEmpty();
            write(topic, 4, to, newValue);
            assertThat(values(topic)).containsExactly(oldCell, oldCell, newCell, newCell);
            assertThat(topic.type("v")).isEqualTo(type);
            assertThat(findings(topic)).isEmpty();
            assertThat(command(topic)
                            .plan(topic.published.topic.open(), () -> false)
                            .orElseThrow()
                            .columns())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            string   | 'a'    | int32 | 7          | 7
            datetime | 60000  | date  | 1          | 1970-01-02T00:00
            cents    | 'B88=' | int64 | 5000000000 | 5000000000.00
            """)
    void aColumnThatCanHoldTheNewTypeNeedsNoRewrite(
            String from, String oldValue, String to, String newValue, String cell) throws IOException {
        try (SchemaTopic topic = mirror()) {
            write(topic, 1, from, oldValue);
            topic.publish();
            write(topic, 1, to, newValue);
            assertThat(values(topic)).containsExactly(cell);
        }
    }

    @Test
    void rowsKeepTheirIdentityWhenTheKeyBecomesText() throws IOException {
        try (SchemaTopic topic = mirror()) {
            write(topic, 1, "int32", "1");
            write(topic, 2, "int32", "2");
            topic.publish();
            topic.published.topic.deleteBefore(0, 1);
            write(topic, "'2'", "int32", "3");
            topic.publish();
            rewrite(topic);
            write(topic, "'1'", "int32", "4");
            assertThat(values(topic)).containsExactly("3", "4");
            assertThat(findings(topic)).isEmpty();
        }
    }

    @Test
    void aHaltedTableContinuesAfterTheRewrite() throws IOException {
        try (SchemaTopic topic = new SchemaTopic(directory, "raw", "jsonschema", TypeMapping.V2)) {
            topic.published.settings.put("table.errors", "halt");
            topic.addJson("{'type':'object','properties':{'v':{'type':'integer'}}}", "{'v':7}");
            topic.publish();
            topic.addJson("{'type':'object','properties':{'v':{'type':'string'}}}", "{'v':'a'}");
            assertThatThrownBy(topic::publish).hasMessageContaining("run freshet table rewrite");
            rewrite(topic);
            assertThat(values(topic)).containsExactly("7", "a");
        }
    }

    @Test
    void aDeadLetterCountsAfterItsRecordHasExpiredUntilItIsDeleted() throws IOException {
        try (SchemaTopic topic = mirror()) {
            write(topic, 1, "int32", "7");
            write(topic, 1, "string", "'a'");
            topic.publish();
            topic.published.topic.deleteBefore(0, 2);
            rewrite(topic);
            assertThat(topic.type("v")).isEqualTo("string");
            assertThat(findings(topic)).hasSize(1);
            topic.warehouse
                    .open(PublishedTopic.NAME.deadLetters())
                    .newDelete()
                    .deleteFromRowFilter(Expressions.alwaysTrue())
                    .commit();
            assertThat(findings(topic)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"append,", "upsert,keys", "upsert,positions"})
    void aDiscardedRecordIsSkippedAndRetypesNoColumnWithoutConfirmation(String mode, String deletes)
            throws IOException {
        try (SchemaTopic topic = mirror()) {
            topic.published.settings.put("table.mode", mode);
            if (mode.equals("upsert")) {
                topic.published.settings.put(RowSettings.DELETES, deletes);
            }
            write(topic, 1, "int32", "7");
            write(topic, 2, "string", "'junk'");
            topic.publish();
            TableRepair repair = new TableRepair(
                    topic.warehouse,
                    PublishSettings.of("orders", PublishedTopic.NAME, topic.published.settings),
                    Randomness.secure());
            assertThat(repair.replay().discard(DeadLetterFilter.ALL)).isOne();
            assertThat(repair.replay().discard(DeadLetterFilter.ALL)).isZero();
            assertThat(topic.letters()).isEmpty();
            write(topic, 1, "int32", "8");
            assertThat(values(topic)).endsWith("8").hasSize(mode.equals("upsert") ? 1 : 2);
            assertThat(findings(topic)).isEmpty();
            assertThatThrownBy(() -> rewrite(topic)).hasMessageContaining("--include-skipped");
        }
    }

    @Test
    void aDeclarationKeepsAStraySchemaFromRetypingTheColumn() throws IOException {
        try (SchemaTopic topic = mirror()) {
            write(topic, 1, "int64", "7");
            write(topic, 2, "string", "'junk'");
            topic.publish();
            topic.published.settings.put("table.column.types", "v:long");
            assertThat(rewrite(topic).deadLetters()).isOne();
            assertThat(topic.type("v")).isEqualTo("long");
        }
    }

    @Test
    void aValueThatContradictsItsSchemaRetypesNoColumn() throws IOException {
        try (SchemaTopic topic = mirror()) {
            write(topic, 1, "int32", "7");
            write(topic, 2, "int32", "'junk'");
            topic.published.topic.add(0, "{\"id\":3}", "{\"op\":\"u\",\"after\":{\"id\":3,\"v\":\"junk\"}}");
            topic.publish();
            assertThat(rewrite(topic).columns()).isEmpty();
        }
    }

    @Test
    void aNumberWithoutASchemaDoesNotBecomeText() throws IOException {
        try (SchemaTopic topic = new SchemaTopic(directory, "raw", "json", TypeMapping.V2)) {
            topic.published.topic.add(0, "k", "{\"v\":\"7\"}");
            topic.published.topic.add(0, "k", "{\"v\":8}");
            assertThat(values(topic)).containsExactly("7", "null");
        }
    }
}
