// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Avro and undelete steps of {@code docs/get-started/tutorial.md} with Confluent's Python serializer, on one broker and other ports. */
@Slow.Tables
class TutorialST {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(?:sh|text)\n(.*?)^```$");
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    private String page = "";
    private Path python = Path.of("");

    @Test
    void anAvroProducerAndASchemaChangeReachTheTable() throws Exception {
        python = Path.of(ForeignClients.recentPython());
        String port = Integer.toString(Ports.free());
        String httpPort = Integer.toString(Ports.free());
        page = Pattern.compile("9092|8080")
                .matcher(Files.readString(FreshetProcess.distribution().resolve("docs/get-started/tutorial.md")))
                .replaceAll(found -> found.group().equals("9092") ? port : httpPort)
                .replace("data/tutorial", directory.resolve("data").toString());
        Path log = directory.resolve("server.log");
        String up = blocks("Start three brokers").get(0).replace(" --brokers 3", "");
        ServerProcess server = ServerProcess.startInShell(FreshetProcess.distribution(), up, log, "Freshet is up");
        try {
            List<String> change = blocks("Change the schema");
            // The first block installs the client.
            run(blocks("Produce Avro records").get(1) + change.get(0));
            awaitRows(httpPort, 2);
            assertThat(run(change.get(1)).replaceAll("(?m) +$", "")).isEqualTo(change.get(2));

            List<String> undo = blocks("Delete a topic and get it back");
            assertThat(run(undo.get(0))).contains("Deleted topic", "payments");
            assertThat(run(undo.get(1))).contains("Undeleted topic payments");
            String avro = blocks("Produce Avro records").get(1);
            run(avro.substring(avro.indexOf("pay() {"), avro.lastIndexOf("pay '")) + undo.get(2));
            awaitRows(httpPort, 3);
            assertThat(run(undo.get(3))).contains("Sound: 3 rows");
            String topic = " --topic payments --bootstrap-server localhost:" + port;
            String backfill = "bin/freshet table backfill --http localhost:" + httpPort + topic;
            assertThat(run(backfill)).contains("3 rows replaced 3 old rows; 0 dead letters");
            String external = "bin/kafka-configs.sh --alter --add-config table.schema.registry=http://localhost:"
                    + httpPort + "/registry" + topic;
            assertThat(run(external + "\n! " + backfill + " 2>&1")).contains("does not use the built-in one");
        } finally {
            server.stop();
        }
    }

    private static void awaitRows(String httpPort, int rows) {
        URI table = URI.create("http://localhost:" + httpPort + "/api/tables/payments");
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            try (InputStream response = table.toURL().openStream()) {
                JsonNode summary = new ObjectMapper().readTree(response).path("summary");
                assertThat(summary.path("rows").asLong()).as("%s", summary).isEqualTo(rows);
            }
        });
    }

    private List<String> blocks(String heading) {
        String section = page.split("\n## \\d+\\. " + heading + "\n", 2)[1].split("\n## ", 2)[0];
        return BLOCK.matcher(section).results().map(block -> block.group(1)).toList();
    }

    private String run(String commands) throws Exception {
        Command done = Command.exec(
                (int) TIMEOUT.toSeconds(),
                Map.of("PATH", python.getParent() + ":" + System.getenv("PATH")),
                List.of(
                        "bash",
                        "-ec",
                        "cd \"$0\"\n" + commands,
                        FreshetProcess.distribution().toString()));
        assertThat(done.code()).as(commands + done).isZero();
        return done.output();
    }
}
