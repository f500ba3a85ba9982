// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.UnknownFields;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A JSON topic and its table, for the tests of fields that the table does not have. Single quotes stand for double quotes. */
abstract class ExclusionFixture {
    final PublishedTopic orders = new PublishedTopic("string", "json");
    Warehouse warehouse;

    @BeforeEach
    void open(@TempDir Path directory) {
        warehouse = Warehouse.create(directory);
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    void set(String setting, String value) {
        orders.settings.put("table." + setting, value);
    }

    void publish(String... values) {
        for (String value : values) {
            orders.topic.add(0, null, value.replace('\'', '"'));
        }
        orders.publish(warehouse);
    }

    void rewrite() {
        var done = new Rewrite(warehouse, "orders", PublishedTopic.NAME, orders.settings, Randomness.secure())
                .run(orders.topic.open(), new Rewrite.Accepted(false, false, false), () -> false, _ -> {});
        assertThat(done).isPresent();
    }

    Table table() {
        return orders.table(warehouse);
    }

    List<String> rows() throws IOException {
        return orders.rows(warehouse).stream()
                .map(row -> row.replace('"', '\''))
                .toList();
    }

    String unknownFields() {
        return UnknownFields.of(table(), RowSettings.of(orders.settings)).orElse("");
    }

    void assertValid() {
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }
}
