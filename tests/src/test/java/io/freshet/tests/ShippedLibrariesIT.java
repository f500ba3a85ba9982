// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the jars of the distribution, so that a security update reaches every copy of a library. */
class ShippedLibrariesIT {
    private static final String FROM_VERSION = "-[0-9].*";

    /** Kafka's own jars are exempt, because the tools use another release of Kafka. */
    @Test
    void eachLibraryHasOneVersionInAllDirectories() {
        Map<String, Set<String>> versions = Stream.of("lib", "lib/table", "lib/tools")
                .flatMap(directory -> jars(directory, "(?!kafka[-_]).+").stream())
                .collect(groupingBy(
                        jar -> jar.replaceFirst(FROM_VERSION, ""),
                        mapping(jar -> jar.replaceFirst("(-(linux|osx|windows)-.*)?\\.jar$", ""), toSet())));

        assertThat(jars("lib/tools", "(lz4-java|snappy-java|zstd-jni)")).hasSize(3);
        assertThat(versions.values()).filteredOn(jars -> jars.size() > 1).isEmpty();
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
