// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.cli.rehearse.RehearseCommand;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A rehearsal on a server of one broker, and what is left of it. */
@Slow.Tables
class RehearsalIT {
    @TempDir
    Path directory;

    @Test
    void allHoldsAndNothingIsLeftBehind() throws Exception {
        try (EmbeddedServer server =
                EmbeddedServer.start(directory.resolve("data"), Map.of("table.writer.process", "false"))) {
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic("orders", 2, Map.of("table.value.format", "json"));
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
                for (int i = 0; i < 10; i++) {
                    byte[] value = ("{\"id\": " + i + "}").getBytes(StandardCharsets.UTF_8);
                    producer.send(new ProducerRecord<>("orders", i % 2, null, value));
                }
            }
            StringWriter out = new StringWriter();
            int code = new CommandLine(new RehearseCommand())
                    .setOut(new PrintWriter(out))
                    .execute(
                            "--topic",
                            "orders",
                            "--bootstrap-server",
                            server.bootstrap(),
                            "--http",
                            server.http(),
                            "--output",
                            "json");
            assertThat(code).as("%s", out).isZero();
            assertThat(out.toString())
                    .containsPattern("; [1-9][0-9]* rows so far")
                    .containsPattern(
                            "key index matches: [1-9][^\"]*; [1-9][0-9]* keys match [1-9][0-9]* acknowledged records");
            List<String> leftOut = new ArrayList<>();
            for (JsonNode step : new ObjectMapper().readTree(out.toString()).get("steps")) {
                if (!step.get("result").asText().equals("held")) {
                    leftOut.add(step.get("step").asText());
                }
            }
            assertThat(leftOut)
                    .contains("move to another broker", "kill a broker")
                    .isSubsetOf("move to another broker", "upserts: move", "kill a broker", "abort a backfill");

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
                assertThat(admin.listTopics().names().get()).containsExactly("orders");
            }
            assertThat(server.text("/iceberg/v1/namespaces")).doesNotContain("rehearsal");
            assertThat(directory.resolve("data/objects/tables"))
                    .satisfiesAnyOf(
                            tables -> assertThat(tables).doesNotExist(),
                            tables -> assertThat(tables).isEmptyDirectory());
        }
    }
}
