// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console of a broker with HTTPS, SASL_SSL for clients, and another listener for brokers. The source of its link allows everyone
 * where it has no ACL.
 */
@Slow.Tools
@Timeout(600)
class SecuredConsoleST {
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final List<String> USERS = List.of("admin", "alice", "bob", "carol", "eve");
    private static final List<String> TOPICS =
            List.of("team-news", "team-hr-pay", "team-hidden", "public", "office", "other", "shop-local");

    @TempDir
    Path directory;

    private Path trusted;
    private EmbeddedServer server;
    private EmbeddedServer source;

    @BeforeEach
    void start() throws Exception {
        Certificates certificates = new Certificates(directory.resolve("certificates"));
        trusted = certificates.trusted();
        Path keystore = certificates.issue("node.p12", "CN=node", "dns:localhost,ip:127.0.0.1", -1, 365);
        server = EmbeddedServer.start(directory.resolve("secured"), settings(keystore));
        source = PasswordServer.start(directory.resolve("source"), Map.of("allow.everyone.if.no.acl.found", "true"));
    }

    @AfterEach
    void stop() {
        server.close();
        source.close();
    }

    private static Map<String, String> settings(Path keystore) {
        String passwords = USERS.stream()
                .map(user -> " user_%s=\"%ss secret\"".formatted(user, user))
                .collect(Collectors.joining());
        return Map.ofEntries(
                Map.entry("listeners", "INTERNAL://127.0.0.1:0,CLIENT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"),
                Map.entry("listener.security.protocol.map", "INTERNAL:PLAINTEXT,CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT"),
                Map.entry("inter.broker.listener.name", "INTERNAL"),
                Map.entry("listener.name.client.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512"),
                Map.entry("listener.name.client.scram-sha-512.sasl.jaas.config", SCRAM + ";"),
                Map.entry("listener.name.client.plain.sasl.jaas.config", ActualAccess.PLAIN + passwords + ";"),
                Map.entry("ssl.keystore.type", "PKCS12"),
                Map.entry("ssl.keystore.location", keystore.toString()),
                Map.entry("ssl.keystore.password", Certificates.PASSWORD),
                Map.entry("http.listener", "https://127.0.0.1:0"),
                Map.entry("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                Map.entry("super.users", "User:ANONYMOUS;User:admin"),
                Map.entry("console.changes.enable", "true"),
                Map.entry("offsets.topic.num.partitions", "1"),
                Map.entry("table.writer.process", "false"));
    }

    private ActualAccess clients() {
        return new ActualAccess(
                "127.0.0.1:" + server.port(),
                "https://127.0.0.1" + server.http().substring(server.http().lastIndexOf(':')),
                Map.of(
                        "security.protocol", "SASL_SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", trusted.toString()),
                directory);
    }

    @Test
    void usersAuthenticateAndSeeThePermissionsThatClientsHave() throws Exception {
        prepareSource();
        assertThat(Browser.run(
                        "login.mjs",
                        "http://" + source.http(),
                        "alice",
                        "alices secret",
                        "letters",
                        "Topics,Groups,Schemas"))
                .contains("login passed");
        new ActualAccess(
                        "127.0.0.1:" + source.port(),
                        "http://" + source.http(),
                        Map.of("security.protocol", "SASL_PLAINTEXT"),
                        directory)
                .assertReported(List.of("alice", "eve"), List.of("letters", "shop-linked", "open"));

        prepareServer();
        linkAndRevoke();
        ActualAccess clients = clients();
        clients.assertReported(
                USERS, Stream.concat(TOPICS.stream(), Stream.of("shop-linked")).toList());
        for (String path : List.of("access/permissions?principal=User:alice", "access/topics/team-news", "acls")) {
            assertThat(clients.get("alice", path).statusCode()).as(path).isEqualTo(403);
        }
        assertThat(clients.get("carol", "access/permissions?principal=User:bob").statusCode())
                .isEqualTo(403);
        assertThat(clients.get("eve", "access/permissions?principal=User:carol").body())
                .as("eve may describe the cluster, but not the topic")
                .contains("shop-")
                .doesNotContain("shop-linked");
        assertThat(clients.get("eve", "access/topics/shop-linked").statusCode()).isEqualTo(403);
        assertThat(clients.get("eve", "acls?topic=shop-linked").statusCode()).isEqualTo(403);
        assertThat(Browser.run("access.mjs", clients.console())).contains("access passed");
    }

    @Test
    @LongRun
    void kafkaCommandsRunAsCopied() throws Exception {
        runCommands("kafka");

        Map<String, Object> joiner = new HashMap<>(clients().security());
        joiner.put("bootstrap.servers", clients().bootstrap());
        joiner.put("sasl.mechanism", "SCRAM-SHA-512");
        joiner.put("sasl.jaas.config", SCRAM + " username=joiner password=\" a [$ec\\\\ret], é😀 \";");
        try (Admin admin = Admin.create(joiner)) {
            assertThat(admin.describeCluster().nodes().get(60, SECONDS)).hasSize(1);
        }
    }

    @Test
    @LongRun
    void freshetCommandsRunAsCopied() throws Exception {
        prepareSource();
        runCommands("freshet");
    }

    private void runCommands(String tools) throws Exception {
        Path home = Files.createDirectory(directory.resolve("home"));
        Files.createSymbolicLink(
                home.resolve("bin"), FreshetProcess.distribution().resolve("bin"));
        Files.copy(clients().file("admin"), home.resolve("client.properties"));
        Files.createFile(home.resolve("source.properties"));
        assertThat(Browser.run(
                        "commands.mjs",
                        clients().console(),
                        home.toString(),
                        PasswordServer.plainAddress(source),
                        "http://" + source.http(),
                        tools))
                .contains("commands passed");
    }

    private void prepareSource() throws Exception {
        prepare(
                source,
                List.of("letters", "shop-linked", "open"),
                "ALLOW User:admin * DESCRIBE CLUSTER LITERAL kafka-cluster",
                "ALLOW User:alice * READ TOPIC LITERAL letters",
                "ALLOW User:alice * WRITE TOPIC LITERAL letters",
                "ALLOW User:carol * READ TOPIC PREFIXED shop-",
                "ALLOW User:carol * READ GROUP PREFIXED shop-",
                "ALLOW User:eve * READ TOPIC LITERAL shop-linked");
        try (Admin admin = Admin.create(superUser(source))) {
            admin.alterConsumerGroupOffsets(
                            "shop-app", Map.of(new TopicPartition("shop-linked", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get(60, SECONDS);
        }
    }

    private void prepareServer() throws Exception {
        prepare(
                server,
                TOPICS,
                "ALLOW User:alice * ALL TOPIC PREFIXED team-",
                "DENY User:alice * READ TOPIC PREFIXED team-hr-",
                "DENY User:alice * DESCRIBE TOPIC LITERAL team-hidden",
                "ALLOW User:* * READ TOPIC LITERAL public",
                "DENY User:eve * ALL TOPIC LITERAL public",
                "ALLOW User:eve * DESCRIBE CLUSTER LITERAL kafka-cluster",
                "ALLOW User:eve 192.0.2.7 READ TOPIC LITERAL office",
                "ALLOW User:eve localhost WRITE TOPIC LITERAL office",
                "ALLOW User:carol 127.0.0.1 READ TOPIC LITERAL office",
                "ALLOW User:carol * ALTER_CONFIGS TOPIC LITERAL other",
                "ALLOW User:bob * WRITE TOPIC LITERAL *",
                "ALLOW User:bob 127.0.0.0/8 READ TOPIC LITERAL other",
                "DENY User:bob 127.0.0.0/24 WRITE TOPIC LITERAL other",
                "ALLOW User:eve ::/0 READ TOPIC LITERAL other",
                "DENY User:* 127.0.0.1 WRITE TOPIC LITERAL office",
                "DENY User:admin * ALL TOPIC LITERAL other");
    }

    private void linkAndRevoke() throws Exception {
        String address = PasswordServer.plainAddress(source);
        link("create", "old", "--source", address + "," + address.replace("127.0.0.1", "localhost"));
        link("add", "old", "--topics", "shop-linked", "--groups", "shop-app", "--acls");
        var copy = acl("ALLOW User:eve * READ TOPIC LITERAL shop-linked").toFilter();
        try (Admin admin = Admin.create(superUser(server))) {
            await().atMost(Duration.ofSeconds(90))
                    .until(() -> clients().get("admin", "links").body().contains("copied ACLs apply only")
                            && !admin.describeAcls(copy).values().get().isEmpty());
            await().atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        admin.deleteAcls(List.of(copy)).all().get();
                        return clients().get("admin", "links").body().contains("User:eve");
                    });
        }
    }

    private void link(String... arguments) throws Exception {
        Stream<String> location = Stream.of("--bootstrap-server", PasswordServer.plainAddress(server));
        String[] words = Stream.of(Stream.of("link"), Stream.of(arguments), location)
                .flatMap(part -> part)
                .toArray(String[]::new);
        Command.run(90, Map.of(), "freshet", words).requireSuccess();
    }

    private static Map<String, Object> superUser(EmbeddedServer cluster) {
        return new HashMap<>(Map.of("bootstrap.servers", PasswordServer.plainAddress(cluster)));
    }

    /** Each topic gets a record in the JSON that Python writes by default. */
    private static void prepare(EmbeddedServer cluster, List<String> topics, String... acls) throws Exception {
        try (Admin admin = Admin.create(superUser(cluster));
                var producer =
                        new KafkaProducer<>(superUser(cluster), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(topics.stream()
                            .map(topic -> new NewTopic(topic, 1, (short) 1))
                            .toList())
                    .all()
                    .get(60, SECONDS);
            admin.createAcls(Stream.of(acls).map(SecuredConsoleST::acl).toList())
                    .all()
                    .get(60, SECONDS);
            for (String topic : topics) {
                producer.send(new ProducerRecord<>(topic, "{\"name\": \"Zo\\u00eb \\ud83d\\ude00\"}"))
                        .get(60, SECONDS);
            }
        }
    }

    private static AclBinding acl(String text) {
        String[] words = text.split(" ", -1);
        return new AclBinding(
                new ResourcePattern(ResourceType.valueOf(words[4]), words[6], PatternType.valueOf(words[5])),
                new AccessControlEntry(
                        words[1], words[2], AclOperation.valueOf(words[3]), AclPermissionType.valueOf(words[0])));
    }
}
