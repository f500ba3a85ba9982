// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.undo.UndoCommands;
import io.freshet.broker.undo.UndoReport;
import io.freshet.command.client.BrokerCommands;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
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

/** An undelete gives nobody access that they lacked. */
@Slow.Security
@Timeout(120)
class UndoPermissionsIT {
    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @Test
    void onlyThoseWhoCouldReadATopicGetItBack(@TempDir Path data) throws Exception {
        Map<String, String> settings = Map.of(
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name",
                "SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.mechanism.inter.broker.protocol",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                MODULE + "username=admin password=secret user_admin=secret user_owner=secret user_other=secret;",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin");
        try (EmbeddedServer server = EmbeddedServer.start(data.resolve("node"), settings);
                Admin admin = Admin.create(client(server, "admin"))) {
            admin.createAcls(List.of(
                            allow("*", ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE),
                            allow("owner", ResourceType.TOPIC, "hr-", AclOperation.ALL),
                            allow("owner", ResourceType.TOPIC, "public-", AclOperation.ALL),
                            allow("other", ResourceType.TOPIC, "public-", AclOperation.ALL),
                            allow("other", ResourceType.TOPIC, "hr-visible", AclOperation.DESCRIBE)))
                    .all()
                    .get();
            List<String> topics = List.of("hr-wages", "hr-visible");
            admin.createTopics(topics.stream()
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
            admin.deleteTopics(topics).all().get();
            BrokerCommands owner = new BrokerCommands(client(server, "owner"));
            BrokerCommands other = new BrokerCommands(client(server, "other"));

            assertThat(other.run(PeerRequest.about(UndoCommands.LIST), UndoReport.class)
                            .topics())
                    .map(UndoReport.Deleted::name)
                    .containsExactly("hr-visible");
            assertThatThrownBy(() -> undelete(other, "hr-wages", "public-copy"))
                    .hasMessageContaining("No deleted topic");
            assertThatThrownBy(() -> undelete(other, "hr-visible", "public-copy"))
                    .hasMessageContaining("not authorized to READ");
            assertThatThrownBy(() -> other.run(
                            new PeerRequest(UndoCommands.PURGE, Map.of(UndoCommands.TOPIC, "hr-visible")),
                            Object.class))
                    .hasMessageContaining("not authorized to DELETE");
            assertThatThrownBy(() -> undelete(owner, "hr-wages", "public-copy"))
                    .hasMessageContaining("[User:other] can read public-copy");
            assertThatThrownBy(() -> undelete(owner, "hr-wages", "elsewhere"))
                    .hasMessageContaining("not authorized to CREATE");

            // The name is given to another team.
            admin.createAcls(List.of(allow("other", ResourceType.TOPIC, "hr-wages", AclOperation.ALL)))
                    .all()
                    .get();
            assertThatThrownBy(() -> undelete(other, "hr-wages", "hr-wages"))
                    .hasMessageContaining("ALTER on the cluster");
            undelete(new BrokerCommands(client(server, "admin")), "hr-wages", "hr-old-wages");
            undelete(owner, "hr-visible", "hr-visible");

            assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrder("hr-old-wages", "hr-visible");
        }
    }

    private static void undelete(BrokerCommands user, String topic, String name) {
        user.run(
                new PeerRequest(UndoCommands.UNDELETE, Map.of(UndoCommands.TOPIC, topic, UndoCommands.AS, name)),
                Object.class);
    }

    private static AclBinding allow(String user, ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, name.endsWith("-") ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static Map<String, Object> client(EmbeddedServer server, String user) {
        return Map.of(
                "bootstrap.servers",
                server.bootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                MODULE + "username=" + user + " password=secret;");
    }
}
