// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random changes of a database table, as Debezium reports them, must leave the rows of a plain map. Commit boundaries, the lag of each
 * partition, compactions, rollbacks, killed publishers and the type of the key are random too. {@code -Dfreshet.upsert.seeds} runs more seeds.
 */
@Tag("slow")
@Tag("tables")
class UpsertModelTest {
    private static final int KEYS = 8;
    private static final String PLACEHOLDER = "__debezium_unavailable_value";

    /** @param json the value of the key field {@code id} for a number below {@link #KEYS} */
    private record KeyType(String schema, IntFunction<String> json, String columns) {}

    private static final List<KeyType> TYPES = List.of(
            new KeyType("", Integer::toString, "id"),
            new KeyType("", n -> "'" + (n % 2 == 0 ? "Aa" : "BB") + n / 2 + "'", ""), // equal hash codes
            new KeyType("", n -> n + ".5", "id"),
            new KeyType("", n -> "{'a':" + n % 2 + ",'b':" + n / 2 * 41 + "}", "id.b,id.a"),
            new KeyType("", n -> "[" + n % 2 + "," + n / 2 + "]", ""),
            new KeyType("'type':'int32'", Integer::toString, "id"),
            new KeyType("'type':'int32'", Integer::toString, ""),
            new KeyType("'type':'bytes'", UpsertModelTest::bytes, "id"),
            new KeyType(
                    "'type':'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2'}",
                    UpsertModelTest::bytes,
                    "id"),
            new KeyType("'type':'int64','name':'io.debezium.time.MicroTimestamp'", n -> n + 1 + "000001", "id"),
            new KeyType(
                    "'type':'string','name':'io.debezium.data.Uuid'",
                    n -> "'" + new UUID((long) n << 61, n) + "'",
                    ""));

    private record Row(String body, int likes) {}

    /** @param after the position up to which all partitions must have been read before it */
    private record Event(
            long position, @Nullable String key, @Nullable String value, Map<String, String> headers, long after) {}

    @TempDir
    Path directory;

    private final Map<Integer, Row> model = new TreeMap<>();
    private final List<Deque<Event>> unsent = new ArrayList<>();
    private final PublishedTopic table = new PublishedTopic("json", "json");
    private Random random = new Random(0);
    private KeyType type = TYPES.get(0);
    private long position;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("freshet.upsert.seeds", TYPES.size()));
    }

    private static String bytes(int n) {
        return "'" + Base64.getEncoder().encodeToString(new byte[] {1, (byte) (n * 32)}) + "'";
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theTableEqualsTheDatabase(int seed) throws IOException {
        random = new Random(seed * 7919L);
        type = TYPES.get(seed % TYPES.size());
        configure(seed % 2 == 0 ? 1 : 3);
        table.settings.put("table.deletes", seed % 3 == 0 ? "keys" : "positions");
        table.settings.put("table.format.version", seed % 3 == 2 ? "3" : "2");
        try (Warehouse warehouse = Warehouse.create(directory)) {
            for (int step = 0; step < 2; step++) {
                for (int i = 0; i < 25; i++) {
                    change();
                }
                for (int commit = 0; commit < 2; commit++) {
                    send(random.nextInt(20));
                    table.publish(warehouse);
                    disturb(table.table(warehouse));
                }
                send(Integer.MAX_VALUE);
                table.publish(warehouse);
                assertThat(table.letters(warehouse)).as("seed %d", seed).isEmpty();
                assertRows(table.table(warehouse), seed);
            }
            assertThat(table.check(warehouse).findings()).as("seed %d", seed).isEmpty();
            compact(table.table(warehouse));
            assertRows(table.table(warehouse), seed);
            assertThat(table.table(warehouse).currentSnapshot().summary())
                    .as("seed %d", seed)
                    .containsEntry("total-delete-files", "0");
        }
    }

    private void configure(int partitions) {
        table.settings.putAll(
                Map.of("table.mode", "upsert", "table.envelope", "debezium", "table.key.columns", type.columns()));
        if (type.columns().isEmpty() || random.nextBoolean()) {
            table.settings.remove("table.key.format");
        }
        if (random.nextInt(3) == 0) {
            table.settings.put("table.partition.by", "bucket(2, likes)");
        }
        for (int partition = 0; partition < partitions; partition++) {
            table.topic.createPartition(partition);
            unsent.add(new ArrayDeque<>());
        }
    }

    private void change() {
        position++;
        int n = random.nextInt(KEYS);
        int other = random.nextInt(KEYS);
        int dice = random.nextInt(100);
        Row old = model.get(n);
        boolean keepsBody = old != null && random.nextInt(3) > 0;
        Row row = new Row(old != null && keepsBody ? old.body() : "body " + position, (int) position);
        if (dice < 4) {
            model.clear();
            unsent.get(random.nextInt(unsent.size()))
                    .add(new Event(position, null, value("t", "null", "null"), Map.of(), 0));
        } else if (old == null || dice < 55) {
            model.put(n, row);
            add(n, value(old == null ? "c" : "u", "null", fields(n, row, keepsBody)), Map.of(), 0);
        } else if (dice < 65 || model.containsKey(other)) {
            delete(n, Map.of());
        } else if (dice < 75 && unsent.size() == 1) {
            model.remove(n);
            model.put(other, row);
            add(other, value("u", "{" + id(n) + "}", fields(other, row, keepsBody)), Map.of(), 0);
        } else {
            delete(n, Map.of("__debezium.newkey", json("{" + id(other) + "}")));
            model.put(other, row);
            add(
                    other,
                    value("c", "null", fields(other, row, keepsBody)),
                    Map.of("__debezium.oldkey", json("{" + id(n) + "}")),
                    position - 1);
        }
    }

    private void delete(int n, Map<String, String> headers) {
        model.remove(n);
        add(n, value("d", "{" + id(n) + "}", "null"), headers, 0);
        add(n, null, headers, 0);
    }

    private void add(int n, @Nullable String value, Map<String, String> headers, long after) {
        String key = "{" + id(n) + "}";
        key = type.schema().isEmpty()
                ? key
                : "{'schema':{'type':'struct','fields':[" + idSchema() + "]},'payload':" + key + "}";
        unsent.get(n % unsent.size()).add(new Event(position, json(key), value, headers, after));
    }

    private String id(int n) {
        return "'id':" + type.json().apply(n);
    }

    /** An integer key is widened in the middle of the changes. */
    private String idSchema() {
        return "{'field':'id'," + (position > 35 ? type.schema().replace("int32", "int64") : type.schema()) + "}";
    }

    private String fields(int n, Row row, boolean keepsBody) {
        String extra = type.schema().isEmpty() && random.nextInt(10) == 0 ? ",'extra" + position + "':1" : "";
        return "{" + id(n) + ",'n':" + n + ",'body':'" + (keepsBody ? PLACEHOLDER : row.body()) + "','likes':"
                + row.likes() + extra + "}";
    }

    private String value(String operation, String before, String after) {
        String payload = "{'op':'%s','before':%s,'after':%s,'source':{'connector':'postgresql','lsn':%d}}"
                .formatted(operation, before, after, position);
        if (type.schema().isEmpty()) {
            return json(payload);
        }
        String row = "'type':'struct','optional':true,'fields':[" + idSchema()
                + ",{'field':'n','type':'int32','optional':true},{'field':'body','type':'string','optional':true},{'field':'likes','type':'int32','optional':true}]";
        return json("{'schema':{'type':'struct','fields':[{'field':'before'," + row + "},{'field':'after'," + row
                + "},{'field':'source','type':'struct','fields':[{'field':'connector','type':'string'},{'field':'lsn','type':'int64'}]},"
                + "{'field':'op','type':'string'}]},'payload':" + payload + "}");
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    /** Moves events to the topic. Partitions advance in bursts, so some are far ahead of others; many events share a timestamp. */
    private void send(int count) {
        int partition = 0;
        for (int sent = 0; sent < count && unsent.stream().anyMatch(events -> !events.isEmpty()); ) {
            Event next = unsent.get(partition).peek();
            if (next == null
                    || random.nextInt(8) == 0
                    || unsent.stream()
                            .anyMatch(events ->
                                    !events.isEmpty() && events.element().position() <= next.after())) {
                partition = random.nextInt(unsent.size());
            } else {
                unsent.get(partition).remove();
                table.topic.add(partition, 1_000 + next.position() / 20, next.key(), next.value(), next.headers());
                sent++;
            }
        }
    }

    private void disturb(Table iceberg) {
        int dice = random.nextInt(6);
        Long parent = iceberg.currentSnapshot() == null
                ? null
                : iceberg.currentSnapshot().parentId();
        if (dice < 2) {
            compact(iceberg);
        } else if (dice == 2 && parent != null) {
            iceberg.manageSnapshots().rollbackTo(parent).commit();
        } else if (dice == 3) {
            send(10);
            try (Warehouse dying = FaultyWarehouse.dyingAfter(directory, random.nextInt(60))) {
                table.publish(dying);
            } catch (FaultyWarehouse.Killed e) {
                // The next publisher continues.
            }
        }
    }

    static void compact(Table iceberg) {
        new TableMaintenance(
                        Clock.system(), Randomness.secure(), new TableMaintenance.Limits(1 << 20, Duration.ofDays(1)))
                .compact(iceberg);
    }

    /** Selects no key column, like a query whose reader must add the columns of the deletes itself. */
    private void assertRows(Table iceberg, int seed) throws IOException {
        List<String> found = new ArrayList<>();
        iceberg.refresh();
        try (CloseableIterable<Record> rows =
                IcebergGenerics.read(iceberg).select("n", "body", "likes").build()) {
            rows.forEach(row -> found.add(row.getField("n") + "="
                    + new Row((String) row.getField("body"), ((Number) row.getField("likes")).intValue())));
        }
        assertThat(found)
                .as("seed %d", seed)
                .containsExactlyInAnyOrderElementsOf(
                        model.entrySet().stream().map(Object::toString).toList());
    }
}
