// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.server.WalDevices;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        try (SmallServer server = PasswordServer.start(directory.resolve("data"));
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
        }
    }

    @Test
    void aReadOnlyCatalogDoesNotChangeATableNamedMetrics() throws Exception {
        try (SmallServer server = start("write")) {
            createTable(HttpVisitor.as("", "", server.http()));
        }
        try (SmallServer server = start("read")) {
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

    private SmallServer start(String access) {
        return SmallServer.start(
                directory.resolve("data"), 0, WalDevices.ofThisMachine(), Map.of("table.catalog.access", access));
    }
}
