// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.metadata.RegistryObjects;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores of a backup in which objects other than data objects are damaged. */
@Slow.Storage
@Timeout(180)
class DamagedBackupIT {
    @TempDir
    Path directory;

    @Test
    void aRestoreSalvagesWhatIsIntactAndReusesNoSchemaId() throws Exception {
        BackupFixture fixture = new BackupFixture(directory);
        Set<String> ofFirstPoint;
        try (EmbeddedServer server = fixture.start("original");
                Admin admin = new Clients(server.bootstrap()).admin()) {
            assertThat(register(server, "string")).isEqualTo(1);
            assertThat(register(server, "int")).isEqualTo(2);
            send(server);
            fixture.awaitMirrored(admin);
            admin.deleteRecords(Map.of(new TopicPartition("log", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            fixture.backup().success();
            ofFirstPoint = fixture.files("backup").keySet();
            assertThat(register(server, "long")).isEqualTo(3);
            new Clients(server.bootstrap()).createTopic("later", 1, Map.of());
        }
        fixture.backup().success();
        List<String> keys = fixture.files("backup").keySet().stream().sorted().toList();
        String segment = keys.stream()
                .filter(key -> key.startsWith("meta/") && !ofFirstPoint.contains(key))
                .findFirst()
                .orElseThrow();

        flip(segment);
        assertThat(fixture.restore("earlier").failure()).contains("metadata mirror: all records", "--accept-loss");
        BackupFixture.Result earlier = fixture.restore("earlier", "--accept-loss", "--output", "json");
        assertThat(earlier.code()).isEqualTo(3);
        assertThat(earlier.output()).contains("\"loss\" : true", "log-0").doesNotContain("later-0");
        try (EmbeddedServer server = fixture.start("earlier")) {
            assertThat(register(server, "int")).isEqualTo(2);
            assertThat(register(server, "float")).isEqualTo(1_000_004);
        }
        flip(segment);

        for (String key : keys) {
            if (key.matches("checkpoints/.*|registry/log/0*1|backup/owner|backup/points.*/0*2")) {
                flip(key);
            }
        }
        Files.delete(directory.resolve("backup/" + RegistryObjects.key(3)));
        assertThat(fixture.restore("whole").success())
                .contains(
                        "with 2 topics",
                        "checkpoints/",
                        RegistryObjects.key(1),
                        RegistryObjects.key(3),
                        "backup/points/");
        try (EmbeddedServer server = fixture.start("whole")) {
            assertThat(send(server)).isEqualTo(1);
            assertThat(register(server, "string")).isEqualTo(1);
            assertThat(register(server, "long")).isEqualTo(3);
            fixture.run("repair", "--bucket", fixture.uri("whole-store"), "--http", server.http())
                    .success();
            fixture.run("fsck", "--bucket", fixture.uri("whole-store"), "--http", server.http())
                    .success();
        }
    }

    private void flip(String key) throws IOException {
        Path file = directory.resolve("backup/" + key);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private static long send(EmbeddedServer server) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            return producer.send(new ProducerRecord<>("log", 0, null, new byte[1]))
                    .get()
                    .offset();
        }
    }

    private static int register(EmbeddedServer server, String type) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + server.http() + "/registry/subjects/" + type + "/versions"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"schema\":\"\\\"" + type + "\\\"\"}"))
                .build();
        return new ObjectMapper()
                .readTree(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .path("id")
                .asInt();
    }
}
