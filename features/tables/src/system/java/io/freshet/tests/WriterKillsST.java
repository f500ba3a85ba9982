// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.verify.TableReport;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.Snapshot;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker and the process that writes its tables are killed while that publishes, adds columns and joins files. */
@Slow.Tables
class WriterKillsST {
    /** {@code -Dfreshet.table.kills=100} makes a long run. */
    private static final int KILLS = Integer.getInteger("freshet.table.kills", 2);

    private static final TableName ORDERS = TableName.parse("topics.orders");
    private static final int PARTITIONS = 3;
    private static final int MAX_WRITING_MS = 2_000;

    private final Random random = new Random(Long.getLong("freshet.seed", 1));

    @TempDir
    Path directory;

    private String http;
    private long rows;
    private long deadLetters;

    @Test
    void eachRecordIsThereOnceAndNoFileIsLeftOver() throws Exception {
        http = "localhost:" + Ports.free();
        try (FreshetProcess server = start(1_000)) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic(
                    "orders",
                    PARTITIONS,
                    Map.of("table.enable", "true", "table.value.format", "json", "table.lag.ms", "200"));
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of("transactional.id", "orders"))) {
                producer.initTransactions();
                for (int life = 0; life < KILLS; life++) {
                    writeUntilKilled(server, producer, life);
                }
                awaitLong().until(() -> {
                    write(producer, KILLS);
                    return compactions() > 0;
                });
            }
            awaitLong().untilAsserted(() -> assertIntact(server));
            server.stop();
        }
        // Files of any age may be taken for left over only while the broker's own maintenance writes none.
        try (FreshetProcess server = start(Duration.ofDays(1).toMillis())) {
            removeWhatKillsHaveLeft();
            assertIntact(server);
        }
    }

    private FreshetProcess start(long maintenanceIntervalMs) throws IOException, InterruptedException {
        return FreshetProcess.start(
                directory.resolve("data"),
                "--override=http.listener=" + http,
                "--override=transaction.state.log.num.partitions=1",
                "--override=table.maintenance.interval.ms=" + maintenanceIntervalMs);
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(Duration.ofSeconds(120)).ignoreExceptions();
    }

    /** Every third time the broker is killed, and its writer must exit automatically. */
    private void writeUntilKilled(FreshetProcess server, KafkaProducer<byte[], byte[]> producer, int life)
            throws Exception {
        int before = snapshots(ORDERS).size();
        awaitLong().until(() -> {
            write(producer, life);
            return snapshots(ORDERS).size() > before && server.tableWriter().isPresent();
        });
        ProcessHandle writer = server.tableWriter().orElseThrow();
        long endNanos = System.nanoTime()
                + Duration.ofMillis(random.nextInt(MAX_WRITING_MS)).toNanos();
        while (System.nanoTime() < endNanos) {
            write(producer, life);
        }
        boolean killsBroker = life % 3 == 1;
        if (killsBroker) {
            server.kill();
            server.start();
        } else {
            writer.destroyForcibly();
        }
        awaitLong().until(() -> !FreshetProcess.isTableWriter(writer));
    }

    /** One transaction, which is aborted now and then. Lives have fields of their own, and some records are no JSON. */
    private void write(KafkaProducer<byte[], byte[]> producer, int life) {
        int good = 1 + random.nextInt(20);
        int bad = random.nextInt(10) == 0 ? 1 : 0;
        producer.beginTransaction();
        for (int i = 0; i < good + bad; i++) {
            String value = i < good ? "{\"id\": " + (rows + i) + ", \"field" + life % 20 + "\": true}" : "oops";
            producer.send(new ProducerRecord<>("orders", i % PARTITIONS, null, value.getBytes(StandardCharsets.UTF_8)));
        }
        producer.flush(); // else an abort drops what was not sent yet
        if (random.nextInt(4) == 0) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            rows += good;
            deadLetters += bad;
        }
    }

    private List<Snapshot> snapshots(TableName name) {
        List<Snapshot> all = new ArrayList<>();
        try (Warehouse warehouse = Warehouse.of(CatalogAddress.of(http))) {
            warehouse.find(name).ifPresent(table -> table.snapshots().forEach(all::add));
        }
        return all;
    }

    private long compactions() {
        return snapshots(ORDERS).stream()
                .filter(snapshot -> snapshot.operation().equals(DataOperations.REPLACE))
                .filter(snapshot -> snapshot.summary().containsKey("deleted-data-files"))
                .count();
    }

    private void assertIntact(FreshetProcess server) {
        TableReport report = Tables.verify(
                CatalogAddress.of(http),
                ORDERS,
                Optional.of(Map.of("bootstrap.servers", server.bootstrap())),
                Map.of());
        assertThat(report.findings()).isEmpty();
        assertThat(report.partitions().stream().mapToLong(PartitionReport::rows).sum())
                .isEqualTo(rows);
        assertThat(report.partitions().stream()
                        .mapToLong(PartitionReport::deadLetters)
                        .sum())
                .isEqualTo(deadLetters);
    }

    /** Afterwards each Parquet file belongs to a snapshot. */
    private void removeWhatKillsHaveLeft() throws IOException {
        System.out.printf(
                "%d kills, %d rows, %d dead letters, %d compactions%n", KILLS, rows, deadLetters, compactions());
        try (Warehouse warehouse = Warehouse.of(CatalogAddress.of(http))) {
            System.out.println(Tables.maintain(warehouse, ORDERS, new TableMaintenance.Limits(1 << 20, Duration.ZERO)));
        }
        long added = Stream.concat(snapshots(ORDERS).stream(), snapshots(ORDERS.deadLetters()).stream())
                .mapToLong(snapshot -> Long.parseLong(snapshot.summary().getOrDefault("added-data-files", "0")))
                .sum();
        assertThat(Directories.walkAlive(directory.resolve("data")).stream()
                        .filter(file -> file.toString().endsWith(".parquet"))
                        .count())
                .isEqualTo(added);
    }
}
