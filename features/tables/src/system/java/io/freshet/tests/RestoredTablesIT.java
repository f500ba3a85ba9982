// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tables in a cluster that is restored from a backup. */
@Slow.Tables
@Timeout(180)
class RestoredTablesIT {
    @TempDir
    Path directory;

    private BackupFixture fixture;

    @BeforeEach
    void configure() throws IOException {
        fixture = new BackupFixture(directory);
        fixture.settings.put("table.writer.process", "false");
    }

    private void awaitMirrored(EmbeddedServer server) throws Exception {
        try (Admin admin = new Clients(server.bootstrap()).admin()) {
            admin.createTopics(List.of(new NewTopic("marker-" + Uuid.randomUuid(), 1, (short) 1)))
                    .all()
                    .get(); // waits for the mirror
        }
    }

    @Test
    void tablesThatWereAheadOfTheirTopicsContinueWithoutTheOriginalStore() throws Exception {
        try (EmbeddedServer server = fixture.start("original")) {
            TableServer tables = new TableServer(server);
            tables.createTopic("events");
            tables.createTopic("users", "table.mode=upsert");
            tables.produce("events", "a=1", "b=?");
            tables.produce("users", "a=1", "b=1");
            tables.awaitRows("topics.users", "a=1", "b=1");
            tables.produce("users", "a=2");
            tables.awaitRows("topics.users", "a=2", "b=1");
            tables.awaitRows("topics.events", "a=1");
            try (Admin admin = new Clients(server.bootstrap()).admin()) {
                fixture.awaitMirrored(admin);
            }
        }
        fixture.settings.put("storage.upload.interval.ms", "600000");
        try (EmbeddedServer server = fixture.start("original")) {
            TableServer tables = new TableServer(server);
            tables.produce("events", "lost=1", "lost=?");
            tables.produce("users", "b=2", "lost=1");
            tables.awaitRows("topics.events", "a=1", "lost=1");
            tables.awaitRows("topics.users", "a=2", "b=2", "lost=1");
            awaitMirrored(server);
            fixture.backup().success();
        }
        Files.move(directory.resolve("original-store"), directory.resolve("gone"));

        assertThat(fixture.restore("restored").success())
                .contains("topics.events", "topics.users", "ahead of the topic")
                .doesNotContain("is paused");

        try (EmbeddedServer server = fixture.start("restored")) {
            TableServer tables = new TableServer(server);
            tables.awaitRows("topics.events", "a=1");
            tables.awaitRows("topics.users", "a=2", "b=1");
            tables.produce("events", "c=?", "d=3", "e=3");
            tables.produce("users", "a=3", "c=3", "d=3");
            tables.awaitRows("topics.events", "a=1", "d=3", "e=3");
            tables.awaitRows("topics.users", "a=3", "b=1", "c=3", "d=3");
            await().atMost(TableServer.TIMEOUT)
                    .untilAsserted(() -> assertThat(tables.run("verify --topic events"))
                            .contains("3 rows + 0 replaced + 2 dead letters"));
            assertThat(tables.run("verify --topic users")).contains("4 rows + 2 replaced");
        }
        assertThat(directory.resolve("original-store")).doesNotExist();
    }

    /** The installed commands load Iceberg on demand. Format 2 has position deletes, and format 3 deletion vectors. */
    @Test
    @LongRun
    void pyIcebergReadsWhatTheInstalledCommandsRestore() throws Exception {
        Path python = Path.of("target", "pyiceberg", "bin", "python").toAbsolutePath();
        assumeTrue(
                Files.isExecutable(python),
                "PyIceberg is not installed: run tests/clients/install-python.sh pyiceberg");
        String freshet = FreshetProcess.distribution().resolve("bin/freshet").toString();
        try (EmbeddedServer server = fixture.start("original");
                Admin admin = new Clients(server.bootstrap()).admin()) {
            TableServer tables = new TableServer(server);
            for (String version : List.of("2", "3")) {
                tables.createTopic("v" + version, "table.mode=upsert", "table.format.version=" + version);
                tables.produce("v" + version, "a=1", "b=2");
                tables.awaitRows("topics.v" + version, "a=1", "b=2");
                tables.produce("v" + version, "a=3");
                tables.awaitRows("topics.v" + version, "a=3", "b=2");
            }
            fixture.awaitMirrored(admin);
            awaitMirrored(server);
            ForeignClients.run(
                    freshet,
                    "storage",
                    "backup",
                    "--bucket",
                    fixture.uri("original-store"),
                    "--to",
                    fixture.uri("backup"));
        }
        Files.move(directory.resolve("original-store"), directory.resolve("gone"));

        ForeignClients.run(
                freshet,
                "storage",
                "restore",
                "--config",
                fixture.config("restored").toString(),
                "--from",
                fixture.uri("backup"));

        String script = """
                import glob, sys
                from pyiceberg.table import StaticTable
                for name in ("v2", "v3"):
                    newest = max(glob.glob(f"{sys.argv[1]}/tables/topics/{name}-*/metadata/*.metadata.json"))
                    print(name, sorted(StaticTable.from_metadata(newest).scan().to_arrow()["n"].to_pylist()))
                """;
        assertThat(ForeignClients.run(
                        python.toString(),
                        "-c",
                        script,
                        directory.resolve("restored-store").toString()))
                .contains("v2 [2, 3]", "v3 [2, 3]");
    }

    @Test
    @LongRun
    void aTableThatCannotBeCopiedFailsTheRoundButNotTheBackupOfTheTopics() throws Exception {
        try (EmbeddedServer server = fixture.start("original")) {
            TableServer tables = new TableServer(server);
            for (String topic : List.of("intact", "damaged")) {
                tables.createTopic(topic);
                tables.produce(topic, "a=1");
                tables.awaitRows("topics." + topic, "a=1");
            }
        }
        fixture.copy("original-store", "moved-store");
        assertThat(fixture.run("backup", "--bucket", fixture.uri("moved-store"), "--to", fixture.uri("other"))
                        .failure())
                .contains("refer to this store as " + fixture.uri("original-store"));
        fixture.backup().success();
        Map<String, Long> stored = fixture.files("backup");

        try (EmbeddedServer server = fixture.start("original")) {
            TableServer tables = new TableServer(server);
            tables.produce("damaged", "b=2");
            tables.awaitRows("topics.damaged", "a=1", "b=2");
        }
        for (String key : fixture.files("original-store").keySet()) {
            if (key.endsWith(".parquet") && !stored.containsKey(key)) {
                Path file = directory.resolve("original-store/" + key);
                byte[] bytes = Files.readAllBytes(file);
                Files.write(file, Arrays.copyOf(bytes, 100));
                Files.write(file, Arrays.copyOf(bytes, 4), StandardOpenOption.APPEND); // only its size shows the damage
            }
        }

        assertThat(fixture.backup("--keep", "0s").failure()).contains("lacks 1 tables, such as topics.damaged");
        assertThat(fixture.files("backup")).containsAllEntriesOf(stored);
        assertThat(fixture.restore("restored").failure()).contains("table topics.damaged", "--accept-loss");
        BackupFixture.Result restored = fixture.restore("restored", "--accept-loss", "--output", "json");
        assertThat(restored.code()).isEqualTo(3);
        assertThat(restored.output())
                .contains("\"damaged-0\" : 2", "topics.damaged is not restored", "topics.intact is restored");
        try (EmbeddedServer server = fixture.start("restored")) {
            TableServer tables = new TableServer(server);
            tables.run("resume --topic damaged");
            tables.awaitRows("topics.damaged", "a=1", "b=2");
            tables.awaitRows("topics.intact", "a=1");
        }

        for (String key : fixture.files("backup").keySet()) {
            Path file = directory.resolve("backup/" + key);
            if (key.startsWith("backup/tables/")) {
                Files.delete(file);
            } else if (key.endsWith(".parquet")) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length - 60] ^= 1; // in the footer, which Parquet does not protect
                Files.write(file, bytes);
            }
        }
        assertThat(fixture.restore("flipped").failure())
                .contains("table topics.intact", ".parquet is missing or damaged");
    }

    @Test
    @LongRun
    void aRepairCopiesTableFilesBackAndATableWithoutACopyCanBeDropped() throws Exception {
        try (EmbeddedServer server = fixture.start("original")) {
            TableServer tables = new TableServer(server);
            tables.createTopic("clicks");
            tables.produce("clicks", "a=1");
            tables.awaitRows("topics.clicks", "a=1");
        }
        fixture.backup().success();
        Path files = directory.resolve("original-store/tables");
        for (String key : fixture.files("backup/tables").keySet()) {
            byte[] bytes = Files.readAllBytes(files.resolve(key));
            bytes[0] ^= 1;
            Files.write(files.resolve(key), bytes);
        }
        try (EmbeddedServer server = fixture.start("original")) {
            TableServer tables = new TableServer(server);
            assertThat(fixture.run("repair", "--http", server.http(), "--accept-loss")
                            .failure())
                    .contains("remain damaged: topics.clicks");
            assertThat(fixture.run("repair", "--http", server.http(), "--deep", "--from", fixture.uri("backup"))
                            .success())
                    .contains(".json: ", ".avro: ", ".parquet: ");
            tables.produce("clicks", "b=2");
            tables.awaitRows("topics.clicks", "a=1", "b=2");
        }
        for (String key : fixture.files("original-store/tables").keySet()) {
            Files.delete(files.resolve(key));
        }
        try (EmbeddedServer server = fixture.start("original")) {
            assertThat(fixture.run("repair", "--http", server.http(), "--from", fixture.uri("backup"))
                            .failure())
                    .contains("remain damaged: topics.clicks");
            assertThat(fixture.files("original-store/tables").keySet())
                    .containsAll(fixture.files("backup/tables").keySet());
            HttpURLConnection drop = (HttpURLConnection)
                    URI.create("http://" + server.http() + "/iceberg/v1/namespaces/topics/tables/clicks")
                            .toURL()
                            .openConnection();
            drop.setRequestMethod("DELETE");
            assertThat(drop.getResponseCode()).isEqualTo(204);
            new TableServer(server).awaitRows("topics.clicks", "a=1", "b=2");
            fixture.run("repair", "--http", server.http(), "--deep").success();
        }
    }

    @Test
    @LongRun
    void maintenanceReportsALostFileUntilItReturns() throws Exception {
        fixture.settings.put("table.writer.process", "true");
        fixture.settings.put("table.maintenance.interval.ms", "1000");
        try (EmbeddedServer server = fixture.start("original")) {
            TableServer tables = new TableServer(server);
            tables.createTopic("clicks");
            tables.produce("clicks", "a=1");
            tables.awaitRows("topics.clicks", "a=1");
            Path file = directory
                    .resolve("original-store")
                    .resolve(fixture.files("original-store").keySet().stream()
                            .filter(key -> key.endsWith(".parquet"))
                            .findFirst()
                            .orElseThrow());
            Path aside = Files.move(file, directory.resolve("aside"));
            tables.awaitStatus("is missing or truncated");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> server.text("/api/status").contains("\"isHealthy\":false"));
            Files.move(aside, file);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> server.text("/api/status").contains("\"isHealthy\":true"));
        }
    }

    @Test
    @LongRun
    void aWarehouseWithoutTablesIsKnownToTheBackup() throws Exception {
        fixture.settings.put("table.warehouse.uri", fixture.uri("lake"));
        try (EmbeddedServer server = fixture.start("original")) {
            awaitMirrored(server);
        }
        fixture.backup().success();

        assertThat(fixture.restore("restored").success()).contains("Change or remove table.warehouse.uri");
    }

    @Test
    @Expects("This cluster was restored from a backup")
    void theOriginalWarehouseIsNeverUsed() throws Exception {
        fixture.settings.put("table.warehouse.uri", fixture.uri("lake"));
        try (EmbeddedServer server = fixture.start("original");
                Admin admin = new Clients(server.bootstrap()).admin()) {
            TableServer tables = new TableServer(server);
            tables.createTopic("events");
            tables.produce("events", "a=1");
            tables.awaitRows("topics.events", "a=1");
            fixture.awaitMirrored(admin);
            awaitMirrored(server);
            fixture.backup().success();
        }
        Map<String, Long> lake = fixture.files("lake");

        assertThat(fixture.restore("restored").success())
                .contains(
                        "topics.events is not in the backup",
                        "topic events is paused",
                        "Change or remove table.warehouse.uri");

        try (EmbeddedServer server = fixture.start("restored")) {
            TableServer tables = new TableServer(server);
            tables.run("resume --topic events");
            tables.produce("events", "b=2");
            tables.awaitStatus("refers to a store or catalog of the original cluster");
        }
        fixture.settings.remove("table.warehouse.uri");
        try (EmbeddedServer server = fixture.start("restored")) {
            new TableServer(server).awaitRows("topics.events", "a=1", "b=2");
        }
        assertThat(fixture.files("lake")).isEqualTo(lake);
    }
}
