// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.command.client.BrokerCommands;
import io.freshet.link.admin.LinkReport;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.source.SourceSettings;
import io.freshet.link.state.Link;
import io.freshet.link.state.Phase;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.Expects;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.link.Batches;
import io.freshet.tests.link.LinkedCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code freshet link} against an Apache Kafka that requires a TLS client certificate and a SASL password. */
@LongRun
@Slow.Link
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class LinkCommandsST {
    private static final String PASSWORD = "correct-horse-battery";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Path directory;
    private KafkaProcess source;
    private String tlsListener;
    private String saslListener;
    private Certificates authority;
    private Path clientKeys;
    private String bootstrap;

    @BeforeAll
    void startSource(@TempDir Path temporary) throws Exception {
        directory = temporary;
        authority = new Certificates(Files.createDirectories(directory.resolve("certificates")));
        Path serverKeys = authority.issue("kafka.p12", "CN=kafka", "dns:localhost,ip:127.0.0.1", 0, 30);
        clientKeys = authority.asJks(authority.issue("link.p12", "CN=link", "dns:localhost", 0, 30));
        tlsListener = "127.0.0.1:" + Ports.free();
        saslListener = "127.0.0.1:" + Ports.free();
        String users =
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_link=\"" + PASSWORD + "\";";
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners",
                "SASL_SSL://" + tlsListener + ",SASL_PLAINTEXT://" + saslListener,
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_ssl.plain.sasl.jaas.config",
                users,
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                users,
                "listener.name.sasl_ssl.ssl.client.auth",
                "required",
                "ssl.keystore.location",
                serverKeys.toString(),
                "ssl.keystore.password",
                Certificates.PASSWORD,
                "ssl.truststore.location",
                authority.trusted().toString(),
                "ssl.truststore.type",
                "PEM",
                "super.users",
                "User:ANONYMOUS;User:link"));
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT");
        source = KafkaProcess.start(directory.resolve("kafka"), settings);
    }

    @AfterAll
    void stopSource() {
        source.close();
    }

    @Test
    @Expects("Invalid username or password")
    void migratesATopicWithoutRevealingThePassword() throws Exception {
        String orders = topicWithRecords("orders", 3_000);
        String spare = topicWithRecords("spare", 10);
        Path data = Files.createDirectories(directory.resolve("freshet")).resolve("data");
        int httpPort = Ports.free();
        try (FreshetProcess freshet = FreshetProcess.start(
                        data,
                        "--override",
                        "http.listener=localhost:" + httpPort,
                        "--override",
                        "metadata.mirror=async");
                Admin admin = Admin.create(Map.of("bootstrap.servers", freshet.bootstrap()))) {
            bootstrap = freshet.bootstrap();
            assertThat(link(1, "create", "old", "--source", tlsListener)).contains("not a Kafka listener without TLS");
            assertThat(link(1, "create", "old", "--source", tlsListener, "--source-config", config(PASSWORD + "!")))
                    .contains("Cannot authenticate");
            link(
                    0,
                    "create",
                    "old",
                    "--source",
                    tlsListener,
                    "--source-config",
                    config(PASSWORD),
                    "--allow-open-access",
                    "--max-bytes-per-second",
                    "50KiB");
            link(0, "add", "old", "--topics", orders + "|" + spare);
            await().atMost(TIMEOUT).until(() -> link(0, "status", "old").contains("Estimated time left"));
            assertThat(link(1, "check", "old")).contains("failed");
            assertThat(link(1, "delete", "old")).contains("still copies");
            link(0, "update", "old", "--max-bytes-per-second", "0");
            Batches.awaitEqual(source.admin(), admin, orders);

            await().atMost(TIMEOUT)
                    .until(() ->
                            run("switch", "old", "--topics", "orders.*", "--quiet-period", "1s", "--accept", "access")
                                            .code()
                                    == 0);
            LinkReport report =
                    new ObjectMapper().readValue(link(0, "status", "old", "--output", "json"), LinkReport.class);
            assertThat(report.topics())
                    .extracting(LinkReport.Topic::phase)
                    .containsExactly(Phase.SWITCHED, Phase.COPYING);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(get(httpPort, "/metrics"))
                            .contains(
                                    "freshet_link_topics{link=\"old\",phase=\"switched\"} 1",
                                    "freshet_link_problems{link=\"old\"} 0",
                                    "freshet_link_lag_records{link=\"old\",topic=\"" + spare + "\"} 0",
                                    "freshet_link_feed_lag_records{link=\"old\",topic=\"" + orders + "\"} 0"));
            assertThat(get(httpPort, "/api/links")).contains(orders).doesNotContain(PASSWORD);
            assertThat(link(1, "delete", "old", "--delete-topics")).contains("finish or return first");
            link(0, "return", "old", "--topics", orders);
            await().atMost(TIMEOUT)
                    .until(() -> run("switch", "old", "--topics", orders, "--quiet-period", "1s", "--accept", "access")
                                    .code()
                            == 0);
            link(0, "finish", "old", "--topics", orders);
            link(0, "delete", "old", "--delete-topics");

            assertThat(admin.listTopics().names().get()).containsExactly(orders);
            Batches.assertEqual(source.admin(), admin, orders);
            await().atMost(TIMEOUT).until(() -> !get(httpPort, "/metrics").contains("link=\"old\""));
            freshet.stop();
        }
        assertThat(filesWith(data.resolve("objects"), "sealedSettings"))
                .as("the mirror has the link")
                .isNotEmpty();
        assertThat(filesWith(data.getParent(), "ran link switch"))
                .as("the audit log")
                .isNotEmpty();
        assertThat(filesWith(data.getParent(), PASSWORD)).isEmpty();
        assertThat(filesWith(data.getParent(), "PRIVATE KEY")).isEmpty();
    }

    @Test
    void aBrokerThatWasDownObtainsTheKey() throws Exception {
        String topic = topicWithRecords("keys", 10);
        SourceSettings settings = new SourceSettings(Map.of(
                SourceSettings.PROTOCOL,
                "SASL_PLAINTEXT",
                SourceSettings.MECHANISM,
                "PLAIN",
                SourceSettings.USERNAME,
                "link",
                SourceSettings.PASSWORD,
                PASSWORD));
        try (LinkedCluster cluster = new LinkedCluster(directory.resolve("cluster"), 3, Map.of())) {
            BrokerCommands commands = new BrokerCommands(Map.of("bootstrap.servers", cluster.bootstrap()));
            cluster.brokers.stop(1);
            assertThatThrownBy(() -> change(
                            commands, "create", new LinkRequests.Connect("old", cluster.bootstrap(), null, null)))
                    .hasMessageContaining("this cluster's ID");
            change(commands, "create", new LinkRequests.Connect("old", saslListener, settings, null, null, true));
            assertThatThrownBy(() ->
                            change(commands, "update", new LinkRequests.Connect("old", source.bootstrap(), null, null)))
                    .hasMessageContaining("only valid for " + saslListener);
            assertThatThrownBy(() -> change(
                            commands,
                            "update",
                            new LinkRequests.Connect("old", cluster.bootstrap(), SourceSettings.NONE, null)))
                    .hasMessageContaining("was created for");
            change(commands, "update", new LinkRequests.Connect("old", null, settings, null));
            cluster.brokers.start(1);

            // Broker 1 has the lowest ID, so it is the one that creates linked topics.
            change(
                    commands,
                    "add",
                    new LinkRequests.Add("old", new Link.Selection(List.of(topic), List.of(), false, false)));
            Batches.awaitEqual(source.admin(), cluster.admin(), topic);
            assertThat(cluster.brokers.cluster.node(1).directory())
                    .isDirectoryRecursivelyContaining("glob:**/link-keys/*");
        }
    }

    private static void change(BrokerCommands commands, String command, Object request) {
        commands.run(LinkRequests.encode(command, request), LinkRequests.Changed.class);
    }

    private String topicWithRecords(String prefix, int count) throws Exception {
        String topic = source.createTopic(prefix, 2, Map.of());
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", source.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, "key-" + i, "v".repeat(4_000)));
            }
        }
        return topic;
    }

    private String config(String password) throws IOException {
        return Files.write(
                        directory.resolve("source.properties"),
                        List.of(
                                "security.protocol = SASL_SSL ",
                                "sasl.mechanism=PLAIN",
                                "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\",
                                "    username='link' password='" + password + "';",
                                "ssl.truststore.type=PEM",
                                "ssl.truststore.location=" + authority.trusted(),
                                "ssl.keystore.location=" + clientKeys,
                                "ssl.keystore.password=" + Certificates.PASSWORD))
                .toString();
    }

    private Command run(String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("link"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--bootstrap-server", bootstrap));
        Command command = Command.run(120, Map.of(), "freshet", all.toArray(String[]::new));
        System.out.println("$ freshet " + String.join(" ", all) + "\n" + command.output() + command.errors());
        assertThat(command.output() + command.errors()).doesNotContain(PASSWORD);
        return command;
    }

    private String link(int exitCode, String... arguments) throws IOException, InterruptedException {
        Command command = run(arguments);
        assertThat(command.code()).as(command.toString()).isEqualTo(exitCode);
        return command.output() + command.errors();
    }

    private static String get(int port, String path) throws IOException {
        try (var in = URI.create("http://localhost:" + port + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Skips the block WAL, which is large and holds only records. */
    private static List<Path> filesWith(Path directory, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : Directories.walkAlive(directory).stream()
                .filter(path -> Files.isRegularFile(path) && !path.endsWith("block.wal"))
                .toList()) {
            if (Directories.readAlive(file).contains(text)) {
                found.add(file);
            }
        }
        return found;
    }
}
