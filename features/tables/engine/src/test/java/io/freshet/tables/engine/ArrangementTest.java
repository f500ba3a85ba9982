// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.parquet.Parquet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How files are divided and sorted. */
class ArrangementTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("raw", "json");

    private static List<String> partitions(Table table) throws IOException {
        table.refresh();
        try (CloseableIterable<FileScanTask> files = table.newScan().planFiles()) {
            List<String> partitions = new ArrayList<>();
            files.forEach(file -> partitions.add(table.spec().partitionToPath(file.partition())));
            Collections.sort(partitions);
            return partitions;
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kind                | kind=a             | kind=b",
                "year(at)            | at_year=2025       | at_year=2026",
                "month(at)           | at_month=2025-12   | at_month=2026-01",
                "day(at)             | at_day=2025-12-31  | at_day=2026-01-01",
                "hour(at)            | at_hour=2025-12-31-23 | at_hour=2026-01-01-00",
                "bucket(4, id)       | id_bucket_4=0      | id_bucket_4=3",
                "truncate(1, name)   | name_trunc_1=%C3%84 | name_trunc_1=x",
                "day(_kafka.timestamp), kind | _kafka.timestamp_day=null/kind=a | _kafka.timestamp_day=null/kind=b"
            })
    void eachTransformDividesTheFiles(String partitionBy, String first, String second) throws IOException {
        orders.settings.put("table.partition.by", partitionBy);
        orders.topic.add(
                0, null, "{\"id\": 1, \"kind\": \"a\", \"at\": \"2025-12-31T23:59:59Z\", \"name\": \"Äpfel\"}");
        orders.topic.add(0, null, "{\"id\": 3, \"kind\": \"b\", \"at\": \"2026-01-01T00:00:00Z\", \"name\": \"x\"}");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
            assertThat(partitions(orders.table(warehouse))).hasSize(2);
            assertThat(partitions(orders.table(warehouse))).containsExactly(first, second);
            assertThat(orders.rows(warehouse)).hasSize(2);
            assertThat(orders.letters(warehouse)).isEmpty();
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void partitionsMayChangeAndColumnsMayComeLater() throws IOException {
        orders.settings.put("table.partition.by", "kind");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.topic.add(0, null, "{\"id\": 1}");
            orders.publish(warehouse);
            assertThat(orders.table(warehouse).spec().isUnpartitioned()).isTrue();
            orders.topic.add(0, null, "{\"id\": 2, \"kind\": \"a\"}");
            orders.publish(warehouse);
            assertThat(orders.table(warehouse).spec().fields()).hasSize(1);
            orders.settings.put("table.partition.by", "bucket(2, id)");
            orders.topic.add(0, null, "{\"id\": 3, \"kind\": \"a\"}");
            orders.publish(warehouse);
            assertThat(orders.table(warehouse).spec().fields())
                    .singleElement()
                    .extracting(field -> field.transform().toString())
                    .isEqualTo("bucket[2]");
            assertThat(orders.rows(warehouse)).hasSize(3);
            assertThat(orders.check(warehouse).findings()).isEmpty();

            orders.settings.put("table.partition.by", "day(id)");
            orders.topic.add(0, null, "{\"id\": 4}");
            assertThatThrownBy(() -> orders.publish(warehouse))
                    .hasMessageContaining("table.partition.by")
                    .hasMessageContaining("id has type long");
        }
    }

    @Test
    void rowsAreSortedAndTheFormatIsTheOneThatWasChosen() throws IOException {
        orders.settings.put("table.sort.by", "price desc, id");
        orders.settings.put("table.format.version", "3");
        for (String row : List.of("2, \"price\": 1", "3, \"price\": 9", "1, \"price\": 1")) {
            orders.topic.add(0, null, "{\"id\": " + row + "}");
        }
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
            Table table = orders.table(warehouse);
            FileScanTask file = table.newScan().planFiles().iterator().next();
            try (CloseableIterable<Record> rows = Parquet.read(table.io().newInputFile(file.file()))
                    .project(table.schema())
                    .createReaderFunc(inFile -> GenericParquetReaders.buildReader(table.schema(), inFile))
                    .build()) {
                assertThat(rows).extracting(row -> row.getField("id")).containsExactly(3L, 1L, 2L);
            }
            assertThat(TableUtil.formatVersion(table)).isEqualTo(3);
            assertThat(orders.check(warehouse).findings()).isEmpty();
        }
    }
}
