// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tests.kit.FreshetProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the packaged server logs changes and denied requests. */
@Slow.Security
class AuditLogST {
    private static final String SECRET = "nobody-may-read-this";
    private static final String CALLER = "User:ANONYMOUS at 127.0.0.1 ";

    @TempDir
    Path directory;

    @Test
    void eachChangeHasOneLineAndNoLineHasASecret() throws Exception {
        String log;
        try (FreshetProcess server = FreshetProcess.start(
                directory.resolve("data"),
                "--override=authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "--override=allow.everyone.if.no.acl.found=true")) {
            try (Admin admin = new Clients("127.0.0.1:" + server.port()).admin()) {
                changeTopic(admin);
                changeUsers(admin);
                changeQuotas(admin);
                beDenied(admin);
            }
            server.stop();
            log = Files.readString(server.logFile());
        }

        assertThat(log)
                .doesNotContain(SECRET)
                .containsOnlyOnce("User:ANONYMOUS is Denied operation = DESCRIBE from host = 127.0.0.1"
                        + " on resource = Topic:LITERAL:wages");
        assertThat(log.lines()
                        .filter(line -> line.contains(CALLER))
                        .map(line -> line.substring(line.indexOf(CALLER) + CALLER.length())))
                .satisfiesExactly(
                        line -> assertThat(line).isEqualTo("created topic wages"),
                        line -> assertThat(line).isEqualTo("added partitions to topic wages"),
                        line -> assertThat(line).contains("configuration", "wages", "table.schema.registry"),
                        line -> assertThat(line).startsWith("deleted topic wages"),
                        line -> assertThat(line).isEqualTo("set the SCRAM-SHA-512 password of user two?lines"),
                        line -> assertThat(line).isEqualTo("deleted the SCRAM-SHA-512 password of user two?lines"),
                        line -> assertThat(line).contains("changed quotas", "alice", "producer_byte_rate"),
                        line -> assertThat(line).contains("added the ACL", "wages", "DENY"),
                        line -> assertThat(line).contains("deleted the ACL", "wages"));
    }

    private static void changeTopic(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("wages", 1, (short) 1))).all().get();
        admin.createPartitions(Map.of("wages", NewPartitions.increaseTo(2)))
                .all()
                .get();
        ConfigEntry registry = new ConfigEntry("table.schema.registry", "http://me:" + SECRET + "@127.0.0.1:1");
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "wages"),
                        List.of(new AlterConfigOp(registry, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        admin.deleteTopics(List.of("wages")).all().get();
    }

    private static void changeUsers(Admin admin) throws Exception {
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_512;
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "two\nlines", new ScramCredentialInfo(mechanism, 4096), SECRET)))
                .all()
                .get();
        assertThatThrownBy(() -> admin.alterUserScramCredentials(List.of(
                                new UserScramCredentialDeletion("two\nlines", mechanism),
                                new UserScramCredentialDeletion("nobody", mechanism)))
                        .all()
                        .get())
                .hasCauseInstanceOf(ResourceNotFoundException.class);
    }

    private static void changeQuotas(Admin admin) {
        assertThatThrownBy(() -> admin.alterClientQuotas(
                                List.of(quota("alice", "producer_byte_rate"), quota("bob", "no_such_rate")))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidRequestException.class);
    }

    private static ClientQuotaAlteration quota(String user, String name) {
        return new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)),
                List.of(new ClientQuotaAlteration.Op(name, 1024.0)));
    }

    private static void beDenied(Admin admin) throws Exception {
        AclBinding deny = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "wages", PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.DENY));
        admin.createAcls(List.of(deny)).all().get();
        for (int i = 0; i < 5; i++) {
            assertThatThrownBy(() -> admin.describeTopics(List.of("wages"))
                            .allTopicNames()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        admin.deleteAcls(List.of(deny.toFilter())).all().get();
    }
}
