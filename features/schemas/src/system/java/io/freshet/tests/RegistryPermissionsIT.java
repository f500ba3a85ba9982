// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Subjects have the ACLs of their topics, on both listeners of the schema registry. */
@Timeout(180)
class RegistryPermissionsIT {
    private static final String STRING = "{\"schema\": \"\\\"string\\\"\"}";
    private static final String LONG = "{\"schema\": \"\\\"long\\\"\"}";
    private static final String PROTO =
            "{\"schemaType\": \"PROTOBUF\", \"schema\": \"syntax = \\\"proto3\\\"; message Money {}\"}";
    private static final String IMPORTED = "/subjects/acme%2Fmoney.proto";

    @TempDir
    Path directory;

    @Test
    void producersRegisterAndConsumersRead() throws Exception {
        try (EmbeddedServer server =
                        PasswordServer.start(directory.resolve("data"), Map.of("registry.listener", "127.0.0.1:0"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", PasswordServer.plainAddress(server)))) {
            admin.createAcls(List.of(onOrders("alice", AclOperation.WRITE), onOrders("eve", AclOperation.READ)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            String own = server.registryUrl().substring("http://".length());
            HttpVisitor operator = HttpVisitor.as("admin", "admins secret", own);
            HttpVisitor producer = HttpVisitor.as("alice", "alices secret", own);
            HttpVisitor consumer = HttpVisitor.as("eve", "eves secret", server.http() + "/registry");
            await().until(() -> consumer.get("/subjects/orders-value/versions").statusCode() == 404);

            assertOk(producer.send("POST", "/subjects/orders-value/versions", STRING));
            assertOk(operator.send("POST", "/subjects/wages-value/versions", LONG));
            assertOk(producer.send("POST", "/subjects/orders-acme.Order/versions", STRING));
            assertOk(producer.send("POST", IMPORTED + "/versions", PROTO));
            assertOk(producer.send("POST", "/contexts/.test/subjects/orders-key/versions", STRING));
            assertOk(consumer.get("/schemas/ids/1"));
            assertOk(consumer.get(IMPORTED + "/versions/1"));
            assertOk(consumer.send("POST", "/subjects/orders-value", STRING));
            assertThat(consumer.get("/subjects").body())
                    .contains("orders-value")
                    .doesNotContain("wages");
            assertThat(consumer.get("/schemas").body()).contains("orders-value").doesNotContain("wages");

            assertError(consumer.get("/schemas/ids/2"), 403, 40301);
            assertError(consumer.send("POST", "/subjects/orders-key/versions", STRING), 403, 40301);
            assertError(consumer.send("POST", "/subjects/other.proto/versions", PROTO), 403, 40301);
            assertError(producer.send("POST", "/subjects/wages-value/versions", LONG), 403, 40301);
            String changed = PROTO.replace("Money {}", "Money {} message Other {}");
            assertError(producer.send("POST", IMPORTED + "/versions", changed), 403, 40301);
            assertOk(operator.send("POST", IMPORTED + "/versions", changed));
            assertOk(producer.send("POST", IMPORTED + "/versions", changed));
            assertError(producer.send("DELETE", "/subjects/orders-value", ""), 403, 40301);
            assertError(producer.send("DELETE", IMPORTED, ""), 403, 40301);
            for (String path : List.of("/config", "/config/orders-value", "/config/:.test:")) {
                assertError(producer.send("PUT", path, "{\"compatibility\": \"NONE\"}"), 403, 40301);
            }
            assertError(HttpVisitor.as("", "", own).get("/subjects"), 401, 40101);
            assertThat(operator.get("/api/topics").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void anAuthorizerWithoutHttpAuthenticationRulesOutChanges() throws Exception {
        try (EmbeddedServer server = PasswordServer.start(directory.resolve("data"), Map.of("http.login", "none"))) {
            HttpVisitor anonymous = HttpVisitor.as("", "", server.http() + "/registry");

            HttpResponse<String> denied = anonymous.send("POST", "/subjects/orders-value/versions", STRING);

            assertError(denied, 403, 40301);
            assertThat(denied.body()).contains("registry.access=write");
            assertThat(anonymous.get("/subjects").body()).isEqualTo("[]");
        }
    }

    private static AclBinding onOrders(String user, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static void assertOk(HttpResponse<String> response) {
        assertThat(response.statusCode())
                .as("%s: %s", response, response.body())
                .isEqualTo(200);
    }

    private static void assertError(HttpResponse<String> response, int status, int code) {
        assertThat(response.statusCode())
                .as("%s: %s", response, response.body())
                .isEqualTo(status);
        assertThat(response.body()).contains("\"error_code\":" + code, "\"message\":");
    }
}
