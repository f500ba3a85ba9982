// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.undo.UndoCommands;
import io.freshet.command.client.BrokerCommands;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the request counts of the server and of its cost endpoint match those of the S3 server, for writes, multipart uploads, reads
 * and deletions.
 */
class CostRequestsIT {
    private static final String BUCKET = "cost";
    private static final int RECORDS = 160;
    private static final int RECORD_BYTES = 100_000;
    private static final Pattern COUNTED =
            Pattern.compile("(?m)^freshet_objectstore_requests_total\\{op=\"(\\w+)\",.*} ([0-9.E]+)$");

    /** As the S3 server calls what the meters count. */
    private static final Map<String, String> KINDS =
            Map.of("put", "PUT", "create", "PUT", "read", "GET", "stat", "HEAD", "settle", "HEAD", "abort", "DELETE");

    private static final List<String> READS = List.of("GET", "HEAD");

    @TempDir
    Path directory;

    private Store s3;

    @BeforeEach
    void startStore() throws Exception {
        s3 = Store.start(directory.resolve("s3"), BUCKET);
        System.setProperty("aws.accessKeyId", s3.credentials().get("AWS_ACCESS_KEY_ID"));
        System.setProperty("aws.secretAccessKey", s3.credentials().get("AWS_SECRET_ACCESS_KEY"));
    }

    @AfterEach
    void stopStore() throws Exception {
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        s3.close();
    }

    /** Requests by kind, as the S3 server counts them. */
    private Map<String, Long> served() {
        Map<String, Long> served = new TreeMap<>();
        s3.requests().lines().forEach(line -> served.merge(line.kind().name(), line.requests(), Long::sum));
        return served;
    }

    private static Map<String, Long> counted(EmbeddedServer server) throws IOException, InterruptedException {
        Map<String, Long> counted = new TreeMap<>();
        Matcher series = COUNTED.matcher(server.text("/metrics"));
        while (series.find()) {
            String kind = KINDS.getOrDefault(series.group(1), series.group(1).toUpperCase(Locale.ROOT));
            counted.merge(kind, (long) Double.parseDouble(series.group(2)), Long::sum);
        }
        return counted;
    }

    /** The cost report and the store's counts, taken while no request was in flight. */
    private record Moment(JsonNode cost, Map<String, Long> served) {
        private long billed(boolean isRead) {
            return served.entrySet().stream()
                    .filter(entry -> !entry.getKey().equals("DELETE") && READS.contains(entry.getKey()) == isRead)
                    .mapToLong(Map.Entry::getValue)
                    .sum();
        }

        /** Writes, reads and what is free since {@code earlier}, by the S3 server. */
        List<Long> servedSince(Moment earlier) {
            return List.of(
                    billed(false) - earlier.billed(false),
                    billed(true) - earlier.billed(true),
                    served.getOrDefault("DELETE", 0L) - earlier.served.getOrDefault("DELETE", 0L));
        }

        /** The same counts according to the cost endpoint. */
        List<Long> paidSince(Moment earlier) {
            return List.of("writes", "reads", "free").stream()
                    .map(field ->
                            cost.get(field).asLong() - earlier.cost.get(field).asLong())
                    .toList();
        }
    }

    private Moment moment(EmbeddedServer server) {
        AtomicReference<Moment> found = new AtomicReference<>();
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            Map<String, Long> before = served();
            assertThat(counted(server)).isEqualTo(before);
            JsonNode cost = new ObjectMapper().readTree(server.text("/api/cost"));
            assertThat(served()).isEqualTo(before);
            found.set(new Moment(cost, before));
        });
        return found.get();
    }

    @Test
    void theCostPageCountsWhatTheStoreDoes() throws Exception {
        Map<String, String> settings = Map.of(
                "undo.retention.ms",
                "0",
                "storage.uri",
                s3.uri() + "&partSizeMiB=5",
                "wal.lanes",
                "block,s3",
                "wal.lane",
                "s3",
                "storage.upload.bytes",
                Integer.toString(14 << 20),
                "storage.upload.interval.ms",
                "60000",
                "wal.capacity.bytes", // an upload has a quarter of the smallest lane at most
                Integer.toString(64 << 20),
                "wal.s3.capacity.bytes",
                Integer.toString(64 << 20),
                "cache.tail.bytes",
                Integer.toString(160 << 20),
                "storage.delete.grace.ms",
                "100");
        try (EmbeddedServer server = EmbeddedServer.start(directory.resolve("data"), settings)) {
            Moment start = moment(server);
            Clients clients = new Clients(server.bootstrap());
            clients.createTopic("orders", 1, Map.of());
            try (KafkaProducer<byte[], byte[]> producer = clients.producer(Map.of())) {
                for (int i = 0; i < RECORDS; i++) {
                    producer.send(new ProducerRecord<>("orders", new byte[RECORD_BYTES]));
                }
            }
            try (Admin admin = clients.admin()) {
                // Deleting all records reads the producer state from the last object.
                admin.deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(RECORDS)))
                        .all()
                        .get();
            }
            new BrokerCommands(Map.of("bootstrap.servers", server.bootstrap()))
                    .run(new PeerRequest(UndoCommands.PURGE, Map.of(UndoCommands.TOPIC, "orders")), Object.class);
            // The start-up probe has sent most kinds of request already, so only an increase counts.
            await().atMost(Duration.ofSeconds(150)).untilAsserted(() -> {
                Map<String, Long> served = served();
                assertThat(List.of("PUT", "PART", "GET", "DELETE"))
                        .as("from %s to %s", start.served(), served)
                        .allMatch(kind ->
                                served.getOrDefault(kind, 0L) > start.served().getOrDefault(kind, 0L));
            });
            Moment end = moment(server);
            assertThat(end.paidSince(start)).isEqualTo(end.servedSince(start)).allMatch(count -> count > 0);
        }
    }
}
