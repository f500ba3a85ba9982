// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Causes problems of tables, compaction and links on real processes, and sees each appear and clear. */
@Slow.Tools
@LongRun
@Timeout(900)
class TopicStatusST {
    @TempDir
    Path directory;

    @Test
    void tablesThatAreStalledIncompleteOrSkipEverything() throws Exception {
        try (WatchedServer server = start("table.writer.process=false");
                Admin admin = server.clients().admin()) {
            String registry = "http://127.0.0.1:" + Ports.free();
            createTable(server, "stalled", "avro", "table.schema.registry", registry);
            send(server.clients(), "stalled", 1, "\0\0\0\0\1\2");
            server.appears("table_stalled");
            admin.deleteTopics(List.of("stalled")).all().get(60, SECONDS);
            server.clears();

            createTable(server, "incomplete", "json", "table.errors", "table");
            send(server.clients(), "incomplete", 1, "not JSON");
            server.appears("table_incomplete");
            assertThat(run(server, "table dlq discard --from-offset 0 --topic incomplete --http " + server.http()))
                    .isZero();
            server.clears();

            createTable(server, "skipping", "json", "table.errors", "skip");
            await().atMost(WatchedServer.TIMEOUT).pollInterval(2, SECONDS).until(() -> {
                send(server.clients(), "skipping", 1, "not JSON");
                return server.checks().contains("table_skipping");
            });
            send(server.clients(), "skipping", 1, "{\"id\": 1}");
            server.clears();
        }
    }

    @Test
    void objectCompactionThatFallsBehind() throws Exception {
        int partitions = 1_000;
        try (WatchedServer server = start(
                        "storage.upload.interval.ms=100",
                        "storage.compaction.interval.ms=1000",
                        "storage.compaction.bytes.per.second=65536");
                var producer = server.clients().producer(Map.of())) {
            server.clients().createTopic("orders", partitions, Map.of());
            await().atMost(Duration.ofMinutes(5)).until(() -> {
                for (int partition = 0; partition < partitions; partition++) {
                    producer.send(new ProducerRecord<>("orders", partition, null, new byte[200]), (sent, error) -> {});
                }
                producer.flush();
                return server.checks().contains("compaction");
            });
            server.process().stop();
        }
        try (WatchedServer server = start("storage.compaction.interval.ms=1000")) {
            server.awaitText("/metrics", "freshet_compaction_backlog_segments 0");
            server.clears();
        }
    }

    @Test
    @Expects("Log compaction of .* is corrupt")
    void logCompactionThatMeetsADamagedObject() throws Exception {
        try (WatchedServer server = start("log.cleaner.backoff.ms=200", "storage.compaction.enable=false");
                Admin admin = server.clients().admin()) {
            server.clients().createTopic("orders", 1, Map.of("segment.ms", "100"));
            for (int restarts = 0; restarts < 2; restarts++) {
                send(server.clients(), "orders", 100, "value");
                server.process().stop();
                server.process().start();
            }
            damageObjects();
            Command compacted = Command.run(
                    60,
                    Map.of(),
                    "kafka-configs.sh",
                    ("--alter --topic orders --add-config cleanup.policy=compact --bootstrap-server "
                                    + server.process().bootstrap())
                            .split(" ", -1));
            assertThat(compacted.code()).as(compacted.errors()).isZero();
            server.appears("log_compaction");
            admin.deleteTopics(List.of("orders")).all().get(60, SECONDS);
            server.clears();
        }
    }

    @Test
    void aPartitionWhoseLastObjectIsDamaged() throws Exception {
        try (WatchedServer server = start()) {
            server.clients().createTopic("orders", 1, Map.of());
            send(server.clients(), "orders", 1, "value");
            server.process().stop();
            Map<Path, byte[]> intact = damageObjects();
            server.process().start();
            server.clients().createTopic("other", 1, Map.of());
            send(server.clients(), "other", 1, "value");
            server.appears("partitions_closed");
            for (Map.Entry<Path, byte[]> object : intact.entrySet()) {
                Files.write(object.getKey(), object.getValue());
            }
            server.clears();
        }
    }

    @Test
    void aLinkThatIsSlowOrWhoseSourceIsDown() throws Exception {
        assumeTrue(SourceTree.hasFeature("link"));
        try (FreshetProcess source = FreshetProcess.start(directory.resolve("source"));
                WatchedServer server = start()) {
            Clients old = new Clients(source.bootstrap());
            old.createTopic("orders", 1, Map.of());
            send(old, "orders", 20_000, "x".repeat(1_000));
            assertThat(run(server, "link create old --max-bytes-per-second 10KiB --source " + source.bootstrap()))
                    .isZero();
            assertThat(run(server, "link add old --topics orders")).isZero();
            await().atMost(Duration.ofMinutes(7))
                    .pollInterval(5, SECONDS)
                    .untilAsserted(() -> assertThat(server.checks()).contains("link_lag"));
            assertThat(run(server, "link update old --max-bytes-per-second 0")).isZero();
            server.clears();

            await().atMost(WatchedServer.TIMEOUT)
                    .until(() -> run(server, "link switch old --topics orders --quiet-period 1s") == 0);
            send(server.clients(), "orders", 1, "fed");
            server.awaitText("/metrics", "freshet_link_feed_lag_records{link=\"old\",topic=\"orders\"} 0");
            source.kill();
            send(server.clients(), "orders", 11_000, "x");
            server.appears("link", "link_feed");
            source.start();
            server.clears();
        }
    }

    private WatchedServer start(String... settings) throws Exception {
        return WatchedServer.start(directory.resolve("data"), 1, Map.of(), settings);
    }

    /** Overwrites the data objects with zeros, and returns their former contents. */
    private Map<Path, byte[]> damageObjects() throws IOException {
        Map<Path, byte[]> intact = new HashMap<>();
        for (Path object : Directories.walkAlive(directory.resolve("data/objects/data")).stream()
                .filter(Files::isRegularFile)
                .toList()) {
            intact.put(object, Files.readAllBytes(object));
            Files.write(object, new byte[(int) Files.size(object)]);
        }
        return intact;
    }

    private static void createTable(WatchedServer server, String topic, String format, String key, String value)
            throws Exception {
        server.clients()
                .createTopic(
                        topic,
                        1,
                        Map.of(
                                "table.enable",
                                "true",
                                "table.lag.ms",
                                "2000",
                                "table.value.format",
                                format,
                                key,
                                value));
    }

    private static void send(Clients clients, String topic, int count, String value) {
        try (var producer = clients.producer(Map.of())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[1], value.getBytes(UTF_8)), (sent, error) -> {});
            }
        }
    }

    private static int run(WatchedServer server, String words) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        arguments.addAll(List.of("--bootstrap-server", server.process().bootstrap()));
        Command command = Command.run(90, Map.of(), "freshet", arguments.toArray(String[]::new));
        System.out.print(command.output() + command.errors());
        return command.code();
    }
}
