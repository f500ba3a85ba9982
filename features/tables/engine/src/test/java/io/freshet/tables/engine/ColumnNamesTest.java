// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.ColumnLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The names of columns, and the limits of their number and depth. */
@Timeout(120)
class ColumnNamesTest {
    private final PublishedTopic orders = new PublishedTopic("string", "json");
    private Warehouse warehouse;

    @BeforeEach
    void open(@TempDir Path directory) {
        warehouse = Warehouse.create(directory);
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    private void publish(String... values) {
        for (String json : values) {
            orders.topic.add(0, null, json.replace('\'', '"'));
        }
        orders.publish(warehouse);
    }

    @Test
    void aSubstituteIsNeverMixedWithAFieldOfItsName() throws IOException {
        publish("{'id': 1, 'ID': 2, '_kafka': 3, '_file': 4, '': 5, 'a': {'b': 6}, 'a.b': 7, '_exact': 8}");
        publish("{'ID_1': 'x', 'ID': 9, '_kafka': 10, 'e': []}");
        assertThat(orders.rows(warehouse))
                .containsExactly(
                        "0/0 [id=1, ID_1=2, _kafka_1=3, _file_1=4, _1=5, a=[b=6], a_b_1=7, _exact_1=8]",
                        "0/1 [ID_1=9, _kafka_1=10, ID_1_1=x, _exact={e=[]}]");
    }

    @Test
    void anOlderColumnNamedExactStaysWithItsField() throws IOException {
        orders.table(warehouse)
                .updateSchema()
                .addColumn("_exact", Types.StringType.get())
                .commit();
        publish("{'_exact': 'mine', 'e': []}");
        assertThat(orders.rows(warehouse)).containsExactly("0/0 [_exact=mine, _exact_1={e=[]}]");
    }

    @Test
    void columnsAndPartitionFieldsGiveWayToWhicheverCameFirst() throws IOException {
        orders.settings.put("table.partition.by", "day(at)");
        publish("{'at': '2026-01-02', 'at_month': 'January'}");
        orders.settings.put("table.partition.by", "month(at)");
        publish("{'at': '2026-01-02', 'at_day': 'Friday'}");
        publish("{'at': '+292278994-08-17T07:12:55.807Z', 'at_month_1': 1}");
        assertThat(orders.table(warehouse).spec().fields())
                .extracting(PartitionField::name)
                .containsExactly("at_month_1");
        assertThat(orders.table(warehouse).schema().columns())
                .extracting(NestedField::name)
                .containsExactly("_kafka", "_key", "at", "at_month", "at_day_1", "at_month_1_1", "_exact");
        assertThat(orders.rows(warehouse)).hasSize(3);
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    @Test
    void namesCanBeLowercaseAndSettingsStillUseFieldNames() throws IOException {
        Table table = orders.table(warehouse);
        table.updateProperties().set("freshet.column-names", "lowercase").commit();
        orders.settings.put("table.partition.by", "day(createdAt)");
        publish("{'createdAt': '2026-01-02', 'Who': {'first-name': 'Z', 'first name': 'Y'}, '1st': true}");
        assertThat(orders.rows(warehouse))
                .containsExactly("0/0 [createdat=2026-01-02T00:00Z, who=[first_name=Z, first_name_1=Y], _1st=true]");
        assertThat(orders.table(warehouse).spec().fields())
                .extracting(PartitionField::name)
                .containsExactly("createdat_day");
    }

    @Test
    void aRejectedRecordLeavesNoColumnsAndDoesNotStopTheTable() {
        ColumnsFixture columns =
                new ColumnsFixture(warehouse, Map.of("table.partition.by", "day(at), kind", "table.sort.by", "rank"));
        assertThat(columns.convertTogether(
                        "{'ID': 'x', 'e': [], 'at': 'yesterday'}",
                        "{'at': {'a': 1}}",
                        "{'kind': [1]}",
                        "{'rank': {'a': 1}}",
                        "{'id': 1}"))
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("not a valid timestamptz"),
                        reason -> assertThat(reason).contains("has type object"),
                        reason -> assertThat(reason).contains("table.partition.by"),
                        reason -> assertThat(reason).contains("table.sort.by"),
                        row -> assertThat(row).isEqualTo("id=1"));
        assertThat(columns.schema().columns()).extracting(NestedField::name).containsExactly("_kafka", "_key", "id");
    }

    private static String nested(String open, String close, int depth) {
        return "{'v':" + open.repeat(depth - 1) + "1" + close.repeat(depth - 1) + "}";
    }

    private static String wide(int keys) {
        return IntStream.range(0, keys).mapToObj(i -> "'k" + i + "':1").collect(Collectors.joining(",", "{", "}"));
    }

    @Test
    void recordsBeyondALimitReportWhichAndWhatToDo() {
        ColumnsFixture columns = new ColumnsFixture(warehouse, Map.of());
        Map.of(
                        nested("{'a':", "}", ColumnLimits.MAX_DEPTH + 1),
                        "60 levels deep",
                        nested("[", "]", ColumnLimits.MAX_DEPTH + 1),
                        "60 levels deep",
                        wide(100_000),
                        "limit of 1000 columns",
                        wide(995),
                        "limit of 1000 columns",
                        "{'" + "n".repeat(40_000) + "':1}",
                        "more than 255 characters",
                        "{'v':[" + "1,".repeat(ColumnLimits.MAX_VALUES) + "1]}",
                        "more than 1000000 values",
                        nested("[", "]", 2000),
                        "exceeds a limit for JSON")
                .forEach((json, reason) -> assertThat(columns.convert(json))
                        .contains(reason)
                        .containsAnyOf("table.column.types", "raw or string")
                        .hasSizeLessThan(500));
        assertThat(columns.convert("{'" + "n".repeat(9000) + "':1,'" + "n".repeat(9000) + "':1}"))
                .endsWith("twice")
                .hasSizeLessThanOrEqualTo(2000);
        assertThat(columns.convert(nested("{'a':", "}", ColumnLimits.MAX_DEPTH)))
                .startsWith("v=(a=(a=");
    }

    @Test
    void declaredMapsAndTextAreNotLimitedInWidthOrDepth() {
        ColumnsFixture columns = new ColumnsFixture(
                warehouse, Map.of("table.column.types", "v:json, m:map<string,long>, n:map<string,list<int>>"));
        assertThat(columns.convert(nested("[", "]", 400))).startsWith("v=[[[");
        assertThat(columns.convert("{'m':" + wide(10_000) + "}")).contains("k9999=1");
        assertThat(columns.convert("{'n':{'" + "k".repeat(40_000) + "':[" + "1e30,".repeat(10_000) + "1]}}"))
                .contains("characters on average");
    }
}
