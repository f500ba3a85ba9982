// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the fuzz targets without the fuzzer. To keep a finding, copy its input to the directory of its target in {@link #FINDINGS}. */
class ParserFuzzerTest {
    private static final Path FINDINGS = Path.of("src/test/resources/fuzz/findings");

    /** Otherwise the fuzzer might test only the first check of a parser. */
    @ParameterizedTest
    @ValueSource(strings = {"schemas", "records", "objects", "slots", "mirror"})
    void seedsAreValid(String name) {
        FuzzTarget target = ParserFuzzer.target(name);
        assertThat(target.seeds())
                .isNotEmpty()
                .filteredOn(seed -> !target.accepts(seed))
                .map(Samples::text)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("findings")
    void aFindingCausesOnlyDocumentedErrors(Path file) throws IOException {
        FuzzTarget target = ParserFuzzer.target(file.getParent().getFileName().toString());
        byte[] input = Files.readAllBytes(file);
        assertThatNoException().isThrownBy(() -> target.accepts(input));
    }

    static List<Path> findings() throws IOException {
        try (Stream<Path> files = Files.walk(FINDINGS)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
