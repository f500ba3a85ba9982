// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.link.state.Link;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsCipherTest {
    private static final Link LINK = link("kafka:9092", "");

    private static Link link(String bootstrap, String sealed) {
        return new Link("old", bootstrap, "cluster", sealed, Link.Selection.NONE, 0, 0);
    }

    private static SourceSettings withPassword(String password) {
        return new SourceSettings(Map.of(
                SourceSettings.PROTOCOL,
                "SASL_SSL",
                SourceSettings.MECHANISM,
                "SCRAM-SHA-512",
                SourceSettings.USERNAME,
                "link",
                SourceSettings.PASSWORD,
                password));
    }

    @Test
    void settingsOpenOnlyWithTheirKeyAndAddress(@TempDir Path directory) throws Exception {
        Link sealed = new SettingsCipher(new LinkKeys(directory, null)).seal(LINK, withPassword("secret"));
        SettingsCipher restarted = new SettingsCipher(new LinkKeys(directory, null));

        assertThat(restarted.open(sealed)).isEqualTo(withPassword("secret"));
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(directory.resolve(SettingsCipher.keyId(sealed)))))
                .isEqualTo("rw-------");
        assertThatThrownBy(() -> restarted.open(link("other:9092", sealed.sealedSettings())))
                .hasMessageContaining("Cannot decrypt");
        assertThatThrownBy(() -> new SettingsCipher(new LinkKeys(directory.resolve("empty"), null)).open(sealed))
                .hasMessageContaining("freshet link update old --source-config");
    }

    @Test
    void aConfiguredSecretNeedsNoFile(@TempDir Path directory) {
        Link sealed = new SettingsCipher(new LinkKeys(directory, "one")).seal(LINK, withPassword("secret"));

        assertThat(directory).isEmptyDirectory();
        assertThat(new SettingsCipher(new LinkKeys(directory, "one")).open(sealed))
                .isEqualTo(withPassword("secret"));
        assertThatThrownBy(() -> new SettingsCipher(new LinkKeys(directory, "two")).open(sealed))
                .hasMessageContaining("link.secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a\"b;c",
                "back\\slash\\",
                "\\n\\101",
                "two\r\nlines\t",
                "/* // */ ${env:HOME}",
                "pässwort€😀"
            })
    void kafkaReadsEveryPasswordAsItWasGiven(String password) {
        Object jaas = withPassword(password).forClient("old", "kafka:9092").get("sasl.jaas.config");

        var modules = JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(String.valueOf(jaas))))
                .configurationEntries();
        assertThat(modules)
                .singleElement()
                .satisfies(module ->
                        assertThat(module.getOptions()).isEqualTo(Map.of("username", "link", "password", password)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sasl.jaas.config",
                "ssl.truststore.location",
                "config.providers",
                "metric.reporters",
                "bootstrap.servers",
                "sasl.oauthbearer.token.endpoint.url"
            })
    void otherSettingsAreRejected(String key) {
        assertThatThrownBy(() -> new SourceSettings(Map.of(key, "value")).forClient("old", "kafka:9092"))
                .hasMessageContaining("do not support [" + key);
    }
}
