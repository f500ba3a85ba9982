// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tables.cli.TableCommand;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What an operator does with a table of a running server, by the commands as they are typed. */
class TableCommandsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";

    @TempDir
    Path directory;

    private EmbeddedServer server;

    /** Only the commands for key indexes call the writer, so the other tests save the start of its process. */
    private void startServer(boolean hasWriterProcess) throws Exception {
        server = EmbeddedServer.start(
                directory.resolve("data"), Map.of("table.writer.process", Boolean.toString(hasWriterProcess)));
    }

    private void start(boolean hasWriterProcess) throws Exception {
        start(hasWriterProcess, Map.of());
    }

    private void start(boolean hasWriterProcess, Map<String, String> settings) throws Exception {
        startServer(hasWriterProcess);
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Map.of("table.enable", "true", "table.value.format", "json", "table.lag.ms", "500"));
        new Clients(server.bootstrap()).createTopic(TOPIC, 1, all);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void write(String... values) {
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(TOPIC, 0, null, value.getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    private String run(String command, String... options) {
        return runOn(TOPIC, command, options);
    }

    private String runOn(String topic, String command, String... options) {
        List<String> all = new ArrayList<>(List.of(command.split(" ")));
        all.addAll(List.of("--topic", topic));
        if (!command.equals("pause")
                && !command.equals("resume")
                && !List.of(options).contains("--warehouse")) {
            all.addAll(List.of("--http", server.http()));
        }
        if (!List.of("info", "reindex", "convert", "maintain").contains(command)) {
            all.addAll(List.of("--bootstrap-server", server.bootstrap()));
        }
        all.addAll(List.of(options));
        StringWriter out = new StringWriter();
        int code = new CommandLine(new TableCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(all.toArray(String[]::new));
        assertThat(code).as("%s: %s", all, out).isZero();
        return out.toString();
    }

    private void awaitIntact(String sum) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(run("verify")).contains("Sound: " + sum));
    }

    private void awaitDeadLetters(int count) {
        await().atMost(TIMEOUT)
                .until(() -> server.text("/metrics")
                        .contains("freshet_table_dead_letters{topic=\"orders\"} " + count + ".0"));
    }

    @Test
    void valuesThatDoNotFitAreReportedUntilTheCommandOfTheStatusHasRun() throws Exception {
        start(false, Map.of("table.column.types", "id:int"));
        write("{\"id\": 1, \"price\": 5, \"title\": \"Up\"}");
        awaitIntact("1 rows");
        write("{\"id\": 2, \"price\": 5.5, \"title\": 1776}");
        awaitIntact("2 rows + 0 replaced + 0 dead letters");
        assertThat(run("info"))
                .contains(
                        " incomplete ",
                        "values of title do not fit",
                        "table rewrite --topic orders --column-types 'title:string'");

        assertThat(run("rewrite", "--column-types", "title:string")).contains("Rewrote topics.orders: 2 rows");
        write("{\"id\": 3, \"title\": 300}");

        awaitIntact("3 rows + 0 replaced + 0 dead letters");
        assertThat(run("info")).contains(" published ");
        assertThat(server.text("/api/tables/orders/rows")).contains("1776", "300", "5.5");
    }

    @Test
    void deadLettersAreReportedAcrossARestartUntilTheyAreReplayed() throws Exception {
        start(false, Map.of("table.json.mismatches", "reject"));
        write("{\"id\": 1}", "{\"id\": \"2\"}");
        awaitDeadLetters(1);
        server.close();
        startServer(false);
        assertThat(run("info"))
                .contains(
                        " incomplete ",
                        "1 record is a dead letter",
                        "table rewrite --topic orders",
                        "table.json.mismatches=keep");
        awaitDeadLetters(1);

        try (Admin admin = new Clients(server.bootstrap()).admin()) {
            AlterConfigOp declare =
                    new AlterConfigOp(new ConfigEntry("table.column.types", "id:long"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(declare)))
                    .all()
                    .get();
        }
        await().atMost(TIMEOUT).until(() -> run("dlq replay").contains("1 became rows"));
        assertThat(run("info")).contains(" published ");
        awaitDeadLetters(0);
    }

    @Test
    void aTableIsPausedWrittenAgainAndSetAhead() throws Exception {
        start(false);
        write("{\"id\": 1}", "no JSON");
        awaitIntact("1 rows + 0 replaced + 1 dead letters + 0 skipped + 0 gaps + 0 lost = 2 offsets");
        assertThat(run("dlq list")).contains("no JSON", "not valid JSON", "1 dead letters");

        run("pause", "--reason", "a test");
        await().atMost(TIMEOUT)
                .until(() -> server.text("/metrics").contains("freshet_table_paused{topic=\"orders\"} 1.0"));
        assertThat(run("info")).contains("paused", "a test");
        write("{\"id\": 2}", "{\"id\": 3}", "{\"id\": 4}");
        assertThat(run("seek", "--to", "0:4", "--dry-run")).contains("from offset 2 forward to 4");
        run("seek", "--to", "0:4");
        run("resume");
        awaitIntact("2 rows + 0 replaced + 1 dead letters + 2 skipped + 0 gaps + 0 lost = 5 offsets");

        assertThat(run("dlq replay")).contains("0 became rows", "1 are still invalid");
        assertThat(run("backfill")).contains("4 rows replaced 2 old rows");
        awaitIntact("4 rows + 0 replaced + 1 dead letters + 0 skipped + 0 gaps + 0 lost = 5 offsets");
        assertThat(run("backfill", "--abort")).contains("There is no backfill");

        assertThat(run("dlq discard", "--reason", "not valid JSON")).contains("Discarded 1 dead letters");
        awaitIntact("4 rows + 0 replaced + 0 dead letters + 1 skipped + 0 gaps + 0 lost = 5 offsets");
        assertThat(run("info")).contains(" published ");
    }

    @Test
    void anUpsertTableIsConvertedAndItsIndexIsVerifiedAndDiscarded() throws Exception {
        start(true);
        String topic = "customers";
        new Clients(server.bootstrap())
                .createTopic(
                        topic,
                        1,
                        Map.of(
                                "table.enable",
                                "true",
                                "table.mode",
                                "upsert",
                                "table.deletes",
                                "keys",
                                "table.lag.ms",
                                "500"));
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, new byte[] {1}, new byte[] {1}));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(runOn(topic, "info"))
                            .contains(
                                    " published ", "writes equality deletes", "table convert --topic customers --http")
                            .containsPattern("Not readable: .*Snowflake"));
            assertThat(runOn(topic, "verify")).doesNotContain("Key index");

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
                AlterConfigOp unset =
                        new AlterConfigOp(new ConfigEntry("table.deletes", ""), AlterConfigOp.OpType.DELETE);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(unset)))
                        .all()
                        .get();
            }
            runOn(topic, "convert");
            assertThat(runOn(topic, "info")).contains("writes position deletes").doesNotContain("convert");
            producer.send(new ProducerRecord<>(topic, new byte[] {1}, new byte[] {2}));
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(runOn(topic, "verify"))
                        .contains("Key index matches: 1 keys", "Sound: 1 rows + 1 replaced"));

        runOn(topic, "pause", "--reason", "a test");
        await().atMost(TIMEOUT)
                .until(() -> server.text("/metrics").contains("freshet_table_paused{topic=\"customers\"} 1.0"));
        assertThat(runOn(topic, "reindex")).contains("Discarded the key index");
        assertThat(runOn(topic, "verify")).contains("Key index skipped: the publisher has no complete index", "Sound:");
    }

    @Test
    void maintenanceExpiresRowsOnlyWhileTheTableIsPublished() throws Exception {
        start(false, Map.of("table.row.retention.ms", "1", "table.format.version", "3"));
        write("{\"p\": 1}");
        awaitIntact("1 rows");
        assertThat(run("rewrite", "--column-types", "p:variant")).contains("Rewrote topics.orders: 1 rows");

        run("pause");
        await().atMost(TIMEOUT).until(() -> run("info").contains(" paused "));
        assertThat(run("maintain")).contains("No rows expire, because the table is paused");
        awaitIntact("1 rows");

        run("resume");
        await().atMost(TIMEOUT).until(() -> run("info").contains(" published "));
        assertThat(run("maintain")).contains("removed 1 rows");
        assertThat(server.text("/metrics")).contains("freshet_table_erasure_blocked{topic=\"orders\"} 0.0");
    }

    @Test
    void aTableInADirectoryIsRewrittenWithTheOptionsOfPublish() throws Exception {
        start(false);
        String warehouse = directory.resolve("warehouse").toString();
        String types = "--column-types=price:decimal(10,2)";
        write("{\"price\": 5}");
        run("publish", "--warehouse", warehouse, "--value-format", "json", "--until-caught-up");

        assertThat(run("rewrite", "--warehouse", warehouse, types, "--dry-run"))
                .containsPattern("price +long +decimal")
                .contains("Nothing was changed");
        assertThat(run("rewrite", "--warehouse", warehouse, types)).contains("Rewrote topics.orders: 1 rows");
        assertThat(run("rewrite", "--warehouse", warehouse, "--dry-run")).contains("No column has a wrong type");
        assertThat(run("verify", "--warehouse", warehouse)).contains("Sound: 1 rows");
    }
}
