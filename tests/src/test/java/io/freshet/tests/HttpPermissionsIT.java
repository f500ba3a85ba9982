// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.types.Types;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Logging in at the HTTP listener as a Kafka user, and what that user's ACLs mean there. */
@Timeout(180)
class HttpPermissionsIT {
    @TempDir
    static Path directory;

    private static EmbeddedServer server;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        server = PasswordServer.start(directory.resolve("data"), Map.of("console.changes.enable", "true"));
        admin = Admin.create(Map.of("bootstrap.servers", PasswordServer.plainAddress(server)));
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("wages", 1, (short) 1)))
                .all()
                .get(60, TimeUnit.SECONDS);
        admin.createAcls(List.of(
                        allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE),
                        allow(ResourceType.TOPIC, "orders", AclOperation.READ),
                        allow(ResourceType.GROUP, "billing", AclOperation.DESCRIBE)))
                .all()
                .get(60, TimeUnit.SECONDS);
        for (String group : List.of("billing", "payroll")) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(
                                    new TopicPartition("orders", 0), new OffsetAndMetadata(0),
                                    new TopicPartition("wages", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:alice", "*", operation, AclPermissionType.ALLOW));
    }

    @AfterAll
    static void stop() {
        if (admin != null) {
            admin.close(Duration.ofSeconds(10));
        }
        if (server != null) {
            server.close();
        }
    }

    private static HttpVisitor as(String user) {
        return HttpVisitor.as(user, user + "s secret", server.http());
    }

    private static String page(String user, String path) throws Exception {
        HttpResponse<String> response = as(user).get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    @Test
    void eachRouteAsksForWhatItsRowSpecifies() throws Exception {
        assertThat(HttpRouteRows.ALL.stream()
                        .flatMap(row -> row.methods().stream().map(method -> method + " " + row.template())))
                .as("each route and method needs a row in HttpRouteRows")
                .containsExactlyInAnyOrderElementsOf(server.httpRoutes().stream()
                        .flatMap(route -> route.methods().stream().map(method -> method + " " + route.template()))
                        .toList());
        await().atMost(Duration.ofSeconds(60))
                .until(() -> page("admin", "/api/groups").contains("billing"));
        SoftAssertions softly = new SoftAssertions();
        for (HttpRouteRows.Row row : HttpRouteRows.ALL) {
            for (String method : row.methods()) {
                for (int i = 0; i < HttpRouteRows.CALLERS.size(); i++) {
                    String caller = HttpRouteRows.CALLERS.get(i);
                    HttpResponse<String> response = as(caller).send(method, row.path(), row.body());
                    softly.assertThat(response.statusCode())
                            .as("%s %s as '%s': %s", method, row.path(), caller, response.body())
                            .isEqualTo(row.statuses().get(i));
                }
            }
        }
        softly.assertAll();
    }

    @Test
    void anUnknownPathIsNotFoundAfterAuthentication() throws Exception {
        for (String path : List.of("/metrics/other", "/api/cost/more", "/api/nothing", "/api%2Fstorage/wals")) {
            assertThat(as("").get(path).statusCode()).as(path).isEqualTo(401);
            assertThat(as("eve").get(path).statusCode()).as(path).isEqualTo(404);
            assertThat(as("admin").get(path).statusCode()).as(path).isEqualTo(404);
        }
    }

    @Test
    void pagesNameOnlyWhatTheUserMaySee() throws Exception {
        assertThat(page("admin", "/api/topics")).contains("\"orders\"", "\"wages\"");
        assertThat(page("alice", "/api/topics")).contains("\"orders\"").doesNotContain("wages");
        assertThat(page("eve", "/api/topics")).contains("\"total\":0");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> page("admin", "/api/groups").contains("payroll"));
        assertThat(page("alice", "/api/groups")).contains("billing", "orders").doesNotContain("payroll", "wages");
        assertThat(page("alice", "/api/groups/billing")).contains("orders").doesNotContain("wages");
        assertThat(as("alice").get("/api/groups/payroll").statusCode()).isEqualTo(403);
        assertThat(page("alice", "/api/topics/orders")).contains("billing").doesNotContain("payroll");
        for (String page : List.of("/api/events", "/api/cost", "/api/what-if")) {
            assertThat(page("alice", page)).doesNotContain("wages");
        }
        assertThat(page("admin", "/api/events")).contains("wages");
        assertThat(page("alice", "/api/topics/orders/records")).contains("\"records\":[]");
        for (String topic : List.of("wages", "absent")) {
            HttpResponse<String> rejected = as("alice").get("/api/topics/" + topic + "/records");
            assertThat(rejected.statusCode())
                    .as("whether it exists is not told")
                    .isEqualTo(403);
            assertThat(rejected.body()).contains("User:alice lacks the READ permission on the topic " + topic);
            assertThat(as("alice").get("/api/storage/topics/" + topic).statusCode())
                    .isEqualTo(403);
        }
    }

    @Test
    void deletedTopicsAreListedForThoseWhoMayDescribeThem() throws Exception {
        List<String> names = List.of("drafts", "bonuses");
        admin.createAcls(List.of(allow(ResourceType.TOPIC, "drafts", AclOperation.DESCRIBE)))
                .all()
                .get(60, TimeUnit.SECONDS);
        admin.createTopics(names.stream()
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all()
                .get(60, TimeUnit.SECONDS);
        admin.deleteTopics(names).all().get(60, TimeUnit.SECONDS);

        assertThat(page("admin", "/api/deleted")).contains(names);
        assertThat(page("alice", "/api/deleted")).contains("drafts").doesNotContain("bonuses");
        assertThat(page("alice", "/api/storage/streams")).contains("drafts-0").doesNotContain("bonuses");
        assertThat(page("eve", "/api/deleted")).isEqualTo("{\"topics\":[],\"records\":[]}");
    }

    @Test
    void recordsAreWrittenByThoseWhoMay() throws Exception {
        String path = "/api/topics/letters/records";
        admin.createTopics(List.of(new NewTopic("letters", 1, (short) 1))).all().get(60, TimeUnit.SECONDS);
        String record = "{\"key\": {\"text\": \"k\"}, \"value\": {\"base64\": \"/wE=\"}}";
        assertThat(as("").send("POST", path, record).statusCode()).isEqualTo(401);
        HttpResponse<String> rejected = as("alice").send("POST", path, record);
        assertThat(rejected.statusCode()).isEqualTo(403);
        assertThat(rejected.body()).contains("lacks the WRITE permission on the topic letters");
        assertThat(as("admin").send("POST", path, record).body()).isEqualTo("{\"partition\":0,\"offset\":0}");
        assertThat(page("admin", path)).contains("\"text\":\"/wE=\",\"isText\":false");
        assertThat(as("admin")
                        .send("POST", path, "{\"value\": {\"base64\": \"?\"}}")
                        .body())
                .contains("Invalid Base64");
        assertThat(as("admin")
                        .send("POST", "/api/topics/__consumer_offsets/records", record)
                        .statusCode())
                .isEqualTo(403);
        assertThat(as("admin").send("POST", "/api/topics", record).statusCode()).isEqualTo(400);
    }

    @Test
    void producingCreatesATopicOnlyWithThePermissionToCreateIt() throws Exception {
        String path = "/api/topics/fresh/records";
        admin.createAcls(List.of(allow(ResourceType.TOPIC, "fresh", AclOperation.WRITE)))
                .all()
                .get(60, TimeUnit.SECONDS);

        HttpResponse<String> denied = await().atMost(Duration.ofSeconds(30))
                .until(
                        () -> as("alice").send("POST", path, "{}"),
                        response -> !response.body().contains("WRITE"));

        assertThat(denied.body()).contains("lacks the CREATE permission on the topic fresh");
        assertThat(as("admin").get("/api/topics/fresh").statusCode()).isEqualTo(404);
        assertThat(as("admin").send("POST", path, "{}").statusCode()).isEqualTo(200);
        assertThat(as("alice").send("POST", path, "{}").statusCode()).isEqualTo(200);
        assertThat(as("alice").send("POST", path, "{\"partition\": 7}").body()).contains("Partition 7 does not exist");
    }

    @Test
    void recordsCountAgainstTheQuotasOfTheUser() throws Exception {
        String path = "/api/topics/metered/records";
        String record = "{\"value\": {\"text\": \"" + "x".repeat(10_000) + "\"}}";
        admin.createTopics(List.of(new NewTopic("metered", 1, (short) 1))).all().get(60, TimeUnit.SECONDS);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "carol", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "carols secret")))
                .all()
                .get(60, TimeUnit.SECONDS);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "carol")),
                        List.of(
                                new ClientQuotaAlteration.Op("producer_byte_rate", 10.0),
                                new ClientQuotaAlteration.Op("consumer_byte_rate", 10.0)))))
                .all()
                .get(60, TimeUnit.SECONDS);
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "metered", PatternType.LITERAL),
                        new AccessControlEntry("User:carol", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                .all()
                .get(60, TimeUnit.SECONDS);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> as("carol").send("POST", path, record).statusCode() == 200);

        assertThat(as("carol").send("POST", path, record).body())
                .contains("User:carol has exceeded the quota producer_byte_rate");
        assertThat(as("carol").get(path).statusCode()).isEqualTo(200);
        assertThat(as("carol").get(path).body()).contains("User:carol has exceeded the quota consumer_byte_rate");
        assertThat(as("admin").get(path).statusCode()).isEqualTo(200);
    }

    @Test
    void noEndpointShowsASecret() throws Exception {
        String url = "http://svc:planted@" + server.http();
        admin.createTopics(List.of(new NewTopic("guarded", 1, (short) 1)
                        .configs(Map.of(
                                "table.enable",
                                "true",
                                "table.value.format",
                                "avro",
                                "table.lag.ms",
                                "500",
                                "table.schema.registry",
                                url,
                                "table.schema.subject",
                                url))))
                .all()
                .get(60, TimeUnit.SECONDS);
        String withSchemaId = "{\"key\": {\"text\": \"k\", \"schemaId\": 1}, \"value\": {\"text\": \"v\"}}";
        assertThat(as("admin")
                        .send("POST", "/api/topics/guarded/records", withSchemaId)
                        .statusCode())
                .isEqualTo(200);
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(page("admin", "/iceberg/v1/namespaces/topics/tables/guarded"))
                        .doesNotContain("planted"));

        for (HttpRouteRows.Row row : HttpRouteRows.ALL) {
            if (row.methods().contains("GET")) {
                String path = row.path().replace("orders", "guarded");
                assertThat(as("admin").get(path).body()).as(path).doesNotContain("planted", "admins secret");
            }
        }
        assertThat(page("admin", "/api/topics/guarded")).contains("\"table.schema.registry\":\"[hidden]\"");
        assertThat(page("admin", "/api/topics/guarded/records")).contains("\"problem\":\"");
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "guarded");
        Config described = admin.describeConfigs(List.of(topic), new DescribeConfigsOptions().includeSynonyms(true))
                .all()
                .get(60, TimeUnit.SECONDS)
                .get(topic);
        assertThat(described.get("table.schema.subject").isSensitive()).isTrue();
        assertThat(described.get("table.schema.subject").value()).isNull();
        assertThat(described.toString()).doesNotContain("planted");
    }

    @Test
    void noEndpointNamesATopicThatTheUserMayNotDescribe() throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("balance.exclude.topics", "orders,wages"), AlterConfigOp.OpType.SET))))
                .all()
                .get(60, TimeUnit.SECONDS);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> page("admin", "/api/balance").contains("wages"));

        for (HttpRouteRows.Row row : HttpRouteRows.ALL) {
            if (row.methods().contains("GET") && !row.path().startsWith("/metrics")) {
                assertThat(as("alice").get(row.path()).body()).as(row.path()).doesNotContain("wages");
            }
        }
        assertThat(page("alice", "/api/balance")).contains("orders");
    }

    @Test
    void anotherWayOfWritingAPathHelpsNobody() throws Exception {
        for (String path : List.of("/%61pi/storage/wals", "/api/storage/%74opics/wages", "/api/%73torage")) {
            assertThat(as("").get(path).statusCode()).as(path).isEqualTo(401);
            assertThat(as("eve").get(path).statusCode()).as(path).isEqualTo(403);
        }
        assertThat(as("alice").get("/api/storage/%74opics/wages").statusCode()).isEqualTo(403);
    }

    @Test
    void brokenCredentialsAreTheCallersMistake() throws Exception {
        for (String broken : List.of("Basic ?", "Basic", "Basic YWxpY2U=")) {
            HttpResponse<String> response = new HttpVisitor(server.http(), "Authorization", broken).get("/api/topics");
            assertThat(response.statusCode()).as(broken).isIn(400, 401);
        }
    }

    @Test
    void aSessionLastsUntilTheUserLogsOut() throws Exception {
        HttpVisitor browser = as("");
        HttpResponse<String> in = browser.logIn("alice", "alices secret", "https://kafka.example");
        assertThat(in.statusCode()).as(in.body()).isEqualTo(204);
        String cookie = in.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie).contains("HttpOnly", "SameSite=Strict", "Secure").doesNotContain("Path", "secret");
        HttpVisitor inside = browser.showing(cookie.substring(0, cookie.indexOf(';')));
        assertThat(inside.get("/api/login").body()).contains("\"user\":\"User:alice\"");
        assertThat(inside.get("/api/topics").body()).contains("orders").doesNotContain("wages");
        assertThat(inside.send("DELETE", "/api/login", "").statusCode()).isEqualTo(204);
        assertThat(inside.get("/api/topics").statusCode()).isEqualTo(401);
    }

    @Test
    void whoRepeatsAWrongPasswordWaitsAndNobodyElse() throws Exception {
        HttpVisitor forgetful = HttpVisitor.as("eve", "old secret", server.http());
        await().atMost(Duration.ofSeconds(30))
                .until(() -> forgetful.get("/api/topics").statusCode(), status -> status == 429);
        assertThat(as("").logIn("alice", "alices secret", "http://localhost").statusCode())
                .isEqualTo(204);
        assertThat(page("alice", "/api/topics")).contains("orders");
        assertThat(HttpVisitor.as("nobody", "x", server.http())
                        .get("/api/topics")
                        .body())
                .contains("Wrong user or password");
    }

    private static RESTCatalog catalog(String user) {
        RESTCatalog catalog = new RESTCatalog();
        catalog.initialize(
                "freshet",
                Map.of(
                        "uri",
                        "http://" + server.http() + "/iceberg",
                        "io-impl",
                        ClientFiles.class.getName(),
                        "rest.auth.type",
                        "basic",
                        "rest.auth.basic.username",
                        user,
                        "rest.auth.basic.password",
                        user + "s secret"));
        return catalog;
    }

    @Test
    void tablesTakeThePermissionsOfTheirTopics() throws Exception {
        Schema schema = new Schema(Types.NestedField.required(1, "id", Types.LongType.get()));
        TableIdentifier own = TableIdentifier.of("shop", "prices");
        TableIdentifier other = TableIdentifier.of("shop", "salaries");
        admin.createAcls(List.of(
                        allow(ResourceType.TOPIC, "shop.prices", AclOperation.CREATE),
                        allow(ResourceType.TOPIC, "shop.prices", AclOperation.READ)))
                .all()
                .get(60, TimeUnit.SECONDS);
        try (RESTCatalog all = catalog("admin");
                RESTCatalog some = catalog("alice")) {
            assertThatThrownBy(() -> some.createNamespace(Namespace.of("shop")))
                    .isInstanceOf(ForbiddenException.class)
                    .hasMessageContaining("lacks the CREATE permission on the cluster");
            all.createNamespace(Namespace.of("shop"));
            all.createTable(other, schema);
            Table created = some.createTable(own, schema);
            assertThat(some.listTables(Namespace.of("shop"))).containsExactly(own);
            assertThat(all.listTables(Namespace.of("shop"))).containsExactlyInAnyOrder(own, other);
            assertThatThrownBy(() -> some.loadTable(other)).isInstanceOf(ForbiddenException.class);
            assertThatThrownBy(() -> some.renameTable(own, TableIdentifier.of("shop", "x")))
                    .isInstanceOf(ForbiddenException.class);
            assertThatThrownBy(() -> some.dropTable(own, true)).isInstanceOf(ForbiddenException.class);
            assertThatThrownBy(() -> created.updateProperties().set("a", "b").commit())
                    .isInstanceOf(ForbiddenException.class)
                    .hasMessageContaining("WRITE");
            all.loadTable(own).updateProperties().set("a", "b").commit();
        }
    }

    @Test
    void aSessionEndsWithThePassword() throws Exception {
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "bob", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "bobs secret")))
                .all()
                .get(60, TimeUnit.SECONDS);
        HttpVisitor bob = HttpVisitor.as("bob", "bobs secret", server.http());
        await().atMost(Duration.ofSeconds(30))
                .until(() -> bob.get("/api/topics").statusCode(), status -> status == 200);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_256)))
                .all()
                .get(60, TimeUnit.SECONDS);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> bob.get("/api/topics").statusCode(), status -> status == 401);
    }
}
