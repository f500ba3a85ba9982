// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.command.local.LocalZones;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Java clients against brokers 1, 2 and 3 in zones a, b and c. The clients' own byte counters show which broker served them. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ZoneRoutingIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final String PAYLOAD = "x".repeat(30_000);
    private static final String AUTHENTICATION = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final Map<String, Object> IN_B = Map.of("client.id", "app,freshet_az=b");

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) {
        Map<String, String> settings = new HashMap<>();
        settings.put(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,AZ_C:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("inter.broker.listener.name", "PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        String users = AUTHENTICATION + " username=admin password=pw user_admin=pw user_slow=pw user_guest=pw;";
        settings.put("listener.name.plaintext.plain.sasl.jaas.config", users);
        settings.put("listener.name.az_c.plain.sasl.jaas.config", users);
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:admin;User:slow;User:ANONYMOUS");
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put("share.coordinator.state.topic.num.partitions", "1");
        settings.put("group.share.heartbeat.interval.ms", "500");
        settings.put("group.share.min.heartbeat.interval.ms", "500");
        settings.put("balance.enabled", "false");
        settings.put("zone.routing", "on");
        settings.put("zone.relay.linger.ms", "5");
        settings.put("zone.listeners", "AZ_C:c");
        cluster = new EmbeddedCluster(
                directory,
                3,
                settings,
                authentication("admin"),
                LocalZones.parse("a,b,c"),
                node -> Map.of(
                        "listeners",
                        "PLAINTEXT://" + node.bootstrap() + ",AZ_C://127.0.0.1:0,CONTROLLER://"
                                + node.hosts().controllers() + ":" + node.controllerPort()));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void servesClientsInTheZoneOfTheirMarkListenerOrNetwork() throws Exception {
        assertServedBy(2, "by-mark", IN_B);
        int port = requireNonNull(cluster.server(1)
                        .image()
                        .cluster()
                        .broker(1)
                        .listeners()
                        .get("AZ_C"))
                .port();
        assertServedBy(3, "by-listener", Map.of("bootstrap.servers", "127.0.0.1:" + port, "client.id", "freshet_az=b"));
        assertThatThrownBy(() -> set("zone.networks", "127.0.0.0:a"))
                .hasMessageContaining("expected address/prefix:zone");
        set("zone.networks", "127.0.0.0/8:a");
        try {
            assertServedBy(1, "by-network", Map.of());
            assertThat(cluster.leaders("by-network"))
                    .as("DescribeTopicPartitions")
                    .isEqualTo(Map.of(0, 1, 1, 2, 2, 3));
        } finally {
            set("zone.networks", "");
        }
        try (var consumer = consumer(Map.of("client.rack", "c"))) {
            read(consumer, partitions("by-mark"), 3);
            assertOnlyBroker(3, consumer.metrics(), "incoming-byte-total");
        }
    }

    @Test
    void forwardsRequestsForTheLeader() throws Exception {
        List<TopicPartition> all = createTopic("admin");
        TopicPartition remote = all.get(0);
        try (Admin admin = Admin.create(client(IN_B));
                var producer = producer(Map.of("client.id", "freshet_az=b", "transactional.id", "hanging"))) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, all);
            assertThat(offsets(admin, all, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED))
                    .containsExactly(1L, 1L, 1L);
            var producers = get(admin.describeProducers(all).all());
            assertThat(producers).hasSize(3);
            ProducerState open =
                    requireNonNull(producers.get(remote)).activeProducers().get(0);
            get(admin.abortTransaction(new AbortTransactionSpec(
                            remote,
                            open.producerId(),
                            (short) open.producerEpoch(),
                            open.coordinatorEpoch().orElse(0)))
                    .all());
            assertThat(offsets(admin, all, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED))
                    .containsExactly(2L, 0L, 0L);
            producer.abortTransaction();

            try (var consumer = consumer(IN_B)) {
                read(consumer, all, 3);
                int epoch = requireNonNull(get(admin.listOffsets(Map.of(remote, OffsetSpec.latest()))
                                        .all())
                                .get(remote))
                        .leaderEpoch()
                        .orElseThrow();
                consumer.seek(remote, new OffsetAndMetadata(100, Optional.of(epoch), ""));
                assertThat(consumer.position(remote))
                        .as("truncated by OffsetForLeaderEpoch")
                        .isBetween(2L, 3L);
            }
            Map<TopicPartition, RecordsToDelete> deletions = new HashMap<>();
            all.forEach(partition -> deletions.put(partition, RecordsToDelete.beforeOffset(1)));
            get(admin.deleteRecords(deletions).all());
            assertThat(offsets(admin, all, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED))
                    .containsExactly(1L, 1L, 1L);
        }
    }

    @Test
    void sendsShareConsumersToTheOwners() throws Exception {
        List<TopicPartition> all = createTopic("queue");
        alter(new ConfigResource(ConfigResource.Type.GROUP, "workers"), "share.auto.offset.reset", "earliest");
        Map<String, Object> settings = Map.of("client.id", "worker,freshet_az=b", "group.id", "workers");
        try (var producer = producer(IN_B);
                var consumer = new KafkaShareConsumer<>(
                        client(settings), new StringDeserializer(), new StringDeserializer())) {
            write(producer, all);
            consumer.subscribe(List.of("queue"));
            List<Integer> read = new ArrayList<>();
            soon().until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> read.add(record.partition()));
                assertThat(consumer.commitSync().values()).allMatch(error -> error.isEmpty());
                return read.size() >= 3;
            });
            assertThat(read).containsExactlyInAnyOrder(0, 1, 2);
        }
    }

    @Test
    void appliesAclsToTheRealClient() throws Exception {
        List<TopicPartition> remote = createTopic("guarded").subList(0, 1);
        get(cluster.admin
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "guarded", PatternType.LITERAL),
                        new AccessControlEntry("User:guest", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                .all());
        cluster.awaitMetadata();
        Map<String, Object> guest = new HashMap<>(authentication("guest"));
        guest.putAll(IN_B);
        guest.put("enable.idempotence", false);
        try (Admin admin = Admin.create(client(guest));
                var producer = producer(guest);
                var consumer = consumer(guest)) {
            assertThatThrownBy(() -> write(producer, remote)).hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> read(consumer, remote, 1)).isInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> get(admin.describeProducers(remote).all()))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> get(admin.deleteRecords(Map.of(remote.get(0), RecordsToDelete.beforeOffset(0)))
                            .all()))
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(offsets(admin, remote, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED))
                    .containsExactly(0L);
        }
    }

    @Test
    void appliesQuotasToTheRealClient() throws Exception {
        List<TopicPartition> remote = createTopic("metered").subList(0, 1);
        get(cluster.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "slow")),
                        List.of(
                                new ClientQuotaAlteration.Op("producer_byte_rate", 2_900.0),
                                new ClientQuotaAlteration.Op("consumer_byte_rate", 2_900.0)))))
                .all());
        cluster.awaitMetadata();
        Map<String, Object> slow = new HashMap<>(authentication("slow"));
        slow.putAll(IN_B);
        try (var producer = producer(slow);
                var consumer = consumer(slow)) {
            write(producer, remote);
            read(consumer, remote, 1);
            assertThat(metric(producer.metrics(), "produce-throttle-time-max", ""))
                    .isPositive();
            assertThat(metric(consumer.metrics(), "fetch-throttle-time-max", ""))
                    .isPositive();
        }
        try (var producer = producer(slow)) {
            write(producer, partitions("metered").subList(1, 2));
            assertThat(metric(producer.metrics(), "produce-throttle-time-max", ""))
                    .as("the relay's own partition has a quota of its own, which one record barely exceeds")
                    .isBetween(1.0, 5_000.0);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void movesRunningClientsWhenRoutingOrTheirZoneChanges() throws Exception {
        List<TopicPartition> remote = createTopic("moving").subList(0, 1);
        try (var producer = producer(IN_B);
                var consumer = consumer(IN_B)) {
            consumer.assign(remote);
            awaitServedBy(2, producer, consumer);
            set("zone.routing", "off");
            awaitServedBy(1, producer, consumer);
            set("zone.routing", "on");
            awaitServedBy(2, producer, consumer);
            cluster.stop(2);
            awaitServedBy(1, producer, consumer);
            cluster.start(2);
            awaitServedBy(2, producer, consumer);
        }
    }

    /** Writes and reads one record at a time, each exactly once, until both pass through the broker. */
    private static void awaitServedBy(
            int broker, KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer) {
        String node = "node-" + broker;
        soon().until(() -> {
            double sent = metric(producer.metrics(), "outgoing-byte-total", node);
            double received = metric(consumer.metrics(), "incoming-byte-total", node);
            long offset = get(producer.send(new ProducerRecord<>("moving", 0, null, PAYLOAD)))
                    .offset();
            assertThat(poll(consumer, 1)).containsExactly(offset);
            return metric(producer.metrics(), "outgoing-byte-total", node) - sent > PAYLOAD.length()
                    && metric(consumer.metrics(), "incoming-byte-total", node) - received > PAYLOAD.length()
                    && producer.partitionsFor("moving").stream()
                            .anyMatch(it -> it.partition() == 0 && it.leader().id() == broker);
        });
    }

    private void assertServedBy(int broker, String topic, Map<String, Object> settings) throws Exception {
        List<TopicPartition> all = createTopic(topic);
        try (var producer = producer(settings);
                var consumer = consumer(settings)) {
            write(producer, all);
            read(consumer, all, 3);
            assertOnlyBroker(broker, producer.metrics(), "outgoing-byte-total");
            assertOnlyBroker(broker, consumer.metrics(), "incoming-byte-total");
        }
    }

    private static void assertOnlyBroker(int broker, Map<MetricName, ? extends Metric> metrics, String name) {
        assertThat(BROKERS)
                .filteredOn(id -> metric(metrics, name, "node-" + id) > PAYLOAD.length())
                .as(name)
                .containsExactly(broker);
    }

    private static double metric(Map<MetricName, ? extends Metric> metrics, String name, String node) {
        return metrics.values().stream()
                .filter(metric -> metric.metricName().name().equals(name)
                        && metric.metricName()
                                .tags()
                                .getOrDefault("node-id", "")
                                .equals(node))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }

    /** Partition n is led by broker n + 1. */
    private List<TopicPartition> createTopic(String name) throws Exception {
        get(cluster.admin
                .createTopics(List.of(new NewTopic(name, Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)))))
                .all());
        cluster.awaitMetadata();
        return partitions(name);
    }

    private static List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, 3)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    private void set(String name, String value) throws Exception {
        alter(CLUSTER, name, value);
    }

    private void alter(ConfigResource resource, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        get(cluster.admin
                .incrementalAlterConfigs(Map.of(resource, List.of(change)))
                .all());
        cluster.awaitMetadata();
    }

    private static List<Long> offsets(
            Admin admin, List<TopicPartition> partitions, OffsetSpec spec, IsolationLevel level) throws Exception {
        Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
        partitions.forEach(partition -> specs.put(partition, spec));
        var found = get(admin.listOffsets(specs, new ListOffsetsOptions(level)).all());
        return partitions.stream()
                .map(partition -> requireNonNull(found.get(partition)).offset())
                .toList();
    }

    private static void write(KafkaProducer<String, String> producer, List<TopicPartition> partitions)
            throws Exception {
        for (TopicPartition partition : partitions) {
            get(producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, PAYLOAD)));
        }
    }

    private static void read(KafkaConsumer<String, String> consumer, List<TopicPartition> partitions, int count) {
        consumer.assign(partitions);
        assertThat(poll(consumer, count)).hasSize(count);
    }

    private static List<Long> poll(KafkaConsumer<String, String> consumer, int count) {
        List<Long> offsets = new ArrayList<>();
        soon().until(() -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
            return offsets.size() >= count;
        });
        return offsets;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(client(settings), new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        Map<String, Object> all = client(settings);
        all.put("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> client(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(authentication("admin"));
        all.put("bootstrap.servers", cluster.bootstrap());
        all.put("fetch.max.wait.ms", 100);
        all.putAll(settings);
        return all;
    }

    private static Map<String, Object> authentication(String user) {
        return Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", AUTHENTICATION + " username=" + user + " password=pw;");
    }

    private static ConditionFactory soon() {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30));
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }
}
