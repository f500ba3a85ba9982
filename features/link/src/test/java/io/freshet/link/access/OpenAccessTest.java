// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.config.ServerConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class OpenAccessTest {
    private static final AclBinding PUBLIC =
            Acls.allow(Acls.EVERYONE, "*", AclOperation.WRITE, Acls.literal(ResourceType.TOPIC, "a"));

    private static OpenAccess access(String protocol, Map<String, String> more, AclBinding... acls) {
        Map<String, String> values = new HashMap<>(more);
        values.putAll(Map.of(
                "process.roles",
                "broker",
                "node.id",
                "1",
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.bootstrap.servers",
                "localhost:9093",
                "log.dirs",
                "/unused"));
        values.put("listeners", "PLAINTEXT://127.0.0.1:9092,USERS://127.0.0.1:9094");
        values.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:" + protocol);
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        return new OpenAccess(ServerConfig.of(values), List.of(acls));
    }

    @Test
    void anAuthorizerCanLetAnyoneWrite() {
        assertThat(access("PLAINTEXT", Map.of()).warning()).isEmpty();
        assertThat(access("PLAINTEXT", Map.of()).isOpenedBy(PUBLIC)).isTrue();
        assertThat(access("PLAINTEXT", Map.of("super.users", Acls.ANONYMOUS)).warning())
                .isPresent();
        assertThat(access("SSL", Map.of(), PUBLIC).warning()).isPresent();
        assertThat(access("PLAINTEXT", Map.of("allow.everyone.if.no.acl.found", "true"))
                        .warning())
                .isPresent();
    }

    @Test
    void deletingRecordsCountsAsWriting() {
        AclBinding purge = Acls.allow(Acls.EVERYONE, "*", AclOperation.DELETE, PUBLIC.pattern());
        assertThat(access("PLAINTEXT", Map.of()).isOpenedBy(purge)).isTrue();
        assertThat(access("PLAINTEXT", Map.of(), purge).warning()).isPresent();
    }

    @Test
    void aSeparateInterBrokerListenerIsOnlyReported() {
        OpenAccess access = access("SSL", Map.of("listener.name.users.ssl.client.auth", "required"), PUBLIC);
        assertThat(access.warning()).isEmpty();
        assertThat(access.interBrokerWarning()).isPresent();
    }
}
