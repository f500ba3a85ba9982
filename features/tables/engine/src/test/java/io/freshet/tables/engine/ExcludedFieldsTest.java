// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Randomness;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.repair.Replay;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExcludedFieldsTest extends ExclusionFixture {
    private static final String EXCLUDE = "exclude.fields";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            s, a.s | none                    | {'id':1,'s':2,'a':{'s':3,'b':{'s':4}}} | id=1 a=(b=(s=4))
            a.s    | none                    | {'id':1,'a.s':2}                       | id=1
            a.s    | none                    | {'a':[[{'s':1,'n':2}]]}                | a=[[Record(2)]]
            a.s    | a:json                  | {'a':[{'s':1,'n':1.50}]}               | a=[{'n':1.50}]
            a.s    | none                    | {'a':'{\\'s\\':1,\\'n\\':1,\\'n\\':2}'} | a={'n':2}
            a.s    | *:json                  | {'a':{'s':1,'n':2}}                    | value={'a':{'n':2}}
            a.s    | a:map<string,json>      | {'a':{'k':{'s':1,'n':2},'s':3}}        | a={k={'n':2}}
            a.s    | none                    | {'a':{'17':{'s':1,'n':2}}}             | a=(17=(n=2))
            s      | none                    | {'id':1,'s':1E400}                     | id=1
            s      | s:long                  | {'id':1,'s':'text'}                    | id=1
            """)
    void aPathIsRemovedWhereverItsValueWouldGo(String excluded, String types, String json, String row) {
        Map<String, String> settings = Map.of(RowSettings.EXCLUDE_FIELDS, excluded, RowSettings.COLUMN_TYPES, types);

        assertThat(new ColumnsFixture(warehouse, settings).convert(json).replace('"', '\''))
                .isEqualTo(row);
    }

    @Test
    void theTableKeepsItsExclusionsUntilTheyAreNone() throws IOException {
        set(EXCLUDE, "[email]");
        publish("{'id':1,'email':'a'}");
        orders.settings.remove(RowSettings.EXCLUDE_FIELDS);
        publish("{'id':2,'email':'b'}");
        assertThat(table().schema().findField("email")).isNull();

        set(EXCLUDE, "none");
        publish("{'id':3,'email':'c'}");

        assertThat(rows()).containsExactly("0/0 [id=1]", "0/1 [id=2]", "0/2 [id=3, email=c]");
        assertValid();
    }

    @Test
    void aRewriteAlsoRemovesTheValuesOfRowsWhoseRecordsAreDeleted() throws IOException {
        set("format.version", "3");
        set("column.types", "j:json, v:variant, m:map<string,string>");
        String nested = "{'s':'secret','n':'1'}";
        String full = "{'s':'secret','a':[%1$s],'j':%1$s,'v':%1$s,'m':%1$s,'x':1}".formatted(nested);
        publish(full, "{'s':['secret'],'x':" + nested + "}", full);
        orders.topic.deleteBefore(0, 2);

        set(EXCLUDE, "s, a.s, j.s, v.s, m.s, x.s");
        rewrite();

        assertThat(rows()).noneMatch(row -> row.contains("secret")).hasSize(3);
        assertThat(rows().get(0).substring(4)).isEqualTo(rows().get(2).substring(4));
        assertThat(rows().get(1)).isEqualTo("0/1 [_exact={x={'n':'1'}}]");
        assertValid();
    }

    @Test
    void jsonTextWithNanLosesTheField() throws IOException {
        set(EXCLUDE, "a.s");

        publish("{'a':'{\\'s\\':\\'secret\\',\\'n\\':NaN}'}");

        assertThat(rows()).singleElement().asString().contains("NaN").doesNotContain("secret");
    }

    @Test
    void aRewriteRemovesTheValuesOfAStructThatBecomesAMap() throws IOException {
        publish("{'users':{'ann':{'s':'secret','n':1}}}", "{'users':{'bob':{'s':'secret','n':2}}}");
        orders.topic.deleteBefore(0, 1);

        set(EXCLUDE, "users.s");
        set("column.types", "users:map<string,json>");
        rewrite();

        assertThat(rows()).noneMatch(row -> row.contains("secret")).hasSize(2);
        assertValid();
    }

    @Test
    void anUnchangedValueOutlivesTheRenameOfItsColumnUnlessItIsExcluded() throws IOException {
        set("envelope", "debezium");
        set("mode", "upsert");
        set("key.columns", "id");
        publish("{'op':'c','after':{'id':1,'note':'secret','title':'cleared','body':'large'}}");

        set(EXCLUDE, "note");
        publish("{'op':'u','after':{'id':1,'note':'secret','title':null,'content':'__debezium_unavailable_value'}}");

        assertThat(rows()).singleElement().asString().contains("body=large").doesNotContain("secret", "cleared");
    }

    private void send(int schemaId, int... body) {
        ByteBuffer value = ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(schemaId);
        for (int one : body) {
            value.put((byte) one);
        }
        orders.topic.add(0, null, value.array());
    }

    @Test
    void avroLosesRenamedAndRecursiveFieldsAndEmptiedRecords() throws IOException {
        try (TestRegistry registry = new TestRegistry()) {
            set("value.format", "avro");
            set("schema.registry", registry.url());
            int id = registry.register("orders-value", "AVRO", """
                    {"type":"record","name":"R","fields":[{"name":"email","aliases":["mail"],"type":"string"},
                     {"name":"who","type":{"type":"record","name":"W","fields":[{"name":"s","type":"int"}]}},
                     {"name":"byId","type":{"type":"map","values":{"type":"record","name":"V","fields":[
                       {"name":"s","type":"int"},{"name":"n","type":"int"}]}}},
                     {"name":"next","type":{"type":"record","name":"N","fields":[
                       {"name":"mail","type":"int"},{"name":"next","type":["null","N"]}]}}]}""");
            set(EXCLUDE, "mail, who.s, byId.s, next.next.mail");
            send(id, 2, 'x', 2, 2, 2, 'k', 4, 6, 0, 8, 2, 10, 0);
            publish();

            assertThat(rows()).containsExactly("0/0 [byId={k=Record(3)}, next=[mail=4, next={'next':null}]]");
            assertThat(table().schema().findField("email")).isNull();
            assertThat(unknownFields()).isEmpty();
        }
    }

    @Test
    void protobufLosesFieldsInsideJsonColumns() throws IOException {
        try (TestRegistry registry = new TestRegistry()) {
            set("value.format", "protobuf");
            set("schema.registry", registry.url());
            set(EXCLUDE, "s, p.s");
            set("column.types", "p:json");
            int id = registry.register("orders-value", "PROTOBUF", """
                    syntax = "proto3";
                    message Order { int32 s = 1; P p = 2; }
                    message P { int32 s = 1; int32 n = 2; }""");
            send(id, 0, 0x08, 1, 0x12, 4, 0x08, 2, 0x10, 3);
            publish();

            assertThat(rows()).containsExactly("0/0 [p={'n':3}]");
            assertThat(table().schema().findField("s")).isNull();
        }
    }

    @Test
    void aChangeEventLosesTheFieldOfBothRows() throws IOException {
        set("envelope", "debezium");
        set(EXCLUDE, "email");

        publish("{'op':'u','before':{'id':1,'email':'secret'},'after':{'id':1,'email':'secret'}}");

        assertThat(rows())
                .singleElement()
                .asString()
                .contains("id=1", "_event=")
                .doesNotContain("secret");
    }

    @Test
    void anUpdateDoesNotCopyAnExcludedValueFromTheEarlierRow() throws IOException {
        set("envelope", "debezium");
        set("mode", "upsert");
        set("key.columns", "id");
        publish("{'op':'c','after':{'id':1,'note':'secret'}}");

        set(EXCLUDE, "note");
        publish("{'op':'u','after':{'id':1,'note':'__debezium_unavailable_value'}}");

        assertThat(rows()).containsExactly("0/1 [id=1]");
    }

    @Test
    void anExcludedKeyStillIdentifiesTheRowOfATombstone() throws IOException {
        set("mode", "upsert");
        set("key.columns", "id");
        set(EXCLUDE, "_key");
        orders.topic.add(0, "1", "{\"id\":1}");
        orders.topic.add(0, "2", "{\"id\":2}");
        publish();
        orders.topic.add(0, "1", null);
        publish();

        assertThat(rows()).containsExactly("0/1 [id=2]");
        assertValid();
    }

    private String stored(String name) throws IOException {
        StringBuilder text = new StringBuilder();
        var table = warehouse.open(name.equals("rows") ? PublishedTopic.NAME : PublishedTopic.NAME.deadLetters());
        try (CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
            for (Record row : rows) {
                text.append(((Record) row.getField("_kafka")).getField("headers"));
                for (int i = 1; i < row.size(); i++) {
                    text.append(' ').append(row.get(i) instanceof ByteBuffer bytes ? UTF_8.decode(bytes) : row.get(i));
                }
            }
        }
        return text.toString();
    }

    @Test
    void neitherRowsNorDeadLettersHaveExcludedKeysAndHeaders() throws IOException {
        set(EXCLUDE, "_key, _kafka.headers, email");
        byte[] secret = "secret".getBytes(UTF_8);
        for (String value : List.of("{\"id\":1}", "{\"email\": secret}")) {
            orders.topic.add(0, secret, value.getBytes(UTF_8), List.of(new RecordHeader("token", secret)));
        }
        publish();

        assertThat(stored("rows")).isEqualTo("[] null 1");
        assertThat(stored("letters"))
                .startsWith("[] null (not stored, because the table excludes fields) The data is not valid JSON")
                .doesNotContain("secret");
        assertValid();
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void aReplayReadsTheRecordsFromTheTopic(String mode) throws IOException {
        set("mode", mode);
        set("json.mismatches", "reject");
        set(EXCLUDE, "email");
        set("column.types", "at:timestamptz");
        for (int id = 0; id < 3; id++) {
            orders.topic.add(0, "k" + id, "{\"email\":\"secret\",\"at\":" + (id == 1 ? "null" : "60") + "}");
        }
        publish();
        orders.topic.deleteBefore(0, 1);
        assertThat(stored("letters")).doesNotContain("secret");

        // The table's own exclusions apply.
        Map<String, String> settings = Map.of(RowSettings.MODE, mode, RowSettings.COLUMN_TYPES, "at:timestamptz(s)");
        Replay.Done done = new Replay(
                        table(),
                        Tables.letters(warehouse, PublishedTopic.NAME),
                        RowSettings.of(settings),
                        Randomness.secure())
                .run(DeadLetterFilter.ALL, orders.topic::open);

        assertThat(done.rows()).isEqualTo(1);
        assertThat(done.stay().keySet()).singleElement().asString().contains("the topic no longer has the record");
        assertThat(rows()).containsExactly("0/1 [_key=k1]", "0/2 [_key=k2, at=1970-01-01T00:01Z]");
        set("column.types", "at:timestamptz(s)");
        assertValid();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            _key.a        | table.mode         | upsert       | _key identifies the rows
            user          | table.partition.by | day(user.at) | user.at partitions the table
            _kafka.offset | table.mode         | append       | only _kafka.headers
            items[0].note | table.mode         | append       | without wildcards or indexes
            """)
    void aFieldThatTheTableNeedsCannotBeExcluded(String excluded, String setting, String value, String reason) {
        assertThatThrownBy(() -> RowSettings.of(Map.of(RowSettings.EXCLUDE_FIELDS, excluded, setting, value)))
                .hasMessageContainingAll(RowSettings.EXCLUDE_FIELDS, reason);
    }
}
