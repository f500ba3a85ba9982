// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.rows.CommitShare;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@link WritersSimulation} does not reach: records whose effect crosses partitions, and writers that always fail. */
class SplitRoundsTest {
    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("json", "json");
    private final KeyIndexes indexes = KeyIndexes.temporary();
    private final List<CommitReport> commits = new ArrayList<>();
    private Warehouse warehouse;
    private SimulatedWriters writers;
    private long position;

    @BeforeEach
    void open() {
        orders.topic.createPartition(1);
        warehouse = Warehouse.create(directory);
        writers = new SimulatedWriters(
                new Random(1),
                (task, mustFinish) -> Tables.write(warehouse, orders.topic.open(), settings(), task, () -> false),
                () -> {});
    }

    @AfterEach
    void close() {
        indexes.close();
        warehouse.close();
    }

    private PublishSettings settings() {
        return PublishSettings.of("orders", PublishedTopic.NAME, orders.settings)
                .endingWhenCaughtUp(true);
    }

    private void publish() {
        publish(() -> false);
    }

    private void publish(BooleanSupplier isStopped) {
        new Publisher(
                        orders.table(warehouse),
                        Tables.letters(warehouse, PublishedTopic.NAME),
                        orders.topic.open(),
                        settings(),
                        new PublisherParts(writers, indexes),
                        writers,
                        Randomness.secure())
                .run(isStopped, commits::add);
    }

    private void change(int partition, String operation, String fields, Map<String, String> headers) {
        String event = "{'op':'%s','%s':{%s},'source':{'connector':'postgresql','lsn':%d}}"
                .formatted(operation, operation.equals("d") ? "before" : "after", fields, position);
        orders.topic.add(partition, 1_000 + position, null, event.replace('\'', '"'), headers);
    }

    private void change(int partition, String operation, String fields) {
        position++;
        change(partition, operation, fields, Map.of());
    }

    private void beginWithTwoRows() {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.envelope", "debezium", "table.key.columns", "id"));
        change(0, "c", "'id':1,'body':'one'");
        change(1, "c", "'id':3,'body':'three'");
        publish();
    }

    private List<String> fields() throws IOException {
        return orders.rows(warehouse).stream()
                .map(row -> row.split(" ", 2)[1])
                .sorted()
                .toList();
    }

    @Test
    void aVariantKeepsItsValueAcrossWriters() throws IOException {
        orders.settings.putAll(Map.of("table.format.version", "3", "table.column.types", "body:variant"));
        beginWithTwoRows();
        change(0, "u", "'id':1,'body':'__debezium_unavailable_value'");
        change(1, "u", "'id':3,'body':{'a':[3]}");
        publish();

        assertEquals(List.of("[id=1, body=\"one\"]", "[id=3, body={\"a\":[3]}]"), fields());
        assertEquals(List.of(), orders.check(warehouse).findings());
    }

    @Test
    void changeEventsOfDifferentPartitionsAreWrittenTogether() throws IOException {
        beginWithTwoRows();
        change(0, "u", "'id':1,'body':'__debezium_unavailable_value'");
        change(1, "d", "'id':3");
        publish();

        assertEquals(1, writers.splitCommits);
        assertEquals(List.of("[id=1, body=one]"), fields());
    }

    @Test
    void aCommitReportsTheSchemaIdsOfAllWriters() throws IOException {
        try (TestRegistry registry = new TestRegistry()) {
            orders.settings.putAll(Map.of("table.value.format", "jsonschema", "table.schema.registry", registry.url()));
            byte[] empty = {'{', '}'};
            int first = registry.register("orders-value", "JSON", "{\"type\":\"object\"}");
            int second = registry.register("orders-value", "JSON", "{\"type\":\"object\",\"title\":\"b\"}");
            orders.topic.add(0, null, SchemaTopic.framed(first, empty));
            publish();
            orders.topic.add(0, null, SchemaTopic.framed(first, empty));
            orders.topic.add(1, null, SchemaTopic.framed(second, empty));
            publish();

            assertEquals(1, writers.splitCommits);
            assertEquals(
                    Set.of("" + first, "" + second),
                    Set.copyOf(commits.get(1).schemaIds().values()));
        }
    }

    @Test
    void aKeyInTwoPartitionsHasOneRow() throws IOException {
        beginWithTwoRows();
        change(0, "c", "'id':7,'body':'same'");
        change(1, "u", "'id':7,'body':'same'");
        publish();

        assertEquals(List.of("[id=1, body=one]", "[id=3, body=three]", "[id=7, body=same]"), fields());
    }

    @Test
    void theLaterRecordOfAKeyWinsWhicheverWriterHasIt() throws IOException {
        beginWithTwoRows();
        position += 3_600_000;
        change(0, "d", "'id':1");
        change(1, "d", "'id':3");
        publish();
        change(0, "c", "'id':7,'body':'old'");
        change(1, "c", "'id':8,'body':'old'");
        change(1, "u", "'id':7,'body':'new'");
        change(0, "u", "'id':8,'body':'new'");
        publish();

        assertEquals(List.of("[id=7, body=new]", "[id=8, body=new]"), fields());
    }

    @Test
    void aPublisherThatStopsAfterAHandBackLeavesTheSoloRoundToTheNext() throws IOException {
        beginWithTwoRows();
        change(0, "c", "'id':7,'body':'same'");
        change(1, "u", "'id':7,'body':'same'");
        AtomicBoolean isStopped = new AtomicBoolean();
        writers.tamper = (task, result) -> {
            isStopped.set(true);
            return result;
        };
        int before = writers.deferredSolos;
        publish(isStopped::get);

        assertEquals(before + 1, writers.deferredSolos);
    }

    @Test
    void aWriterThatOutlivesItsTableCreatesNoDeadLetterTable() throws IOException {
        beginWithTwoRows();
        orders.topic.add(0, 2_000, null, "not JSON", Map.of());
        List<WriteTask> tasks = new ArrayList<>();
        writers = new SimulatedWriters(
                new Random(1),
                (task, mustFinish) -> {
                    tasks.add(task);
                    throw new IllegalStateException("The committer dies");
                },
                () -> {});
        assertThrows(IllegalStateException.class, this::publish);

        BooleanSupplier dropsTable = () -> {
            warehouse.drop(PublishedTopic.NAME);
            return false;
        };
        assertThrows(
                FreshetException.class,
                () -> Tables.write(warehouse, orders.topic.open(), settings(), tasks.get(0), dropsTable));
        assertTrue(warehouse.find(PublishedTopic.NAME.deadLetters()).isEmpty());
    }

    /** Returns the results of the writers. */
    private List<WriteResult> publishWith(CommitShare share) {
        List<WriteResult> results = new ArrayList<>();
        writers = new SimulatedWriters(
                new Random(1),
                (task, mustFinish) -> {
                    assertEquals(CommitShare.of(orders.table(warehouse).schema(), 2), task.share());
                    WriteTask small =
                            new WriteTask(task.id(), task.basis(), task.ranges(), task.applied(), task.maxMs(), share);
                    results.add(Tables.write(warehouse, orders.topic.open(), settings(), small, () -> false));
                    return results.get(results.size() - 1);
                },
                () -> {});
        orders.settings.put("table.lag.ms", "60000");
        publish();
        return results;
    }

    @Test
    void writersThatNeedMoreThanTheirShareOfFilesHandBack() throws IOException {
        orders.settings.put("table.partition.by", "id");
        orders.topic.add(0, 1_000, null, "{\"id\":0}", Map.of());
        publish();
        for (int i = 0; i < 12; i++) {
            orders.topic.add(i % 2, 1_000, null, "{\"id\":" + i / 2 + "}", Map.of());
        }
        List<WriteResult> results = publishWith(new CommitShare(2, 1));

        assertEquals(2, results.size());
        results.forEach(result -> assertTrue(result.dataFiles().size() < 4, result.toString()));
        assertEquals(13, fields().size());
    }

    @Test
    void aWriterIsFullWithItsShareOfUpserts() {
        beginWithTwoRows();
        change(0, "u", "'id':1,'body':'newer'");
        change(1, "u", "'id':3,'body':'newer'");

        assertEquals(
                List.of(WriteResult.Ending.FULL, WriteResult.Ending.FULL),
                publishWith(new CommitShare(10, 1)).stream()
                        .map(WriteResult::ending)
                        .toList());
    }

    @Test
    void aKeyChangeAcrossPartitionsKeepsUnchangedValues() throws IOException {
        beginWithTwoRows();
        change(0, "u", "'id':1,'body':'newer'");
        position++;
        change(0, "d", "'id':1", Map.of("__debezium.newkey", "{\"id\":2}"));
        change(1, "c", "'id':2,'body':'__debezium_unavailable_value'", Map.of("__debezium.oldkey", "{\"id\":1}"));
        publish();

        assertEquals(List.of("[id=2, body=newer]", "[id=3, body=three]"), fields());
        assertEquals(List.of(), orders.letters(warehouse));
    }

    @Test
    void aTruncateRemovesTheEarlierRowsOfAllWriters() throws IOException {
        beginWithTwoRows();
        change(1, "c", "'id':4,'body':'before'");
        change(0, "t", "");
        change(1, "c", "'id':5,'body':'after'");
        publish();

        assertEquals(List.of("[id=5, body=after]"), fields());
    }

    @Test
    @Tag("slow")
    @Tag("tables")
    void writersThatAlwaysFailDelayTheTableForABoundedTime() throws IOException {
        beginWithTwoRows();
        writers.faultPercent = 100;
        for (int i = 0; i < 6; i++) {
            change(0, "u", "'id':1,'body':'v" + i + "'");
            change(1, "u", "'id':3,'body':'v" + i + "'");
            long beganMs = writers.wallMs();
            publish();
            assertTrue(writers.wallMs() - beganMs < 200_000);
        }

        assertEquals(List.of("[id=1, body=v5]", "[id=3, body=v5]"), fields());
    }
}
