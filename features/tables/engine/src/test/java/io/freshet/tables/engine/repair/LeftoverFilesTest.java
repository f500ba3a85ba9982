// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeftoverFilesTest {
    @Test
    void theFilesOfABackfillStayIfItsCommitIsNoLongerInTheHistory(@TempDir Path directory) throws IOException {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            Table table = warehouse.openOrCreate(TableName.parse("n.t"), ColumnFormat.raw, ColumnFormat.raw);
            String file = table.location() + "/data/backfill-id.parquet";
            table.io().newOutputFile(file).create().close();
            table.newAppend()
                    .appendFile(DataFiles.builder(table.spec())
                            .withPath(file)
                            .withFileSizeInBytes(1)
                            .withRecordCount(1)
                            .build())
                    .commit();

            assertThat(LeftoverFiles.clear(table, Optional.empty(), new Claim("backfill-id")))
                    .isZero();
            assertThat(table.io().newInputFile(file).exists()).isTrue();
        }
    }
}
