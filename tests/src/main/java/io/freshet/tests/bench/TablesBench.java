// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/** Measures how fresh many tables are, and what publishing does to a topic's clients. Started by {@code tests/bench/tables.sh}. */
public final class TablesBench {
    private static final int PARTITIONS = 16;
    private static final int RECORDS_PER_MIB = 1024;
    private static final int LINGER_MS = 5;
    private static final int WARM_UP_PHASES = 2;
    private static final long LAG_MS = 10_000;
    private static final long RECORD_PERIOD_MS = 50;
    private static final String FRESHNESS = "freshet_table_event_to_visible_seconds";

    private final ServerProcess server;
    private final int httpPort;
    private final long phaseMs;
    private final int rounds;

    private TablesBench(ServerProcess server, int httpPort, long phaseMs, int rounds) {
        this.server = server;
        this.httpPort = httpPort;
        this.phaseMs = phaseMs;
        this.rounds = rounds;
    }

    /** Arguments: distribution, folder for data, tables, MiB/s, seconds of a phase, rounds. */
    public static void main(String[] a) throws Exception {
        Path work = Files.createDirectories(Path.of(a[1]));
        int httpPort = ServerProcess.freePort();
        try (ServerProcess server = ServerProcess.up(Path.of(a[0]), work, ServerProcess.freePort(), httpPort);
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            TablesBench bench =
                    new TablesBench(server, httpPort, Integer.parseInt(a[4]) * 1000L, Integer.parseInt(a[5]));
            List<String> topics = IntStream.range(0, Integer.parseInt(a[2]))
                    .mapToObj(i -> "orders-" + i)
                    .toList();
            if (!topics.isEmpty()) {
                bench.freshness(admin, topics);
            }
            bench.besideClients(admin, (int) (Double.parseDouble(a[3]) * RECORDS_PER_MIB));
        }
    }

    private void freshness(Admin admin, List<String> topics) throws Exception {
        Map<String, String> settings =
                Map.of("table.enable", "true", "table.value.format", "json", "table.lag.ms", Long.toString(LAG_MS));
        admin.createTopics(topics.stream()
                        .map(name -> new NewTopic(name, 2, (short) 1).configs(settings))
                        .toList())
                .all()
                .get();
        write(topics, 2 * LAG_MS); // the tables are made meanwhile
        ServerMetrics before = ServerMetrics.of(httpPort);
        write(topics, rounds * phaseMs);
        ServerMetrics after = ServerMetrics.of(httpPort);
        double commits = after.sum(FRESHNESS + "_count") - before.sum(FRESHNESS + "_count");
        System.out.printf(
                Locale.ROOT,
                "%d tables, table.lag.ms=%d, %.0f commits; age of a commit's oldest record: mean %.1f s, greatest %.1f s%n",
                topics.size(),
                LAG_MS,
                commits,
                (after.sum(FRESHNESS + "_sum") - before.sum(FRESHNESS + "_sum")) / commits,
                after.max(FRESHNESS + "_max"));
        admin.deleteTopics(topics).all().get();
    }

    private void write(List<String> topics, long durationMs) throws InterruptedException {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", server.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (long id = 0; id < durationMs / RECORD_PERIOD_MS; id++) {
                String order = "{\"id\": " + id + ", \"item\": \"pencil\", \"price\": 1.5}";
                topics.forEach(topic -> producer.send(new ProducerRecord<>(topic, order)));
                Thread.sleep(RECORD_PERIOD_MS);
            }
        }
    }

    /** Each phase with the table begins behind, by all that was written in the phase without it. */
    private void besideClients(Admin admin, int recordsPerSecond) throws Exception {
        new Workloads(server).createTopic("tail", PARTITIONS, Map.of("table.lag.ms", Long.toString(LAG_MS / 2)));
        try (TailLoad tail = new TailLoad(server.bootstrap(), "tail", PARTITIONS, recordsPerSecond, LINGER_MS)) {
            for (int phase = 0; phase < WARM_UP_PHASES; phase++) {
                publish(admin);
            }
            new SteadyLoad(server, httpPort, tail).compare("table", () -> publish(admin), phaseMs, rounds);
        }
    }

    private void publish(Admin admin) throws Exception {
        setTable(admin, true);
        Thread.sleep(phaseMs);
        System.out.printf(
                Locale.ROOT, "  %.0f rows%n", ServerMetrics.of(httpPort).sum("freshet_table_rows_total"));
        setTable(admin, false);
    }

    private static void setTable(Admin admin, boolean isEnabled) throws ExecutionException, InterruptedException {
        AlterConfigOp change = new AlterConfigOp(
                new ConfigEntry("table.enable", Boolean.toString(isEnabled)), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "tail"), List.of(change)))
                .all()
                .get();
    }
}
