// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    private static final Optional<ConfigDef.Type> STRING = Optional.of(ConfigDef.Type.STRING);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://user:planted@host.example/path",
                "https://planted@host.example",
                "http://user:a/b#planted@c@host.example",
                "jdbc:mysql://user:planted@host.example/db",
                "jdbc:sqlserver://host.example;user=a;password=planted",
                "https://host.example/keys?a=b&api_key=planted&c=d"
            })
    void credentialsInUrlsAreSecret(String url) {
        assertThat(Secrets.isSecret(STRING, url)).isTrue();
        assertThat(Secrets.redact("Failed to reach " + url + " in time"))
                .doesNotContain("planted")
                .contains("host.example", "in time");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PLAINTEXT://a.example:9092,SSL://[::1]:9093",
                "1@a.example:9093,2@b.example:9093",
                "https://host.example:8443/users/a@b",
                "s3://bucket/prefix?endpoint=http://127.0.0.1:9000&pathStyle=true",
                "abfs://container@account.example/path"
            })
    void otherAddressesAreNot(String value) {
        assertThat(Secrets.isSecret(STRING, value)).isFalse();
    }
}
