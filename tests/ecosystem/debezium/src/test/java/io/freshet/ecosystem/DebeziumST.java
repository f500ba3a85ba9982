// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Each change of a database is in a topic once, and the topic's table has the database's rows, though a broker is killed. */
@Expects("Node 2 exited")
class DebeziumST {
    private static final String TOPIC = "shop.public.orders";
    private static final Map<String, String> AS_TABLE = Map.of(
            "table.enable",
            "true",
            "table.name",
            "orders",
            "table.lag.ms",
            "2000",
            "table.key.format",
            "json",
            "table.value.format",
            "json",
            "table.envelope",
            "debezium",
            "table.mode",
            "upsert",
            "table.key.columns",
            "id");
    /** PostgreSQL and DuckDB both understand it. */
    private static final String DIGEST = "select md5(string_agg(id || ':' || note, ',' order by id)) from orders";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void topicAndTableFollowTheDatabase(@TempDir Path databaseDirectory) throws Exception {
        try (Postgres postgres = new Postgres(databaseDirectory);
                Connection connection = postgres.connect();
                Statement sql = connection.createStatement();
                FreshetProcess brokers = ThreeBrokers.start(directory.resolve("brokers"));
                ConnectWorker worker = ConnectWorker.start(directory.resolve("worker"), brokers.bootstrap())) {
            Topics topics = new Topics(brokers.bootstrap());
            topics.create(TOPIC, 3, AS_TABLE);
            sql.execute("create table orders (id int primary key, note text)");
            int records = sql.executeUpdate("insert into orders select generate_series(1, 1000), 'Grüße'");
            worker.put("shop", connector(postgres));
            topics.awaitCount(TOPIC, records);

            records += sql.executeUpdate("update orders set note = 'paid' where id % 2 = 0");
            brokers.kill(2);
            records += sql.executeUpdate("insert into orders select generate_series(1001, 2000), 'new'");
            records += 2 * sql.executeUpdate("delete from orders where id % 5 = 0"); // each with a tombstone
            topics.awaitCount(TOPIC, records);

            String digest = digest(sql);
            await("the table")
                    .atMost(Duration.ofSeconds(120))
                    .pollInterval(Duration.ofSeconds(3))
                    .untilAsserted(() -> assertThat(brokers.query(DIGEST)).contains(digest));
            assertThat(topics.values(TOPIC).size()).isEqualTo(records);
        }
    }

    private static String digest(Statement sql) throws SQLException {
        try (ResultSet response = sql.executeQuery(DIGEST)) {
            response.next();
            return response.getString(1);
        }
    }

    private static Map<String, String> connector(Postgres postgres) {
        return Map.ofEntries(
                Map.entry("connector.class", "io.debezium.connector.postgresql.PostgresConnector"),
                Map.entry("database.hostname", "127.0.0.1"),
                Map.entry("database.port", Integer.toString(postgres.port())),
                Map.entry("database.user", Postgres.USER),
                Map.entry("database.dbname", "postgres"),
                Map.entry("plugin.name", "pgoutput"),
                Map.entry("topic.prefix", "shop"),
                Map.entry("exactly.once.support", "required"),
                Map.entry("key.converter", "org.apache.kafka.connect.json.JsonConverter"),
                Map.entry("value.converter", "org.apache.kafka.connect.json.JsonConverter"));
    }
}
