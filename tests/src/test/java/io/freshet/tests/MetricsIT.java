// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static io.freshet.tests.ForeignClients.assumeInstalled;
import static io.freshet.tests.ForeignClients.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.broker.metrics.Series;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.apache.kafka.server.telemetry.ClientTelemetryReceiver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics endpoints of a server after some traffic, and the dashboards and alerts in config/ that use them. */
class MetricsIT {
    private static final Path CONFIG = Path.of("..", "config");
    private static final Pattern METRIC = Pattern.compile("\\b(?:freshet|kafka|process|jvm)_\\w+");

    /** This server has no tables. {@code ClusterTablesIT} checks these metrics. */
    private static final List<String> PER_TABLE = List.of(
            "freshet_table_paused",
            "freshet_table_stalled",
            "freshet_table_dead_letters",
            "freshet_table_erasure_blocked",
            "freshet_table_rows_total",
            "freshet_table_skipped_records_total");

    /** It has no links either. */
    private static final String PER_LINK = "freshet_link_";

    private static final int RECORDS = 10;
    private static final int READ = 4;

    @TempDir
    static Path directory;

    private static EmbeddedServer server;
    /** Stays, so that it goes on to push its metrics. */
    private static KafkaProducer<String, String> producer;

    /** Registers beans as the default reporter does, and also receives the pushes of clients. */
    @SuppressWarnings("removal")
    public static final class Receiver extends JmxReporter implements ClientTelemetry {
        static final AtomicLong PUSHED_BYTES = new AtomicLong();

        @Override
        public ClientTelemetryReceiver clientReceiver() {
            return (context, push) -> PUSHED_BYTES.addAndGet(push.data().remaining());
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Path keystore =
                new Certificates(directory.resolve("keys")).issue("node.p12", "CN=node", "dns:localhost", -1, 30);
        server = EmbeddedServer.start(
                directory.resolve("data"),
                Map.of(
                        "metric.reporters",
                        Receiver.class.getName(),
                        "broker.rack",
                        "a",
                        "wal.lanes",
                        "block,s3,express",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "advertised.listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
                        "ssl.keystore.location",
                        keystore.toString(),
                        "ssl.keystore.password",
                        Certificates.PASSWORD,
                        "wal.express.uris",
                        Stream.of("a", "b", "c")
                                .map(zone -> "file://" + directory.resolve(zone))
                                .collect(Collectors.joining(","))));
        subscribeToClientMetrics();
        write();
        commit();
    }

    @AfterAll
    static void stop() {
        if (producer != null) {
            producer.close(Duration.ofSeconds(10));
        }
        if (server != null) {
            server.close();
        }
    }

    /** As {@code kafka-client-metrics.sh --alter --name all --metrics '*' --interval 100} does. */
    private static void subscribeToClientMetrics() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            Collection<AlterConfigOp> all = List.of(
                    new AlterConfigOp(new ConfigEntry("metrics", "*"), AlterConfigOp.OpType.SET),
                    new AlterConfigOp(new ConfigEntry("interval.ms", "100"), AlterConfigOp.OpType.SET));
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"), all))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private static void write() throws Exception {
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", server.bootstrap()), new StringSerializer(), new StringSerializer());
        for (int i = 0; i < RECORDS; i++) {
            long minutesAgo = System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(RECORDS - i);
            producer.send(new ProducerRecord<>("orders", 0, minutesAgo, "key", "value " + i))
                    .get(60, TimeUnit.SECONDS);
        }
    }

    /** A group consumes all records, but commits offsets for only some of them. */
    private static void commit() {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                server.bootstrap(),
                "group.id",
                "readers",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                "false");
        TopicPartition orders = new TopicPartition("orders", 0);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(orders));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync(Map.of(orders, new OffsetAndMetadata(READ)), Duration.ofSeconds(60));
        }
    }

    private static double value(String page, String series) {
        String line = page.lines()
                .filter(found -> found.startsWith(series + " "))
                .findFirst()
                .orElseThrow(() -> new AssertionError(series + " is not in\n" + page));
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    @Test
    void bothPagesHaveAllThatIsPromised() throws Exception {
        awaitPush();
        for (Series.Page page : Series.Page.values()) {
            String text = server.text(page.path());
            assertThat(Stream.of(Series.values())
                            .filter(series -> series.page() == page)
                            .filter(series -> !text.contains("# TYPE " + series.queryName() + " ")))
                    .as(page.path())
                    .isEmpty();
        }
    }

    @Test
    void jmxAndReportersSeeTheSameTraffic() throws Exception {
        String topics = "kafka.server:type=BrokerTopicMetrics,name=";
        String requests = "kafka.network:type=RequestMetrics,request=";
        String produce = requests + "Produce,name=";
        try (Admin client = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
            assertThat(client.deleteTopics(List.of("absent-1", "absent-2")).all())
                    .failsWithin(Duration.ofSeconds(30));
        }
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(JMException.class)
                .untilAsserted(() -> {
                    assertThat(bean(topics + "MessagesInPerSec,topic=orders", "Count"))
                            .isEqualTo(RECORDS);
                    assertThat(bean(topics + "MessagesInPerSec", "OneMinuteRate"))
                            .isPositive();
                    assertThat(bean(topics + "BytesInPerSec,topic=orders", "Count"))
                            .isEqualTo(value(
                                    server.text("/metrics"),
                                    "kafka_server_brokertopicmetrics_bytesin_total{topic=\"orders\"}"));
                    assertThat(bean(produce + "TotalTimeMs", "Count"))
                            .isGreaterThanOrEqualTo(RECORDS)
                            .isEqualTo(bean(
                                    produce + "RequestsPerSec,version=" + ApiKeys.PRODUCE.latestVersion(false),
                                    "Count"));
                    assertThat(bean(produce + "ErrorsPerSec,error=NONE", "Count"))
                            .isGreaterThanOrEqualTo(RECORDS);
                    assertThat(bean(
                                    requests + "DeleteTopics,name=ErrorsPerSec,error=UNKNOWN_TOPIC_OR_PARTITION",
                                    "Count"))
                            .isEqualTo(2);
                    assertThat(bean(requests + "FetchFollower,name=TotalTimeMs", "99thPercentile"))
                            .isZero();
                    assertThat(bean("kafka.server:type=ReplicaFetcherManager,name=MaxLag,clientId=Replica", "Value"))
                            .isZero();
                    assertThat(bean(produce + "TotalTimeMs", "Mean"))
                            .isPositive()
                            .isLessThan(bean(produce + "TotalTimeMs", "99thPercentile"));
                    assertThat(bean("kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=0", "Value"))
                            .isEqualTo(RECORDS);
                    assertThat(bean("kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs", "Count"))
                            .isGreaterThanOrEqualTo(RECORDS);
                    assertThat(bean("kafka.controller:type=KafkaController,name=ActiveControllerCount", "Value"))
                            .isEqualTo(1);
                    assertThat(bean("kafka.server:type=KafkaServer,name=BrokerState", "Value"))
                            .isEqualTo(3);
                    assertThat(bean(
                                    "kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent",
                                    "OneMinuteRate"))
                            .isStrictlyBetween(0.0, 1.0);
                    assertThat(bean("kafka.coordinator.group:type=GroupMetadataManager,name=NumOffsets", "Value"))
                            .isEqualTo(1);
                    assertThat(bean("kafka.server:type=raft-metrics", "high-watermark"))
                            .isPositive();
                    assertThat(bean(
                                    "kafka.server:type=socket-server-metrics,listener=PLAINTEXT,networkProcessor=0",
                                    "connection-count"))
                            .isPositive();
                    assertThat(Receiver.PUSHED_BYTES).hasPositiveValue();
                });
        assertThat(server.text("/metrics")).contains("kafka_broker_info{address=\"" + server.bootstrap() + "\"");
    }

    private static double bean(String name, String attribute) throws JMException {
        return ((Number) ManagementFactory.getPlatformMBeanServer().getAttribute(new ObjectName(name), attribute))
                .doubleValue();
    }

    private static void awaitPush() {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> server.text("/metrics")
                        .contains("freshet_clients_counted_total{metric=\"producer.record.send"));
    }

    @Test
    void countsAndLagAreThoseOfWhatTheClientsDid() throws Exception {
        awaitPush();
        String page = server.text("/metrics");
        assertThat(value(page, "kafka_server_brokertopicmetrics_messagesin_total{topic=\"orders\"}"))
                .isEqualTo(RECORDS);
        assertThat(value(page, "kafka_server_brokertopicmetrics_totalproducerequests_total{topic=\"orders\"}"))
                .isEqualTo(RECORDS);
        assertThat(value(page, "kafka_server_brokertopicmetrics_bytesout_total{topic=\"orders\"}"))
                .isEqualTo(value(page, "kafka_server_brokertopicmetrics_bytesin_total{topic=\"orders\"}"));
        assertThat(value(page, "kafka_consumergroup_lag_sum{consumergroup=\"readers\",topic=\"orders\"}"))
                .isEqualTo(RECORDS - READ);
        assertThat(value(page, "kafka_controller_kafkacontroller_activecontrollercount"))
                .isEqualTo(1);
        assertThat(value(page, "freshet_clients_counted_total{metric=\"producer.record.send.total\"}"))
                .isEqualTo(RECORDS);
        String late = page.lines()
                .filter(line -> line.startsWith("kafka_consumergroup_group_max_lag_seconds{"))
                .findFirst()
                .orElseThrow();
        double seconds = Double.parseDouble(late.substring(late.lastIndexOf(' ')));
        assertThat(seconds)
                .isBetween(
                        (double) TimeUnit.MINUTES.toSeconds(RECORDS - READ), TimeUnit.MINUTES.toSeconds(RECORDS) * 1.0);
    }

    @Test
    void everyQueryOfTheDashboardsAndAlertsGivesData() throws Exception {
        assumeInstalled("Prometheus (Debian package prometheus)", "prometheus", "--version");
        run(
                "promtool",
                "check",
                "rules",
                CONFIG.resolve("prometheus/alerts.yml").toString());
        run(
                "promtool",
                "test",
                "rules",
                CONFIG.resolveSibling("tests/src/test/resources/backup-alerts.yml")
                        .toString());
        try (PrometheusProcess prometheus = PrometheusProcess.start(directory, server.http())) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> prometheus.count("rate(process_cpu_seconds_total[1m])") == 1
                            && prometheus.count("deriv(kafka_consumergroup_current_offset_sum[1m])") == 1
                            && prometheus.count("kafka_log_log_size") > 0);
            for (String query : dashboardQueries()) {
                if (query.contains("freshet_table_")) {
                    prometheus.count(query);
                    METRIC.matcher(query)
                            .results()
                            .forEach(metric -> assertThat(CONFIG.resolveSibling("docs/reference/metrics.md"))
                                    .content()
                                    .contains("`" + metric.group().replaceAll("_(sum|count)$", "") + "`"));
                    continue;
                }
                // A single broker has no leaders in other zones to serve.
                prometheus.awaitSeries(query, query.contains("freshet_zone_proxied_bytes_total") ? 0 : 1);
            }
            for (String query : alertQueries()) {
                prometheus.count(query);
                Matcher metrics = METRIC.matcher(query);
                while (metrics.find()) {
                    if (PER_TABLE.contains(metrics.group())
                            || metrics.group().startsWith(PER_LINK)
                            || metrics.group().equals("freshet_health_problem")
                            || metrics.group().startsWith("freshet_backup_")) {
                        assertThat(CONFIG.resolveSibling("docs/reference/metrics.md"))
                                .content()
                                .contains("`" + metrics.group() + "`");
                        continue;
                    }
                    prometheus.awaitSeries(metrics.group(), 1);
                }
            }
        }
    }

    private static List<String> ofThisBuild(List<String> queries) {
        return queries.stream()
                .filter(query -> SourceTree.hasFeature("zones") || !query.contains("freshet_zone_"))
                .filter(query -> SourceTree.hasFeature("link") || !query.contains(PER_LINK))
                .toList();
    }

    private static List<String> dashboardQueries() throws IOException {
        List<String> queries = new ArrayList<>();
        try (Stream<Path> dashboards = Files.list(CONFIG.resolve("grafana"))) {
            for (Path board : dashboards.toList()) {
                for (JsonNode query :
                        new ObjectMapper().readTree(board.toFile()).findValues("expr")) {
                    queries.add(
                            query.asText().replace("$__rate_interval", "1m").replaceAll("\\$(job|topic|group)", ".*"));
                }
            }
        }
        assertThat(queries).hasSizeGreaterThan(40).noneMatch(query -> query.contains("$"));
        return ofThisBuild(queries);
    }

    private static List<String> alertQueries() throws IOException {
        List<String> queries = Files.readAllLines(CONFIG.resolve("prometheus/alerts.yml")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("expr: "))
                .map(line -> line.substring("expr: ".length()))
                .toList();
        assertThat(queries).hasSizeGreaterThan(5);
        return ofThisBuild(queries);
    }
}
