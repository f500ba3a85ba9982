// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.cli.rehearse.RehearseCommand;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Rehearsals of an Avro upsert topic. The server's own HTTP API serves as the external registry. */
@Slow.Registry
@Slow.Tables
@LongRun
class RegistryRehearsalIT {
    private static final String SCHEMA = """
            {"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCopyIsDecodedWithTheRegistryOfTheTopic(boolean isExternal) throws Exception {
        try (EmbeddedServer server =
                EmbeddedServer.start(directory.resolve("data"), Map.of("table.writer.process", "false"))) {
            String registry = "http://" + server.http() + "/registry";
            int id = register(registry);
            Map<String, String> settings = new HashMap<>(Map.of(
                    "table.value.format",
                    "avro",
                    "table.mode",
                    "upsert",
                    "table.key.columns",
                    "id",
                    "table.schema.policy",
                    "id"));
            if (isExternal) {
                settings.put("table.schema.registry", registry);
            }
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic("orders", 1, settings);
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
                for (int i = 0; i < 10; i++) {
                    byte[] value = ByteBuffer.allocate(6)
                            .put((byte) 0)
                            .putInt(id)
                            .put((byte) (2 * i))
                            .array();
                    producer.send(new ProducerRecord<>("orders", value)).get();
                }
            }
            StringWriter out = new StringWriter();
            List<String> options = new ArrayList<>(
                    List.of("--topic", "orders", "--bootstrap-server", server.bootstrap(), "--http", server.http()));
            if (isExternal) {
                assertThat(rehearse(options, out)).as("%s", out).isEqualTo(2);
                assertThat(out.toString()).contains("--schema-registry");
                options.add("--schema-registry=" + registry);
            }
            assertThat(rehearse(options, out)).as("%s", out).isZero();
            assertThat(out.toString())
                    .containsPattern("each record once .* 10 rows, 0 duplicates")
                    .doesNotContain(registry);
        }
    }

    private static int rehearse(List<String> options, StringWriter out) {
        return new CommandLine(new RehearseCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(options.toArray(String[]::new));
    }

    private static int register(String registry) throws Exception {
        ObjectMapper json = new ObjectMapper();
        HttpRequest request = HttpRequest.newBuilder(URI.create(registry + "/subjects/orders-value/versions"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(Map.of("schema", SCHEMA))))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return json.readTree(response.body()).get("id").asInt();
    }
}
