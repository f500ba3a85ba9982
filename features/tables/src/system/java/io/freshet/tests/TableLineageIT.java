// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.openlineage.client.OpenLineage.RunEvent;
import io.openlineage.client.OpenLineageClientUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker sends lineage events to an HTTPS receiver and to a topic, and OpenLineage's library reads them. */
@Slow.Tables
class TableLineageIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String SECRET = "s3cret-value";
    private static final String PASSWORD = "changeit";

    @TempDir
    Path directory;

    private final List<String> posted = new CopyOnWriteArrayList<>();
    private final Set<String> authorizations = ConcurrentHashMap.newKeySet();
    private final List<String> consumed = new ArrayList<>();
    private final Semaphore hanging = new Semaphore(0);
    private volatile boolean hangs;

    private HttpsServer startReceiver(Path keystore) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-keystore",
                keystore.toString()));
        command.addAll(List.of(
                ("-genkeypair -keyalg EC -dname CN=receiver -ext san=ip:127.0.0.1 -storepass " + PASSWORD).split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(keystore.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        HttpsServer receiver = HttpsServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        receiver.setHttpsConfigurator(new HttpsConfigurator(tls));
        receiver.createContext("/lineage", this::receive);
        receiver.start();
        return receiver;
    }

    private void receive(HttpExchange exchange) throws IOException {
        if (hangs) {
            hanging.acquireUninterruptibly();
        }
        authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
        posted.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        exchange.sendResponseHeaders(201, -1);
        exchange.close();
    }

    private EmbeddedServer startBroker(HttpsServer receiver, Path truststore) {
        return EmbeddedServer.start(
                directory.resolve("data"),
                Map.of(
                        "table.lineage.url",
                                "https://127.0.0.1:" + receiver.getAddress().getPort() + "/lineage",
                        "table.lineage.auth", "token",
                        "table.lineage.credential", "t0ken",
                        "table.lineage.ssl.truststore.location", truststore.toString(),
                        "table.lineage.ssl.truststore.type", "PKCS12",
                        "table.lineage.ssl.truststore.password", PASSWORD,
                        "table.lineage.topic", "lineage",
                        "table.lineage.kafka.namespace", "kafka://orders.example:9092",
                        "table.lineage.interval.ms", "1000"));
    }

    private static void write(Clients clients, String value) {
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("orders", value.getBytes(StandardCharsets.UTF_8)));
        }
    }

    private static KafkaConsumer<byte[], byte[]> reader(Clients clients) {
        KafkaConsumer<byte[], byte[]> consumer = clients.consumer(Map.of());
        consumer.assign(List.of(new TopicPartition("lineage", 0)));
        consumer.seekToBeginning(consumer.assignment());
        return consumer;
    }

    private void awaitConsumed(KafkaConsumer<byte[], byte[]> consumer, String summary) {
        await().pollInSameThread().atMost(TIMEOUT).untilAsserted(() -> {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(record -> consumed.add(new String(record.value(), StandardCharsets.UTF_8)));
            assertThat(consumed).map(TableLineageIT::summary).contains(summary);
        });
    }

    /** The type, the table and the rows of the run. */
    private static String summary(String json) {
        RunEvent event = OpenLineageClientUtils.runEventFromJson(json);
        return event.getEventType() + " " + event.getJob().getName() + " "
                + event.getOutputs()
                        .get(0)
                        .getOutputFacets()
                        .getOutputStatistics()
                        .getRowCount();
    }

    @Test
    void bothReceiversGetTheEventsAndOneThatHangsDelaysNothing() throws Exception {
        Path keystore = directory.resolve("receiver.p12");
        HttpsServer receiver = startReceiver(keystore);
        try {
            long closingNanos;
            try (EmbeddedServer server = startBroker(receiver, keystore)) {
                publish(server);
                closingNanos = System.nanoTime();
            }
            assertThat(Duration.ofNanos(System.nanoTime() - closingNanos))
                    .as("shorter than the timeouts of the queued events")
                    .isLessThan(Duration.ofSeconds(20));
        } finally {
            hanging.release(100);
            receiver.stop(0);
        }
        assertThat(consumed).noneMatch(event -> event.contains(SECRET));
    }

    private void publish(EmbeddedServer server) throws Exception {
        Clients clients = new Clients(server.bootstrap());
        clients.createTopic("lineage", 1, Map.of());
        clients.createTopic(
                "orders",
                1,
                Map.of(
                        "table.enable",
                        "true",
                        "table.value.format",
                        "json",
                        "table.lag.ms",
                        "500",
                        "table.errors",
                        "halt"));
        try (KafkaConsumer<byte[], byte[]> consumer = reader(clients)) {
            awaitConsumed(consumer, "START topics.orders 0");
            write(clients, "{\"note\":\"" + SECRET + "\"}");
            awaitConsumed(consumer, "RUNNING topics.orders 1");
            await().atMost(TIMEOUT).until(() -> posted.containsAll(consumed));
            assertThat(authorizations).containsExactly("Bearer t0ken");

            hangs = true;
            write(clients, "{\"note\":\"b\"}");
            awaitConsumed(consumer, "RUNNING topics.orders 2");
            await().atMost(TIMEOUT).until(hanging::hasQueuedThreads);
            write(clients, "{\"note\":\"c\"}");
            awaitConsumed(consumer, "RUNNING topics.orders 3");
            write(clients, SECRET);
            awaitConsumed(consumer, "FAIL topics.orders 3");
        }
        assertThat(consumed.stream()
                        .map(json -> OpenLineageClientUtils.runEventFromJson(json)
                                .getRun()
                                .getRunId())
                        .distinct())
                .hasSize(1);
        assertThat(server.text("/metrics")).contains("freshet_table_lineage_sent_total{receiver=\"topic\"}");
    }
}
