// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.api.WrongColumn;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.retype.WrongColumns;
import io.freshet.tables.engine.rows.RowPlace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A table of the first type mapping, whose records are Debezium's JSON, and the commands that publish and rewrite it. */
abstract class RewriteFixture {
    static final TableName NAME = PublishedTopic.NAME;
    static final Rewrite.Accepted NOTHING = new Rewrite.Accepted(false, false, false);
    static final List<WrongColumn> WRONG = List.of(
            new WrongColumn("at", "long", "timestamp"),
            new WrongColumn("born", "long", "date"),
            new WrongColumn("price", "string", "decimal(10, 2)"));
    private static final String ROW = """
            {"type":"struct","optional":true,"field":"%s","fields":[{"type":"int64","field":"id"},
            {"type":"int32","name":"io.debezium.time.Date","optional":true,"field":"born"},
            {"type":"int64","name":"io.debezium.time.MicroTimestamp","optional":true,"field":"at"},
            {"type":"bytes","name":"org.apache.kafka.connect.data.Decimal","optional":true,"field":"price",
             "parameters":{"scale":"2","connect.decimal.precision":"10"}}]}""";

    @TempDir
    Path directory;

    final PublishedTopic orders = new PublishedTopic("raw", "json");
    Warehouse warehouse;

    @BeforeEach
    void open() {
        warehouse = Warehouse.create(directory);
        orders.settings.put("table.envelope", "debezium");
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    void upsertBy(String column) {
        orders.settings.put("table.mode", "upsert");
        orders.settings.put("table.key.columns", column);
    }

    void event(String operation, String row) {
        orders.topic.add(0, (String) null, """
                {"schema":{"type":"struct","fields":[%s,%s,{"type":"string","field":"op"}]},
                 "payload":{"%s":%s,"op":"%s"}}""".formatted(
                        ROW.formatted("before"),
                        ROW.formatted("after"),
                        operation.equals("d") ? "before" : "after",
                        row,
                        operation));
    }

    void write(int id, int days) {
        event("c", "{\"id\":" + id + ",\"born\":" + (20_000 + days) + ",\"at\":1767348000000001,\"price\":\"B88=\"}");
    }

    static String right(int offset, int id, int days) {
        return offset + ": " + id + " " + LocalDate.ofEpochDay(20_000 + days) + " 2026-01-02T10:00:00.000001 19.99";
    }

    static String old(int offset, int id, int days) {
        return offset + ": " + id + " " + (20_000 + days) + " 1767348000000001 B88=";
    }

    PublishSettings settings() {
        return PublishSettings.of("orders", NAME, orders.settings)
                .endingWhenCaughtUp(true)
                .creatingWith(TypeMapping.V1);
    }

    void publish() {
        Tables.publish(warehouse, orders.topic.open(), settings(), () -> false, commit -> {});
    }

    Rewrite command() {
        return new Rewrite(warehouse, "orders", NAME, orders.settings, Randomness.secure());
    }

    Rewrite.Done rewrite(Rewrite.Accepted accepted) {
        return command()
                .run(orders.topic.open(), accepted, () -> false, message -> {})
                .orElseThrow();
    }

    Table table() {
        return warehouse.open(NAME);
    }

    List<WrongColumn> wrongColumns() {
        return WrongColumns.of(table(), settings().rows());
    }

    List<String> rows() throws IOException {
        return rows(IcebergGenerics.read(table()));
    }

    static List<String> rows(IcebergGenerics.ScanBuilder scan) throws IOException {
        Map<Long, String> rows = new TreeMap<>();
        try (CloseableIterable<Record> all = scan.build()) {
            for (Record row : all) {
                long offset = RowPlace.of(row).offset();
                String text = offset + ": " + row.getField("id") + " " + row.getField("born") + " " + row.getField("at")
                        + " " + row.getField("price");
                assertThat(rows.put(offset, text)).isNull();
            }
        }
        return List.copyOf(rows.values());
    }

    void assertValid() {
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    long countFiles(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).count();
        }
    }
}
