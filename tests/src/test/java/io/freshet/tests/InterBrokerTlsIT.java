// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One broker with an authorizer. On its inter-broker listener it is User:ANONYMOUS, which has no permissions. */
@Expects("keeps its old certificates")
class InterBrokerTlsIT {
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final String LOCATION = "listener.name.nodes.ssl.keystore.location";

    @TempDir
    static Path directory;

    private static Certificates certificates;
    private static Path good;
    private static Path mounted;
    private static EmbeddedServer server;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        certificates = new Certificates(directory.resolve("keys"));
        good = certificates.asPem(certificates.issue("admin.p12", "CN=admin", "ip:127.0.0.1", -1, 30));
        mounted = Files.copy(good, directory.resolve("node.pem"));
        Map<String, String> values = new HashMap<>(stores());
        values.put("listeners", "NODES://127.0.0.1:0,USERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        values.put("listener.security.protocol.map", "NODES:SSL,USERS:SSL,CONTROLLER:PLAINTEXT");
        values.put("inter.broker.listener.name", "NODES");
        values.put(LOCATION, mounted.toString());
        values.put("listener.name.users.ssl.client.auth", "required");
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        values.put("super.users", "User:CN=admin");
        values.put("offsets.topic.num.partitions", "1");
        values.put("share.coordinator.state.topic.num.partitions", "1");
        values.put("group.share.min.heartbeat.interval.ms", "200");
        values.put("group.share.heartbeat.interval.ms", "200");
        server = EmbeddedServer.start(directory.resolve("data"), values);
        admin = Admin.create(client(1));
    }

    @AfterAll
    static void stop() {
        if (admin != null) {
            admin.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private static Map<String, String> stores() {
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                good.toString(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                certificates.trusted().toString());
    }

    private static Map<String, Object> client(int listener) {
        Map<String, Object> settings = new HashMap<>(stores());
        settings.put("security.protocol", "SSL");
        settings.put("bootstrap.servers", server.bootstrap().split(",")[listener]);
        return settings;
    }

    private static void set(ConfigResource resource, String key, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    /** The broker first connects to itself while the file is unusable, so that connection must use the accepted material too. */
    @Test
    void shareGroupsWorkAlthoughTheBrokersPrincipalIsDeniedAndARenewalIsRejected() throws Exception {
        Files.writeString(
                mounted, Files.readString(good).replaceAll("(?s)-----BEGIN PRIVATE.*END PRIVATE KEY-----", ""));
        admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1))).all().get();
        set(new ConfigResource(ConfigResource.Type.GROUP, "workers"), "share.auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(client(1), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("jobs", "first")).get();
        }
        Map<String, Object> settings = client(1);
        settings.put("group.id", "workers");

        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("jobs"));
            await().atMost(Duration.ofSeconds(60))
                    .pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofMillis(200)).count() == 1);
        }

        try (Admin anonymous = Admin.create(client(0))) {
            assertThatThrownBy(() ->
                            anonymous.describeMetadataQuorum().quorumInfo().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void settingAKeystoreToItsConfiguredValueReloadsIt() throws Exception {
        Files.writeString(mounted, "");
        assertThatThrownBy(() -> set(BROKER, LOCATION, mounted.toString()))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("keeps its old certificates");
        assertThatThrownBy(() -> set(BROKER, LOCATION, good.toString()))
                .hasMessageContaining("only to its value in the configuration file");

        Files.copy(good, mounted, REPLACE_EXISTING);
        set(BROKER, LOCATION, mounted.toString());

        assertThat(admin.describeConfigs(List.of(BROKER))
                        .all()
                        .get()
                        .get(BROKER)
                        .get(LOCATION)
                        .source())
                .isEqualTo(ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG);
    }
}
