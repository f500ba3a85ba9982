// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rows of a partitioned table pass through Avro, whose rules for names and values differ from Parquet's. A trial skips that step. */
class PartitionedRowsTest {
    private static final List<String> FIELDS = List.of(
            "'a b': 1, 'a_x20b': 2",
            "'1st': 1, '_1st': 2, '': 3, '$ref': 4, 'a.b': 5",
            "'größe': 1, '名前': 2, '😀': 3, '٣': 4, 'x٣': 5",
            "'s': {'a-b': 1, 'a_x2Db': 2, 'string': {'null': 3}}",
            "'l': [{'a b': [1, null]}, null], 'e': {}, 'f': []",
            "'t': '0001-01-01T00:00:00.000000001Z', 'u': '1969-12-31T23:59:59.999999Z', 'd': '1500-03-01'",
            "'n': -0.0, 'big': 123456789012345678901234567890, 'text': 'a\\u0000b'",
            "'m': {'a b': 'c', '': null}, 'dec': -0.01");

    @TempDir
    Path directory;

    private List<String> publish(String partitions) throws IOException {
        PublishedTopic orders = new PublishedTopic("string", "json");
        orders.settings.put("table.partition.by", partitions);
        orders.settings.put("table.column.types", "m:map<string,string>, dec:decimal(10,2)");
        for (int i = 0; i < FIELDS.size(); i++) {
            orders.topic.add(0, "k", ("{'the-id': " + i + ", " + FIELDS.get(i) + "}").replace('\'', '"'));
        }
        try (Warehouse warehouse = Warehouse.create(directory.resolve("w" + partitions.length()))) {
            orders.publish(warehouse);
            assertThat(orders.check(warehouse).findings()).isEmpty();
            List<String> outcomes = new ArrayList<>(orders.rows(warehouse));
            outcomes.addAll(orders.letters(warehouse));
            return outcomes;
        }
    }

    @Test
    void unusualNamesAndValuesGiveTheSameRowsAsWithoutPartitions() throws IOException {
        List<String> plain = publish("");
        assertThat(publish("bucket(4, the-id)")).hasSameSizeAs(FIELDS).containsExactlyInAnyOrderElementsOf(plain);
    }
}
