// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static io.freshet.tests.link.LinkCommandLine.eventually;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.command.client.BrokerCommands;
import io.freshet.link.admin.LinkReport;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.link.cutover.GateResult;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import io.freshet.tests.link.LinkCommandLine;
import io.freshet.tests.link.LinkedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link to a secured Apache Kafka neither locks clients out nor opens the source. */
@LongRun
@Slow.Link
class LinkAccessST {
    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    static Path directory;

    private static KafkaProcess source;
    private static EmbeddedServer freshet;
    private static Admin admin;
    private static LinkCommandLine link;
    private static String secured;
    private static String config;

    @BeforeAll
    static void start() throws Exception {
        secured = "127.0.0.1:" + Ports.free();
        source = KafkaProcess.start(
                directory.resolve("kafka"),
                Map.of(
                        "listeners", "SASL_PLAINTEXT://" + secured,
                        "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms", "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config", MODULE + "user_link='links secret';",
                        "super.users", "User:ANONYMOUS;User:link"));
        config = Files.write(
                        directory.resolve("source.properties"),
                        as("link").entrySet().stream().map(Object::toString).toList())
                .toString();
        freshet = PasswordServer.start(directory.resolve("freshet"), Map.of("group.initial.rebalance.delay.ms", "0"));
        admin = Admin.create(Map.of("bootstrap.servers", PasswordServer.plainAddress(freshet)));
        link = new LinkCommandLine(PasswordServer.plainAddress(freshet));
        link.succeed("create", "--source", secured, "--source-config", config);
        link.succeed("add", "--groups", "shop.*", "--acls");
    }

    @AfterAll
    static void stop() {
        admin.close();
        freshet.close();
        source.close();
    }

    @Test
    void movedClientsOutliveEveryFenceUntilTheyAreRevokedHere() throws Exception {
        String topic = source.createTopic("moved", 1, Map.of());
        AclBinding write = acl(ALLOW, "alice", WRITE, TOPIC, topic);
        AclBinding[] all = {write, acl(ALLOW, "alice", READ, TOPIC, topic), acl(ALLOW, "alice", READ, GROUP, "shop")};
        copy(topic, all);
        eventually(() -> write("alice", topic));

        add(source.admin(), acl(DENY, "alice", WRITE, TOPIC, topic), acl(DENY, "alice", DESCRIBE, TOPIC, topic));
        awaitNote("is not copied", "--add --deny-principal User:alice --operation Write", topic);
        write("alice", topic);
        remove(source.admin(), all);
        awaitNote("is kept here", "--remove --allow-principal User:alice --operation Write", topic);
        assertThat(gate(PasswordServer.plainAddress(freshet), topic)).isEmpty();
        write("alice", topic);
        Map<String, Object> settings = client("alice");
        settings.putAll(Map.of("group.id", "shop", "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            assertThat(consumer.poll(Duration.ofSeconds(60))).isNotEmpty();
        }

        remove(admin, write);
        eventually(() -> assertThat(link.run("status").output())
                .doesNotContain("--allow-principal User:alice --operation Write"));
        assertThatThrownBy(() -> write("alice", topic)).hasCauseInstanceOf(AuthorizationException.class);
    }

    @Test
    void aFenceBeforeTheFirstCopyIsReported() throws Exception {
        String denied = source.createTopic("denied", 1, Map.of());
        String removed = source.createTopic("removed", 1, Map.of());
        String shared = source.createTopic("shared", 1, Map.of());
        AclBinding exception = acl(DENY, "eve", WRITE, TOPIC, shared);
        copy(
                denied + "|" + removed + "|" + shared,
                acl(ALLOW, "eve", WRITE, TOPIC, denied),
                acl(DENY, "eve", WRITE, TOPIC, denied),
                acl(ALLOW, "link", WRITE, TOPIC, removed),
                acl(ALLOW, "*", WRITE, TOPIC, shared),
                exception);

        awaitNote(removed, "No ACL allows a producer");
        awaitNote("A copied DENY", "--remove --deny-principal User:eve", shared);
        assertThatThrownBy(() -> write("eve", denied)).hasCauseInstanceOf(AuthorizationException.class);
        assertThatThrownBy(() -> write("eve", shared)).hasCauseInstanceOf(AuthorizationException.class);
        String bootstrap = PasswordServer.plainAddress(freshet);
        assertThat(gate(bootstrap, removed)).contains("Topic:" + removed, "may have been fenced");
        assertThat(gate(bootstrap, shared)).contains("A copied DENY", "--remove --deny-principal User:eve");
        add(admin, acl(ALLOW, "eve", WRITE, TOPIC, removed));
        assertThat(gate(bootstrap, denied)).contains("A copied DENY");
        remove(admin, exception, acl(DENY, "eve", WRITE, TOPIC, denied));
        awaitNote("is not copied", shared);
        write("eve", shared);
        assertThat(gate(bootstrap, denied + "|" + removed + "|" + shared)).isEmpty();
    }

    @Test
    void theGateComparesPermissions() throws Exception {
        String topic = source.createTopic("gated", 1, Map.of());
        AclBinding transactions = acl(ALLOW, "bob", WRITE, TRANSACTIONAL_ID, "pay");
        AclBinding deny = acl(DENY, "bob", READ, GROUP, "*");
        add(admin, deny);
        copy(topic, acl(ALLOW, "bob", WRITE, TOPIC, topic), acl(ALLOW, "bob", READ, GROUP, "shop-b"), transactions);

        eventually(() -> assertThat(gate(PasswordServer.plainAddress(freshet), topic))
                .contains(
                        "--add --allow-principal User:bob --operation Write --transactional-id pay",
                        "--remove --deny-principal User:bob --operation Read --group '*'",
                        "User:bob has permissions"));
        add(admin, transactions);
        remove(admin, deny);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "bob", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
                .all()
                .get();
        assertThat(gate(PasswordServer.plainAddress(freshet), topic)).isEmpty();
    }

    @Test
    void aReturnWarnsOfRestoredAclsAndAFinishOfNarrowedOnes() throws Exception {
        String topic = source.createTopic("revoked", 1, Map.of());
        AclBinding revoked = acl(ALLOW, "eve", READ, TOPIC, topic);
        String[] switching = {"--topics", topic, "--quiet-period", "1s", "--accept", "access"};
        copy(topic, acl(ALLOW, "alice", WRITE, TOPIC, topic), revoked);
        eventually(
                () -> assertThat(admin.describeAcls(revoked.toFilter()).values().get())
                        .isNotEmpty());
        link.succeed("switch", switching);
        remove(admin, revoked);
        eventually(
                () -> assertThat(admin.describeAcls(revoked.toFilter()).values().get())
                        .isEmpty());

        link.succeed("return", "--topics", topic);
        assertThat(link.transcript().lines().filter(line -> line.startsWith("Warning:") && line.contains(topic)))
                .singleElement()
                .asString()
                .endsWith("--remove --allow-principal User:eve --operation Read --topic " + topic);

        link.succeed("switch", switching);
        link.succeed("finish", "--topics", topic);
        assertThat(link.transcript()).contains("Warning: Prefixed and wildcard topic ACLs", "topic DENY ACLs");
    }

    @Test
    void anOpenClusterNeedsAnExplicitChoice() throws Exception {
        String topic = source.createTopic("open", 1, Map.of());
        try (LinkedCluster cluster =
                new LinkedCluster(directory.resolve("open"), 1, Map.of("group.initial.rebalance.delay.ms", "0"))) {
            LinkCommandLine open = new LinkCommandLine(cluster.bootstrap());
            assertThat(open.run("create", "--source", secured, "--source-config", config)
                            .output())
                    .contains("no authorizer", "add --allow-open-access");
            open.succeed("create", "--source", source.bootstrap());
            assertThat(open.run("update", "--source", secured, "--source-config", config)
                            .output())
                    .contains("add --allow-open-access");
            open.succeed("update", "--source", secured, "--source-config", config, "--allow-open-access");

            LinkStore store = cluster.store();
            Link chosen = store.current().require("old");
            Link withoutChoice = new Link(
                    "old",
                    secured,
                    chosen.sourceClusterId(),
                    chosen.sealedSettings(),
                    chosen.selection(),
                    0,
                    chosen.localProducerIdsEnd());
            assertThat(store.change(store.current()).put(withoutChoice).commit().get())
                    .isTrue();
            open.succeed("update", "--source-config", config);
            open.awaitStatus("Problem:", "update old --allow-open-access");
            assertThat(open.run("rehearse", "--source-config", config).output()).contains("The rehearsal passed");
            open.succeed("update", "--allow-open-access");
            add(source.admin(), acl(ALLOW, "*", READ, TOPIC, topic));
            open.succeed("add", "--topics", topic, "--acls");
            open.awaitStatus("This was accepted");
            eventually(() ->
                    assertThat(gate(cluster.bootstrap(), topic)).contains("Failed to copy ACLs", "remove old --acls"));
        }
    }

    private static String gate(String bootstrap, String topic) {
        var check = new LinkRequests.Move("old", List.of(topic), 0, Set.of(), false);
        GateResult access = new BrokerCommands(Map.of("bootstrap.servers", bootstrap))
                .run(LinkRequests.encode("check", check), CutoverResult.class).gates().stream()
                        .filter(gate -> gate.gate().equals("access"))
                        .findAny()
                        .orElseThrow();
        return String.join("\n", access.findings());
    }

    private static void awaitNote(String... parts) {
        eventually(() -> assertThat(new ObjectMapper()
                        .readValue(link.run("status", "--output", "json").output(), LinkReport.class)
                        .notes())
                .anySatisfy(note -> assertThat(note).contains(parts)));
    }

    private static void copy(String topics, AclBinding... acls) throws Exception {
        add(source.admin(), acls);
        eventually(() -> assertThat(source.admin()
                        .describeAcls(AclBindingFilter.ANY)
                        .values()
                        .get())
                .contains(acls));
        link.succeed("add", "--topics", topics);
    }

    private static void write(String user, String topic) throws Exception {
        try (var producer = new KafkaProducer<>(client(user), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "value")).get();
        }
    }

    private static Map<String, Object> client(String user) {
        Map<String, Object> settings = new HashMap<>(as(user));
        settings.put("bootstrap.servers", freshet.bootstrap().split(",", -1)[1]);
        return settings;
    }

    private static Map<String, String> as(String user) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                MODULE + "username='" + user + "' password='" + user + "s secret';");
    }

    private static AclBinding acl(
            AclPermissionType permission, String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, permission));
    }

    private static void add(Admin cluster, AclBinding... acls) throws Exception {
        cluster.createAcls(List.of(acls)).all().get();
    }

    private static void remove(Admin cluster, AclBinding... acls) throws Exception {
        cluster.deleteAcls(Stream.of(acls).map(AclBinding::toFilter).toList())
                .all()
                .get();
    }
}
