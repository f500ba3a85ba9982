// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.io.LocalInputFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DictionariesTest {
    private final PublishedTopic orders = new PublishedTopic("string", "json");

    @TempDir
    Path directory;

    /** Each value of {@code mail} occurs ten times, so Parquet would use a dictionary for it by default. */
    private List<String> publishAndFindDictionaries(Warehouse warehouse) throws IOException {
        orders.topic.recordsPerPoll = 500;
        for (int i = 0; i < 6_000; i++) {
            orders.topic.add(
                    0, "k", "{\"who\": {\"mail\": \"user" + i % 600 + "@example.com\", \"shop\": " + i % 5 + "}}");
        }
        orders.publish(warehouse);
        assertThat(orders.check(warehouse).findings()).isEmpty();
        try (Stream<Path> all = Files.walk(directory);
                ParquetFileReader file = ParquetFileReader.open(
                        new LocalInputFile(all.filter(one -> one.toString().endsWith(".parquet"))
                                .findFirst()
                                .orElseThrow()))) {
            return file.getRowGroups().get(0).getColumns().stream()
                    .filter(ColumnChunkMetaData::hasDictionaryPage)
                    .map(column -> column.getPath().toDotString())
                    .toList();
        }
    }

    @Test
    void aColumnWhoseFirstValuesAllDifferGetsNone() throws IOException {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            assertThat(publishAndFindDictionaries(warehouse))
                    .contains("who.shop", "_key")
                    .doesNotContain("who.mail");
        }
    }

    @Test
    void aPropertyOfTheTableDecidesOtherwise() throws IOException {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.table(warehouse)
                    .updateProperties()
                    .set("write.parquet.dict-encoding-enabled.column.who.mail", "true")
                    .commit();

            assertThat(publishAndFindDictionaries(warehouse)).contains("who.mail");
        }
    }
}
