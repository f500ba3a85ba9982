// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.readers;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.api.TableReaders;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.readers.EngineSupport.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderSurveyTest {
    private static final String CLICKHOUSE = "ClickHouse (if the columns never changed)";
    private static final TableName NAME = TableName.parse("topics.orders");

    private final ReaderSurvey survey = new ReaderSurvey();

    @TempDir
    Path directory;

    private static Table create(Warehouse warehouse, String mode) {
        return warehouse.openOrCreate(
                NAME,
                PublishSettings.of("orders", NAME, Map.of("table.mode", mode)).newTable());
    }

    private static DeleteFile file(Table table, String name, FileMetadata.Builder kind) {
        return kind.withPath(table.location() + "/data/" + name)
                .withFormat(FileFormat.PARQUET)
                .withFileSizeInBytes(1)
                .withRecordCount(1)
                .build();
    }

    private static FileMetadata.Builder deletes() {
        return FileMetadata.deleteFileBuilder(PartitionSpec.unpartitioned());
    }

    @Test
    void everyEngineReadsAnAppendTable() {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            TableReaders readers = survey.of(create(warehouse, "append"), NAME, "orders");
            assertThat(readers.writes()).isEmpty();
            assertThat(readers.unable()).isEmpty();
            assertThat(readers.unknown()).isEmpty();
            assertThat(readers.documented()).contains("Snowflake", "Databricks", "Athena");
        }
    }

    @Test
    void aVariantColumnCountsAsLongAsASchemaHasIt() {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            Table table = create(warehouse, "append");
            table.updateProperties().set(TableProperties.FORMAT_VERSION, "3").commit();
            assertThat(survey.of(table, NAME, "orders").tested()).contains("PyIceberg", "Polars");

            table.updateSchema()
                    .addColumn("payloads", Types.ListType.ofOptional(0, Types.VariantType.get()))
                    .commit();
            table.updateSchema().deleteColumn("payloads").commit();
            TableReaders readers = survey.of(table, NAME, "orders");
            assertThat(readers.tested()).containsExactly("freshet query", "Spark");
            assertThat(readers.unable()).contains("PyIceberg", "Polars");
        }
    }

    @Test
    void presentAndFutureDeletesBothCount() {
        try (Warehouse warehouse = Warehouse.create(directory)) {
            Table table = create(warehouse, "upsert");
            table.updateProperties().remove(DeleteMode.PROPERTY).commit();
            TableReaders keys = survey.of(table, NAME, "orders");
            assertThat(keys.contains()).isEmpty();
            assertThat(keys.writes()).isEqualTo("equality deletes");
            assertThat(keys.unable()).contains("PyIceberg", "Snowflake", "Databricks");
            assertThat(keys.convertCommand()).isEqualTo("bin/freshet table convert --topic orders");
            assertThat(survey.of(table, NAME, "sales").convertCommand())
                    .isEqualTo("bin/freshet table convert --table topics.orders");

            DeleteFile equality = file(table, "keys", deletes().ofEqualityDeletes(1));
            DeleteFile positions = file(table, "positions", deletes().ofPositionDeletes());
            table.newRowDelta().addDeletes(equality).addDeletes(positions).commit();
            table.updateProperties().set(DeleteMode.PROPERTY, "positions").commit();
            TableReaders mixed = survey.of(table, NAME, "orders");
            assertThat(mixed.contains()).containsExactly("equality deletes", "position deletes");
            assertThat(mixed.unable()).isEqualTo(keys.unable());
            assertThat(mixed.convertCommand()).isNotEmpty();

            table.newRowDelta().removeDeletes(equality).commit();
            TableReaders converted = survey.of(table, NAME, "orders");
            assertThat(converted.unable()).containsExactly("Polars", "Databricks");
            assertThat(converted.convertCommand()).isEmpty();

            table.updateProperties().set(TableProperties.FORMAT_VERSION, "3").commit();
            assertThat(survey.of(table, NAME, "orders").writes()).isEqualTo("deletion vectors");
            assertThat(survey.of(table, NAME, "orders").unable())
                    .containsExactly("Polars", CLICKHOUSE, "Databricks", "Athena");
            table.newRowDelta().removeDeletes(positions).commit();
            assertThat(survey.of(table, NAME, "orders").unable()).containsExactly(CLICKHOUSE, "Athena");
        }
    }

    @Test
    void theGuideHasTheSameMatrix() throws IOException {
        Map<Level, String> words = Map.of(
                Level.TESTED, "Tested",
                Level.DOCUMENTED, "Documented",
                Level.UNKNOWN, "Depends on the version",
                Level.UNABLE, "No");
        List<String> guide = Files.readAllLines(Path.of("../../..", "docs", "guides", "table-upserts.md"));
        for (EngineSupport engine : EngineSupport.ALL) {
            String cells = String.join(
                    " | ", words.get(engine.equality()), words.get(engine.positions()), words.get(engine.version3()));
            assertThat(guide).as(engine.name()).anyMatch(line -> line.contains(engine.name()) && line.contains(cells));
        }
    }
}
