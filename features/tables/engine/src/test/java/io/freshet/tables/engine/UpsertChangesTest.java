// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.MaintenanceCommit;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.rows.RowKeys;
import io.freshet.tables.engine.rows.Truncation;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link UpsertModelTest} does not reach: missing rows, concurrent commits, and damage that verification must find. */
@ParameterizedClass
@EnumSource(DeleteMode.class)
@Tag("slow")
@Tag("tables")
class UpsertChangesTest {
    private static final String UNCHANGED = "'body':'__debezium_unavailable_value'";
    private static final Map<String, String> NEW_KEY = Map.of("__debezium.newkey", "{\"id\":2}");
    private static final Map<String, String> OLD_KEY = Map.of("__debezium.oldkey", "{\"id\":1}");

    @TempDir
    Path directory;

    @Parameter
    DeleteMode deletes = DeleteMode.positions;

    private final PublishedTopic orders = new PublishedTopic("json", "json");
    private Warehouse warehouse;
    private long position;
    private long timestampMs = 1_000;

    @BeforeEach
    void open() {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.envelope", "debezium", "table.key.columns", "id"));
        orders.settings.put("table.deletes", deletes.name());
        warehouse = Warehouse.create(directory);
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    private void add(int partition, String operation, String fields, Map<String, String> headers) {
        position++;
        String event = "{'op':'%s','%s':{%s},'source':{'connector':'postgresql','lsn':%d}}"
                .formatted(operation, operation.equals("d") ? "before" : "after", fields, position);
        orders.topic.add(partition, timestampMs, null, event.replace('\'', '"'), headers);
    }

    private void add(String operation, String fields) {
        add(0, operation, fields, Map.of());
    }

    private Table publish() {
        orders.publish(warehouse);
        return orders.table(warehouse);
    }

    @Test
    void updatesWithoutAnEarlierRowAreDeadLetters() throws IOException {
        add("c", "'id':1,'body':'kept','likes':0");
        add("u", "'id':2,'likes':1," + UNCHANGED);
        add("u", "'id':2,'likes':2," + UNCHANGED);
        assertThat(orders.publish(warehouse)).containsExactly(new CommitReport(1, 1, 0, 2, 0));
        assertThat(orders.rows(warehouse)).containsExactly("0/0 [id=1, body=kept, likes=0]");
        assertThat(orders.letters(warehouse)).hasSize(2).allMatch(letter -> letter.contains("no earlier row"));
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    @Test
    void aLookupSkipsOtherFilesAndKeepsExactTexts() throws IOException {
        orders.settings.put("table.deletes", "keys"); // building a key index would read all files
        add("c", "'id':1,'body':0.5");
        Table table = publish();
        Path other =
                Path.of(UpsertKeysTest.tasks(table).get(0).file().location().replaceFirst("^file:", ""));
        add("c", "'id':2,'body':0.12345678901234567890123");
        publish();

        Path hidden = Files.move(other, directory.resolve("hidden"));
        add("u", "'id':2,'likes':1," + UNCHANGED);
        publish();
        Files.move(hidden, other);
        assertThat(orders.rows(warehouse).get(1)).contains("likes=1", "{body=0.12345678901234567890123}");
    }

    @Test
    void aTruncateAlsoRemovesTheFilesOfAConcurrentCompaction() throws IOException {
        for (int i = 0; i < 2; i++) {
            add("c", "'id':1");
            add("c", "'id':" + (i + 2));
            publish();
        }
        add("t", "");
        add("c", "'id':9");
        Table other = orders.table(warehouse);
        AtomicBoolean hasCompacted = new AtomicBoolean();
        Clock compacting = (Clock) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Clock.class}, (self, method, arguments) -> {
                    if (!hasCompacted.getAndSet(true)) {
                        UpsertModelTest.compact(other);
                    }
                    return method.invoke(Clock.system(), arguments);
                });
        orders.publish(warehouse, compacting);

        Table table = orders.table(warehouse);
        assertThat(table.snapshot(table.currentSnapshot().parentId()).operation())
                .isEqualTo("replace");
        assertThat(orders.rows(warehouse)).containsExactly("0/5 [id=9]");
    }

    @Test
    void positionsThatStartAgainLoseNoRowsAfterATruncate() throws IOException {
        orders.topic.createPartition(1);
        position = 1_000;
        add(1, "c", "'id':1", Map.of());
        add("t", "");
        publish();
        position = 0;
        timestampMs += Duration.ofHours(2).toMillis();
        add(1, "c", "'id':2", Map.of());
        publish();
        assertThat(orders.rows(warehouse)).containsExactly("1/1 [id=2]");
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    /** The topic has deleted the insert, so only the table has the value, and only under the new key. */
    @Test
    void aRewriteAddsTheKeyTextAndKeepsUnchangedValues() throws IOException {
        orders.settings.remove("table.key.columns");
        orders.table(warehouse)
                .updateProperties()
                .remove("freshet.type-mapping")
                .commit();
        keyed(1, "c", "'body':'large'", Map.of());
        keyed(3, "c", "'body':'other'", Map.of());
        keyed(1, "d", "'body':null", Map.of("__debezium.newkey", "{\"id\":2}"));
        keyed(2, "c", UNCHANGED, Map.of("__debezium.oldkey", "{\"id\":1}"));
        assertThat(publish().schema().findField(RowKeys.TEXT)).isNull();
        orders.topic.deleteBefore(0, 2);

        new Rewrite(warehouse, "orders", PublishedTopic.NAME, orders.settings, Randomness.secure())
                .run(orders.topic.open(), new Rewrite.Accepted(false, false, false), () -> false, message -> {});
        keyed(3, "u", "'likes':1," + UNCHANGED, Map.of());
        publish();

        assertThat(orders.rows(warehouse))
                .satisfiesExactly(
                        row -> assertThat(row).contains("id=2", "body=large", RowKeys.TEXT),
                        row -> assertThat(row).contains("id=3", "body=other", "likes=1", RowKeys.TEXT));
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    /** After a restart, Connect sends the changes since its last stored offset again. */
    @ParameterizedTest
    @CsvSource({"1,true", "1,false", "2,true", "2,false"})
    void aRepeatedKeyChangeKeepsTheRow(int partitions, boolean commitsBetween) throws IOException {
        if (partitions > 1) {
            orders.topic.createPartition(1);
        }
        add("c", "'id':1,'body':'large'");
        publish();
        for (int delivery = 0; delivery < 2; delivery++) {
            position = 1;
            add("u", "'id':1,'likes':1," + UNCHANGED);
            add(0, "d", "'id':1", NEW_KEY);
            position--;
            add(partitions - 1, "c", "'id':2,'likes':1," + UNCHANGED, OLD_KEY);
            if (commitsBetween) {
                publish();
            }
        }
        publish();
        assertOnlyMovedRow();
    }

    @Test
    void aKeyChangeNeverTakesValuesFromADeletedRowOfTheNewKey() throws IOException {
        add("c", "'id':2,'body':'unrelated'");
        publish();
        add("d", "'id':2");
        add(0, "d", "'id':1", NEW_KEY);
        position--;
        add(0, "c", "'id':2," + UNCHANGED, OLD_KEY);
        publish();
        assertThat(orders.rows(warehouse)).isEmpty();
        assertThat(orders.letters(warehouse)).singleElement().asString().contains("no earlier row");
    }

    @Test
    void aCommitCanEndBetweenTheDeleteAndTheTombstoneOfAKeyChange() throws IOException {
        orders.settings.remove("table.key.columns");
        keyed(1, "c", "'body':'large'", Map.of());
        keyed(1, "d", "'body':null", NEW_KEY);
        publish();
        orders.topic.add(0, timestampMs, "{\"id\":1}", null, NEW_KEY);
        keyed(2, "c", UNCHANGED, OLD_KEY);
        publish();
        assertOnlyMovedRow();
    }

    /** By default, ExtractNewRecordState turns the delete into a tombstone. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnwrappedKeyChangeKeepsUnchangedValues(boolean commitsBetween) throws IOException {
        orders.settings.remove("table.key.columns");
        orders.settings.put("table.envelope", "debezium-unwrapped");
        orders.topic.add(0, "{\"id\":1}", "{\"id\":1,\"body\":\"large\"}");
        orders.topic.add(0, timestampMs, "{\"id\":1}", null, NEW_KEY);
        if (commitsBetween) {
            publish();
        }
        orders.topic.add(0, timestampMs, "{\"id\":2}", ("{'id':2," + UNCHANGED + "}").replace('\'', '"'), OLD_KEY);
        publish();
        assertOnlyMovedRow();
    }

    @Test
    void aRewriteTakesNoValuesFromALaterRowOfTheOldKey() throws IOException {
        add("c", "'id':1,'body':'large'");
        add(0, "d", "'id':1", NEW_KEY);
        position--;
        add(0, "c", "'id':2," + UNCHANGED, OLD_KEY);
        add("c", "'id':1,'body':'later'");
        publish();
        orders.topic.deleteBefore(0, 1);

        new Rewrite(warehouse, "orders", PublishedTopic.NAME, orders.settings, Randomness.secure())
                .run(orders.topic.open(), new Rewrite.Accepted(false, false, false), () -> false, message -> {});
        assertThat(orders.rows(warehouse))
                .satisfiesExactly(
                        row -> assertThat(row).contains("id=2", "body=large"),
                        row -> assertThat(row).contains("id=1", "body=later"));
    }

    private void assertOnlyMovedRow() throws IOException {
        assertThat(orders.letters(warehouse)).isEmpty();
        assertThat(orders.rows(warehouse)).singleElement().asString().contains("id=2", "body=large");
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    private void keyed(int id, String operation, String fields, Map<String, String> headers) {
        String event = "{'op':'%s','%s':{'id':%d,%s},'source':{'connector':'postgresql'}}"
                .formatted(operation, operation.equals("d") ? "before" : "after", id, fields);
        orders.topic.add(0, timestampMs, "{\"id\":" + id + "}", event.replace('\'', '"'), headers);
    }

    @Test
    void deleteFilesAreNotRemovedAfterARollback() throws IOException {
        orders.settings.put("table.deletes", "keys"); // position deletes are removed with their data files
        add("c", "'id':1");
        publish();
        add("u", "'id':1");
        Table table = publish();
        Snapshot withDeletes = table.currentSnapshot();
        DeleteFile deletes = UpsertKeysTest.tasks(table).stream()
                .flatMap(task -> task.deletes().stream())
                .findFirst()
                .orElseThrow();
        UpsertModelTest.compact(table);
        long compacted = table.currentSnapshot().parentId();
        table.manageSnapshots().rollbackTo(withDeletes.snapshotId()).commit();

        assertThat(new MaintenanceCommit(table)
                        .commitOnLatest(
                                compacted,
                                (transaction, latest) ->
                                        Optional.of(transaction.newRewrite().deleteFile(deletes))))
                .isFalse();
    }

    @Test
    void verifyFindsRowsFromBeforeATruncate() throws IOException {
        add("c", "'id':1");
        Table table = publish();
        DataFile old = UpsertKeysTest.tasks(table).get(0).file();
        add("t", "");
        publish().newAppend().appendFile(old).commit();
        assertThat(orders.check(warehouse).findings()).containsExactly("1 rows are from before a TRUNCATE");

        // As an earlier release leaves it: only the topic shows the TRUNCATE.
        orders.table(warehouse).updateProperties().remove(Truncation.PROPERTY).commit();
        assertThat(orders.check(warehouse).findings()).containsExactly("1 rows are from before a TRUNCATE");
    }

    @Test
    void verifyFindsAPlaceholder() {
        orders.settings.remove("table.envelope");
        orders.topic.add(0, null, ("{'id':1," + UNCHANGED + "}").replace('\'', '"'));
        publish().updateProperties().set("freshet.envelope", "debezium").commit();
        assertThat(orders.check(warehouse).findings())
                .singleElement()
                .asString()
                .contains("1 rows contain Debezium's placeholder");
    }
}
