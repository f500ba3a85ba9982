// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.batch.Trial;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.formats.DecodedValue;
import io.freshet.tables.engine.formats.Decoder;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records that pass the decoders' checks and still cannot be written. */
class FailingRecordsTest {
    private final PublishedTopic orders = new PublishedTopic("string", "json");

    @TempDir
    Path directory;

    private Warehouse warehouse;

    @BeforeEach
    void open() {
        warehouse = Warehouse.create(directory);
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    /** As another engine may add it. The file writer fails on each row that has the struct without its required field. */
    private void addUnwritableStruct() {
        Table table = orders.table(warehouse);
        table.updateSchema()
                .addColumn(
                        "address",
                        Types.StructType.of(
                                Types.NestedField.required(1, "city", Types.StringType.get()),
                                Types.NestedField.optional(2, "zip", Types.LongType.get())))
                .commit();
    }

    @ParameterizedTest
    @CsvSource({"append,''", "append,'bucket(2, id)'", "upsert,''"})
    void aRecordThatFailsInTheWriterIsADeadLetterAndAllOthersAreRows(String mode, String partitions)
            throws IOException {
        orders.settings.put("table.mode", mode);
        orders.settings.put("table.partition.by", partitions);
        addUnwritableStruct();
        for (int i = 0; i < 20; i++) {
            String more = i == 9 || i == 19 ? ",\"address\":{\"zip\":1}" : i == 12 ? ",\"late\":true" : "";
            orders.topic.add(0, "k" + i, "{\"id\":" + i + more + "}");
        }

        orders.publish(warehouse);

        assertThat(orders.rows(warehouse)).hasSize(18).anyMatch(row -> row.contains("late=true"));
        assertThat(orders.letters(warehouse))
                .satisfiesExactly(
                        letter -> assertThat(letter).startsWith("0/9 ").contains("Writing the record failed"),
                        letter -> assertThat(letter).startsWith("0/19 "));
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    @Test
    void aTableThatAcceptsNoRowIsNotBlamedOnItsRecords() throws IOException {
        orders.table(warehouse)
                .updateProperties()
                .set("write.parquet.compression-codec", "unknown")
                .commit();
        orders.topic.add(0, "k", "{\"id\":1}");

        assertThatThrownBy(() -> orders.publish(warehouse)).hasMessageContainingAll("unknown", "table's properties");
        assertThat(orders.letters(warehouse)).isEmpty();
    }

    @Test
    void aFailureOfTheStoreIsNotBlamedOnARecord() throws IOException {
        Path data = Path.of(orders.table(warehouse).location().replace("file://", ""), "data");
        Files.writeString(data, "not a directory");
        orders.topic.add(0, "k", "{\"id\":1}");

        assertThatThrownBy(() -> orders.publish(warehouse))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.UNAVAILABLE));
        Files.delete(data);
        orders.publish(warehouse);

        assertThat(orders.rows(warehouse)).hasSize(1);
        assertThat(orders.letters(warehouse)).isEmpty();
    }

    @Test
    void aTrialFindsRecordsThatExhaustTheHeap() {
        Table table = orders.table(warehouse);
        RowSettings settings = RowSettings.of(orders.settings);
        Decoders real = Decoders.of(table, settings, () -> true);
        Decoder failing = new Decoder() {
            @Override
            public DecodedValue decode(byte[] bytes) {
                return switch (new String(bytes, StandardCharsets.UTF_8)) {
                    case "large" -> throw new OutOfMemoryError();
                    default -> real.values().decode(bytes);
                };
            }
        };
        List.of("{\"a\":1}", "large", "{\"b\":1}", "{\"c\":1}", "large")
                .forEach(value -> orders.topic.add(0, "k", value));
        var log = orders.topic.open();
        log.seek(Map.of(0, 0L));

        List<Trial.Part> parts =
                new Trial(table, settings, new Decoders(real.keys(), failing)).split(log.poll(Duration.ZERO));

        assertThat(parts.stream().flatMap(part -> part.records().stream().map(record -> part.reason())))
                .satisfiesExactly(
                        reason -> assertThat(reason).isEmpty(),
                        reason -> assertThat(reason).contains("heap"),
                        reason -> assertThat(reason).isEmpty(),
                        reason -> assertThat(reason).isEmpty(),
                        reason -> assertThat(reason).contains("heap"));
        assertThat(orders.table(warehouse).schema().findField("a")).isNull();
    }
}
