// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.index.DeleteMode;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Keys are compared by value, and delete files use only columns that the specification allows. */
@ParameterizedClass
@EnumSource(DeleteMode.class)
class UpsertKeysTest {
    @Parameter
    DeleteMode deletes = DeleteMode.positions;

    @TempDir
    Path directory;

    private PublishedTopic topic(String format, String keyColumns) {
        PublishedTopic topic = new PublishedTopic(format, format);
        topic.settings.putAll(
                Map.of("table.mode", "upsert", "table.key.columns", keyColumns, "table.deletes", deletes.name()));
        return topic;
    }

    private static void add(PublishedTopic to, @Nullable String key, @Nullable String value) {
        to.topic.add(0, key == null ? null : key.replace('\'', '"'), value == null ? null : value.replace('\'', '"'));
    }

    /** The column {@code v} of all rows, read without the key columns. */
    private static List<Object> values(Table table) throws IOException {
        List<Object> values = new ArrayList<>();
        try (CloseableIterable<Record> rows =
                IcebergGenerics.read(table).select("v").build()) {
            rows.forEach(row -> values.add(row.getField("v").toString()));
        }
        return values;
    }

    private void assertDeletesBy(Table table, String column) throws IOException {
        Set<String> columns = new HashSet<>();
        tasks(table).stream()
                .flatMap(task -> task.deletes().stream())
                .filter(file -> file.content() == FileContent.EQUALITY_DELETES)
                .forEach(file -> file.equalityFieldIds()
                        .forEach(id -> columns.add(table.schema().findColumnName(id))));
        assertThat(columns).isEqualTo(deletes == DeleteMode.keys ? Set.of(column) : Set.of());
    }

    static List<FileScanTask> tasks(Table table) throws IOException {
        List<FileScanTask> tasks = new ArrayList<>();
        try (CloseableIterable<FileScanTask> planned = table.newScan().planFiles()) {
            planned.forEach(tasks::add);
        }
        return tasks;
    }

    private static byte[] framed(int schemaId, int... bytes) {
        ByteBuffer buffer = ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(schemaId);
        Arrays.stream(bytes).forEach(one -> buffer.put((byte) one));
        return buffer.array();
    }

    private static String avro(String keyField) {
        return ("{'type':'record','name':'Item','fields':[{" + keyField
                        + ",'type':{'type':'fixed','name':'Hash','size':2}},{'name':'v','type':'int'}]}")
                .replace('\'', '"');
    }

    @Test
    void aFixedKeyStaysTheKeyWhenItIsRenamed() throws IOException {
        try (TestRegistry registry = new TestRegistry();
                Warehouse warehouse = Warehouse.create(directory)) {
            PublishedTopic items = topic("avro", "id");
            items.settings.put("table.schema.registry", registry.url());
            int first = registry.register("s", "AVRO", avro("'name':'id'"));
            int renamed = registry.register("s", "AVRO", avro("'name':'hash','aliases':['id']"));
            items.topic.add(0, null, framed(first, 1, 1, 2));
            items.topic.add(0, null, framed(first, 1, 1, 4));
            items.topic.add(0, null, framed(first, 1, 2, 6));
            items.publish(warehouse);
            assertThat(values(items.table(warehouse))).containsExactlyInAnyOrder("2", "3");

            items.topic.add(0, null, framed(renamed, 1, 1, 8));
            items.publish(warehouse);
            assertThat(values(items.table(warehouse))).containsExactlyInAnyOrder("4", "3");
            assertDeletesBy(items.table(warehouse), "hash");
            assertThat(items.check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void aProtobufTombstoneFindsTheKeyColumnByName() throws IOException {
        try (TestRegistry registry = new TestRegistry();
                Warehouse warehouse = Warehouse.create(directory)) {
            PublishedTopic items = topic("protobuf", "id");
            items.settings.put("table.schema.registry", registry.url());
            int key = registry.register("s", "PROTOBUF", "syntax = \"proto3\"; message Key { int32 id = 1; }");
            int value = registry.register(
                    "s", "PROTOBUF", "syntax = \"proto3\"; message Item { int32 v = 1; int32 id = 2; }");
            items.topic.add(0, framed(key, 0, 8, 1), framed(value, 0, 8, 2, 16, 1));
            items.topic.add(0, framed(key, 0, 8, 2), framed(value, 0, 8, 1, 16, 2));
            items.topic.add(0, framed(key, 0, 8, 1), null);
            items.publish(warehouse);
            assertThat(items.letters(warehouse)).isEmpty();
            assertThat(values(items.table(warehouse))).containsExactly("1");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            raw    | none            | -12 | -12
            string | none            | 12  | 12
            json   | none            | 12  | {'id':'12'}
            raw    | id:decimal(9,2) | 1.5 | 1.50
            raw    | none            | '{a}' | {a}
            raw    | id:uuid | '00000000-0000-0000-0000-00000000000a' | 00000000-0000-0000-0000-00000000000a
            """)
    void aTombstoneDeletesByTheTextOfItsKey(String keyFormat, String types, String id, String key) throws IOException {
        PublishedTopic items = topic("json", "id");
        items.settings.putAll(Map.of("table.key.format", keyFormat, "table.column.types", types));
        try (Warehouse warehouse = Warehouse.create(directory)) {
            add(items, key, "{'id':" + id + ",'v':1}");
            items.publish(warehouse);
            assertThat(values(items.table(warehouse))).containsExactly("1");
            add(items, key, null);
            items.publish(warehouse);
            assertThat(items.letters(warehouse)).isEmpty();
            assertThat(values(items.table(warehouse))).isEmpty();
            assertThat(items.check(warehouse).findings()).isEmpty();
        }
    }

    @Test
    void aTombstoneWhoseKeyIsNotDecodedIsADeadLetter() throws IOException {
        PublishedTopic items = topic("json", "id");
        items.settings.remove("table.key.format");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            add(items, null, "{'id':'a','v':1}");
            add(items, "{'id':'a'}", null);
            add(items, "'a'", null);
            items.topic.add(0, framed(1, 2, 'a'), null);
            items.publish(warehouse);
            assertThat(items.letters(warehouse)).hasSize(3).allMatch(letter -> letter.contains("set table.key.format"));
        }
    }

    @Test
    void anObjectIsTheSameKeyInAnyOrderAndAfterNewFields() throws IOException {
        PublishedTopic items = topic("json", "");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            add(items, "{'a':1,'b':'x'}", "{'v':1,'_row_key':'mine'}");
            add(items, "{'a':2,'b':'x'}", "{'v':2,'_row_key':'mine'}");
            items.publish(warehouse);
            items.topic.recordsPerPoll = 1;
            add(items, "{'b':'x','a':1}", "{'v':3}");
            add(items, "{'b':'x','a':1,'c':0.5}", "{'v':4}");
            add(items, "{'c':null,'b':'x','a':1}", "{'v':5}");
            items.publish(warehouse);

            Table table = items.table(warehouse);
            assertThat(values(table)).containsExactlyInAnyOrder("2", "4", "5");
            assertDeletesBy(table, "_row_key_1");
            assertThat(items.rows(warehouse).get(0)).contains("_row_key=mine");
            assertThat(items.check(warehouse).findings()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "id, 0"})
    void aNewFieldInTheKeyIsReportedOnce(String keyColumns, int warnings) throws IOException {
        StringWriter log = new StringWriter();
        WriterAppender appender = WriterAppender.createAppender(null, null, log, "keys", false, true);
        Logger root = LoggerContext.getContext(false).getRootLogger();
        Level level = root.getLevel();
        appender.start();
        root.addAppender(appender);
        Configurator.setRootLevel(Level.WARN);
        try (TestRegistry registry = new TestRegistry();
                Warehouse warehouse = Warehouse.create(directory)) {
            PublishedTopic items = topic("protobuf", keyColumns);
            items.settings.put("table.schema.registry", registry.url());
            int key = registry.register("s", "PROTOBUF", "syntax = \"proto3\"; message Key { int32 id = 1; }");
            int wider = registry.register(
                    "s", "PROTOBUF", "syntax = \"proto3\"; message Key { int32 id = 1; string region = 2; }");
            int value = registry.register(
                    "s", "PROTOBUF", "syntax = \"proto3\"; message Item { int32 v = 1; int32 id = 2; }");
            items.topic.add(0, framed(key, 0, 8, 1), framed(value, 0, 8, 1, 16, 1));
            items.publish(warehouse);
            for (int v = 2; v <= 3; v++) {
                items.topic.add(0, framed(wider, 0, 8, 1), framed(value, 0, 8, v, 16, 1));
                items.publish(warehouse);
            }
            assertThat(values(items.table(warehouse))).hasSize(1 + warnings).contains("3");
        } finally {
            Configurator.setRootLevel(level);
            root.removeAppender(appender);
        }
        assertThat(log.toString().lines().filter(line -> line.contains("The key of upsert table")))
                .hasSize(warnings)
                .allMatch(line -> line.contains(".region at offset 1 "));
    }

    @Test
    void anEmptyListIsNotAMissingOne() throws IOException {
        PublishedTopic items = topic("json", "");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            add(items, "{'a':1,'b':[1]}", "{'v':1}");
            add(items, "{'a':1,'b':[]}", "{'v':2}");
            add(items, "{'a':1}", "{'v':3}");
            items.publish(warehouse);
            assertThat(values(items.table(warehouse))).containsExactlyInAnyOrder("1", "2", "3");
        }
    }

    /** The two keys have the same hash code in Iceberg's sets, which then lose one of the deletes. Compaction must not. */
    @Test
    void aTableOfTheFirstReleaseKeepsDeletingByItsStruct() throws IOException {
        PublishedTopic items = topic("json", "");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            items.table(warehouse)
                    .updateProperties()
                    .remove("freshet.type-mapping")
                    .commit();
            for (int v = 0; v < 4; v += 2) {
                add(items, "{'a':1,'b':0}", "{'v':" + v + "}");
                add(items, "{'a':0,'b':41}", "{'v':" + (v + 1) + "}");
                items.publish(warehouse);
            }
            assertDeletesBy(items.table(warehouse), "_key");
            UpsertModelTest.compact(items.table(warehouse));
            assertThat(items.check(warehouse).findings()).isEmpty();
            assertThat(values(items.table(warehouse))).containsExactlyInAnyOrder("2", "3");
        }
    }

    @Test
    void aTombstoneDeletesByANestedColumn() throws IOException {
        PublishedTopic items = topic("json", "who.id");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            add(items, "{'id':0}", null);
            items.publish(warehouse);
            for (int id = 1; id <= 3; id++) {
                add(items, null, "{'who':{'id':" + id + ",'name':'n'},'v':" + id + "}");
            }
            items.publish(warehouse);
            add(items, "{'id':1}", null);
            add(items, "{'who':{'id':2}}", null);
            add(items, null, "{'who':{'name':'n'},'unwanted':1}");
            items.publish(warehouse);
            assertThat(values(items.table(warehouse))).containsExactly("3");
            assertThat(items.letters(warehouse)).singleElement().asString().contains("who.id must not be null");
            assertThat(items.table(warehouse).schema().findField("unwanted")).isNull();
        }
    }

    @Test
    void keysThatWouldBeRoundedAreNotMerged() throws IOException {
        PublishedTopic items = topic("json", "at");
        items.settings.put("table.partition.by", "day(at)");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            add(items, null, "{'at':'2026-01-01T01:00:00.000001Z','v':1}");
            add(items, null, "{'at':'2026-01-01T02:00:00.000001+01:00','v':2}");
            add(items, null, "{'at':'2026-01-01T01:00:00.000001001Z','v':3}");
            items.publish(warehouse);
            assertThat(values(items.table(warehouse))).containsExactly("2");
            assertThat(items.letters(warehouse)).singleElement().asString().contains("cannot hold the value exactly");
        }
    }
}
