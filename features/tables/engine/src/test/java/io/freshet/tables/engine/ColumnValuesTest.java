// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Numbers, times and declared types. */
@Timeout(120)
class ColumnValuesTest {
    private static final String TYPES = "table.column.types";

    private Warehouse warehouse;

    @BeforeEach
    void open(@TempDir Path directory) {
        warehouse = Warehouse.create(directory);
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    /** Each line has a type, a value, and the row or a part of the reason after "!". */
    private void assertConversions(String cases) {
        for (String line : cases.strip().split("\n")) {
            String[] parts = line.split("\\s*\\|\\s*");
            Map<String, String> settings = parts[0].equals("-") ? Map.of() : Map.of(TYPES, "v:" + parts[0]);
            String row = new ColumnsFixture(warehouse, settings).convert("{'v': " + parts[1] + "}");
            if (parts[2].startsWith("!")) {
                assertThat(row).as(line).contains(parts[2].substring(1), TYPES);
            } else {
                assertThat(row.replace('"', '\'')).as(line).isEqualTo(parts[2]);
            }
        }
    }

    @Test
    void numbersArriveExactly() {
        assertConversions("""
                -              | 0.1                       | v=0.1
                -              | 0.30000000000000004       | v=0.30000000000000004
                -              | 0.10000000000000001       | v=0.1 _exact={v=0.10000000000000001}
                -              | 1e3                       | v=1000.0
                -              | 1E400                     | _exact={v=1E400}
                -              | 1e-999999999              | v=0.0 _exact={v=1e-999999999}
                -              | -0                        | v=0
                -              | 18446744073709551616      | v=18446744073709551616
                -              | 100000000000000000000000000000000000000001 | v=1.0E41 _exact={v=100000000000000000000000000000000000000001}
                -              | [1, 2.5, 9007199254740993] | v=[1.0, 2.5, 9.007199254740992E15] _exact={v[2]=9007199254740993}
                double         | -0                        | v=-0.0
                double         | '-Infinity'               | v=-Infinity
                float          | 0.1                       | v=0.1
                float          | 16777217                  | v=1.6777216E7 _exact={v=16777217}
                long           | 5.0                       | v=5
                long           | 9.007199254740993e15      | v=9007199254740993
                long           | 0e99999999999             | v=0
                long           | '-9223372036854775808'    | v=-9223372036854775808
                long           | 9223372036854775808       | _exact={v=9223372036854775808}
                long           | 1e99999999999999999999    | _exact={v=1e99999999999999999999}
                long           | 1e-999999999              | !has a fraction
                long           | '12 apples'               | !not a valid long
                int            | 2147483648                | _exact={v=2147483648}
                decimal(38,18) | 1234.123456789012345678   | v=1234.123456789012345678
                decimal(4,2)   | ' +1.5e1'                 | v=15.00
                decimal(4,2)   | 1.235                     | v=1.24 _exact={v=1.235}
                decimal(4,2)   | 99.999                    | _exact={v=99.999}
                decimal(4,2)   | -1e-999999999             | v=0.00 _exact={v=-1e-999999999}
                decimal(2,2)   | 0                         | v=0.00
                """);
    }

    @Test
    void timesArriveInTheirUsualSpellings() {
        assertConversions("""
                timestamptz     | '2026-01-02'                      | v=2026-01-02T00:00Z
                timestamptz     | '2026-01-02T10:00:00'             | v=2026-01-02T10:00Z
                timestamptz     | '2026-01-02 10:00:00,5+01'        | v=2026-01-02T09:00:00.500Z
                timestamptz     | '2026-01-02t10:00z'               | v=2026-01-02T10:00Z
                timestamptz     | '20260102T100000-0130'            | v=2026-01-02T11:30Z
                timestamptz     | '2026-01-02 10:00:00 UTC'         | v=2026-01-02T10:00Z
                timestamptz     | '2026-01-02T24:00:00+23:00'       | v=2026-01-02T01:00Z
                timestamptz     | '2026-01-02T10:00:00.123456000Z'  | v=2026-01-02T10:00:00.123456Z
                timestamptz     | '2026-01-02T10:00:00.123456789Z'  | v=2026-01-02T10:00:00.123456Z _exact={v=2026-01-02T10:00:00.123456789Z}
                timestamptz     | '2016-12-31T23:59:60Z'            | v=2016-12-31T23:59:59.999999Z _exact={v=2016-12-31T23:59:60Z}
                timestamptz     | '+999999999-12-31T23:59-18:00'    | v=9999-12-31T23:59:59.999999Z _exact={v=+999999999-12-31T23:59-18:00}
                timestamptz     | '0001-01-01T00:00+01:00'          | v=0001-01-01T00:00Z _exact={v=0001-01-01T00:00+01:00}
                timestamptz     | '2026-02-30'                      | !not a valid timestamptz
                timestamptz     | 1767348000000                     | v=2026-01-02T10:00Z
                timestamptz     | 1767348000                        | !unknown unit
                timestamptz(s)  | 1767348000.25                     | v=2026-01-02T10:00:00.250Z
                timestamptz(s)  | '20260102'                        | v=1970-08-23T11:48:22Z
                timestamptz(ns) | -1                                | v=1969-12-31T23:59:59.999999Z _exact={v=-1}
                timestamptz(ms) | 1e999999999                       | v=9999-12-31T23:59:59.999999Z _exact={v=1e999999999}
                timestamptz(us) | 1e-999999999                      | v=1970-01-01T00:00Z _exact={v=1e-999999999}
                timestamp       | '2026-01-02T10:00+01:00'          | v=2026-01-02T09:00 _exact={v=2026-01-02T10:00+01:00}
                date            | '2026-01-02T00:00:00Z'            | v=2026-01-02
                date            | '2026-01-02T10:00'                | v=2026-01-02 _exact={v=2026-01-02T10:00}
                date(days)      | 20000                             | v=2024-10-04
                time            | '10:00:00,25'                     | v=10:00:00.250
                """);
    }

    @Test
    void objectsCanStayMapsOrText() {
        assertConversions("""
                json                     | {'a': [1.50, 1E3, -0, 0.00001, 12345678.0], 'b': null} | v={'a':[1.50,1E3,-0,0.00001,12345678.0],'b':null}
                json                     | 'text'                       | v='text'
                string                   | 1.50                         | v=1.50
                map<string,string>       | {'a': 'x', 'b': {'c': 1}}    | v={a=x, b={'c':1}}
                map<string,string>       | {}                           | v={}
                map<int,decimal(3,1)>    | {'7': 1.25}                  | v={7=1.2} _exact={v['7']=1.25}
                map<int,long>            | {'7': 1, '07': 2}            | !cannot hold or distinguish
                list<json>               | [1, 'a', null]               | v=[1, 'a', null]
                binary                   | '-_8'                        | v=fbff
                binary                   | '!'                          | !Base64
                boolean                  | 'TRUE'                       | v=true
                -                        | [1, 'a']                     | !different types
                -                        | [1, {'a': 1}]                | !different types
                -                        | {'a': [null], 'b': {}}       | _exact={v={'a':[null],'b':{}}}
                """);
    }

    @Test
    void aFractionAfterIntegersExplainsWhatToDo() {
        ColumnsFixture columns = new ColumnsFixture(warehouse, Map.of());
        columns.convert("{'price': 5}");
        assertThat(columns.convertTogether("{'price': 5.0}", "{'price': 5.5}"))
                .containsExactly(
                        "price=5",
                        "The field price has a fraction, but its column has type long; declare the field as double or"
                                + " decimal(P,S) in table.column.types and rewrite the table");
    }

    @Test
    void anIntegerStaysExactWhenALaterRecordTurnsItsNewColumnIntoDouble() {
        assertThat(new ColumnsFixture(warehouse, Map.of()).convertTogether("{'v': 9007199254740993}", "{'v': 0.5}"))
                .containsExactly("v=9.007199254740992E15 _exact={v=9007199254740993}", "v=0.5");
    }

    @Test
    void tablesOfTheFirstMappingKeepYearsBeyond9999() {
        Table table = new PublishedTopic("string", "json").table(warehouse);
        table.updateProperties().remove("freshet.type-mapping").commit();
        ColumnsFixture columns = new ColumnsFixture(table, Map.of("table.partition.by", "hour(at)"));
        assertThat(columns.convert("{'at': '+10000-01-01T00:00Z'}")).isEqualTo("at=+10000-01-01T00:00Z");
        assertThat(columns.convert("{'at': '+292278994-08-17T07:12:55.807Z'}")).contains("_exact={at=+292278994-");
    }

    @Test
    void declarationsStayWithTheTableAndConflictsAreListed() throws IOException {
        PublishedTopic orders = new PublishedTopic("json", "json").rejectingMismatches();
        orders.topic.add(0, null, "{\"items\": [{\"price\": 5}]}");
        orders.publish(warehouse);
        orders.settings.put(TYPES, " [items.price : DECIMAL(9, 2), `a,b`:Json, _key.id:long,] ");
        orders.topic.add(0, "{\"id\": \"7\"}", "{\"items\": [{\"price\": 6}], \"a,b\": [1]}");
        orders.publish(warehouse);
        orders.settings.remove(TYPES);
        orders.topic.add(0, null, "{\"a,b\": {}}");
        orders.publish(warehouse);
        assertThat(orders.rows(warehouse))
                .containsExactly(
                        "0/0 [items=[Record(5)]]", "0/1 [items=[Record(6)], _key=[id=7], a,b=[1]]", "0/2 [a,b={}]");
        Table table = orders.table(warehouse);
        assertThat(DeclaredTypes.of(table).conflicts(table))
                .isEqualTo(Map.of("items.element.price", Types.DecimalType.of(9, 2)));
        assertThat(new ColumnsFixture(table, Map.of(TYPES, "NONE")).convert("{'a,b': [1]}"))
                .contains("has type array");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "price                 | not of the form FIELD:TYPE",
                "price:money           | the types are boolean",
                "price:decimal(39,2)   | a precision from 1 to 38",
                "price:decimal(18      | not balanced",
                "at:timestamptz(3)     | not a unit",
                "m:map<json,long>      | the keys of",
                "a:json, a.b:long      | declared twice",
                "a.b:long, a:json      | declared twice",
                "_kafka.offset:string  | cannot be changed"
            })
    void wrongDeclarationsAreRejected(String text, String reason) {
        assertThatThrownBy(() -> RowSettings.of(Map.of(TYPES, text))).hasMessageContainingAll(TYPES, reason);
    }
}
