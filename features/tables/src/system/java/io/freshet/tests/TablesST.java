// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.TableRange;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.topic.ConsumerLog;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.iceberg.Snapshot;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code freshet table} in processes of its own, which are killed, beside a server that goes on. */
@Slow.Tables
class TablesST {
    private static final int PARTITIONS = 3;
    /** {@code -Dfreshet.table.kills=100} makes a long run. */
    private static final int LIVES = Integer.getInteger("freshet.table.kills", 4);

    @TempDir
    Path directory;

    private EmbeddedServer server;
    private KafkaProducer<byte[], byte[]> producer;
    private int committed;

    @BeforeEach
    void start() throws Exception {
        server = EmbeddedServer.start(
                directory.resolve("data"),
                Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic("orders", PARTITIONS, Map.of());
        producer = clients.producer(Map.of("transactional.id", "orders"));
        producer.initTransactions();
    }

    @AfterEach
    void stop() {
        producer.close();
        server.close();
    }

    /** A transaction that is committed and one that is aborted. */
    private void write(int records) {
        for (boolean isCommitted : new boolean[] {true, false}) {
            producer.beginTransaction();
            for (int i = 0; i < records; i++) {
                byte[] value = ("order " + i + (isCommitted ? "" : ", aborted")).getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord<>("orders", i % PARTITIONS, null, value));
            }
            producer.flush(); // else an abort drops what was not sent yet
            if (isCommitted) {
                producer.commitTransaction();
                committed += records;
            } else {
                producer.abortTransaction();
            }
        }
    }

    private Process table(String command, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                "io.freshet.cli.Freshet",
                "table",
                command,
                "--bootstrap-server",
                server.bootstrap(),
                "--warehouse",
                directory.resolve("warehouse").toString(),
                "--topic",
                "orders"));
        words.addAll(Arrays.asList(options));
        return new ProcessBuilder(words).redirectErrorStream(true).start();
    }

    private static BufferedReader output(Process process) {
        return new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Runs to the end; returns what it printed. */
    private static String run(Process process) throws Exception {
        try (BufferedReader output = output(process)) {
            String text = String.join("\n", output.lines().toList());
            assertThat(process.waitFor()).as(text).isZero();
            return text;
        }
    }

    @Test
    @LongRun
    void aPublisherThatIsKilledAgainAndAgainLeavesEachRecordOnce() throws Exception {
        Random random = new Random(1);
        for (int life = 0; life < LIVES; life++) {
            write(300);
            Process publisher = table("publish", "--commit-interval-ms", "0", "--value-format", "string");
            try (BufferedReader output = output(publisher)) {
                List<String> lines = new ArrayList<>();
                String line = output.readLine();
                while (line != null && !line.startsWith("Committed")) {
                    lines.add(line);
                    line = output.readLine();
                }
                assertThat(line).as("%s", lines).isNotNull();
                // In the middle of what it does with these.
                for (int more = random.nextInt(4); more >= 0; more--) {
                    write(1 + random.nextInt(300));
                }
            } finally {
                publisher.destroyForcibly().waitFor();
            }
        }
        write(10);
        run(table("publish", "--until-caught-up"));
        removeWhatKillsHaveLeft();

        String found = run(table("verify", "--output", "json"));
        JsonNode report = new ObjectMapper().readTree(found.substring(found.indexOf('{')));
        assertThat(report.get("findings")).isEmpty();
        assertThat(sum(report, "rows")).isEqualTo(committed);
        assertThat(sum(report, "compared")).isEqualTo(committed);
        assertThat(sum(report, "gaps")).as("aborted records and markers").isGreaterThan(committed);
    }

    @Test
    void rowsOfAbortedTransactionsAreFound() {
        write(30);
        Map<String, String> client = Map.of("bootstrap.servers", server.bootstrap());
        TableName name = TableName.parse("topics.orders");
        PublishSettings settings = PublishSettings.of("orders", name, Map.of()).endingWhenCaughtUp(true);
        try (Warehouse warehouse = Warehouse.create(directory.resolve("warehouse"));
                TopicLog log = ConsumerLog.open("orders", client);
                TopicLog all = log.withAborted()) {
            Tables.publish(warehouse, all, settings, () -> false, commit -> {});

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(
                                    Tables.verify(warehouse, name, TableRange.WHOLE, Optional.of(client), Map.of())
                                            .findings())
                            .hasSize(PARTITIONS)
                            .allMatch(finding -> finding.contains("10 rows belong to aborted transactions")));
        }
    }

    /** Afterwards each Parquet file belongs to a snapshot. */
    private void removeWhatKillsHaveLeft() throws IOException {
        TableName name = TableName.parse("topics.orders");
        try (Warehouse warehouse = Warehouse.open(directory.resolve("warehouse"))) {
            System.out.println(LIVES + " kills: "
                    + Tables.maintain(warehouse, name, new TableMaintenance.Limits(1 << 20, Duration.ZERO)));
            long added = 0;
            for (Snapshot snapshot : warehouse.open(name).snapshots()) {
                added += Long.parseLong(snapshot.summary().getOrDefault("added-data-files", "0"));
            }
            assertThat(Directories.walkAlive(directory.resolve("warehouse")).stream()
                            .filter(file -> file.toString().endsWith(".parquet"))
                            .count())
                    .isEqualTo(added);
        }
    }

    private static long sum(JsonNode report, String field) {
        long sum = 0;
        for (JsonNode partition : report.get("partitions")) {
            sum += partition.get(field).asLong();
        }
        return sum;
    }
}
