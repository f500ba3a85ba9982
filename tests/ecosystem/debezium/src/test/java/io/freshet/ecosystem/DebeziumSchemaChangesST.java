// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Columns and primary keys change under load. After the commands that its status prints, the table equals the database. */
class DebeziumSchemaChangesST {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Pattern COMMAND =
            Pattern.compile("freshet (table (?:rewrite|seek|resume)(?: --(?:topic|to) [\\w.]*\\w| --[\\w-]+)*)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private FreshetProcess brokers;
    private ChangingOrders orders;
    private String topic;

    /** @param retype the clause that gives a column a type */
    private record Dialect(String schema, String retype, String localTime, String zonedTime, String dropKey) {}

    @Test
    void mySql(@TempDir Path databaseDirectory) throws Exception {
        try (MySql server = new MySql(databaseDirectory)) {
            run(
                    server.connect(),
                    new Dialect("shop", "modify %s %s", "datetime", "timestamp", "drop primary key"),
                    Map.of(
                            "connector.class", "io.debezium.connector.mysql.MySqlConnector",
                            "database.port", Integer.toString(server.port()),
                            "database.user", MySql.USER,
                            "database.server.id", "42",
                            "database.include.list", "shop",
                            "schema.history.internal.kafka.topic", "history"));
        }
    }

    @Test
    void postgres(@TempDir Path databaseDirectory) throws Exception {
        try (Postgres server = new Postgres(databaseDirectory);
                Connection database = server.connect()) {
            run(
                    database,
                    new Dialect(
                            "public", "alter %s type %s", "timestamp", "timestamptz", "drop constraint orders_pkey"),
                    Map.of(
                            "connector.class", "io.debezium.connector.postgresql.PostgresConnector",
                            "database.port", Integer.toString(server.port()),
                            "database.user", Postgres.USER,
                            "database.dbname", "postgres",
                            "plugin.name", "pgoutput"));
        }
    }

    private void run(Connection database, Dialect dialect, Map<String, String> connection) throws Exception {
        try (ChangingOrders source = new ChangingOrders(database, dialect.localTime());
                FreshetProcess cluster = ThreeBrokers.start(directory.resolve("brokers"));
                ConnectWorker worker = ConnectWorker.start(directory.resolve("worker"), cluster.bootstrap())) {
            orders = source;
            brokers = cluster;
            topic = "db." + dialect.schema() + ".orders";
            new Topics(brokers.bootstrap())
                    .create(
                            topic,
                            3,
                            Map.of(
                                    "table.enable",
                                    "true",
                                    "table.lag.ms",
                                    "3000",
                                    "table.value.format",
                                    "json",
                                    "table.envelope",
                                    "debezium",
                                    "table.mode",
                                    "upsert"));
            Map<String, String> connector = new HashMap<>(connection);
            connector.put("database.hostname", "127.0.0.1");
            connector.put("topic.prefix", "db");
            connector.put("signal.data.collection", dialect.schema() + ".signals");
            connector.put("schema.history.internal.kafka.bootstrap.servers", brokers.bootstrap());
            connector.put("key.converter", "org.apache.kafka.connect.json.JsonConverter");
            connector.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
            worker.put("db", connector);
            await("the snapshot")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> summary().path("rows").asLong() > 0);

            changeColumns(dialect);
            retypeColumns(dialect);
            orders.alter(dialect.dropKey() + ", add primary key (id, shop)");
            startOver(dialect, "the key gained a column");
            orders.alter(dialect.dropKey() + ", add primary key (id)");
            startOver(dialect, "the key lost a column");
            orders.rename("id", "order_id");
            startOver(dialect, "the key was renamed");
            assertThat(command("table verify")).contains("Sound: ");
        }
    }

    private void changeColumns(Dialect dialect) throws Exception {
        orders.alter("add color varchar(20)", "color", "'red #'");
        orders.alter("drop legacy", "legacy", null);
        orders.alter(dialect.retype().formatted("visits", "bigint"), "visits", "#000000000");
        assertEqual("columns were added, dropped and widened");
        // Events do not show a rename, so unchanged rows have the value in the old column until the next snapshot.
        orders.rename("note", "remark");
        snapshot(dialect);
        assertEqual("a column was renamed");
    }

    private void retypeColumns(Dialect dialect) throws Exception {
        orders.alter(dialect.retype().formatted("price", "decimal(10,4)"), "price", "#.1234");
        awaitStatus("incomplete");
        orders.alter(dialect.retype().formatted("quantity", "decimal(10,2)"), "quantity", "#.75");
        orders.alter(dialect.retype().formatted("weight", "double precision"), "weight", "#.5");
        orders.alter(dialect.retype().formatted("zip", "varchar(10)"), "zip", "'SW#'");
        orders.alter(dialect.retype().formatted("due", dialect.localTime()), "due", "'2026-01-# 08:30:00'");
        orders.alter(dialect.retype().formatted("paid", dialect.zonedTime()));
        assertThatThrownBy(() -> command("table verify")).hasMessageContaining("are dead letters");
        follow(awaitStatus("incomplete"));
        orders.awaitChanges();
        assertEqual("columns were retyped");
        assertThat(command("table verify")).contains("Sound: ", " 0 dead letters");
    }

    private void startOver(Dialect dialect, String change) throws Exception {
        follow(awaitStatus("paused"));
        snapshot(dialect);
        assertEqual(change);
    }

    private void snapshot(Dialect dialect) throws SQLException {
        String request = "{\"type\": \"blocking\", \"data-collections\": [\"" + dialect.schema() + ".orders\"]}";
        orders.execute(
                "insert into signals values ('%s', 'execute-snapshot', '%s')".formatted(UUID.randomUUID(), request));
        orders.awaitChanges();
    }

    /** Runs the commands in the reason of a status. */
    private void follow(String reason) throws IOException, InterruptedException {
        System.out.println(topic + ": " + reason);
        assertThat(reason).containsPattern(COMMAND);
        for (Matcher command = COMMAND.matcher(reason); command.find(); ) {
            System.out.print(command(command.group(1)));
        }
    }

    private String command(String text) throws IOException, InterruptedException {
        String http = text.startsWith("table resume") ? "" : " --http " + brokers.http();
        String which = text.contains("--topic") ? "" : " --topic " + topic;
        return Command.run(
                        600,
                        Map.of(),
                        "freshet",
                        (text + which + http + " --bootstrap-server " + brokers.bootstrap()).split(" "))
                .requireSuccess();
    }

    private JsonNode summary() throws IOException {
        try (InputStream response =
                URI.create("http://" + brokers.http() + "/api/tables").toURL().openStream()) {
            return JSON.readTree(response).path(0);
        }
    }

    /** Returns the reason. */
    private String awaitStatus(String status) {
        return await(status)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .until(this::summary, summary -> summary.path("status").asText().equals(status))
                .path("reason")
                .asText();
    }

    private void assertEqual(String change) throws SQLException {
        List<String> expected =
                orders.stopAndRead().stream().map(DebeziumSchemaChangesST::text).toList();
        String query = orders.columns().stream()
                .map(column -> column + "::varchar as " + column)
                .collect(Collectors.joining(", ", "select ", " from " + topic.replace('.', '_')));
        await(change)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(5))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    List<String> rows = new ArrayList<>();
                    for (JsonNode row : JSON.readTree(brokers.query(query))) {
                        rows.add(text(orders.columns().stream()
                                .map(column -> row.get(column).textValue())
                                .toList()));
                    }
                    assertThat(rows).as("%s", summary()).containsExactlyInAnyOrderElementsOf(expected);
                });
        awaitStatus("published");
        System.out.println(topic + ": " + expected.size() + " rows are equal after " + change);
    }

    /** The engines differ in whether they print the offset of UTC, and the fraction of a whole double. */
    private static String text(List<String> row) {
        return row.stream()
                .map(cell -> String.valueOf(cell).replaceFirst("(\\+00|\\.0)$", ""))
                .collect(Collectors.joining("|"));
    }
}
