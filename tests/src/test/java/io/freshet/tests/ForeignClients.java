// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs clients in other languages. */
public final class ForeignClients {
    /** Where their scripts are. */
    static final Path SCRIPTS = Path.of("clients").toAbsolutePath();

    private ForeignClients() {}

    /** A Python with recent clients; Debian's know neither transactions in kafka-python nor the SCRAM of Kafka 4. */
    static String recentPython() {
        Path python = Path.of("target", "python", "bin", "python").toAbsolutePath();
        assumeTrue(
                Files.isExecutable(python),
                "recent Python clients are not installed: run tests/clients/install-python.sh");
        return python.toString();
    }

    /** A script that uses kafkajs. */
    static Path kafkajs(String script) {
        Path project = SCRIPTS.resolve("kafkajs");
        assumeTrue(
                Files.isDirectory(project.resolve("node_modules")),
                "kafkajs is not installed: run npm ci in tests/clients/kafkajs");
        return project.resolve(script);
    }

    public static void assumeInstalled(String what, String... probe) throws InterruptedException {
        boolean installed;
        try {
            Process process =
                    new ProcessBuilder(probe).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            installed = process.waitFor() == 0;
        } catch (IOException e) {
            installed = false;
        }
        assumeTrue(installed, what + " is not installed");
    }

    static String run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("freshet-client", ".log");
        Process process = new ProcessBuilder(List.of(command))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = process.waitFor(240, TimeUnit.SECONDS);
        if (!ended) {
            process.destroyForcibly().waitFor();
        }
        String text = Files.readString(output);
        Files.delete(output);
        System.out.println(text);
        assertThat(ended).as("ended within 240 s; so far:\n%s", text).isTrue();
        assertThat(process.exitValue()).as(text).isZero();
        return text;
    }
}
