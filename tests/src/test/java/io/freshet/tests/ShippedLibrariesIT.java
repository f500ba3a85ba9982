// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the jars of the distribution, so that a security update reaches every copy of a library. */
class ShippedLibrariesIT {
    private static final String FROM_VERSION = "-[0-9].*";

    @ParameterizedTest
    @ValueSource(strings = {"lz4-java", "jackson-core", "jackson-databind", "jackson-annotations", "log4j-core"})
    void theToolsHaveTheServersVersion(String library) {
        assertThat(jars("lib/tools", library)).hasSize(1).isEqualTo(jars("lib", library));
    }

    @Test
    void onlyTheUsedCodecsOfNettyAreShippedAndEachOnce() {
        assertThat(jars("lib", "netty-codec-.+"))
                .map(jar -> jar.replaceAll("netty-codec-|" + FROM_VERSION, ""))
                .containsExactlyInAnyOrder("base", "compression", "http", "http2", "socks");
    }

    private static List<String> jars(String directory, String namePattern) {
        Path path = Path.of(System.getProperty("freshet.dist"), directory);
        return Stream.of(Objects.requireNonNull(path.toFile().list()))
                .filter(jar -> jar.matches(namePattern + FROM_VERSION))
                .toList();
    }
}
