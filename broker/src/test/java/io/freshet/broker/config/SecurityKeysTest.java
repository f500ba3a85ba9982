// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecurityKeysTest {
    private final Map<String, String> values = new HashMap<>(Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PARTNERS://localhost:0,CONTROLLER://localhost:9093",
            "listener.security.protocol.map", "PARTNERS:SSL,CONTROLLER:PLAINTEXT",
            "controller.quorum.bootstrap.servers", "localhost:9093"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls.partners.client.auth",
                "enable.acls",
                "require_mTLS",
                "admin.password",
                "superusers",
                "partners.ssl.client.auth",
                "confluent.authorizer.access.rule.providers",
                "listener.name.partners.require.certificates",
                "listener.name.sasl.ssl.ssl.client.auth",
                "listener.name.partner.ssl.truststore.location",
                "listener.name.external.ssl.client.auth"
            })
    void aSecuritySettingThatNothingReadsFailsTheStartup(String key) {
        values.put(key, "required");

        assertThatThrownBy(() -> ServerConfig.of(values)).hasMessageContaining("'" + key + "' ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zookeeper.ssl.client.enable",
                "password.encoder.secret",
                "cruise.control.metrics.reporter.ssl.keystore.password",
                "rsm.config.storage.aws.secret.access.key",
                "tls.port.9093.tcp.addr",
                "oracle.url",
                "listener.name.removed.ssl.keystore.location"
            })
    void aSettingThatProtectsNothingOnThisNodeCausesAWarning(String key) {
        values.put(key, "1");

        assertThat(ServerConfig.of(values).notes()).singleElement().asString().contains(key);
    }

    @Test
    void anEmptySettingCausesAWarning() {
        values.put("client.users", "");

        assertThat(ServerConfig.of(values).notes()).singleElement().asString().contains("client.users");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "enable.acls",
                "require_mTLS",
                "tls.enabled",
                "partners.ssl.client.auth",
                "confluent.authorizer.access.rule.providers",
                "listener.name.partners.require.certificates"
            })
    void aPluginDoesNotExemptWhatTheServerEnforces(String key) {
        values.put("listener.name.partners.plain.sasl.server.callback.handler.class", "com.example.LdapHandler");
        values.put(key, "true");

        assertThatThrownBy(() -> ServerConfig.of(values)).hasMessageContaining("'" + key + "' ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ldap.tls.enabled", "oauth.client.auth.method", "listener.name.partners.ldap.bind.user"})
    void aKeyThatAPluginMayReadCausesAWarning(String key) {
        values.put("listener.name.partners.plain.sasl.server.callback.handler.class", "com.example.LdapHandler");
        values.put(key, "true");

        assertThat(ServerConfig.of(values).notes()).singleElement().asString().contains(key);
    }

    @Test
    void aPluginMayReadItsOwnKeysButNotThoseOfAnImage() {
        String handler = "listener.name.partners.plain.sasl.server.callback.handler.class";
        values.put("ldap.bind.password", "secret");
        values.put(handler, "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler");
        assertThatThrownBy(() -> ServerConfig.of(values)).hasMessageContaining("ldap.bind.password");

        values.put(handler, "com.example.LdapHandler");
        assertThat(ServerConfig.of(values).values()).containsKey("ldap.bind.password");

        values.put("tls.partners.client.auth", "required");
        assertThatThrownBy(() -> ServerConfig.of(values)).hasMessageContaining("listener.name.NAME.ssl.client.auth");
    }

    @Test
    void theProtocolOfClientsFailsTheStartupIfNoListenerIsSecured() {
        values.put("security.protocol", "SSL");
        assertThat(ServerConfig.of(values).notes()).hasSize(1);

        values.put("listener.security.protocol.map", "PARTNERS:PLAINTEXT,CONTROLLER:PLAINTEXT");
        assertThatThrownBy(() -> ServerConfig.of(values)).hasMessageContaining("all listeners use PLAINTEXT");
    }

    @Test
    void aDedicatedControllerMayShareTheSettingsOfTheBrokers() {
        values.put("process.roles", "controller");
        values.put("listeners", "CONTROLLER://localhost:9093");
        values.put("listener.security.protocol.map", "PARTNERS:SSL,CONTROLLER:SSL");
        values.put("listener.name.partners.ssl.client.auth", "required");

        assertThat(ServerConfig.of(values).notes()).isEmpty();
    }

    @Test
    void anAdvertisedListenerThatIsNotBoundCausesAWarning() {
        values.put("listener.security.protocol.map", "PARTNERS:SSL,HOST:SSL,CONTROLLER:PLAINTEXT");
        values.put("advertised.listeners", "PARTNERS://a:1,HOST://b:2");

        assertThat(ServerConfig.of(values).notes()).singleElement().asString().contains("HOST");
    }
}
