// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.config.ServerConfig;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistryAccessTest {
    @ParameterizedTest
    @CsvSource({
        "auto, PLAINTEXT://127.0.0.1:9092, 127.0.0.1:8080, '', false, ANYONE",
        "auto, PLAINTEXT://:9092, :8080, '', false, ANYONE",
        "auto, PLAINTEXT://127.0.0.1:9092, :8080, '', false, AUTHENTICATED",
        "auto, PLAINTEXT://127.0.0.1:9092, 127.0.0.1:8080, :8081, false, AUTHENTICATED",
        "auto, 'PLAINTEXT://:9092,SSL://:9094', :8080, '', false, AUTHENTICATED",
        "auto, PLAINTEXT://127.0.0.1:9092, 127.0.0.1:8080, '', true, AUTHENTICATED",
        "write, PLAINTEXT://127.0.0.1:9092, :8080, '', true, ANYONE",
        "read, PLAINTEXT://127.0.0.1:9092, 127.0.0.1:8080, '', false, NOBODY"
    })
    void anonymousClientsGainNoPermissionsThroughTheRegistry(
            String access, String kafka, String http, String registry, boolean hasAuthorizer, RegistryAccess expected) {
        Map<String, String> values = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", kafka + ",CONTROLLER://127.0.0.1:9093",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
                "controller.quorum.bootstrap.servers", "127.0.0.1:9093",
                "log.dirs", "data",
                "http.listener", http,
                "registry.listener", registry,
                "registry.access", access));
        if (hasAuthorizer) {
            values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            values.put("super.users", "User:ANONYMOUS");
        }
        assertThat(RegistryAccess.of(ServerConfig.of(values))).isEqualTo(expected);
    }
}
