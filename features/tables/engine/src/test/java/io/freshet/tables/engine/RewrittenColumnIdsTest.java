// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.ColumnAliases;
import io.freshet.tables.engine.columns.NameTransfer;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.commit.RewriteCommit;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.rest.TestRestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A REST catalog knows only the column IDs of the schemas that it was sent. */
@Tag("slow")
@Tag("tables")
class RewrittenColumnIdsTest {
    private static final TableName NAME = PublishedTopic.NAME;
    private static final String FINDING = "has used a column ID that the catalog did not record";

    private final PublishedTopic orders = new PublishedTopic("raw", "json");

    @TempDir
    Path directory;

    private TestRestServer server;
    private Warehouse warehouse;

    @BeforeEach
    void open() throws IOException {
        server = TestRestServer.asking(directory, authorization -> true);
        warehouse = Warehouse.of(new CatalogAddress(server.node(), Map.of("Authorization", "any"), Map.of()));
    }

    @AfterEach
    void close() {
        warehouse.close();
        server.close();
    }

    private Table table() {
        return warehouse.open(NAME);
    }

    private void publish(String json) {
        orders.topic.add(0, (String) null, json.replace('\'', '"'));
        orders.publish(warehouse);
    }

    /** Release 0.5.0 does not repair a table. */
    private void publishAsReleased(String json) {
        Map<String, String> rewrites = new HashMap<>(table().properties());
        rewrites.keySet().removeIf(name -> !name.startsWith("freshet.rewrite."));
        rewrites.keySet()
                .forEach(name -> table().updateProperties().remove(name).commit());
        publish(json);
        rewrites.forEach(
                (name, value) -> table().updateProperties().set(name, value).commit());
    }

    private Rewrite command() {
        return new Rewrite(warehouse, "orders", NAME, orders.settings, Randomness.secure());
    }

    private void rewrite() {
        assertThat(command().run(orders.topic.open(), RewriteFixture.NOTHING, () -> false, message -> {}))
                .isPresent();
    }

    /** Publishes a record, and turns its last column, {@code price}, into JSON text as release 0.5.0 does. */
    private void rewriteAsReleased(String price) throws IOException {
        publish("{'id':1,'price':" + price + "}");
        orders.settings.put("table.column.types", "price:json");
        Table table = table();
        Claim claim = Claim.take(table, "released-rewrite");
        TablePosition position = new CommitStream(table).read();
        TableMetadata base = TopicBinding.metadata(table);
        AtomicInteger ids = new AtomicInteger(base.lastColumnId());
        List<NestedField> columns = new ArrayList<>(base.schema().columns());
        NestedField wrong = columns.remove(columns.size() - 1);
        columns.add(NestedField.optional(ids.incrementAndGet(), "price", Types.StringType.get()));
        Schema kept = new Schema(List.copyOf(columns));
        NestedField old = NestedField.optional(
                ids.incrementAndGet(), "price_old", TypeUtil.assignFreshIds(wrong.type(), ids::incrementAndGet));
        columns.add(old);
        Map<String, String> names = NameTransfer.properties(ColumnAliases.NONE.withOldValues(old, "price"));
        DraftTable draft = DraftTable.emptyCopy(table, claim.id());
        draft.commit(base, redefined(draft.current(), new Schema(columns), names));
        PublishSettings settings =
                PublishSettings.of("orders", NAME, orders.settings).endingWhenCaughtUp(true);
        Tables.publish(
                draft.table(),
                Tables.letters(warehouse, NAME),
                orders.topic.open(),
                settings,
                () -> false,
                commit -> {});
        StreamHead head = position.head().orElseThrow();
        StreamHead to = new StreamHead(
                head.topic(),
                head.topicId(),
                head.epoch(),
                head.writer(),
                claim.id(),
                CommitStream.recorded(draft.table()).orElseThrow().partitions());
        assertThat(new RewriteCommit(base, redefined(base, kept, names), files(draft.table()), Optional.of(claim))
                        .commit(table, position, to))
                .isTrue();
    }

    private static TableMetadata redefined(TableMetadata base, Schema schema, Map<String, String> properties) {
        return TableMetadata.buildFrom(base)
                .setCurrentSchema(schema, schema.highestFieldId())
                .setProperties(properties)
                .build();
    }

    private static List<DataFile> files(Table table) throws IOException {
        List<DataFile> files = new ArrayList<>();
        try (CloseableIterable<FileScanTask> tasks =
                table.newScan().includeColumnStats().planFiles()) {
            tasks.forEach(task -> files.add(task.file()));
        }
        return files;
    }

    private List<String> columns() {
        return table().schema().columns().stream()
                .map(NestedField::name)
                .filter(name -> !name.startsWith("_"))
                .toList();
    }

    private List<String> findings() {
        return orders.check(warehouse).findings();
    }

    /** The columns of all files are recorded, and those of the first row's file do not include later ones. */
    private void assertIntact(String... laterColumns) throws IOException {
        Table table = table();
        int lastId = TopicBinding.metadata(table).lastColumnId();
        assertThat(ColumnAliases.of(table).fields().keySet()).allMatch(id -> id <= lastId);
        for (DataFile file : files(table)) {
            assertThat(file.columnSizes().keySet()).allMatch(id -> id <= lastId);
        }
        assertThat(columns()).endsWith("price", laterColumns).hasSize(2 + laterColumns.length);
        assertThat(findings()).isEmpty();
    }

    private List<String> values(String column) throws IOException {
        Map<Long, String> values = new TreeMap<>();
        try (CloseableIterable<Record> rows = IcebergGenerics.read(table()).build()) {
            rows.forEach(row -> values.put((Long) row.getField("id"), String.valueOf(row.getField(column))));
        }
        return List.copyOf(values.values());
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "{'net':5,'tax':1}"})
    void aRewriteUsesOnlyIdsThatTheCatalogRecords(String price) throws IOException {
        publish("{'id':1,'price':" + price + "}");
        orders.settings.put("table.column.types", "price:json");

        rewrite();

        assertThat(ColumnAliases.of(table()).fields()).isEmpty();
        assertIntact();
        publish("{'id':2,'coupon':'SPRING'}");
        assertIntact("coupon");
        assertThat(values("coupon")).containsExactly("null", "SPRING");
    }

    @Test
    void theCatalogRecordsThePartitionFieldsOfARewrite() throws IOException {
        orders.settings.put("table.partition.by", "price");
        publish("{'id':1,'price':5}");
        orders.settings.put("table.column.types", "price:decimal(12,4)");
        rewrite();

        orders.settings.put("table.partition.by", "price, coupon");
        publish("{'id':2,'price':5.5,'coupon':'SPRING'}");

        assertIntact("coupon");
        assertThat(table().spec().fields()).extracting(PartitionField::fieldId).containsExactly(1001, 1002);
        assertThat(values("price")).containsExactly("5.0000", "5.5000");
    }

    @Test
    void thePublisherReservesTheIdsBeforeItAddsAColumn() throws IOException {
        rewriteAsReleased("{'net':5,'tax':1}");
        DataFile rewritten = files(table()).get(0);
        assertThat(findings()).singleElement().asString().contains(FINDING, "the next new column");

        publish("{'id':2,'coupon':'SPRING'}");

        assertIntact("coupon");
        assertThat(rewritten.columnSizes().keySet())
                .allMatch(id -> id < table().schema().findField("coupon").fieldId());
        assertThat(files(table())).extracting(DataFile::location).contains(rewritten.location());
        assertThat(values("coupon")).containsExactly("null", "SPRING");
    }

    @ParameterizedTest
    @ValueSource(strings = {"coupon", "price_old"})
    void theSubstituteReplacesAnEmptyColumnWithoutNewFiles(String field) throws IOException {
        rewriteAsReleased("5");
        String rewritten = files(table()).get(0).location();
        publishAsReleased("{'id':2,'" + field + "':{'code':'SPRING'}}");
        assertThat(columns()).endsWith(field, field + "_1");
        assertThat(findings()).singleElement().asString().contains(FINDING, "queries can fail");
        assertThatThrownBy(() -> command().plan(orders.topic.open(), () -> false))
                .hasMessageContaining("freshet table maintain");

        publish("{'id':3,'" + field + "':{'code':'FALL'}}");

        assertIntact(field);
        assertThat(files(table())).extracting(DataFile::location).contains(rewritten);
        assertThat(values(field)).containsExactly("null", "Record(SPRING)", "Record(FALL)");
    }

    @Test
    void filesAreWrittenAgainIfTheirIdsBelongToAColumnWithValues() throws IOException {
        rewriteAsReleased("{'net':5,'tax':1}");
        String rewritten = files(table()).get(0).location();
        publishAsReleased("{'id':2,'coupon':'SPRING'}");
        long damaged = table().currentSnapshot().snapshotId();

        Tables.maintain(warehouse, NAME, new TableMaintenance.Limits(1 << 20, Duration.ofDays(1)));

        assertIntact("coupon");
        assertThat(files(table())).extracting(DataFile::location).doesNotContain(rewritten);
        assertThat(values("coupon")).containsExactly("null", "SPRING");

        Tables.rollBack(warehouse, NAME, damaged);

        assertIntact("coupon");
        assertThat(files(table())).extracting(DataFile::location).doesNotContain(rewritten);
        assertThat(values("coupon")).containsExactly("null", "SPRING");
    }

    @Test
    void aColumnThatTheTableIsPartitionedByStaysBesideItsSubstitute() throws IOException {
        rewriteAsReleased("5");
        publishAsReleased("{'id':2,'coupon':'SPRING'}");
        table().updateSpec().addField("coupon").commit();

        publish("{'id':3,'coupon':'FALL'}");

        assertIntact("coupon", "coupon_1");
        assertThat(values("coupon_1")).containsExactly("null", "SPRING", "FALL");
    }

    @Test
    void aSubstituteKeepsTheNameThatAnEngineGaveIt() throws IOException {
        rewriteAsReleased("5");
        publishAsReleased("{'id':2,'coupon':'SPRING'}");
        table().updateSchema().renameColumn("coupon_1", "promo").commit();

        publish("{'id':3,'coupon':'FALL'}");

        assertIntact("coupon", "promo");
        assertThat(values("promo")).containsExactly("null", "SPRING", "FALL");
    }

    @Test
    void aColumnKeepsTheTypeThatAnEngineGaveIt() throws IOException {
        rewriteAsReleased("5");
        table().updateSchema().addColumn("coupon", Types.DoubleType.get()).commit();
        publishAsReleased("{'id':2,'coupon':3}");

        publish("{'id':3,'coupon':4}");

        assertIntact("coupon", "coupon_1");
        assertThat(table().schema().findType("coupon")).isEqualTo(Types.DoubleType.get());
    }

    @Test
    void aColumnStaysWhileABranchMayHaveValuesInIt() throws IOException {
        rewriteAsReleased("5");
        publishAsReleased("{'id':2,'coupon':'SPRING'}");
        table().manageSnapshots().createBranch("audit").commit();

        publish("{'id':3,'coupon':'FALL'}");

        assertIntact("coupon", "coupon_1");
    }

    @Test
    void thePublisherRepairsWhatOnlyTheFilesShow() throws IOException {
        rewriteAsReleased("{'net':5,'tax':1}");
        table().updateSchema().addColumn("note", Types.StringType.get()).commit();
        table().updateSchema().deleteColumn("note").commit();
        publishAsReleased("{'id':2,'coupon':'SPRING'}");

        publish("{'id':3,'coupon':'FALL'}");

        assertIntact("coupon");
        assertThat(values("coupon")).containsExactly("null", "SPRING", "FALL");
    }

    @Test
    void aRenamedColumnIsNotDamagedOnceItsEarlierSchemasAreRemoved() throws IOException {
        publish("{'id':1,'price':5,'price_old':6}");
        rewrite();
        table().updateSchema().renameColumn("price_old", "label").commit();
        publish("{'id':3,'price':7}");
        table().expireSnapshots()
                .expireOlderThan(Long.MAX_VALUE)
                .retainLast(1)
                .cleanExpiredMetadata(true)
                .commit();
        assertThat(table().schemas()).hasSize(1);

        assertIntact("label");
        Tables.maintain(warehouse, NAME, new TableMaintenance.Limits(1 << 20, Duration.ofDays(1)));
        assertThat(values("label")).containsExactly("6", "null");
    }

    @Test
    void aRewriteRepairsTheTableFirst() throws IOException {
        rewriteAsReleased("5");
        publishAsReleased("{'id':2,'coupon':{'code':'SPRING'}}");
        orders.topic.deleteBefore(0, 2);

        rewrite();

        assertIntact("coupon");
        assertThat(values("coupon")).containsExactly("null", "Record(SPRING)");
    }

    @Test
    void aRenamedColumnWithOldValuesIsLeftAlone() throws IOException {
        orders.rejectingMismatches();
        publish("{'id':1,'price':'free'}");
        orders.topic.deleteBefore(0, 1);
        orders.settings.put("table.column.types", "price:long");
        rewrite();
        table().updateSchema().renameColumn("price_old", "label").commit();

        publish("{'id':2,'price':5}");

        assertIntact("label");
        assertThat(values("label")).containsExactly("free", "null");
        assertThat(ColumnAliases.of(table()).hasOldValues(table().schema().findField("label")))
                .isTrue();
    }
}
