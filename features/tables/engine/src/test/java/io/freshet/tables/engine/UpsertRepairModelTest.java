// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.repair.LogPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random changes, of which some become dead letters or are skipped, must leave the rows of a plain map after a repair. Repairs are partial,
 * are killed, and race with the publisher. The seed selects the kind of deletes, the format version, the envelope and the partitions.
 * {@code -Dfreshet.upsert.seeds} runs more seeds.
 */
@Tag("slow")
@Tag("tables")
class UpsertRepairModelTest {
    private static final int KEYS = 10;

    @TempDir
    Path directory;

    private final Map<Integer, Row> model = new TreeMap<>();
    private RepairedTopic orders = new RepairedTopic("json", DeleteMode.keys, 2);
    private Random random = new Random(0);
    private boolean isDebezium;
    private int partitions;
    private long position;

    private record Row(String body, long version) {}

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("freshet.upsert.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theRepairedTableEqualsTheMap(int seed) throws IOException {
        configure(seed);
        try (Warehouse warehouse = Warehouse.create(directory)) {
            orders.create(warehouse);
            publish(warehouse, 12, false);
            publish(warehouse, 12, true);
            boolean skips = random.nextBoolean();
            if (skips) {
                IntStream.range(0, 8).forEach(i -> change(false, false));
                orders.repair(warehouse).seek().run(orders.topic.open(), LogPoint.parse("latest"));
            }
            publish(warehouse, 10, true);
            if (random.nextBoolean()) {
                UpsertModelTest.compact(orders.published.table(warehouse));
            }
            orders.fixColumn(warehouse);

            long start = random.nextInt(30 / partitions);
            repairInPart(warehouse, any -> orders.replay(any, start, start + 8));
            repairInPart(warehouse, any -> orders.backfill(any, "0:" + start / 3, "0:" + (start / 3 + 3)));
            if (!skips) {
                orders.assertValid(warehouse);
            }

            int[] commits = {2};
            Runnable publisher = () -> {
                if (commits[0]-- > 0) {
                    // as if its round had begun before the repair asked it to wait
                    new CommitPriority(orders.published.table(warehouse)).end();
                    publish(warehouse, 3, false);
                }
            };
            if (skips && random.nextBoolean()) {
                orders.topic.onPoll = () -> {
                    orders.topic.onPoll = () -> {};
                    publisher.run();
                };
                orders.backfill(warehouse, "earliest", "latest");
            } else {
                try (Warehouse slow = FaultyWarehouse.overtaken(directory, publisher)) {
                    if (skips) {
                        commits[0]++; // the first snapshot is that of the claim
                        orders.backfill(slow, "earliest", "latest");
                    } else {
                        orders.replay(slow);
                    }
                }
            }
            orders.replay(warehouse); // the publisher's updates of rows that were missing
            assertEqual(warehouse);

            rewind(warehouse);
            publish(warehouse, 5, false);
            orders.replay(warehouse);
            assertEqual(warehouse);
        }
    }

    private void configure(int seed) {
        random = new Random(seed * 7919L + 1);
        orders = new RepairedTopic("json", seed % 2 == 0 ? DeleteMode.positions : DeleteMode.keys, 2 + seed / 2 % 2);
        isDebezium = seed % 3 != 0;
        partitions = seed % 5 % 2 == 0 ? 1 : 3;
        orders.published.settings.put("table.key.columns", random.nextBoolean() ? "id" : "");
        if (isDebezium) {
            orders.published.settings.put("table.envelope", "debezium");
        }
        if (random.nextInt(3) == 0) {
            orders.published.settings.put("table.partition.by", "bucket(2, version)");
        }
        IntStream.range(0, partitions).forEach(orders.topic::createPartition);
    }

    /** Whether or not it is killed, it moves no offset, and no key returns to an earlier version. */
    private void repairInPart(Warehouse warehouse, Consumer<Warehouse> repair) {
        Map<Integer, Long> offsets = orders.offsets(warehouse);
        Map<String, Long> before = versions(warehouse);
        try (Warehouse dying = FaultyWarehouse.dyingAfter(directory, random.nextInt(150))) {
            repair.accept(dying);
        } catch (RuntimeException | FaultyWarehouse.Killed e) {
            assertThat(Stream.iterate(e, Objects::nonNull, Throwable::getCause))
                    .as(e.toString())
                    .anyMatch(FaultyWarehouse.Killed.class::isInstance);
        }
        assertThat(orders.offsets(warehouse)).isEqualTo(offsets);
        versions(warehouse)
                .forEach((id, version) -> assertThat(version).isGreaterThanOrEqualTo(before.getOrDefault(id, 0L)));
    }

    private Map<String, Long> versions(Warehouse warehouse) {
        Map<String, Long> versions = new HashMap<>();
        for (String row : orders.rows(warehouse, "id", "version")) {
            String[] fields = row.split(" ", -1);
            assertThat(versions.put(fields[0], Long.valueOf(fields[1]))).isNull();
        }
        return versions;
    }

    private void rewind(Warehouse warehouse) {
        switch (random.nextInt(3)) {
            case 0 -> {
                orders.repair(warehouse).seek().run(orders.topic.open(), LogPoint.parse("earliest"));
                assertThat(orders.published.table(warehouse).currentSnapshot().summary())
                        .containsEntry("total-data-files", "0")
                        .containsEntry("total-delete-files", "0");
            }
            case 1 -> {
                List<TableSnapshot> snapshots = Tables.snapshots(warehouse, PublishedTopic.NAME);
                Tables.rollBack(
                        warehouse,
                        PublishedTopic.NAME,
                        snapshots.get(random.nextInt(snapshots.size())).id());
                orders.backfill(warehouse, "earliest", "latest");
            }
            default -> orders.rewrite(warehouse);
        }
        orders.assertMode(warehouse);
    }

    private void assertEqual(Warehouse warehouse) throws IOException {
        assertThat(orders.published.letters(warehouse)).isEmpty();
        assertThat(orders.rows(warehouse, "id", "body", "version"))
                .containsExactlyInAnyOrderElementsOf(model.entrySet().stream()
                        .map(row -> row.getKey() + " " + row.getValue().body() + " "
                                + row.getValue().version())
                        .toList());
        orders.assertValid(warehouse);
    }

    private void publish(Warehouse warehouse, int changes, boolean hasLetters) {
        IntStream.range(0, changes).forEach(i -> change(hasLetters && random.nextInt(3) == 0, true));
        orders.published.publish(warehouse);
    }

    private void change(boolean isUnfit, boolean mayTruncate) {
        position++;
        int id = position == 1 ? 0 : random.nextInt(KEYS);
        int other = random.nextInt(KEYS);
        int dice = random.nextInt(100);
        Row old = model.get(id);
        if (isDebezium && mayTruncate && dice < 2 && position > 1) {
            model.clear();
            add(id, null, event("t", "null", "null"));
        } else if (old == null || dice < 65) {
            boolean keepsBody = isDebezium && old != null && random.nextInt(3) > 0;
            Row row = new Row(old != null && keepsBody ? old.body() : "b" + position, position);
            write(id, row, old == null ? "c" : "u", "null", keepsBody, isUnfit);
        } else if (isDebezium && partitions == 1 && dice < 75 && !model.containsKey(other)) {
            model.remove(id);
            write(other, new Row(old.body(), position), "u", key(id), false, isUnfit);
        } else {
            model.remove(id);
            if (isDebezium) {
                add(id, key(id), event("d", key(id), "null"));
            }
            add(id, key(id), null);
        }
    }

    private void write(int id, Row row, String operation, String before, boolean keepsBody, boolean isUnfit) {
        model.put(id, row);
        String fields = "{'id':%d,'body':'%s','version':%d%s}"
                .formatted(
                        id,
                        keepsBody ? "__debezium_unavailable_value" : row.body(),
                        row.version(),
                        isUnfit ? "," + orders.unfit() + ",'new" + position % 2 + "':1" : "");
        add(id, key(id), isDebezium ? event(operation, before, fields) : fields);
    }

    private static String key(int id) {
        return "{'id':" + id + "}";
    }

    private String event(String operation, String before, String after) {
        return "{'op':'%s','before':%s,'after':%s,'source':{'connector':'postgresql','lsn':%d}}"
                .formatted(operation, before, after, position);
    }

    private void add(int id, @Nullable String key, @Nullable String value) {
        orders.topic.add(
                id % partitions, 1_000 + position, RepairedTopic.json(key), RepairedTopic.json(value), Map.of());
    }
}
