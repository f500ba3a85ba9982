// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.schema.ColumnOrder;
import org.apache.parquet.schema.PrimitiveType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parquet 1.18 gives floating-point columns the IEEE 754 total order by default, and Polars 1.40 cannot read such a file. */
class ColumnOrderTest {
    @Test
    void floatingPointColumnsHaveTheOrderThatAllEnginesKnow(@TempDir Path directory) throws IOException {
        PublishedTopic orders = new PublishedTopic("string", "json");
        orders.topic.add(0, "k", "{\"price\": 1.5}");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.publish(warehouse);
        }

        try (Stream<Path> all = Files.walk(directory);
                ParquetFileReader file = ParquetFileReader.open(
                        new LocalInputFile(all.filter(one -> one.toString().endsWith(".parquet"))
                                .findFirst()
                                .orElseThrow()))) {
            PrimitiveType price =
                    file.getFileMetaData().getSchema().getType("price").asPrimitiveType();
            assertThat(price.getPrimitiveTypeName()).isEqualTo(PrimitiveType.PrimitiveTypeName.DOUBLE);
            assertThat(price.columnOrder()).isEqualTo(ColumnOrder.typeDefined());
        }
    }
}
