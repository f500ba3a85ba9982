// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Artifacts that a test needs outside of its class path, such as a program that runs in its own process. */
public final class MavenJars {
    private MavenJars() {}

    /** Resolves the artifacts, each {@code GROUP:ARTIFACT:VERSION[:TYPE:CLASSIFIER]}, unless an earlier run has, and returns their directory. */
    public static Path resolve(String name, String... artifacts) throws IOException, InterruptedException {
        Path project = Files.createDirectories(Path.of("target", name).toAbsolutePath());
        Path jars = project.resolve("lib");
        if (!Files.isDirectory(jars)) {
            String dependencies =
                    Stream.of(artifacts).map(MavenJars::dependency).collect(Collectors.joining());
            Path pom = Files.writeString(project.resolve("pom.xml"), """
                    <project>
                      <modelVersion>4.0.0</modelVersion>
                      <groupId>io.freshet</groupId><artifactId>jars</artifactId><version>0</version>
                      <dependencies>%s</dependencies>
                    </project>
                    """.formatted(dependencies));
            String goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies";
            Command maven = Command.exec(
                    600,
                    Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"),
                    List.of("mvn", "-B", "-q", "-f", pom.toString(), goal));
            assertThat(maven.code()).as("%s", maven).isZero();
            Files.move(project.resolve("target/dependency"), jars);
        }
        return jars;
    }

    private static String dependency(String artifact) {
        List<String> tags = List.of("groupId", "artifactId", "version", "type", "classifier");
        String[] parts = artifact.split(":", -1);
        StringBuilder xml = new StringBuilder("<dependency>");
        for (int i = 0; i < parts.length; i++) {
            xml.append("<%1$s>%2$s</%1$s>".formatted(tags.get(i), parts[i]));
        }
        return xml
                + "<exclusions><exclusion><groupId>com.github.spotbugs</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>";
    }
}
