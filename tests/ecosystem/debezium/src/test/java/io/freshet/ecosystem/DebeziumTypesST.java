// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tables equal those of the database by value and type, after a snapshot, updates with unchanged TOAST values, key changes, deletes and
 * TRUNCATE. Three connectors read the same database: with JSON, with Avro, and with ExtractNewRecordState.
 */
class DebeziumTypesST {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** ExtractNewRecordState drops TRUNCATE events, so its connector cannot mirror the table "complete". */
    private static final Map<String, List<String>> TABLES = Map.of(
            "json", List.of("kinds", "large", "visits", "complete"),
            "avro", List.of("kinds", "large", "visits", "complete"),
            "unwrapped", List.of("kinds", "large", "visits"));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void tablesEqualTheDatabase(@TempDir Path databaseDirectory) throws Exception {
        HttpServer registry = DirectoryAvroConverter.registry(Files.createDirectory(directory.resolve("schemas")));
        try (Postgres postgres = new Postgres(databaseDirectory);
                Connection database = postgres.connect();
                FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"));
                ConnectWorker worker = ConnectWorker.start(directory.resolve("worker"), brokers.bootstrap())) {
            Topics topics = new Topics(brokers.bootstrap());
            run(database, "tables.sql");
            for (String variant : TABLES.keySet()) {
                for (String table : TABLES.get(variant)) {
                    topics.create(variant + ".public." + table, 3, tableSettings(variant, registry));
                }
                worker.put(variant, connector(variant, postgres));
            }
            for (String variant : TABLES.keySet()) {
                topics.awaitCount(variant + ".public.large", 1);
            }

            run(database, "changes.sql");

            for (String variant : TABLES.keySet()) {
                for (String table : TABLES.get(variant)) {
                    String copy = variant + "_public_" + table;
                    await(copy)
                            .atMost(Duration.ofSeconds(120))
                            .pollDelay(Duration.ZERO)
                            .pollInterval(Duration.ofSeconds(3))
                            .ignoreExceptionsInstanceOf(IOException.class)
                            .untilAsserted(() -> assertEqual(database, table, brokers, copy));
                }
            }
        } finally {
            registry.stop(0);
        }
    }

    private static void run(Connection database, String script) throws IOException, SQLException {
        try (InputStream file = DebeziumTypesST.class.getResourceAsStream("/" + script);
                Statement sql = database.createStatement()) {
            for (String statement : new String(file.readAllBytes(), StandardCharsets.UTF_8).split("\n\n")) {
                sql.execute(statement);
            }
        }
    }

    private static void assertEqual(Connection database, String table, FreshetProcess brokers, String copy)
            throws IOException, InterruptedException, SQLException {
        List<SourceColumn> columns = SourceColumn.of(database, table);
        // The column _exact has the values that their own columns cannot hold.
        String cells = columns.stream()
                .map(column -> "coalesce(%s, %s) as \"%s\", typeof(\"%3$s\") as \"%3$s type\""
                        .formatted(
                                table.equals("kinds") ? "_exact['" + column.name() + "']" : "null",
                                column.literal(),
                                column.name()))
                .collect(Collectors.joining(", "));
        List<JsonNode> rows = new ArrayList<>();
        JSON.readTree(brokers.query("select " + cells + " from " + copy)).forEach(rows::add);

        List<String> matched = new ArrayList<>();
        for (JsonNode row : rows) {
            List<String> candidates = places(database, table, "true");
            for (SourceColumn column : columns) {
                assertThat(row.get(column.name() + " type").asText())
                        .as("type of %s.%s", copy, column.name())
                        .isEqualTo(column.expectedType());
                String value = row.get(column.name()).textValue();
                candidates.retainAll(places(database, table, column.isEqual(), value));
                assertThat(candidates)
                        .as("rows of the database with %s.%s = %.100s", copy, column.name(), value)
                        .isNotEmpty();
            }
            matched.addAll(candidates);
        }
        assertThat(matched).as("rows of " + copy).containsExactlyInAnyOrderElementsOf(places(database, table, "true"));
    }

    /** The physical addresses of the rows that meet the condition. */
    private static List<String> places(Connection database, String table, String condition, String... parameters)
            throws SQLException {
        List<String> places = new ArrayList<>();
        try (PreparedStatement query = database.prepareStatement("select ctid from " + table + " where " + condition)) {
            for (int i = 0; i < parameters.length; i++) {
                query.setString(i + 1, parameters[i]);
            }
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    places.add(rows.getString(1));
                }
            }
        }
        return places;
    }

    private static Map<String, String> tableSettings(String variant, HttpServer registry) {
        Map<String, String> settings = new HashMap<>();
        settings.put("table.enable", "true");
        settings.put("table.lag.ms", "2000");
        settings.put("table.mode", "upsert");
        settings.put("table.envelope", variant.equals("unwrapped") ? "debezium-unwrapped" : "debezium");
        settings.put("table.value.format", variant.equals("avro") ? "avro" : "json");
        if (variant.equals("avro")) {
            settings.put(
                    "table.schema.registry",
                    "http://127.0.0.1:" + registry.getAddress().getPort());
        }
        return settings;
    }

    private Map<String, String> connector(String variant, Postgres postgres) {
        Map<String, String> settings = new HashMap<>();
        settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        settings.put("database.hostname", "127.0.0.1");
        settings.put("database.port", Integer.toString(postgres.port()));
        settings.put("database.user", Postgres.USER);
        settings.put("database.dbname", "postgres");
        settings.put("plugin.name", "pgoutput");
        settings.put("topic.prefix", variant);
        settings.put("slot.name", variant);
        settings.put("publication.name", variant);
        settings.put("skipped.operations", "none");
        for (String converter : List.of("key.converter", "value.converter")) {
            if (variant.equals("avro")) {
                settings.put(converter, DirectoryAvroConverter.class.getName());
                settings.put(
                        converter + ".directory", directory.resolve("schemas").toString());
            } else {
                settings.put(converter, "org.apache.kafka.connect.json.JsonConverter");
            }
        }
        if (variant.equals("unwrapped")) {
            settings.put("transforms", "unwrap");
            settings.put("transforms.unwrap.type", "io.debezium.transforms.ExtractNewRecordState");
        }
        return settings;
    }
}
