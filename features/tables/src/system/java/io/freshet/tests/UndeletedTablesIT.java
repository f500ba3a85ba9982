// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.cli.topic.TopicCommand;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The table of an undeleted topic continues. */
@Slow.Tables
@Timeout(180)
class UndeletedTablesIT {
    @TempDir
    Path directory;

    private EmbeddedServer server;
    private TableServer tables;
    private Admin admin;

    @BeforeEach
    void start() {
        server = EmbeddedServer.start(
                directory.resolve("data"),
                Map.of(
                        "table.writer.process", "false",
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users", "User:ANONYMOUS"));
        tables = new TableServer(server);
        admin = new Clients(server.bootstrap()).admin();
    }

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    private void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
    }

    private void topic(String command) {
        tables.run(new TopicCommand(), command);
    }

    private void awaitVerified(String text) {
        await().atMost(TableServer.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(tables.run("verify --table topics.orders")).contains(text));
    }

    @Test
    void afterAnUndeleteAReplacementAndARename() throws Exception {
        tables.createTopic("orders");
        tables.produce("orders", "a=1", "bad=?");
        tables.awaitRows("topics.orders", "a=1");
        tables.produce("orders", "b=2");
        delete("orders");
        topic("undelete orders");
        tables.produce("orders", "c=3");
        tables.awaitRows("topics.orders", "a=1", "b=2", "c=3");

        delete("orders");
        tables.createTopic("orders");
        tables.produce("orders", "other=1", "other=2", "other=3", "other=4", "other=5");
        tables.awaitStatus("deleted and re-created");
        topic("undelete orders --replace");
        tables.produce("orders", "d=4");
        tables.awaitRows("topics.orders", "a=1", "b=2", "c=3", "d=4");

        delete("orders");
        topic("undelete orders --as renamed");
        tables.createTopic("orders");
        awaitVerified("topic renamed");
        tables.produce("renamed", "e=5");
        tables.awaitRows("topics.orders", "a=1", "b=2", "c=3", "d=4", "e=5");

        admin.deleteRecords(Map.of(new TopicPartition("renamed", 0), RecordsToDelete.beforeOffset(4)))
                .all()
                .get();
        topic("restore-records renamed");
        tables.produce("renamed", "f=6");
        awaitVerified("6 rows + 0 replaced + 1 dead letters");
        assertThat(tables.run("backfill --topic renamed --from earliest")).contains("6");
        tables.run("dlq replay --topic renamed");
        tables.run("seek --topic renamed --to earliest");
        tables.produce("renamed", "g=7");
        awaitVerified("7 rows + 0 replaced + 1 dead letters");
    }

    @Test
    void aTableWithoutRowsReturnsFromAReCreatedTopic() throws Exception {
        tables.createTopic("orders", "table.pause=for the test");
        tables.produce("orders", "a=1");
        delete("orders");
        tables.createTopic("orders");
        awaitVerified("0 rows");

        topic("undelete orders --replace");
        tables.run("resume --topic orders");

        tables.awaitRows("topics.orders", "a=1");
    }

    @Test
    void aRenamedTopicWaitsForItsSchemas() throws Exception {
        tables.createTopic("orders", "table.value.format=avro");
        delete("orders");

        topic("undelete orders --as renamed");

        tables.awaitStatus("register the schemas of orders under the subjects of renamed");
    }
}
