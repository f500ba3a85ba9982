// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Threads.SchedulerThread;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.tables.engine.catalog.MemoryCatalogStore;
import io.freshet.tables.engine.catalog.NewTable;
import io.freshet.tables.engine.catalog.QuorumCatalog;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.query.AsOf;
import io.freshet.tables.engine.query.QueryRows;
import io.freshet.tables.engine.query.SqlSession;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.store.StoreFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.deletes.PositionDeleteWriter;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.mapping.MappingUtil;
import org.apache.iceberg.mapping.NameMappingParser;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL over tables as publishers leave them and as others change them. */
class QueryTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("string", "json");
    private Warehouse warehouse;
    private Connection duck;
    private long maxCopyBytes;
    private boolean asJson;

    @BeforeEach
    void open() throws SQLException {
        warehouse = Warehouse.create(directory.resolve("a folder's [*] tables"));
        duck = DriverManager.getConnection("jdbc:duckdb:");
    }

    @AfterEach
    void close() throws SQLException {
        duck.close();
        warehouse.close();
    }

    /** The rows, each as its values with a | between them. */
    private List<String> query(String sql, AsOf moment) throws IOException {
        List<String> found = new ArrayList<>();
        SqlSession session = new SqlSession(
                warehouse,
                duck,
                new SqlSession.Settings(Files.createTempDirectory(directory, "query"), maxCopyBytes, moment));
        session.query(sql, Long.MAX_VALUE, asJson, new QueryRows() {
            @Override
            public void begin(List<Column> columns) {}

            @Override
            public void row(List<@Nullable String> values) {
                found.add(String.join("|", values.stream().map(String::valueOf).toList()));
            }
        });
        return found;
    }

    private List<String> query(String sql) throws IOException {
        return query(sql, AsOf.NOW);
    }

    @Test
    void variantsAreReadWithTheirFields() throws IOException {
        orders.settings.put("table.format.version", "3");
        orders.settings.put("table.column.types", "v:variant, s.v:variant, all:list<variant>, by:map<string,variant>");
        orders.topic.add(0, "k", "{\"s\": {\"n\": 1}}");
        orders.publish(warehouse);
        orders.topic.add(0, "k", """
                {"v": {"a": [1, "ü", null], "b": 2.5}, "s": {"v": true}, "all": [1, {}], "by": {"x": [2]}}""");
        orders.publish(warehouse);
        orders.table(warehouse).updateSchema().renameColumn("s.v", "w").commit();

        assertThat(query("""
                select v::json, v.b::double + 1, s.w, "all"[2]::json, "by"['x']::json from orders order by _kafka.offset"""))
                .containsExactly("null|null|null|null|null", "{\"a\":[1,\"ü\",null],\"b\":2.5}|3.5|true|{}|[2]");
        asJson = true;
        assertThat(query("select v, s, \"all\", \"by\" from orders where v is not null"))
                .containsExactly("{\"a\":[1,\"ü\",null],\"b\":2.5}|{\"n\":null,\"w\":true}|[1,{}]|{\"x\":[2]}");
    }

    /** Shredding moves the fields of variants to Parquet columns of their own. */
    @Test
    void variantsThatAnotherEngineHasShreddedKeepTheirValuesAndDigests() throws IOException {
        orders.settings.putAll(Map.of("table.format.version", "3", "table.column.types", "*:variant"));
        List<String> values = List.of("{\"a\":\"x\",\"b\":[1.5]}", "{\"a\":7}", "{}", "[2]");
        values.forEach(value -> orders.topic.add(0, "k", value));
        orders.publish(warehouse);
        Table table = orders.table(warehouse);
        MessageType typed = MessageTypeParser.parseMessageType("""
                message m { optional group typed_value {
                  required group a { optional binary value; optional binary typed_value (STRING); } } }""");
        Path file = directory.resolve("shredded.parquet");
        FileAppender<Record> shredded = Parquet.write(org.apache.iceberg.Files.localOutput(file.toFile()))
                .schema(table.schema())
                .variantShreddingFunc((_, _) -> typed.getType(0))
                .createWriterFunc(GenericParquetWriter::create)
                .build();
        try (shredded;
                CloseableIterable<Record> rows = IcebergGenerics.read(table).build()) {
            shredded.addAll(rows);
        }
        table.newRewrite()
                .deleteFile(table.newScan().planFiles().iterator().next().file())
                .addFile(DataFiles.builder(table.spec())
                        .withPath(file.toString())
                        .withFileSizeInBytes(shredded.length())
                        .withMetrics(shredded.metrics())
                        .build())
                .commit();

        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).contains("typed_value");
        assertThat(query("select value::json from orders order by _kafka.offset"))
                .isEqualTo(values);
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    @Test
    void aUniqueNameNeedsNoNamespace() throws IOException {
        for (String name : List.of("staging.eu.sales", "staging.twice", "other.twice")) {
            warehouse.openOrCreate(TableName.parse(name), ColumnFormat.raw, ColumnFormat.raw);
        }

        assertThat(query("select count(*) from Sales")).containsExactly("0");
        assertThatThrownBy(() -> query("select * from twice")).hasMessageContainingAll("staging.twice", "other.twice");
    }

    @Test
    void importedFilesAreReadWithTheNameMappingAndTheirPartitionValues() throws Exception {
        orders.topic.add(0, "k", "{\"n\": 0}");
        orders.publish(warehouse);
        Table table = orders.table(warehouse);
        table.updateSchema().addColumn("born", Types.DateType.get()).commit();
        table.updateSpec().addField("born").commit();
        table.updateProperties()
                .set(TableProperties.DEFAULT_NAME_MAPPING, NameMappingParser.toJson(MappingUtil.create(table.schema())))
                .commit();
        for (int n = 1; n <= 5; n++) {
            Path file = directory.resolve(n + ".parquet");
            try (Connection other = DriverManager.getConnection("jdbc:duckdb:");
                    Statement statement = other.createStatement()) {
                statement.execute(
                        "COPY (SELECT %d::BIGINT AS n, {'partition': 9, 'offset': %d::BIGINT} AS _kafka) TO '%s'"
                                .formatted(n, n, file));
            }
            table.newAppend()
                    .appendFile(DataFiles.builder(table.spec())
                            .withPath(file.toString())
                            .withFileSizeInBytes(Files.size(file))
                            .withRecordCount(1)
                            .withPartitionPath("born=2020-02-03")
                            .build())
                    .commit();
        }
        table.updateSchema().renameColumn("n", "amount").commit();
        String sql = "select born, sum(amount) from orders where _kafka.partition = 9 group by born";

        assertThat(query(sql)).containsExactly("2020-02-03|15");
        assertThat(orders.check(warehouse).findings())
                .containsExactly("Partition 9: 5 rows are not recorded in any commit");
        assertThat(Tables.maintain(
                                warehouse,
                                PublishedTopic.NAME,
                                new TableMaintenance.Limits(1 << 20, Duration.ofDays(3)))
                        .values())
                .allMatch(done -> done.filesBefore() >= 5);
        assertThat(query(sql)).containsExactly("2020-02-03|15");
    }

    @Test
    void columnsAreFoundByTheirIdsWhateverBecameOfThem() throws IOException {
        NewTable wanted = PublishSettings.of("orders", PublishedTopic.NAME, orders.settings)
                .newTable();
        Table table = warehouse.openOrCreate(PublishedTopic.NAME, wanted);
        table.updateSchema().addColumn("n", Types.IntegerType.get()).commit();
        orders.topic.add(
                0, "k", "{\"n\": 1, \"a\": \"old\", \"who\": {\"first name\": \"Zoë\"}, \"tags\": [{\"t\": \"x\"}]}");
        orders.publish(warehouse);
        long before = snapshot();

        table.refresh();
        table.updateSchema()
                .renameColumn("a", "b")
                .renameColumn("who.first name", "name")
                .renameColumn("tags.element.t", "tag")
                .updateColumn("n", Types.LongType.get())
                .moveFirst("n")
                .commit();
        table.updateSchema().addColumn("a", Types.DoubleType.get()).commit();
        orders.topic.add(0, "k2", "{\"n\": 5000000000, \"a\": 0.5, \"who\": {\"name\": \"it's 'x'\", \"age\": 3}}");
        orders.publish(warehouse);

        assertThat(query("select n, a, b, who.name, who.age, tags, _key from topics.orders order by _kafka.offset"))
                .containsExactly("1|null|old|Zoë|null|[{'tag': x}]|k", "5000000000|0.5|null|it's 'x'|3|null|k2");
        assertThat(query("select column_name from (describe topics.orders) limit 1"))
                .containsExactly("n");
        duck = reopened();
        assertThat(query("select a, who.\"first name\" from orders", new AsOf(before, null)))
                .containsExactly("old|Zoë");
    }

    private Connection reopened() throws IOException {
        try {
            duck.close();
            return DriverManager.getConnection("jdbc:duckdb:");
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    private long snapshot() {
        return warehouse.open(PublishedTopic.NAME).currentSnapshot().snapshotId();
    }

    @Test
    void rowsThatWereReplacedOrDeletedAreGone() throws IOException {
        orders.settings.put("table.mode", "upsert");
        for (int i = 0; i < 4; i++) {
            orders.topic.add(0, "k" + i, "{\"id\": " + i + ", \"round\": 1}");
        }
        orders.publish(warehouse);
        orders.topic.add(0, "k0", "{\"id\": 0, \"round\": 2}");
        orders.topic.add(0, "k1", (String) null);
        orders.publish(warehouse);
        assertThat(query("select id, round from topics.orders order by id")).containsExactly("0|2", "2|1", "3|1");

        deletePosition(warehouse.open(PublishedTopic.NAME), 3);
        duck = reopened();
        assertThat(query("select id, round from topics.orders order by id")).containsExactly("0|2", "2|1");
    }

    /** As engines do it that delete rows with a WHERE. */
    @Test
    void deletedPositionsAloneAreEnough() throws IOException {
        for (int i = 0; i < 4; i++) {
            orders.topic.add(0, "k", "{\"id\": " + i + "}");
        }
        orders.publish(warehouse);
        deletePosition(warehouse.open(PublishedTopic.NAME), 1);
        assertThat(query("select id from topics.orders order by id")).containsExactly("0", "2", "3");
    }

    /** In the oldest file of the table. */
    private static void deletePosition(Table table, long position) throws IOException {
        String file;
        try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
            FileScanTask oldest = null;
            for (FileScanTask task : tasks) {
                if (oldest == null || task.file().recordCount() > oldest.file().recordCount()) {
                    oldest = task;
                }
            }
            file = requireNonNull(oldest).file().location();
        }
        PositionDeleteWriter<GenericRecord> writer = Parquet.writeDeletes(
                        table.io().newOutputFile(table.location() + "/data/deletes.parquet"))
                .withSpec(table.spec())
                .overwrite()
                .buildPositionWriter();
        try (writer) {
            writer.write(PositionDelete.<GenericRecord>create().set(file, position));
        }
        DeleteFile deletes = writer.toDeleteFile();
        assertThat(deletes.format()).isEqualTo(FileFormat.PARQUET);
        table.newRowDelta().addDeletes(deletes).commit();
    }

    @Test
    void severalTablesWithAnyNamesAreAskedTogether() throws IOException {
        orders.topic.add(0, "k", "{\"id\": 1}");
        orders.publish(warehouse);
        warehouse.openOrCreate(
                new TableName(List.of("shop", "in €", "prices")),
                new NewTable(new Schema(NestedField.optional(1, "price", Types.DecimalType.of(9, 2))), Map.of()));
        assertThat(query("show tables")).containsExactly("shop.\"in €\".prices", "topics.orders");
        assertThat(query("with prices as (select 2 as price) select id, p.price, q.price from Orders, prices p"
                        + " left join shop.\"in €\".prices q on true;"))
                .containsExactly("1|2|null");
        assertThatThrownBy(() -> query("select * from topics.order"))
                .hasMessageContaining("topics.order")
                .hasMessageContaining("shop.\"in €\".prices, topics.orders");
        assertThatThrownBy(() -> query("select ix from orders")).hasMessageContaining("\"ix\" not found");
        assertThatThrownBy(() -> query("select cast('x' as int)")).hasMessage("Could not convert string 'x' to INT32");
        assertThatThrownBy(() -> query("drop table orders")).hasMessageContaining("start with SELECT");
        assertThatThrownBy(() -> query("select 1; select 2")).hasMessageContaining("one at a time");
    }

    @Test
    void filesOfAnObjectStoreAreCopiedWithinALimit() throws IOException {
        String uri = directory.resolve("store").toUri().toString();
        try (SchedulerThread scheduler = Threads.scheduler("test");
                ObjectStore store = ObjectStores.open(
                        uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
                Warehouse other = Warehouse.of(new QuorumCatalog(
                        new MemoryCatalogStore(),
                        new StoreFiles(store, "s3://bucket"),
                        "s3://bucket/tables",
                        Randomness.secure()))) {
            warehouse.close();
            warehouse = other;
            orders.topic.add(0, "k", "{\"id\": 1}");
            orders.publish(warehouse);
            assertThatThrownBy(() -> query("select id from orders")).hasMessageContaining("--max-copy-mb");
            maxCopyBytes = 1 << 20;
            assertThat(query("select id from orders")).containsExactly("1");
        }
    }
}
