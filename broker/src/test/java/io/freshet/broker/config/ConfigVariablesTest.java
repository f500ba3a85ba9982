// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigVariablesTest {
    @TempDir
    Path directory;

    private final Map<String, String> values = new HashMap<>();

    @BeforeEach
    void providers() throws IOException {
        Files.writeString(directory.resolve("secrets.properties"), "keystore = of the file\n");
        Files.writeString(directory.resolve("password"), "of the folder");
        values.put("config.providers", "file, directory,env");
        values.put("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider");
        values.put(
                "config.providers.directory.class", "org.apache.kafka.common.config.provider.DirectoryConfigProvider");
        values.put("config.providers.env.class", "org.apache.kafka.common.config.provider.EnvVarConfigProvider");
    }

    @Test
    void valuesComeFromFilesDirectoriesAndTheEnvironment() {
        values.put("ssl.keystore.password", "${file:" + directory.resolve("secrets.properties") + ":keystore}");
        values.put("ssl.key.password", "${directory:" + directory + ":password}");
        values.put("log.dirs", "${env:PATH}/data");
        values.put("node.id", "1");
        assertThat(ConfigVariables.resolve(values))
                .containsOnly(
                        Map.entry("ssl.keystore.password", "of the file"),
                        Map.entry("ssl.key.password", "of the folder"),
                        Map.entry("log.dirs", System.getenv("PATH") + "/data"),
                        Map.entry("node.id", "1"));
    }

    @Test
    void whatIsNotThereIsNamed() {
        values.put("ssl.key.password", "${env:NOBODY_HAS_SET_THIS}");
        assertThatThrownBy(() -> ConfigVariables.resolve(values))
                .hasMessageContainingAll("ssl.key.password", "${env:NOBODY_HAS_SET_THIS}");
        values.put("ssl.key.password", "${file:" + directory.resolve("absent") + ":key}");
        assertThatThrownBy(() -> ConfigVariables.resolve(values)).hasMessageContaining("absent");
    }

    @Test
    void withoutProvidersNothingIsAVariable() {
        Map<String, String> plain = Map.of("ssl.key.password", "${env:PATH}");
        assertThat(ConfigVariables.resolve(plain)).isEqualTo(plain);
    }
}
