// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the scripts create and select the class archive, with a java that prints its arguments and writes its environment as the archive. */
class ClassArchiveTest {
    @TempDir
    Path home;

    /** Under this limit, no server creates an archive. */
    private final Map<String, String> environment = new HashMap<>(Map.of("FRESHET_MEMORY_LIMIT", "2Gi"));

    @BeforeEach
    void layOut() throws IOException {
        Path bin = Files.createDirectories(home.resolve("bin"));
        try (Stream<Path> scripts = Files.list(Path.of("..", "bin"))) {
            for (Path script : scripts.filter(Files::isRegularFile).toList()) {
                Files.copy(script, bin.resolve(script.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Files.createFile(Files.createDirectories(home.resolve("lib")).resolve("a.jar"));
        Path java = Files.writeString(bin.resolve("java"), """
                #!/usr/bin/env bash
                echo "java $*"
                [ ! -e fail ] || exit 1
                for option; do
                  if [[ $option == *.work/archive ]]; then { env; echo "$*"; } >"${option#*=}"; fi
                done
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        useJdk("25.0.1");
    }

    @ParameterizedTest
    @CsvSource({"freshet, up", "freshet, server", "kafka-server-start.sh, node.properties"})
    void theFirstStartCreatesTheArchiveForTheNext(String script, String argument) throws Exception {
        String option = "-XX:AOTCache=";
        environment.put("FRESHET_MEMORY_LIMIT", "none");

        assertThat(run(script, argument)).hasLineCount(1).doesNotContain(option);

        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(home.resolve("cache").toFile().listFiles())
                        .hasSize(2)
                        .allMatch(file -> file.isFile()));
        assertThat(run(script, argument)).hasLineCount(1).contains(option);
    }

    @Test
    void theTrainingRunSeesNoneOfTheUsersSettings() throws Exception {
        Stream.of("AWS_PROFILE", "KAFKA_OPTS", "KAFKA_HEAP_OPTS", "JAVA_TOOL_OPTIONS", "FRESHET_LOG_CONFIG")
                .forEach(name -> environment.put(name, "-Dusers.own"));

        assertThat(train()).content().contains("a.jar").doesNotContain("users.own");
    }

    @Test
    void anArchiveOfOtherJarsOrAnotherJdkIsIgnoredAndReplaced() throws Exception {
        Path first = train();
        Files.writeString(home.resolve("lib/a.jar"), "changed");
        assertStartsWithoutArchive();

        assertThat(train()).exists();
        assertThat(first).doesNotExist();
        useJdk("25.0.2");
        assertStartsWithoutArchive();
    }

    @ParameterizedTest
    @CsvSource({"rw-rw-r--, rwxr-xr-x", "r--r--r--, rwxr-xrwx"})
    void anArchiveThatOthersCanChangeIsIgnored(String file, String directory) throws Exception {
        Files.setPosixFilePermissions(train(), PosixFilePermissions.fromString(file));
        Files.setPosixFilePermissions(home.resolve("cache"), PosixFilePermissions.fromString(directory));

        assertStartsWithoutArchive();
    }

    @ParameterizedTest
    @CsvSource({"FRESHET_CLASS_ARCHIVE, off", "JAVA_TOOL_OPTIONS, -Xshare:on", "KAFKA_OPTS, -XX:AOTMode=on"})
    void theUsersOwnChoiceTakesPrecedence(String variable, String value) throws Exception {
        assertThat(train()).exists();
        environment.put(variable, value);

        assertStartsWithoutArchive();
    }

    @Test
    void aDamagedAheadOfTimeCacheIsIgnoredAndReplaced() throws Exception {
        Path archive = train();
        assertThat(archive.toFile().setWritable(true)).isTrue();
        Files.writeString(archive, "damaged");
        assertStartsWithoutArchive();

        assertThat(train()).content().contains("a.jar");
    }

    @Test
    void aFailedTrainingRunIsReportedAndNotRetriedImmediately() throws Exception {
        Files.createFile(home.resolve("fail"));

        assertThat(run("freshet", "train")).contains("the training run failed");
        assertThat(run("freshet", "train")).contains("delete that directory to retry");
        assertStartsWithoutArchive();
    }

    private void assertStartsWithoutArchive() throws Exception {
        assertThat(run("freshet", "server")).hasLineCount(1).startsWith("java ").doesNotContain("/cache/");
    }

    private void useJdk(String version) throws IOException {
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    }

    private Path train() throws Exception {
        return Path.of(run("freshet", "train"));
    }

    private String run(String script, String argument) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        home.resolve("bin/" + script).toString(), argument)
                .directory(home.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        builder.environment().putAll(environment);
        builder.environment().put("JAVA_HOME", home.toString());
        try (var output = builder.start().getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }
}
