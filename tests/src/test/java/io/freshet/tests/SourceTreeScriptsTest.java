// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which distribution the scripts use in a source tree, and when they build it. Maven is replaced by a stub. */
class SourceTreeScriptsTest {
    private static final String CURRENT = "bin/target/freshet-0.3.0/freshet-0.3.0";

    @TempDir
    Path root;

    @BeforeEach
    void createSourceTree() throws IOException {
        Files.createDirectories(root.resolve("bin/target/freshet-0.1.0/freshet-0.1.0/lib"));
        Files.createFile(root.resolve("bin/target/freshet-0.1.0.tgz"));
        Files.copy(Path.of("..", "bin", "freshet-env.sh"), root.resolve("bin/freshet-env.sh"));
        Files.writeString(root.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <version>${revision}</version>
                  <properties><revision>0.3.0</revision></properties>
                  <dependency><version>9.9</version></dependency>
                </project>
                """);
        Path maven = Files.createDirectory(root.resolve("stubs")).resolve("mvn");
        Files.writeString(maven, """
                #!/usr/bin/env bash
                echo build >>builds
                mkdir -p %s/lib
                touch bin/target/freshet-0.3.0.tgz
                """.formatted(CURRENT));
        assertThat(maven.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void theCurrentVersionIsBuiltOnceAndAnOlderDistributionIsIgnored() throws Exception {
        assertThat(distribution()).isEqualTo(root.resolve(CURRENT));
        assertThat(distribution()).isEqualTo(root.resolve(CURRENT));

        assertThat(Files.readAllLines(root.resolve("builds"))).hasSize(1);
    }

    @Test
    void aDistributionOlderThanTheSourcesIsRebuilt() throws Exception {
        distribution();
        Files.setLastModifiedTime(root.resolve("bin/target/freshet-0.3.0.tgz"), FileTime.fromMillis(0));

        distribution();

        assertThat(Files.readAllLines(root.resolve("builds"))).hasSize(2);
    }

    @Test
    void aChangeInTheTestsModuleRebuildsTheSimulatorButNotTheDistribution() throws Exception {
        distribution();
        Path archive = root.resolve("bin/target/freshet-0.3.0.tgz");
        Path source = Files.createDirectories(root.resolve("tests/src/main")).resolve("Simulation.java");
        Files.setLastModifiedTime(
                Files.createFile(source),
                FileTime.fromMillis(Files.getLastModifiedTime(archive).toMillis() + 60_000));

        distribution();
        Command isStale = Command.exec(
                30,
                Map.of(),
                List.of(
                        "bash",
                        "-euc",
                        ". \"$0/bin/freshet-env.sh\"; freshet_stale \"$0\" \"$1\"",
                        root.toString(),
                        archive.toString()));

        assertThat(Files.readAllLines(root.resolve("builds"))).hasSize(1);
        assertThat(isStale.code()).as(isStale.errors()).isZero();
    }

    private Path distribution() throws IOException, InterruptedException {
        Command result = Command.exec(
                30,
                Map.of("PATH", root.resolve("stubs") + ":" + System.getenv("PATH")),
                List.of(
                        "bash",
                        "-euc",
                        ". \"$0\"; freshet_home; echo \"$FRESHET_DIST\"",
                        root.resolve("bin/freshet-env.sh").toString()));
        assertThat(result.code()).as(result.errors()).isZero();
        return Path.of(result.output().strip());
    }
}
