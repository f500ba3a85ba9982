// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole server whose store fails the fencing check. While the check's object keeps being deleted, the store accepts every put of it. */
@Slow.Storage
@Timeout(180)
@Expects("no longer enforces conditional writes")
class FencingCheckIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path temp;

    @Test
    void theBrokerIsNotReadyAndAWriteWaitsUntilTheCheckPasses() throws Exception {
        Path store = temp.resolve("store");
        Map<String, String> settings = Map.of("storage.uri", "file://" + store, "wal.lanes", "s3", "wal.lane", "s3");
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>("orders", new byte[1]);
        try (EmbeddedServer server = EmbeddedServer.start(temp.resolve("data"), settings);
                KafkaProducer<byte[], byte[]> producer = new Clients(server.bootstrap()).producer(Map.of())) {
            new Clients(server.bootstrap()).createTopic("orders", 1, Map.of());
            assertThat(producer.send(record)).succeedsWithin(TIMEOUT);

            await().atMost(TIMEOUT).until(() -> {
                Files.deleteIfExists(store.resolve("probe/fencing-1"));
                return server.text("/readyz").contains("no longer enforces conditional writes");
            });
            Future<RecordMetadata> waiting = producer.send(record);
            assertThat(server.status("/readyz")).isEqualTo(503);
            assertThat(server.status("/livez")).isEqualTo(200);
            assertThat(server.text("/metrics")).containsPattern("freshet_objectstore_fencing_failed\\{.*} 1");
            await().during(Duration.ofSeconds(2)).until(() -> !waiting.isDone());

            assertThat(waiting)
                    .succeedsWithin(TIMEOUT)
                    .extracting(RecordMetadata::offset)
                    .isEqualTo(1L);
            await().atMost(TIMEOUT).until(() -> server.status("/readyz") == 200);
        }
    }
}
