// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The catalog authorizes the operation that it executes, whatever the request resembles. */
@Timeout(180)
class CatalogRoutesIT {
    private static final String TABLES = "/iceberg/v1/namespaces/shop/tables";
    private static final String RENAME = """
            {"source": {"namespace": ["shop"], "name": "metrics"}, "destination": {"namespace": ["shop"], "name": "mine"}}""";
    private static final String DISGUISED_COMMIT = """
            {"requirements": [{"type": "assert-current-schema-id", "current-schema-id": 0, "note": {"type": "assert-create"}}],
             "updates": [{"action": "set-properties", "updates": {"changed": "yes"}}]}""";

    @TempDir
    Path directory;

    private static void createTable(HttpVisitor owner) throws Exception {
        String table = """
                {"name": "metrics", "schema": {"type": "struct", "fields": [{"id": 1, "name": "n", "type": "int", "required": true}]}}""";
        assertThat(owner.send("POST", "/iceberg/v1/namespaces", "{\"namespace\": [\"shop\"]}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(owner.send("POST", TABLES, table).statusCode()).isEqualTo(200);
    }

    private static void assertUnchanged(HttpVisitor owner) throws Exception {
        assertThat(owner.get(TABLES + "/metrics").body())
                .contains("metadata-location")
                .doesNotContain("changed");
    }

    @Test
    void aUserWithoutAclsOnATableCannotRenameOrChangeIt() throws Exception {
        try (EmbeddedServer server = PasswordServer.start(directory.resolve("data"));
                Admin admin = new Clients(PasswordServer.plainAddress(server)).admin()) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                            new AccessControlEntry("User:eve", "*", AclOperation.CREATE, AclPermissionType.ALLOW))))
                    .all()
                    .get();
            HttpVisitor owner = HttpVisitor.as("admin", "admins secret", server.http());
            HttpVisitor eve = HttpVisitor.as("eve", "eves secret", server.http());
            createTable(owner);

            assertThat(eve.send("POST", TABLES + "/metrics", DISGUISED_COMMIT).statusCode())
                    .isEqualTo(403);
            assertThat(eve.send("POST", "/iceberg/v1/tables/rename", RENAME).statusCode())
                    .isEqualTo(403);
            assertThat(eve.send("GET", "/iceberg/v1/tables/rename", RENAME).statusCode())
                    .isEqualTo(406);
            assertUnchanged(owner);
            assertThatChoosingATableNameNeedsCreate(server, admin);
            assertThatATableKeepsTheAclsOfADeletedTopic(owner, eve, admin);
        }
    }

    private static void assertThatATableKeepsTheAclsOfADeletedTopic(HttpVisitor owner, HttpVisitor eve, Admin admin)
            throws Exception {
        admin.createAcls(List.of(allow("eve", "shop.metrics", AclOperation.ALL)))
                .all()
                .get();
        await().until(() -> eve.get(TABLES + "/metrics").statusCode() == 200);
        String bind = """
                {"requirements": [], "updates": [
                 {"action": "set-properties", "updates": {"freshet.topic": "payroll", "freshet.topic-id": "deleted"}}]}""";
        assertThat(owner.send("POST", TABLES + "/metrics", bind).statusCode()).isEqualTo(200);

        assertThat(eve.get(TABLES + "/metrics").body())
                .contains("requires the READ permission on the topic")
                .doesNotContain("payroll");
        assertThat(eve.get(TABLES).body()).doesNotContain("metrics");
        assertThat(eve.send("DELETE", TABLES + "/metrics", "").statusCode()).isEqualTo(403);
        assertUnchanged(owner);
    }

    private static AclBinding allow(String user, String topic, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static void assertThatChoosingATableNameNeedsCreate(EmbeddedServer server, Admin admin) throws Exception {
        admin.createAcls(List.of(
                        allow("alice", "alices", AclOperation.ALL),
                        allow("alice", "shop.metrics", AclOperation.CREATE)))
                .all()
                .get();
        Map<String, String> authentication = Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"alice\" password=\"alices secret\";");
        List<Map<String, String>> denied = List.of(
                Map.of("table.name", "payments"),
                Map.of("table.namespace", "shop"),
                Map.of("automq.table.topic.namespace", "fresh"));
        try (Admin alice = new Clients(server.bootstrap().split(",", -1)[1], authentication).admin()) {
            for (Map<String, String> configs : denied) {
                assertDenied(alice.createTopics(List.of(new NewTopic("alices", 1, (short) 1).configs(configs)))
                        .all());
            }
            alice.createTopics(List.of(new NewTopic("alices", 1, (short) 1)))
                    .all()
                    .get();
            denied.forEach(configs -> assertDenied(set(alice, configs)));

            // She may create a table of this name, but the one that exists is not hers.
            set(alice, Map.of("table.enable", "true", "table.namespace", "shop", "table.name", "metrics"))
                    .get();
            HttpVisitor visitor = HttpVisitor.as("alice", "alices secret", server.http());
            await().atMost(Duration.ofSeconds(90))
                    .untilAsserted(() ->
                            assertThat(visitor.get("/api/tables").body()).contains("created by another application"));
            assertThat(visitor.get(TABLES + "/metrics").statusCode()).isEqualTo(403);
            assertThat(visitor.send("DELETE", TABLES + "/metrics", "").statusCode())
                    .isEqualTo(403);
        }
    }

    private static KafkaFuture<Void> set(Admin admin, Map<String, String> configs) {
        List<AlterConfigOp> changes = configs.entrySet().stream()
                .map(config -> new AlterConfigOp(
                        new ConfigEntry(config.getKey(), config.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        return admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "alices"), changes))
                .all();
    }

    private static void assertDenied(KafkaFuture<Void> result) {
        assertThatThrownBy(result::get)
                .cause()
                .isInstanceOf(TopicAuthorizationException.class)
                .hasMessageContaining("CREATE permission");
    }

    @Test
    void changesWithoutAuthenticationNeedTheAclsOfTheAnonymousUser() throws Exception {
        Map<String, String> settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true");
        try (EmbeddedServer server = EmbeddedServer.start(directory.resolve("data"), settings);
                Admin admin = new Clients(server.bootstrap()).admin()) {
            HttpVisitor anyone = HttpVisitor.as("", "", server.http());
            createTable(anyone);
            assertThat(anyone.send("POST", TABLES + "/metrics/sign", "{}").body())
                    .contains("does not authenticate users");
            admin.createAcls(List.of(allow("alice", "shop.metrics", AclOperation.ALL)))
                    .all()
                    .get();

            await().untilAsserted(() -> assertThat(
                            anyone.send("POST", TABLES + "/metrics", "{\"requirements\": [], \"updates\": []}")
                                    .body())
                    .contains("User:ANONYMOUS lacks the WRITE permission"));
            assertThat(anyone.send("DELETE", TABLES + "/metrics", "").statusCode())
                    .isEqualTo(403);
            assertThat(anyone.send("POST", "/iceberg/v1/tables/rename", RENAME).statusCode())
                    .isEqualTo(403);
            assertUnchanged(anyone);
        }
    }

    @Test
    void aReadOnlyCatalogDoesNotChangeATableNamedMetrics() throws Exception {
        try (EmbeddedServer server = start("write")) {
            createTable(HttpVisitor.as("", "", server.http()));
        }
        try (EmbeddedServer server = start("read")) {
            HttpVisitor anyone = HttpVisitor.as("", "", server.http());

            assertThat(anyone.send("DELETE", TABLES + "/metrics", "").statusCode())
                    .isEqualTo(403);
            assertThat(anyone.send("POST", TABLES + "/metrics", DISGUISED_COMMIT)
                            .statusCode())
                    .isEqualTo(403);
            assertThat(anyone.send("GET", "/iceberg/v1/tables/rename", RENAME).statusCode())
                    .isEqualTo(406);
            assertThat(anyone.send("POST", TABLES + "/metrics/metrics", "{}").statusCode())
                    .as("a scan report")
                    .isEqualTo(204);
            assertUnchanged(anyone);
        }
    }

    private EmbeddedServer start(String access) {
        return EmbeddedServer.start(directory.resolve("data"), Map.of("table.catalog.access", access));
    }
}
