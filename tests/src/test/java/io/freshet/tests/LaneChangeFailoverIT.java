// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LaneChangeFailoverIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void aTopicThatLeavesTheBlockWalGainsFailoverWithTheNextUpload() throws Exception {
        Map<String, String> settings = Map.of(
                "http.listener", "127.0.0.1:0",
                "balance.enabled", "false",
                "wal.lanes", "block,s3",
                "wal.lane", "block",
                "wal.capacity.bytes", "25165824",
                "broker.session.timeout.ms", "15000",
                "storage.upload.interval.ms", "3600000");
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, 2, settings)) {
            cluster.createTopic("orders", 1, 1);
            try (KafkaProducer<byte[], byte[]> producer = new Clients(cluster.bootstrap()).producer(Map.of())) {
                producer.send(new ProducerRecord<>("orders", new byte[100])).get();
            }
            AlterConfigOp toS3 = new AlterConfigOp(new ConfigEntry("wal.lane", "s3"), AlterConfigOp.OpType.SET);
            cluster.admin
                    .incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), List.of(toS3)))
                    .all()
                    .get();
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest forecast = HttpRequest.newBuilder(
                            URI.create(cluster.server(1).httpUrl().orElseThrow() + "/api/what-if?lost=1"))
                    .build();
            Callable<String> body = () ->
                    http.send(forecast, HttpResponse.BodyHandlers.ofString()).body();
            await().during(Duration.ofMillis(2_500))
                    .atMost(TIMEOUT)
                    .until(body, json -> json.contains("\"waiting\":1"));

            // This exceeds storage.upload.bytes.
            try (KafkaProducer<byte[], byte[]> producer = new Clients(cluster.bootstrap()).producer(Map.of())) {
                for (int i = 0; i < 6; i++) {
                    producer.send(new ProducerRecord<>("orders", new byte[900_000]));
                }
            }

            await().atMost(TIMEOUT).until(body, json -> json.contains("\"waiting\":0"));
        }
    }
}
