// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests authentication with signed tokens whose issuer's keys are stored in a file. */
class TokenAuthenticationIT {

    @TempDir
    static Path directory;

    private static TokenIssuer issuer;
    private static EmbeddedServer server;

    @BeforeAll
    static void start() throws Exception {
        issuer = new TokenIssuer();
        Path keys = directory.resolve("keys.json");
        System.setProperty(
                TokenIssuer.ALLOWED_URLS,
                keys.toUri() + "," + directory.resolve("good.jwt").toUri() + ","
                        + directory.resolve("forged.jwt").toUri());
        Map<String, String> values = new HashMap<>();
        values.put("listeners", "TOKENS://127.0.0.1:0,PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        values.put("listener.security.protocol.map", "TOKENS:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put("listener.name.tokens.sasl.enabled.mechanisms", "OAUTHBEARER");
        values.putAll(issuer.trustedBy("tokens", keys));
        server = EmbeddedServer.start(directory.resolve("data"), values);
    }

    @AfterAll
    static void stop() {
        System.clearProperty(TokenIssuer.ALLOWED_URLS);
        if (server != null) {
            server.close();
        }
    }

    @Test
    void whoHasATokenOfTheIssuerGetsIn() throws Exception {
        assertThat(clusterId("good.jwt", issuer)).isNotEmpty();
        TokenIssuer others = new TokenIssuer();
        assertThatThrownBy(() -> clusterId("forged.jwt", others))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    private static String clusterId(String file, TokenIssuer signer) throws Exception {
        Path token = Files.writeString(directory.resolve(file), signer.token());
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", server.bootstrap().split(",")[0],
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url", token.toUri().toString(),
                "sasl.login.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
                "sasl.jaas.config", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
        try (Admin admin = Admin.create(settings)) {
            return admin.describeCluster().clusterId().get();
        }
    }
}
