// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.api.LineageSettings;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.OrdersTable;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.formats.TypeMapping;
import io.openlineage.client.OpenLineage.OutputDataset;
import io.openlineage.client.OpenLineage.RunEvent;
import io.openlineage.client.OpenLineage.SchemaDatasetFacetFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The events of a real table, as OpenLineage's library reads them. */
class TableRunsTest {
    private static final TableName NAME = TableName.ofTopic("orders");
    private static final Duration INTERVAL = Duration.ofMinutes(5);
    private static final LineageSettings SETTINGS = new LineageSettings(
            Optional.empty(), Optional.of("lineage"), "kafka://k.example:9092", "catalog", "jobs", INTERVAL);
    private static final String SECRET = "s3cret";

    private final TableActivity activity = new TableActivity();
    private final List<Event> sent = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private OrdersTable orders;
    private TableRuns runs;
    private long nowMs = 1_800_000_000_000L;
    private int reads;
    private boolean isCatalogDown;

    @BeforeEach
    void follow(@TempDir Path directory) {
        orders = new OrdersTable(directory);
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowMs;
            }

            @Override
            public long nanoTime() {
                return nowMs * 1_000_000;
            }
        };
        runs = new TableRuns(
                activity,
                new TableWatch(NAME, this::find, failures::add),
                new RunEvents(SETTINGS, "rest", new TopicTable("orders", "id", Map.of()), NAME),
                sent::add,
                INTERVAL,
                clock,
                Randomness.secure());
    }

    @AfterEach
    void close() {
        orders.close();
        assertThat(failures).isEmpty();
    }

    private Optional<Table> find(TableName name) {
        reads++;
        if (isCatalogDown) {
            throw new IllegalStateException("down");
        }
        return orders.warehouse.find(name);
    }

    private void publish(int partition, String... values) {
        List.of(values).forEach(value -> orders.add(partition, value));
        orders.publish(TypeMapping.V2, activity::committed);
        activity.caughtUp();
    }

    private List<RunEvent> after(long seconds) {
        nowMs += seconds * 1_000;
        sent.clear();
        runs.step();
        sent.forEach(event ->
                assertThat(new String(event.json(), StandardCharsets.UTF_8)).doesNotContain(SECRET));
        return sent.stream().map(Specification::read).toList();
    }

    private RunEvent oneAfter(long seconds, String summary) {
        List<RunEvent> events = after(seconds);
        assertThat(events).map(TableRunsTest::summary).containsExactly(summary);
        return events.get(0);
    }

    private static Map<String, Object> own(RunEvent event) {
        return Objects.requireNonNull(
                        event.getRun().getFacets().getAdditionalProperties().get("freshet_table"))
                .getAdditionalProperties();
    }

    private static String summary(RunEvent event) {
        StringBuilder text =
                new StringBuilder(event.getEventType() + " " + event.getJob().getName());
        for (Object one : (List<?>) Objects.requireNonNull(own(event).get("offsets"))) {
            Map<?, ?> range = (Map<?, ?>) one;
            text.append(" %s:%s-%s".formatted(range.get("partition"), range.get("from"), range.get("to")));
        }
        return text.toString();
    }

    private static Map<String, String> sources(RunEvent event) {
        Map<String, String> sources = new HashMap<>();
        event.getOutputs()
                .get(0)
                .getFacets()
                .getColumnLineage()
                .getFields()
                .getAdditionalProperties()
                .forEach((column, lineage) ->
                        sources.put(column, lineage.getInputFields().get(0).getField()));
        return sources;
    }

    private static Long rows(RunEvent event) {
        return event.getOutputs().get(0).getOutputFacets().getOutputStatistics().getRowCount();
    }

    private static String version(RunEvent event) {
        return event.getOutputs().get(0).getFacets().getVersion().getDatasetVersion();
    }

    @Test
    void anEventDescribesTheTopicTheTableAndItsDeadLetters() {
        publish(0, "{\"id\":1,\"ID\":\"" + SECRET + "\",\"to\":{\"city\":\"x\"}}", "not JSON " + SECRET);
        Table table = orders.warehouse.open(NAME);
        table.updateProperties().set("owner", "team:sales").commit();

        RunEvent event = oneAfter(0, "START topics.orders 0:0-2 1:0-0");

        assertThat(event.getJob().getNamespace()).isEqualTo("jobs");
        assertThat(event.getJob().getFacets().getJobType().getProcessingType()).isEqualTo("STREAMING");
        assertThat(event.getInputs().get(0).getNamespace()).isEqualTo("kafka://k.example:9092");
        assertThat(event.getInputs().get(0).getName()).isEqualTo("orders");
        assertThat(event.getOutputs())
                .map(output ->
                        output.getFacets().getSymlinks().getIdentifiers().get(0).getName())
                .containsExactly("topics.orders", "topics.orders__dlq");
        OutputDataset output = event.getOutputs().get(0);
        assertThat(output.getNamespace()).isEqualTo("file");
        assertThat(table.location()).endsWith(output.getName());
        assertThat(version(event))
                .isEqualTo(Long.toString(table.currentSnapshot().snapshotId()));
        assertThat(output.getOutputFacets().getOutputStatistics().getRowCount()).isOne();
        assertThat(output.getFacets().getOwnership().getOwners().get(0).getName())
                .isEqualTo("team:sales");
        List<SchemaDatasetFacetFields> columns = output.getFacets().getSchema().getFields();
        assertThat(columns)
                .map(column -> column.getName() + " " + column.getType())
                .containsExactly("_kafka struct", "_key string", "id long", "ID_1 string", "to struct");
        assertThat(columns.get(4).getFields().get(0).getName()).isEqualTo("city");
        assertThat(sources(event))
                .isEqualTo(Map.of("_kafka", "_kafka", "_key", "_key", "id", "id", "ID_1", "ID", "to", "to"));
        assertThat(own(event)).contains(entry("deadLetters", 1), entry("topicId", "id"));
    }

    @Test
    void aRunSpansRoundsAndReportsAtTheIntervalOrForNewColumns() {
        publish(0, "{\"id\":1}");
        RunEvent start = oneAfter(0, "START topics.orders 0:0-1 1:0-0");
        publish(1, "{\"id\":2}");
        int readsBefore = reads;
        assertThat(after(1)).isEmpty();
        assertThat(reads).as("a commit causes no immediate read").isEqualTo(readsBefore);
        assertThat(after(298)).isEmpty();
        RunEvent running = oneAfter(1, "RUNNING topics.orders 0:1-1 1:0-1");
        assertThat(after(300)).as("nothing was committed").isEmpty();
        oneAfter(3_300, "RUNNING topics.orders 0:1-1 1:1-1");
        publish(0, "{\"id\":3,\"more\":true}");
        assertThat(sources(oneAfter(30, "RUNNING topics.orders 0:1-2 1:1-1"))).containsKey("more");
        publish(0, "{\"id\":4}");
        activity.ended();
        RunEvent end = oneAfter(0, "COMPLETE topics.orders 0:2-3 1:1-1");

        assertThat(List.of(running, end))
                .map(event -> event.getRun().getRunId())
                .containsOnly(start.getRun().getRunId());
        assertThat(rows(end)).isEqualTo(4);
        assertThat(runs.step()).isFalse();
    }

    @Test
    void rowsThatAreReportedAfterTheirSnapshotGetAnEvent() {
        publish(0, "{\"id\":1}");
        oneAfter(0, "START topics.orders 0:0-1 1:0-0");
        List<CommitReport> commits = new ArrayList<>();
        orders.add(0, "{\"id\":2}");
        orders.publish(TypeMapping.V2, commits::add);
        assertThat(rows(oneAfter(300, "RUNNING topics.orders 0:1-2 1:0-0"))).isOne();

        commits.forEach(activity::committed);

        assertThat(rows(oneAfter(300, "RUNNING topics.orders 0:2-2 1:0-0"))).isEqualTo(2);
        assertThat(after(300)).isEmpty();
    }

    @Test
    void aPauseFailsTheRunOnceAndResumingStartsAnother() {
        activity.paused();
        List<RunEvent> failed = after(0);
        assertThat(failed).map(TableRunsTest::summary).containsExactly("START topics.orders", "FAIL topics.orders");
        assertThat(failed.get(1).getRun().getFacets().getErrorMessage().getMessage())
                .contains("freshet table info");
        assertThat(failed.get(1).getEventTime()).isAfter(failed.get(0).getEventTime());
        activity.paused();
        assertThat(after(600)).isEmpty();

        publish(0, "{\"id\":1}");
        assertThat(oneAfter(0, "START topics.orders 0:0-1 1:0-0").getRun().getRunId())
                .isNotEqualTo(failed.get(0).getRun().getRunId());
    }

    @Test
    void aRunEndsWithItsLastKnownStateIfTheCatalogIsDown() {
        publish(0, "{\"id\":1}");
        RunEvent start = oneAfter(0, "START topics.orders 0:0-1 1:0-0");
        isCatalogDown = true;
        activity.ended();
        assertThat(version(oneAfter(0, "COMPLETE topics.orders 0:1-1 1:0-0"))).isEqualTo(version(start));
        assertThat(failures).hasSize(1);
        failures.clear();
    }

    @Test
    void backfillsAndRollbacksAreRunsOfTheirOwn() {
        publish(0, "{\"id\":1}");
        String first = version(oneAfter(0, "START topics.orders 0:0-1 1:0-0"));
        publish(0, "{\"id\":2}", "{\"id\":3}");
        oneAfter(300, "RUNNING topics.orders 0:1-3 1:0-0");
        orders.backfill("0:1", "0:3");
        Tables.rollBack(orders.warehouse, NAME, Long.parseLong(first));
        publish(0);

        List<RunEvent> events = after(300);

        assertThat(events)
                .map(TableRunsTest::summary)
                .containsExactly(
                        "START topics.orders.repair 0:1-3",
                        "COMPLETE topics.orders.repair 0:1-3",
                        "START topics.orders.rollback 0:1-3 1:0-0",
                        "COMPLETE topics.orders.rollback 0:1-3 1:0-0",
                        "RUNNING topics.orders 0:1-3 1:0-0");
        assertThat(version(events.get(3))).isEqualTo(first);
        assertThat(events.stream().map(event -> event.getRun().getRunId()).distinct())
                .hasSize(3);
        assertThat(after(300)).as("each is reported once").isEmpty();
    }

    @Test
    void aRewriteOfAPausedDebeziumTableIsReported() {
        orders.settings().put("table.envelope", "debezium");
        orders.add(0, """
                {"schema":{"type":"struct","fields":[{"type":"string","field":"op"},{"type":"struct","field":"after",
                 "fields":[{"type":"int32","name":"io.debezium.time.Date","field":"born"}]}]},
                 "payload":{"after":{"born":20000},"op":"c"}}""");
        orders.publish(TypeMapping.V1, commit -> {});
        assertThat(after(0)).isEmpty();
        orders.rewrite();
        activity.ended();

        List<RunEvent> events = after(0);

        assertThat(events)
                .map(TableRunsTest::summary)
                .containsExactly(
                        "START topics.orders.rewrite 0:0-1 1:0-0", "COMPLETE topics.orders.rewrite 0:0-1 1:0-0");
        assertThat(sources(events.get(1))).contains(entry("born", "after.born"), entry("_op", "op"));
    }

    @Test
    void onlyRegisteredSchemaIdsAreReported() throws IOException {
        try (TestRegistry registry = new TestRegistry()) {
            orders.settings()
                    .putAll(Map.of("table.value.format", "jsonschema", "table.schema.registry", registry.url()));
            int first = registry.register("orders-value", "JSON", "{\"type\":\"object\"}");
            int second = registry.register("orders-value", "JSON", "{\"type\":\"object\",\"title\":\"b\"}");
            for (int id : List.of(first, 4_711, second, first)) {
                orders.add(
                        0,
                        ByteBuffer.allocate(7)
                                .put((byte) 0)
                                .putInt(id)
                                .put(new byte[] {'{', '}'})
                                .array());
                publish(0);
            }
            assertThat(own(oneAfter(0, "START topics.orders 0:0-4 1:0-0")))
                    .contains(
                            entry("valueSchemaIds", List.of("" + first, "" + second)),
                            entry("keySchemaIds", List.of()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "s3://lake/tables/orders/, s3://lake, tables/orders",
        "s3a://lake/a b, s3://lake, a b",
        "s3://table-bucket, s3://table-bucket, /",
        "gs://lake/orders, gs://lake, orders",
        "abfss://lake@acme.dfs.core.windows.net/orders, abfss://lake@acme.dfs.core.windows.net, orders",
        "file:///data/orders, file, /data/orders",
        "file:/data/orders, file, /data/orders",
        "/data/orders, file, /data/orders"
    })
    void aLocationIsSplitByOpenLineagesNamingRules(String location, String namespace, String name) {
        JsonNode dataset = Datasets.identify(JsonNodeFactory.instance.objectNode(), location);
        assertThat(List.of(
                        dataset.get("namespace").asText(), dataset.get("name").asText()))
                .containsExactly(namespace, name);
    }
}
