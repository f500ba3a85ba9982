// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

    /** For so long the JIT compiler takes more CPU than the writer. */
    private static final long WARM_UP_MS = 90_000;

    /** As many as a broker publishes at a time. */
    private static final List<String> BACKLOGS = List.of("old_orders", "older_orders");

    /** More than a writer takes. */
    private static final int BACKLOG_RECORDS_PER_MS = 200;

    private static final long LAG_MS = 10_000;
    private static final long RECORD_PERIOD_MS = 50;
    private static final String FRESHNESS = "freshet_table_event_to_visible_seconds";

    private final ServerProcess server;
    private final int httpPort;
    private final long phaseMs;
    private final int rounds;
    private int catchUps;
    private int writerHttpPort;

    private TablesBench(ServerProcess server, int httpPort, long phaseMs, int rounds) {
        this.server = server;
        this.httpPort = httpPort;
        this.writerHttpPort = httpPort;
        this.phaseMs = phaseMs;
        this.rounds = rounds;
    }

    /**
     * Arguments: distribution, data directory, tables (0 to measure the effect on clients instead), MiB/s, seconds of a phase, rounds,
     * where tables are written (beside, inside or apart), and the lag of the loaded topic.
     */
    public static void main(String[] a) throws Exception {
        Path work = Files.createDirectories(Path.of(a[1]));
        int httpPort = Ports.free();
        int port = Ports.free();
        TableBroker second = new TableBroker(Path.of(a[0]), work, Ports.free(), Ports.free());
        List<String> options = new ArrayList<>(second.optionsOfFirst(port));
        options.add("--override=table.writer.process=" + !a[6].equals("inside"));
        // Each phase has one upload.
        options.add("--override=undo.retention.ms=0");
        options.add("--override=storage.upload.interval.ms=" + Integer.parseInt(a[4]) * 1000);
        try (ServerProcess server =
                        FreshetProcess.forBenchmark(Path.of(a[0]), work, port, httpPort, Map.of(), options);
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            TablesBench bench =
                    new TablesBench(server, httpPort, Integer.parseInt(a[4]) * 1000L, Integer.parseInt(a[5]));
            List<String> topics = IntStream.range(0, Integer.parseInt(a[2]))
                    .mapToObj(i -> "orders-" + i)
                    .toList();
            if (!topics.isEmpty()) {
                bench.freshness(admin, topics);
                return;
            }
            bench.createTopics(a[7]);
            int recordsPerSecond = (int) (Double.parseDouble(a[3]) * RECORDS_PER_MIB);
            if (a[6].equals("apart")) {
                try (ServerProcess writer =
                        second.start(admin.describeCluster().clusterId().get())) {
                    System.out.println("Tables are written by " + writer.bootstrap());
                    bench.writerHttpPort = second.httpPort();
                    bench.besideClients(admin, recordsPerSecond);
                }
            } else {
                bench.besideClients(admin, recordsPerSecond);
            }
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

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", server.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    private static String order(long id) {
        return "{\"id\": " + id + ", \"item\": \"pencil\", \"price\": 1.5}";
    }

    private void write(List<String> topics, long durationMs) throws InterruptedException {
        try (KafkaProducer<String, String> producer = producer()) {
            for (long id = 0; id < durationMs / RECORD_PERIOD_MS; id++) {
                String order = order(id);
                topics.forEach(topic -> producer.send(new ProducerRecord<>(topic, order)));
                Thread.sleep(RECORD_PERIOD_MS);
            }
        }
    }

    /** Without the second broker their leader writes their tables. */
    private void createTopics(String lagMs) throws Exception {
        Workloads on = new Workloads(server);
        on.createTopic("tail", PARTITIONS, Map.of("table.lag.ms", lagMs, "table.brokers", TableBroker.ID));
        for (String topic : BACKLOGS) {
            on.createTopic(topic, 2, Map.of("table.value.format", "json", "table.brokers", TableBroker.ID));
        }
    }

    private void besideClients(Admin admin, int recordsPerSecond) throws Exception {
        try (TailLoad tail = new TailLoad(server.bootstrap(), "tail", PARTITIONS, recordsPerSecond, LINGER_MS)) {
            fillBacklogs();
            set(admin, "tail", Map.of("table.enable", "true"));
            for (long passedMs = 0; passedMs < WARM_UP_MS; passedMs += phaseMs) {
                catchUp(admin);
            }
            publish(admin, List.of("tail"));
            SteadyLoad load = new SteadyLoad(server, httpPort, tail);
            // Each phase with the table begins behind, by all that was written in the phase without it.
            load.compare("table", () -> publish(admin, List.of("tail")), phaseMs, rounds);
            load.compare("backlog", () -> catchUp(admin), phaseMs, rounds);
            load.compare("control", this::useIdleCpu, phaseMs, rounds);
        }
    }

    /** Work that has nothing to do with the broker, with the writer's scheduling policy: what it costs the load is the machine's doing. */
    private void useIdleCpu() throws IOException, InterruptedException {
        Process busy = new ProcessBuilder("chrt", "--batch", "0", "gzip")
                .redirectInput(new File("/dev/urandom"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            Thread.sleep(phaseMs);
        } finally {
            busy.destroyForcibly().waitFor();
        }
    }

    private void fillBacklogs() {
        try (KafkaProducer<String, String> producer = producer()) {
            for (String topic : BACKLOGS) {
                for (long id = 0; id < phaseMs * BACKLOG_RECORDS_PER_MS; id++) {
                    producer.send(new ProducerRecord<>(topic, order(id)));
                }
            }
        }
    }

    /** New tables of full topics: their writers want all the CPU that they can get. */
    private void catchUp(Admin admin) throws Exception {
        catchUps++;
        for (String topic : BACKLOGS) {
            set(admin, topic, Map.of("table.name", topic + "_" + catchUps, "table.lag.ms", Long.toString(phaseMs / 4)));
        }
        publish(admin, BACKLOGS);
    }

    private void publish(Admin admin, List<String> topics) throws Exception {
        for (String topic : topics) {
            set(admin, topic, Map.of("table.enable", "true"));
        }
        Thread.sleep(phaseMs);
        System.out.printf(
                Locale.ROOT, "  %.0f rows%n", ServerMetrics.of(writerHttpPort).sum("freshet_table_rows_total"));
        for (String topic : topics) {
            set(admin, topic, Map.of("table.enable", "false"));
        }
    }

    static void set(Admin admin, String topic, Map<String, String> settings)
            throws ExecutionException, InterruptedException {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(setting -> new AlterConfigOp(
                        new ConfigEntry(setting.getKey(), setting.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
                .all()
                .get();
    }
}
