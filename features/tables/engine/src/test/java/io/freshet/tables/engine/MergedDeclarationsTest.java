// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.ConfiguredArrangement;
import java.nio.file.Path;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The setting {@code table.column.types} adds to the declarations that a table stores. */
class MergedDeclarationsTest {
    private Warehouse warehouse;
    private Table table;

    @BeforeEach
    void open(@TempDir Path directory) {
        warehouse = Warehouse.create(directory);
        table = new PublishedTopic("string", "json").table(warehouse);
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a:json,b:long          | [c:decimal(12,4)]  | a:json, b:long, c:decimal(12,4)
            a:json,b:long          | b:double           | a:json, b:double
            a:json,b:long          | b:long             | a:json,b:long
            a:json                 | [b:long,a:json]    | b:long, a:json
            a:json,ab:long         | a.b:int            | ab:long, a.b:int
            a.b:int,a.c:int,d:int  | a:json             | d:int, a:json
            a.b:int,a.c:int,d:int  | a:none             | d:int
            a.b:int,a.c:int        | a:NONE, a.b:long   | a.b:long
            a:json                 | a.b:none           | a:json
            a:json                 | a:none             | none
            a:json,b:long          | none               | none
            a:nonsense             | b:long             | b:long
            """)
    void aSettingIsMergedOnce(String stored, String setting, String expected) {
        table.updateProperties().set(DeclaredTypes.PROPERTY, stored).commit();
        var arrangement = ConfiguredArrangement.of(RowSettings.of(Map.of(RowSettings.COLUMN_TYPES, setting)));

        Transaction transaction = table.newTransaction();
        arrangement.applyTo(transaction);

        assertThat(DeclaredTypes.of(transaction.table()).text().replaceAll("[\\[\\] ]", ""))
                .isEqualTo(expected.replace(" ", ""));
        assertThat(arrangement.isIn(transaction.table())).isTrue();
    }

    @Test
    void aDeclarationOutlivesItsSettingWithoutRecordsInBetween() {
        try (AgingTable aging = new AgingTable(Map.of())) {
            aging.orders.topic.add(0, "k", "{\"id\":1}");
            aging.round();
            aging.orders.settings.put("table.column.types", "price:decimal(9,2)");
            aging.round();
            aging.orders.settings.put("table.column.types", "title:string");
            aging.orders.topic.add(0, "k", "{\"price\":1}");

            aging.round();

            assertThat(aging.table().schema().findType("price")).hasToString("decimal(9, 2)");
        }
    }

    @Test
    void combinedSettingsKeepTheirRemovals() {
        table.updateProperties()
                .set(DeclaredTypes.PROPERTY, "a:json, b:json, c:json")
                .commit();

        String both = DeclaredTypes.parse("[a:none, d:int]")
                .with(DeclaredTypes.parse("b:none, d:long"))
                .text();

        assertThat(DeclaredTypes.parse(both).mergedInto(table)).hasToString("c:json, d:long");
    }

    @Test
    void anEarlierDeclarationStillConvertsValues() {
        table.updateProperties().set(DeclaredTypes.PROPERTY, "payload:json").commit();

        String row = new ColumnsFixture(table, Map.of(RowSettings.COLUMN_TYPES, "price:decimal(12,4)"))
                .convert("{'payload': {'a': 1}, 'price': 5}");

        assertThat(row).isEqualTo("payload={\"a\":1} price=5.0000");
    }
}
