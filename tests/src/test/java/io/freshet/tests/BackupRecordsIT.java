// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups of damaged, deleted and expired records. */
@Slow.Storage
@Timeout(180)
class BackupRecordsIT {
    private static final String TEXT = "the text of a record";

    @TempDir
    Path directory;

    private BackupFixture fixture;

    @BeforeEach
    void configure() throws IOException {
        fixture = new BackupFixture(directory);
    }

    @Test
    void aWrongChecksumFailsTheBackupAndIsReportedByTheRestore() throws Exception {
        try (EmbeddedServer server = fixture.start("original")) {
            produce(server, "log", System.currentTimeMillis());
        }
        replace("original-store", TEXT, TEXT.toUpperCase(Locale.ROOT));
        assertThat(fixture.backup().failure()).contains("has damaged ones");
        replace("original-store", TEXT.toUpperCase(Locale.ROOT), TEXT);
        fixture.backup().success();

        replace("backup", TEXT, TEXT.toUpperCase(Locale.ROOT));

        assertThat(fixture.restore("restored").failure()).contains("has a damaged copy", "--accept-loss");
    }

    @Test
    void aRestoreKeepsExpiredRecordsAndRestartsTheTimeOfDeletedTopics() throws Exception {
        fixture.settings.put("undo.retention.ms", "3600000");
        try (EmbeddedServer server = fixture.start("original");
                Admin admin = new Clients(server.bootstrap()).admin()) {
            new Clients(server.bootstrap()).createTopic("expired", 1, Map.of("retention.ms", "60000"));
            produce(server, "expired", System.currentTimeMillis() - 3_600_000);
            produce(server, "deleted", System.currentTimeMillis());
            fixture.awaitMirrored(admin);
            admin.deleteTopics(List.of("deleted")).all().get();
        }
        fixture.backup().success();
        fixture.settings.putAll(Map.of(
                "undo.retention.ms",
                "36000000",
                "log.initial.task.delay.ms",
                "0",
                "log.retention.check.interval.ms",
                "200"));

        assertThat(fixture.restore("restored").success()).contains("The 1 deleted topics of the point");

        try (EmbeddedServer server = fixture.start("restored")) {
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(server.text("/api/deleted")).contains("\"topic\":\"expired\""));
            assertThat(new ObjectMapper()
                            .readTree(server.text("/api/deleted"))
                            .at("/topics/0/keptUntilMs")
                            .asLong())
                    .isGreaterThan(
                            System.currentTimeMillis() + Duration.ofHours(9).toMillis());
        }
    }

    private static void produce(EmbeddedServer server, String topic, long timeMs) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, 0, timeMs, null, TEXT.getBytes(StandardCharsets.UTF_8)))
                    .get();
        }
    }

    private void replace(String store, String text, String other) throws IOException {
        for (String key : fixture.files(store).keySet()) {
            Path file = directory.resolve(store).resolve(key);
            if (key.startsWith("data/")) {
                Files.writeString(
                        file,
                        Files.readString(file, StandardCharsets.ISO_8859_1).replace(text, other),
                        StandardCharsets.ISO_8859_1);
            }
        }
    }
}
