// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.retype.MismatchAdvice;
import io.freshet.tables.engine.rows.NarrowColumns;
import io.freshet.tables.engine.settings.RowSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON without a schema, in tables with the default settings. */
class JsonMismatchesTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("string", "json");
    private Warehouse warehouse;

    @BeforeEach
    void open() {
        warehouse = Warehouse.create(directory.resolve("one"));
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    private void publish(String... values) {
        for (String json : values) {
            orders.topic.add(0, (String) null, json.replace('\'', '"'));
        }
        orders.publish(warehouse);
    }

    /** The rows without their offsets, after checking that the table is valid and has no dead letters. */
    private List<String> rows() throws IOException {
        assertThat(orders.letters(warehouse)).isEmpty();
        assertThat(orders.check(warehouse).findings()).isEmpty();
        return RowTexts.of(orders.table(warehouse));
    }

    private String advice() {
        return MismatchAdvice.of(orders.table(warehouse), RowSettings.of(orders.settings), "rewrite")
                .orElse("");
    }

    /** Runs the command of the status after the topic has deleted all records. */
    private void followAdvice(long endOffset) {
        orders.topic.deleteBefore(0, endOffset);
        Map<String, String> settings = new HashMap<>(orders.settings);
        settings.put("table.column.types", advice().replaceFirst(".*--column-types '(.*)'", "$1"));
        rewrite(settings);
    }

    private void rewrite(Map<String, String> settings) {
        rewrite(settings, true);
    }

    private void rewrite(Map<String, String> settings, boolean settles) {
        assertThat(new Rewrite(warehouse, "orders", PublishedTopic.NAME, settings, Randomness.secure())
                        .run(orders.topic.open(), new Rewrite.Accepted(false, false, false), () -> false, _ -> {}))
                .isPresent();
        assertThat(advice().isEmpty()).as(advice()).isEqualTo(settles);
    }

    private static String object(String prefix, int from, int to, String value) {
        return IntStream.range(from, to)
                .mapToObj(i -> "'" + prefix + i + "':" + value.replace("#", "" + i))
                .collect(Collectors.joining(",", "{", "}"));
    }

    @Test
    void fractionWidensItsColumnWithoutTheTopic() throws IOException {
        publish("{'p':12,'items':[{'n':1},null],'at':[[1,2]],'big':1,'id':9007199254740993}");
        orders.topic.deleteBefore(0, 1);

        publish("{'p':11.5,'items':[{'n':2.0}]}", "{'at':[[0.5]],'big':18446744073709551616,'id':0.5}");

        assertThat(rows())
                .containsExactly(
                        "{_exact={id=9007199254740993}, at=[[1.0, 2.0]], big=1, id=9.007199254740992E15, items=[{n=1.0}, null], p=12.0}",
                        "{items=[{n=2.0}], p=11.5}",
                        "{at=[[0.5]], big=18446744073709551616, id=0.5}");
        assertThat(advice()).isEmpty();
    }

    @Test
    void excludedAndDroppedFieldsAreRemovedInsteadOfDeclared() throws IOException {
        publish("{'n':1,'email':1,'user':{'phone':1}}", "{'email':'a','user':{'phone':'b'}}");
        orders.settings.put("table.exclude.fields", "email");
        assertThat(advice()).doesNotContain("email").endsWith("'user.phone:string'");

        orders.table(warehouse).updateSchema().deleteColumn("user").commit();
        assertThat(advice())
                .isEqualTo(
                        "The column _exact still has values of the excluded or dropped email, user.phone. To remove them, run: rewrite");

        orders.topic.deleteBefore(0, 2);
        rewrite(orders.settings);
        assertThat(rows()).containsExactly("{n=1}", "{}");
    }

    @Test
    void aRewrittenFractionWidensAColumnThatHasOtherMismatches() throws IOException {
        orders.settings.put("table.json.mismatches", "reject");
        publish("{'p':1}");
        publish("{'p':[2]}", "{'p':2.5}");
        orders.settings.put("table.json.mismatches", "keep");
        rewrite(orders.settings, false);

        publish();

        assertThat(rows()).containsExactly("{p=1.0}", "{_exact={p=[2]}}", "{p=2.5}");
    }

    @Test
    void noSnapshotLacksTheFraction() throws IOException {
        publish("{'p':1}");
        publish("{'p':2}", "{'p':2.5}");

        assertThat(rows()).containsExactly("{p=1.0}", "{p=2.0}", "{p=2.5}");
        assertThat(orders.table(warehouse).schemas().values()).allMatch(schema -> schema.findField("_exact") == null);
    }

    @Test
    void upsertTableIsWidenedAndKeepsItsDeletes() throws IOException {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.key.columns", "id"));
        publish("{'id':1,'p':1}", "{'id':2,'p':2}", "{'id':3,'p':3}");
        publish("{'id':1,'p':10}");

        publish("{'id':2,'p':2.5}");

        assertThat(rows()).containsExactly("{id=3, p=3.0}", "{id=1, p=10.0}", "{id=2, p=2.5}");
    }

    @Test
    void upsertTableStaysValidAfterChangingToReject() throws IOException {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.key.columns", "id"));
        publish("{'id':1,'p':1}", "{'id':1,'p':'x'}");

        orders.rejectingMismatches();
        publish("{'id':2,'p':2}");

        assertThat(rows()).containsExactly("{_exact={p=\"x\"}, id=1}", "{id=2, p=2}");
    }

    @Test
    void rollbackPastTheWideningPublishesTheSameRows() throws IOException {
        publish("{'p':1}");
        long before = orders.table(warehouse).currentSnapshot().snapshotId();
        publish("{'p':1.5}");

        Tables.rollBack(warehouse, PublishedTopic.NAME, before);
        assertThat(rows()).containsExactly("{p=1}");
        publish();

        assertThat(rows()).containsExactly("{p=1.0}", "{p=1.5}");
    }

    @Test
    void tableWithABranchIsNotRewritten() throws IOException {
        publish("{'p':1}");
        orders.table(warehouse).manageSnapshots().createBranch("audit").commit();

        publish("{'p':1.5}");
        assertThat(rows()).containsExactly("{p=1}", "{_exact={p=1.5}}");

        orders.table(warehouse).manageSnapshots().removeBranch("audit").commit();
        publish();
        assertThat(rows()).containsExactly("{p=1.0}", "{p=1.5}");
        assertThat(advice()).isEmpty();
    }

    @Test
    void largeTableKeepsTheFractionUntilTheCommandOfItsStatus() throws IOException {
        publish("{'p':1,'at':[1]}");
        Table table = orders.table(warehouse);
        DataFile large = DataFiles.builder(table.spec())
                .withPath(table.location() + "/large.parquet")
                .withFileSizeInBytes(NarrowColumns.MAX_TABLE_BYTES)
                .withRecordCount(0)
                .build();
        table.newAppend().appendFile(large).commit();

        publish("{'p':2.0}", "{'p':2.5,'at':[2,0.5]}");
        table.newDelete().deleteFile(large).commit();

        assertThat(rows()).containsExactly("{at=[1], p=1}", "{p=2}", "{_exact={at[1]=0.5, p=2.5}, at=[2, null]}");
        assertThat(advice()).contains("at, p").endsWith("rewrite --column-types 'at:list<double>, p:double'");
        followAdvice(3);
        assertThat(rows()).containsExactly("{at=[1.0], p=1.0}", "{p=2.0}", "{at=[2.0, 0.5], p=2.5}");
    }

    @Test
    void conflictingValuesAreKeptAndSettled() throws IOException {
        publish("{'title':'Up','n':1,'o':{'a':1},'l':[1],'it\\u0027s, x':true}");
        publish("{'title':1776,'n':'N/A','o':[1],'l':[2,'x'],'it\\u0027s, x':0}");

        assertThat(rows().get(1))
                .isEqualTo("{_exact={it's, x=0, l[1]=\"x\", n=\"N/A\", o=[1], title=1776}, l=[2, null]}");
        assertThat(advice()).endsWith("'\"it'\\''s, x\":string, l:json, n:string, o:json, title:string'");
    }

    @Test
    void commandMovesConflictingValuesOfDeletedRecordsToColumns() throws IOException {
        publish("{'title':'Up','n':1,'o':{'a':1,'e':[]},'l':[1],'items':[{'v':1,'w':1}]}");
        publish("{'title':1776,'n':'N/A','o':[1],'l':[2,'x'],'items':[{'w':2},{'v':true}]}");

        followAdvice(2);

        assertThat(rows())
                .containsExactly(
                        "{items=[{v=1, w=1}], l=[1], n=1, o={\"a\":1,\"e\":[]}, title=Up}",
                        "{items=[{w=2}, {v=true}], l=[2,\"x\"], n=N/A, o=[1], title=1776}");
    }

    @Test
    void widenedIntegersBecomeTextWithoutAFraction() throws IOException {
        publish("{'n':12345678}");
        publish("{'n':0.5}", "{'n':'n/a'}");

        followAdvice(3);

        assertThat(rows()).containsExactly("{n=12345678}", "{n=0.5}", "{n=n/a}");
    }

    @Test
    void aDeclarationThatAwaitsItsRewriteGetsThePlainCommand() {
        publish("{'p':1}");
        orders.settings.put("table.column.types", "p:double");

        publish("{'p':1.5}");

        assertThat(advice()).endsWith("run: rewrite").doesNotContain("correct the producer");
    }

    @Test
    void unusualJsonIsARow() throws IOException {
        String deep = "{'d':".repeat(70) + "1" + "}".repeat(70);
        publish(
                "[1]",
                "'text'",
                "{'a':1,'a':2}",
                "{'s':'x\\ud83d'}",
                "{'f':NaN}",
                deep,
                "{'" + "n".repeat(300) + "':1}");

        assertThat(rows())
                .containsExactly(
                        "{_exact={=[1]}}",
                        "{_exact={=\"text\"}}",
                        "{a=2}",
                        "{_exact={s=\"x\\ud83d\"}, s=x\uFFFD}",
                        "{f=NaN}",
                        "{_exact={d=" + deep.substring(5, deep.length() - 1).replace('\'', '"') + "}}",
                        "{_exact={" + "n".repeat(300) + "=1}}");
    }

    @Test
    void valuesThatSettingsRejectAreKept() throws IOException {
        orders.settings.putAll(Map.of("table.column.types", "n:int", "table.partition.by", "day(at), bucket(2, b)"));

        publish("{'n':'x','at':'soon','b':{'c':1},'id':1}", "{'n':1.5,'b':1}", "{'b':1.5}");

        assertThat(rows())
                .containsExactly(
                        "{_exact={at=\"soon\", b={\"c\":1}, n=\"x\"}, id=1}",
                        "{_exact={n=1.5}, b=1}",
                        "{_exact={b=1.5}}");
        assertThat(advice()).contains("For at, b, n, correct the producer").doesNotContain("run:");
    }

    @Test
    void objectsWhoseKeysAreDataBecomeMaps() throws IOException {
        publish("{'m':{'2026-01-02':1},'u':{'ann@example.org':{'n':1}},'wide':" + object("k", 0, 201, "1") + "}");
        publish("{'m':{'2026-01-03':0.5,'total':2}}");

        assertThat(orders.type(warehouse, "m")).isEqualTo("map<string, double>");
        assertThat(orders.type(warehouse, "u")).startsWith("map<string, struct<");
        assertThat(orders.type(warehouse, "wide")).isEqualTo("map<string, long>");
        assertThat(rows().get(1)).isEqualTo("{m={2026-01-03=0.5, total=2.0}}");
    }

    @Test
    void keysThatKeepArrivingDoNotFillTheTable() throws IOException {
        publish(IntStream.range(0, 24)
                .mapToObj(i -> "{'cart':" + object("sku", 50 * i, 50 * i + 50, "#") + "}")
                .toArray(String[]::new));
        publish("{'country':'DE'}");

        assertThat(orders.table(warehouse)
                        .schema()
                        .findType("cart")
                        .asStructType()
                        .fields())
                .hasSize(200);
        assertThat(advice()).contains("cart.*").endsWith("'cart:map<string,long>'");
        followAdvice(25);
        assertThat(rows().get(0)).contains("sku49=49").doesNotContain("_exact");
        assertThat(rows().get(23)).contains("sku1199=1199").doesNotContain("_exact");
        assertThat(rows().get(24)).isEqualTo("{country=DE}");
    }

    @Test
    void fieldsBeyondTheLimitAreKeptAndSettled() throws IOException {
        publish(object("f", 0, 993, "#"));
        publish("{'f0':1,'late':'x'}");

        assertThat(rows().get(1)).isEqualTo("{_exact={late=\"x\"}, f0=1}");
        followAdvice(2);
        assertThat(rows().get(1)).isEqualTo("{f0=1, late=x}");
    }

    @Test
    void existingTableNeedsOneSetting() throws IOException {
        orders.table(warehouse)
                .updateProperties()
                .remove("freshet.json-mismatches")
                .commit();
        publish("{'p':1}");
        publish("{'p':1.5}");
        assertThat(orders.letters(warehouse)).singleElement().asString().contains("has a fraction");

        orders.settings.put("table.json.mismatches", "keep");
        new Rewrite(warehouse, "orders", PublishedTopic.NAME, orders.settings, Randomness.secure())
                .run(orders.topic.open(), new Rewrite.Accepted(false, false, false), () -> false, _ -> {});
        publish();

        assertThat(rows()).containsExactly("{p=1.0}", "{p=1.5}");
        assertThat(advice()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void rowsDoNotDependOnTiming(long seed) throws IOException {
        Random random = new Random(seed);
        for (int commit = 0; commit < 8; commit++) {
            publish(IntStream.range(0, 3).mapToObj(_ -> randomObject(random, 0)).toArray(String[]::new));
        }
        List<String> gradual = rows();
        warehouse.close();
        warehouse = Warehouse.create(directory.resolve("other"));

        publish();

        assertThat(rows()).isEqualTo(gradual).hasSize(24);
    }

    private static String randomObject(Random random, int depth) {
        return random.ints(4, 0, 6)
                .distinct()
                .mapToObj(field -> "'f" + field + "':"
                        + randomValue(random, random.nextInt(5) == 0 ? random.nextInt(6) : field, depth))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String randomValue(Random random, int kind, int depth) {
        List<String> numbers =
                List.of("1", "2", "3", "4", "5", "9007199254740993", "2.0", "0.5", "1e2", "18446744073709551616");
        return switch (depth > 1 ? kind % 3 : kind) {
            case 0, 1 -> numbers.get(random.nextInt(numbers.size()));
            case 2 -> List.of("'x'", "true", "null", "[]", "{}").get(random.nextInt(5));
            case 3 -> randomObject(random, depth + 1);
            default ->
                IntStream.range(0, random.nextInt(3))
                        .mapToObj(_ -> randomValue(random, kind == 4 ? 0 : 3, depth + 1))
                        .collect(Collectors.joining(",", "[", "]"));
        };
    }
}
