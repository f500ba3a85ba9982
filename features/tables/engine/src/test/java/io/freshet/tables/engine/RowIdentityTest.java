// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.formats.SourceTables;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.Seek;
import io.freshet.tables.engine.rows.LiveRows;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TimeOrderedLog;
import io.freshet.tables.engine.topic.TopicLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the identity of rows changes, an upsert table follows or stops before the first wrong row. */
class RowIdentityTest {
    private static final long DAY_MS = 86_400_000;
    private final PublishedTopic orders = new PublishedTopic("json", "json");
    private Warehouse warehouse;
    private long nowMs = DAY_MS;

    @BeforeEach
    void open(@TempDir Path directory) {
        warehouse = Warehouse.create(directory);
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.envelope", "debezium"));
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    private void send(int partition, @Nullable String key, @Nullable String value) {
        orders.topic.add(
                partition,
                nowMs++,
                key == null ? null : key.replace('\'', '"'),
                value == null ? null : value.replace('\'', '"'),
                Map.of());
    }

    private void write(String table, String key, String value) {
        send(
                0,
                "{" + key + "}",
                "{'op':'c','source':{'table':'%s'},'after':{%s,'v':'%s'}}".formatted(table, key, value));
    }

    private Table table() {
        return orders.table(warehouse);
    }

    private List<String> values() {
        List<String> values = new ArrayList<>();
        LiveRows.read(table(), row -> values.add(row.getField("v").toString()));
        return values;
    }

    private void assertPublishes(String... values) {
        orders.publish(warehouse);
        assertThat(values()).containsExactlyInAnyOrder(values);
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    private void assertStops(String reason, String... values) {
        assertThatThrownBy(() -> orders.publish(warehouse)).hasMessageContaining(reason);
        assertThat(values()).containsExactlyInAnyOrder(values);
    }

    private Seek seek() {
        return new Seek(
                table(),
                Tables.letters(warehouse, PublishedTopic.NAME),
                RowSettings.of(orders.settings),
                Randomness.secure());
    }

    private void rewrite() {
        assertThat(new Rewrite(warehouse, "orders", PublishedTopic.NAME, orders.settings, Randomness.secure())
                        .run(orders.topic.open(), new Rewrite.Accepted(false, false, true), () -> false, message -> {}))
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'id':1,'shop':2,'day':3", "'id':1", "'number':1,'shop':2"})
    @Tag("slow")
    @Tag("tables")
    void aChangedKeyStopsTheTableUntilItStartsOver(String key) throws IOException {
        write("a", "'id':1,'shop':2", "old");
        send(0, null, "{}");
        write("a", key, "new");
        write("a", "'id':2,'shop':2", "later");
        assertStops("offset 2 in partition 0. The key of the source table has changed from (id, shop)", "old");
        long before = table().currentSnapshot().snapshotId();

        seek().startOver(orders.topic.open(), LogPoint.parse("latest"), false);
        write("a", key, "snapshot");
        assertPublishes("snapshot");
        assertThat(orders.letters(warehouse)).isEmpty();
        rewrite();
        write("a", key, "newest");
        assertPublishes("newest");

        table().manageSnapshots().rollbackTo(before).commit();
        assertStops("has changed from (id, shop)", "old");
    }

    @Test
    void aChangedKeyOfAnUnwrappedTombstoneStopsTheTable() {
        orders.settings.put("table.envelope", "debezium-unwrapped");
        send(0, "{'id':1}", "{'id':1,'v':'old'}");
        send(0, "{'id':1,'day':2}", null);
        assertStops("from (id) to (day, id)", "old");
    }

    @Test
    void verifyFindsAKeyChangeThatAnEarlierReleaseHasPublished() {
        write("a", "'id':1", "old");
        orders.publish(warehouse);
        table().updateProperties().remove(SourceTables.PROPERTY).commit();
        write("a", "'id':1,'day':2", "new");
        orders.publish(warehouse);
        orders.topic.deleteBefore(0, 2);
        assertThat(orders.check(warehouse).findings())
                .singleElement()
                .asString()
                .contains("keys with different fields");
    }

    @Test
    void aTruncateOfOneOfSeveralTablesStopsTheTable() {
        String truncate = "{'op':'t','source':{'table':'a'}}";
        write("a", "'id':0", "truncated");
        send(0, null, truncate);
        write("a", "'id':1", "a");
        write("b", "'number':2", "b");
        assertPublishes("a", "b");
        send(0, null, truncate);
        write("b", "'number':3", "c");
        assertStops("--to 0:5", "a", "b");

        seek().run(orders.topic.open(), LogPoint.parse("0:5"));
        assertPublishes("a", "b", "c");
        rewrite();
        assertPublishes("a", "b", "c");
    }

    @Test
    void aRecordOfAnotherTableFromBeforeATruncateStopsTheTable() {
        write("a", "'id':1", "a");
        send(0, null, "{'op':'t','source':{'table':'a'}}");
        nowMs -= 10;
        write("b", "'id':2", "b");
        assertStops("whose rows a TRUNCATE of a has deleted");
    }

    @Test
    void aPartitionWithALongerKeyStopsTheTableUnlessTheCheckIsOff() {
        write("a", "'id':1", "old");
        write("a_2027", "'id':1,'day':2", "new");
        assertStops("from (id) to (day, id)", "old");

        table().updateProperties().set(SourceTables.PROPERTY, "false").commit();
        assertPublishes("old", "new");
    }

    @ParameterizedTest
    @CsvSource({"json,'',_key,other", "json,'',_key.id,_key.other", "string,'',_key,other", "json,id,id,other"})
    void aRenamedKeyColumnStopsTheTableUntilItIsRenamedBack(
            String format, String keyColumns, String column, String renamed) {
        orders.settings.putAll(Map.of("table.key.columns", keyColumns, "table.key.format", format));
        write("a", "'id':1", "old");
        orders.publish(warehouse);
        table().updateSchema().renameColumn(column, "other").commit();
        write("a", "'id':1", "new");
        assertStops("was renamed to " + renamed, "old");

        table().updateSchema()
                .renameColumn(renamed, column.replace("_key.", ""))
                .commit();
        assertPublishes("new");
    }

    @Test
    void aDroppedKeyColumnStopsTheTable() {
        orders.settings.put("table.key.columns", "id");
        write("a", "'id':1", "old");
        orders.publish(warehouse);
        table().updateSchema().deleteColumn("id").commit();
        send(0, "{'id':1}", null);
        write("a", "'id':1", "new");
        assertStops("offset 1 in partition 0. The key column id was dropped", "old");
    }

    /** Key 0 ends deleted and key 1 ends new, in partitions with a short backlog. */
    private void moveKeys() {
        orders.settings.remove("table.envelope");
        for (int i = 0; i < 1200; i++) {
            send(0, Integer.toString(i % 2), "{'v':'old'}");
        }
        nowMs += DAY_MS;
        orders.topic.createPartition(1);
        orders.topic.createPartition(2);
        send(1, "0", null);
        send(2, "1", "{'v':'new'}");
    }

    @Test
    void movedKeysKeepTheirLatestStateAcrossCommits() {
        moveKeys();
        orders.topic.recordsPerPoll = 400;
        AtomicBoolean hasPolled = new AtomicBoolean();
        orders.topic.onPoll = () -> hasPolled.set(true);
        Tables.publish(
                warehouse,
                orders.topic.open(),
                PublishSettings.of("orders", PublishedTopic.NAME, orders.settings),
                hasPolled::get,
                commit -> {});
        assertThat(values()).containsExactly("old", "old");
        assertPublishes("new");
        rewrite();
        assertPublishes("new");
    }

    @Test
    void aKeyInTwoPartitionsStartsAMergeAlthoughNoPartitionWasAdded() {
        orders.settings.remove("table.envelope");
        orders.topic.createPartition(1);
        send(0, "8", null);
        send(1, "9", null);
        nowMs += DAY_MS;
        send(0, "8", null);
        send(1, "9", null);
        orders.publish(warehouse);
        for (int i = 0; i < 1200; i++) {
            send(0, Integer.toString(i < 1000 ? 0 : 1 + i % 2), "{'v':'old'}");
        }
        send(1, "0", "{'v':'new'}");
        send(1, "1", "{'v':'new'}");
        send(1, "2", null);

        orders.topic.recordsPerPoll = 400;
        AtomicBoolean hasPolled = new AtomicBoolean();
        orders.topic.onPoll = () -> hasPolled.set(true);
        for (int round = 0; round < 2; round++) {
            hasPolled.set(false);
            Tables.publish(
                    warehouse,
                    orders.topic.open(),
                    PublishSettings.of("orders", PublishedTopic.NAME, orders.settings),
                    hasPolled::get,
                    commit -> {});
        }
        assertThat(values()).as("the second round advances").isNotEmpty();
        assertPublishes("new", "new");
    }

    @Test
    void theMergeNeedsNoMoreThanOneRecordOfEachPartition() {
        moveKeys();
        orders.topic.addGap(1, 3);
        send(0, "2", "{}");
        TopicLog log = new TimeOrderedLog(orders.topic.open(), 1, () -> -1);
        log.seek(Map.of(0, 0L, 1, 0L, 2, 0L));
        List<Long> timestamps = new ArrayList<>();
        while (log.isMerging()) {
            log.poll(Duration.ZERO).forEach(record -> timestamps.add(record.timestamp()));
        }
        assertThat(timestamps).hasSize(1203).isSorted().doesNotHaveDuplicates();
        assertThat(log.position(1)).isEqualTo(4);

        nowMs += DAY_MS;
        List.of(0, 0, 2).forEach(partition -> send(partition, "2", "{}"));
        log.seek(Map.of(0, 1202L, 1, 4L, 2, 1L));
        assertThat(log.isMerging()).as("after the transition").isFalse();
    }

    @Test
    void verifyFindsAnOlderRecordThatArrivedLate() {
        moveKeys();
        assertPublishes("new");
        nowMs -= DAY_MS;
        send(0, "1", "{'v':'late'}");
        orders.publish(warehouse);
        assertThat(orders.check(warehouse).findings()).first().asString().startsWith("1 keys have an outdated row");
    }
}
