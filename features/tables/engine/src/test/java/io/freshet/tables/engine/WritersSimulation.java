// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;

/**
 * One seeded history of a table with several writers: real committers, writers and Iceberg tables, with a simulated topic and network.
 * At the end the table must equal a model.
 */
final class WritersSimulation implements AutoCloseable {
    private static final int PARTITIONS = 4;
    private static final int RUNS = 4;

    final PublishedTopic orders = new PublishedTopic("string", "json");
    final Warehouse warehouse;
    final SimulatedWriters writers;

    /** Runs a task; replaced to plant a bug. */
    BiFunction<WriteTask, BooleanSupplier, WriteResult> write = this::write;

    private final Random random;
    private final Randomness ids;
    private final boolean isUpsert;
    private final KeyIndexes indexes = KeyIndexes.temporary();

    /** The rows in the form of {@link TableRows#withFields}, by key or by offset. */
    private final Map<String, String> rows = new HashMap<>();

    private final List<String> letters = new ArrayList<>();
    private final long[] ends = new long[PARTITIONS];

    /** Each partition gets its new columns at its own time. */
    private final int[] newestColumn = new int[PARTITIONS];

    private int interferences;

    /** The committer's process ends. */
    private static final class Killed extends Error {}

    /** The seed also selects the kind of table. */
    WritersSimulation(long seed, Path directory) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        ids = random::nextLong;
        isUpsert = seed % 2 == 1;
        warehouse = Warehouse.create(directory);
        writers = new SimulatedWriters(random, (task, mustFinish) -> write.apply(task, mustFinish), this::interfere);
        orders.topic.recordsPerPoll = 3;
        for (int partition = 1; partition < PARTITIONS; partition++) {
            orders.topic.createPartition(partition);
        }
        orders.settings.put("table.lag.ms", "3000");
        orders.settings.put("table.format.version", seed / 2 % 2 == 0 ? "2" : "3");
        if (isUpsert) {
            orders.settings.put("table.mode", "upsert");
            orders.settings.put("table.deletes", seed % 6 == 5 ? "keys" : "positions");
        }
    }

    void run() throws IOException {
        for (int i = 0; i < RUNS; i++) {
            writers.faultPercent = random.nextInt(3) * 25;
            interferences = random.nextInt(3);
            produce(40);
            publishUntilKilled();
        }
        writers.faultPercent = 0;
        interferences = 0;
        produce(40);
        publish();
        check();
    }

    private void produce(int count) {
        for (int i = 0; i < count; i++) {
            int partition = random.nextInt(PARTITIONS);
            String key = partition + "-" + random.nextInt(6);
            String place = partition + "/" + ends[partition]++;
            int choice = random.nextInt(100);
            if (choice < 5) {
                orders.topic.addGap(partition, 1);
            } else if (choice < 12) {
                orders.topic.add(partition, key, "{broken");
                letters.add(place);
            } else if (choice < 25 && isUpsert) {
                orders.topic.add(partition, key, null);
                rows.remove(key);
            } else {
                newestColumn[partition] += random.nextInt(40) == 0 ? 1 : 0;
                String column = "c" + (newestColumn[partition] * PARTITIONS + partition);
                orders.topic.add(partition, key, "{\"" + column + "\":\"" + place + "\"}");
                rows.put(isUpsert ? key : place, place + " [_key=" + key + ", " + column + "=" + place + "]");
            }
        }
    }

    private PublishSettings settings() {
        return PublishSettings.of("orders", PublishedTopic.NAME, orders.settings)
                .endingWhenCaughtUp(true);
    }

    /** A writer whose table has advanced stops immediately instead of waiting in real time. */
    private WriteResult write(WriteTask task, BooleanSupplier mustFinish) {
        boolean hasMoved = new CommitStream(orders.table(warehouse))
                .peek()
                .filter(head -> head.commitId().equals(task.basis().commitId()))
                .isEmpty();
        return Tables.write(
                warehouse, orders.topic.open(), settings(), task, () -> hasMoved || mustFinish.getAsBoolean());
    }

    void publish() {
        new Publisher(
                        orders.table(warehouse),
                        Tables.letters(warehouse, PublishedTopic.NAME),
                        orders.topic.open(),
                        settings(),
                        new PublisherParts(writers, indexes),
                        writers,
                        ids)
                .run(() -> false, commit -> {});
    }

    private void publishUntilKilled() {
        try {
            publish();
        } catch (Killed expected) {
            // The next committer resumes from the table.
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.FENCED) {
                throw e;
            }
        }
    }

    private void interfere() {
        if (interferences == 0 || random.nextInt(3) != 0) {
            return;
        }
        interferences--;
        switch (random.nextInt(5)) {
            case 0 -> throw new Killed();
            case 1 -> publishUntilKilled();
            case 2 -> rollBack();
            case 3 ->
                new TableMaintenance(writers, ids, new TableMaintenance.Limits(1 << 20, Duration.ofDays(3)))
                        .compact(orders.table(warehouse));
            default -> produce(10);
        }
    }

    private void rollBack() {
        Table table = orders.table(warehouse);
        List<Snapshot> history = new ArrayList<>();
        SnapshotUtil.currentAncestors(table).forEach(history::add);
        table.manageSnapshots()
                .rollbackTo(
                        history.get(random.nextInt(Math.min(3, history.size()))).snapshotId())
                .commit();
    }

    private void check() throws IOException {
        assertEquals(
                rows.values().stream().sorted().toList(),
                orders.rows(warehouse).stream().sorted().toList());
        assertEquals(
                letters.stream().sorted().toList(),
                orders.letters(warehouse).stream()
                        .map(letter -> letter.split(" ", 2)[0])
                        .sorted()
                        .toList());
        assertEquals(List.of(), orders.check(warehouse).findings());
    }

    @Override
    public void close() {
        indexes.close();
        warehouse.close();
    }
}
