// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DuckDbTest {
    @TempDir
    Path directory;

    private final List<String> messages = new ArrayList<>();

    private DuckDb with(String... maven) {
        return new DuckDb(directory.resolve("cache"), List.of(maven), messages::add);
    }

    @Test
    void theVersionIsTheOneThatTestsRunWith() {
        assertThat(System.getProperty("java.class.path")).contains(DuckDb.FILE);
    }

    @Test
    void whatMavenBringsIsTakenWhole() throws Exception {
        Path library = directory.resolve("cache").resolve(DuckDb.FILE);
        String copies = "for word; do case $word in -DoutputDirectory=*) echo whole > \"${word#*=}/" + DuckDb.FILE
                + "\";; esac; done";
        with("sh", "-c", copies, "mvn").fetch(library);
        assertThat(library).hasContent("whole");
        assertThat(Files.list(Objects.requireNonNull(library.getParent()))).containsExactly(library);
    }

    @Test
    void aCacheThatCannotBeCreatedIsNamed() throws Exception {
        Path cache = Files.createFile(directory.resolve("cache"));
        assertThatThrownBy(() -> with("mvn").fetch(cache.resolve(DuckDb.FILE)))
                .hasMessageContainingAll("Cannot write to " + cache, "-Duser.home");
    }

    @Test
    void withoutMavenOneFileAndItsDirectoryAreNamed() {
        Path library = directory.resolve("cache").resolve(DuckDb.FILE);
        for (DuckDb failing : List.of(
                with(directory.resolve("no-maven-here").toString()),
                with("sh", "-c", "echo 'no way there'; exit 3", "mvn"))) {
            assertThatThrownBy(() -> failing.fetch(library))
                    .isInstanceOf(FreshetException.class)
                    .hasMessageContaining(DuckDb.FILE)
                    .hasMessageContaining(
                            Objects.requireNonNull(library.getParent()).toString());
            assertThat(Objects.requireNonNull(library.getParent())).isEmptyDirectory();
        }
        assertThat(messages).contains("no way there");
    }
}
