// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Variant columns and whole values, from records of JSON to Parquet files. Texts have single quotes. */
class VariantColumnsTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("string", "json");
    private Warehouse warehouse;

    @BeforeEach
    void open() {
        warehouse = Warehouse.create(directory);
        orders.settings.put("table.format.version", "3");
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    private void declare(String types) {
        orders.settings.put("table.column.types", types);
    }

    private void add(@Nullable String key, @Nullable String value) {
        orders.topic.add(
                0, key == null ? null : key.replace('\'', '"'), value == null ? null : value.replace('\'', '"'));
    }

    private void publish(String... values) {
        for (String value : values) {
            add(null, value);
        }
        orders.publish(warehouse);
    }

    private List<String> verifiedRows() throws IOException {
        assertThat(orders.letters(warehouse)).isEmpty();
        assertThat(orders.check(warehouse).findings()).isEmpty();
        return orders.rows(warehouse).stream()
                .map(row ->
                        row.substring(row.indexOf('[') + 1, row.length() - 1).replace('"', '\''))
                .toList();
    }

    private void rewrite(String types) {
        declare(types);
        assertThat(new Rewrite(warehouse, "orders", PublishedTopic.NAME, orders.settings, Randomness.secure())
                        .run(orders.topic.open(), RewriteFixture.NOTHING, () -> false, message -> {}))
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"variant", "json"})
    void theWholeValueMayBeAnyJson(String type) throws IOException {
        declare("*:" + type);
        orders.settings.put("table.format.version", type.equals("json") ? "2" : "3");
        List<String> values = List.of(
                "{'':{},'a':[],'value':null,'é':[1,'x',[true]],'😀':1,'～':2}",
                "'text'",
                "[-128,128,32768,2147483648,12345678901234567890123456789012345678,11.5,0.1234567890123456789]",
                "false",
                "[".repeat(999) + "{'a':1}" + "]".repeat(999),
                IntStream.range(10_000, 12_000)
                        .mapToObj(i -> "'" + i + "':" + i)
                        .collect(Collectors.joining(",", "{", "}")));
        publish(values.toArray(String[]::new));

        assertThat(verifiedRows())
                .isEqualTo(values.stream().map(value -> "value=" + value).toList());
        assertThat(orders.table(warehouse).schema().columns())
                .extracting(NestedField::name)
                .containsExactly("_kafka", "_key", "value");
        assertThat(orders.type(warehouse, "value")).isEqualTo(type.equals("json") ? "string" : "variant");
    }

    @Test
    void numbersThatNoTypeHoldsAreKeptAsText() throws IOException {
        declare("v:variant");
        String digits = "1." + "1".repeat(40);
        publish("{'v':[1.50,1e3,-0,1e300,12345678901234567891e5]}", "{'v':{'a':[0,1e400]}}", "{'v':" + digits + "}");

        assertThat(verifiedRows())
                .containsExactly(
                        "v=[1.5,1000.0,-0.0,1.0E300,1234567890123456789100000]",
                        "v={'a':[0,null]}, _exact={v.a[1]=1e400}",
                        "v=1.1111111111111112, _exact={v=" + digits + "}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void variantsSurviveBufferingSortingAndCompaction(String mode) throws IOException {
        declare("v:variant, all:list<variant>, by:map<string,variant>, s.v:variant");
        orders.settings.putAll(Map.of("table.mode", mode, "table.partition.by", "p", "table.sort.by", "n"));
        String wide = IntStream.range(0, 100).mapToObj(i -> ",'w" + i + "':0").collect(Collectors.joining());
        add("wide", "{'p':1,'n':0,'v':0" + wide + "}");
        for (int n = 0; n < 5; n++) {
            add(
                    "a" + n,
                    "{'p':0,'n':%d,'v':{'k%d':1},'all':[null,%d,{'a':[]}],'by':{'x':'y','z':null},'s':{'v':[]}}"
                            .formatted(-n, n, n));
            add("b", "{'p':0,'n':-9,'v':null,'all':[],'by':{}}");
            orders.publish(warehouse);
        }
        List<String> rows = verifiedRows();
        assertThat(rows).hasSize(mode.equals("append") ? 11 : 7);
        assertThat(rows.getLast()).isEqualTo("_key=b, p=0, n=-9, all=[], by={}");
        assertThat(rows)
                .contains("_key=a4, p=0, n=-4, v={'k4':1}, all=[null, 4, {'a':[]}], by={x='y', z=null}, s=[v=[]]");

        Map<?, TableMaintenance.Done> done = Tables.maintain(
                orders.table(warehouse),
                Tables.letters(warehouse, PublishedTopic.NAME),
                new TableMaintenance(
                        Clock.system(),
                        Randomness.secure(),
                        new TableMaintenance.Limits(128 << 20, Duration.ofDays(1))));

        assertThat(done.values()).anyMatch(one -> one.filesBefore() >= 4);
        assertThat(verifiedRows()).isEqualTo(rows);
    }

    @ParameterizedTest
    @ValueSource(strings = {"positions", "keys"})
    void keysThatAreVariantsAreComparedByValue(String deletes) throws IOException {
        declare("_key:variant, *:variant");
        orders.settings.putAll(Map.of("table.key.format", "json", "table.mode", "upsert", "table.deletes", deletes));
        add("{'a':1,'b':2}", "1");
        add("5", "2");
        add("'5'", "3");
        orders.publish(warehouse);
        add("{'b':2,'a':1}", "4");
        add("5", null);
        orders.publish(warehouse);

        assertThat(verifiedRows())
                .extracting(row -> row.split(", _row_key")[0])
                .containsExactly("_key='5', value=3", "_key={'a':1,'b':2}, value=4");
    }

    @Test
    void aRewriteChangesAColumnToVariantAndBack() throws IOException {
        publish("{'v':{'a':1}}");

        rewrite("v:variant");
        publish("{'v':[2]}");
        assertThat(orders.type(warehouse, "v")).isEqualTo("variant");
        assertThat(verifiedRows()).containsExactly("v={'a':1}", "v=[2]");

        rewrite("v:json");
        assertThat(orders.type(warehouse, "v")).isEqualTo("string");
        assertThat(verifiedRows()).containsExactly("v={'a':1}", "v=[2]");
    }

    @Test
    void aRewriteConvertsRowsWhoseRecordsAreGone() throws IOException {
        publish("{'v':{'a':1}}", "{'v':[1e400]}", "{'v':'text'}");
        orders.topic.deleteBefore(0, 3);

        rewrite("v:variant");
        assertThat(verifiedRows()).containsExactly("v={'a':1}", "v=[null], _exact={v[0]=1e400}", "v='text'");

        rewrite("v:json");
        assertThat(verifiedRows()).containsExactly("v={'a':1}", "v=[1e400]", "v='text'");
    }

    @Test
    void anUnpairedSurrogateAffectsOnlyItsString() throws IOException {
        declare("*:variant");
        publish("{'a':'x\\ud800','b':1}");

        assertThat(verifiedRows()).containsExactly("value={'a':'x\uFFFD','b':1}, _exact={*.a='x\\ud800'}");
    }

    @Test
    void theWholeValueDoesNotTakeTheColumnOfAField() throws IOException {
        publish("{'value':1}");
        declare("*:json");
        publish("{'value':2}");
        assertThat(verifiedRows()).containsExactly("value=1", "value_1={'value':2}");

        rewrite("*:variant");
        assertThat(orders.type(warehouse, "value_1")).isEqualTo("variant");
        assertThat(verifiedRows()).containsExactly("value_1={'value':1}", "value_1={'value':2}");
    }

    @Test
    void aChangeEventWithOmittedValuesDoesNotReplaceAWholeValue() throws IOException {
        declare("*:variant");
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.envelope", "debezium"));
        add("k", "{'op':'c','after':{'body':'long'},'source':{'connector':'postgresql'}}");
        add("k", "{'op':'u','after':{'body':'__debezium_unavailable_value'},'source':{'connector':'postgresql'}}");
        orders.publish(warehouse);

        assertThat(orders.rows(warehouse)).singleElement().asString().contains("value={\"body\":\"long\"}");
        assertThat(orders.letters(warehouse)).singleElement().asString().contains("body (TOAST)", "REPLICA IDENTITY");
    }

    @Test
    void settingsThatCannotWorkAreRejectedWithAdvice() {
        assertThatThrownBy(() -> RowSettings.of(Map.of("table.column.types", "a.b:map<string,list<variant>>")))
                .hasMessageContaining("set table.format.version to 3");
        assertThatThrownBy(() -> RowSettings.of(
                        Map.of("table.column.types", "*:json", "table.mode", "upsert", "table.key.columns", "id")))
                .hasMessageContaining("table.key.columns cannot refer to its fields");
    }
}
