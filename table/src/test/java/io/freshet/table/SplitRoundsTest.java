// SPDX-License-Identifier: Apache-2.0
package io.freshet.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.freshet.common.runtime.Randomness;
import io.freshet.schema.client.TestRegistry;
import io.freshet.table.catalog.Warehouse;
import io.freshet.table.index.KeyIndexes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
        new Publisher(
                        orders.table(warehouse),
                        Tables.letters(warehouse, PublishedTopic.NAME),
                        orders.topic.open(),
                        settings(),
                        new PublisherParts(writers, indexes),
                        writers,
                        Randomness.secure())
                .run(() -> false, commits::add);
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
