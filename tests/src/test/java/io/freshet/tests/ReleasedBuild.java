// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The unpacked distribution of an earlier release, built from this repository's history. */
@NullMarked
public record ReleasedBuild(Path distribution) {
    private static final int BUILD_SECONDS = 1800;
    private static final int TOOL_SECONDS = 120;

    /** The previous release. The script builds it unless {@code .ci/install} or an earlier test has. */
    public static ReleasedBuild last() throws IOException, InterruptedException {
        return new ReleasedBuild(
                Path.of(run(BUILD_SECONDS, List.of("./previous-release.sh")).strip()));
    }

    /** Runs the release's {@code kafka-storage.sh}. */
    public void format(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(arguments);
        command.add(0, distribution.resolve("bin/kafka-storage.sh").toString());
        run(TOOL_SECONDS, command);
    }

    /** Runs a Java source file with the libraries of the release, and returns its output. */
    public String runProgram(Path source, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                distribution.resolve("lib") + "/*",
                source.toString()));
        command.addAll(arguments);
        return run(TOOL_SECONDS, command);
    }

    private static String run(int seconds, List<String> command) throws IOException, InterruptedException {
        Command result = Command.exec(seconds, Map.of(), command);
        assertThat(result.code())
                .as("%s%n%s%s", command, result.output(), result.errors())
                .isZero();
        return result.output();
    }
}
