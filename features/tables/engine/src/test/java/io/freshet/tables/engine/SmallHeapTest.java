// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Threads;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rows.WriterMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes to many partitions and tables in a process whose heap holds only a few dozen Parquet writers. */
@Tag("slow")
@Tag("tables")
class SmallHeapTest {
    private static final int BUCKETS = 128;
    private static final int SLOTS = 6;
    private static final int TABLES = 8;
    private static final int KEYS = 600;

    @Test
    void manyPartitionsAreOneFileEachInASmallHeap(@TempDir Path directory) throws Exception {
        run(SmallHeapTest.class, "-Xmx64m", directory);
    }

    @Test
    void manyTablesShareASmallHeap(@TempDir Path directory) throws Exception {
        run(ManyTables.class, "-Xmx96m", directory);
    }

    private static void run(Class<?> main, String heap, Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        heap,
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName(),
                        directory.resolve("warehouse").toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** An upsert row counts as 22 KB, so fewer than 200 fit into a quarter of a slot. */
    public static final class ManyTables {
        private ManyTables() {}

        public static void main(String[] arguments) throws Exception {
            PublishedTopic orders = new PublishedTopic("string", "json");
            orders.settings.put("table.mode", "upsert");
            orders.settings.put("table.partition.by", "bucket(4, id)");
            orders.settings.put("table.lag.ms", "600000");
            orders.topic.recordsPerPoll = 50;
            for (int i = 0; i < KEYS; i++) {
                orders.topic.add(0, "k" + i, "{\"id\":" + i + ",\"list\":[" + "200,".repeat(400) + "200]}");
            }
            List<Callable<String>> tables = IntStream.range(0, TABLES)
                    .<Callable<String>>mapToObj(i -> () -> {
                        WriterMemory.divideAmong(SLOTS);
                        try (Warehouse warehouse = Warehouse.create(Path.of(arguments[0] + i))) {
                            assertThat(orders.publish(warehouse)).allMatch(commit -> commit.rows() <= 200);
                            return orders.table(warehouse)
                                    .currentSnapshot()
                                    .summary()
                                    .get("total-records");
                        }
                    })
                    .toList();
            for (Future<String> rows : Threads.pool("writer", SLOTS, TABLES).invokeAll(tables)) {
                assertThat(rows.get()).isEqualTo(Integer.toString(KEYS));
            }
        }
    }

    public static void main(String[] arguments) throws IOException {
        PublishedTopic orders = new PublishedTopic("string", "json");
        orders.settings.put("table.partition.by", "bucket(" + BUCKETS + ", id)");
        orders.settings.put("table.sort.by", "id");
        orders.settings.put("table.lag.ms", "600000");
        orders.topic.recordsPerPoll = 500;
        for (int i = 0; i < 5_000; i++) {
            orders.topic.add(0, "k", "{\"id\":" + i + ",\"column" + i / 250 + "\":\"text\"}");
        }
        try (Warehouse warehouse = Warehouse.create(Path.of(arguments[0]))) {
            orders.publish(warehouse);
            assertThat(orders.table(warehouse).currentSnapshot().summary())
                    .containsEntry("total-records", "5000")
                    .containsEntry("total-data-files", Integer.toString(BUCKETS));
        }
    }
}
