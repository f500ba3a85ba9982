// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetricsReferenceTest {
    private static final Path FILE = Path.of("..", "docs", "reference", "metrics.md");
    private static final Path RELEASED = Path.of("..", "cli", "src", "test", "resources", "released-names.txt");

    @Test
    void theReferenceIsFresh() throws IOException {
        if (Boolean.getBoolean("freshet.docs.write")) {
            Files.writeString(FILE, MetricsReference.markdown());
        }
        assertThat(Files.readString(FILE))
                .as("write it anew: mvn -pl broker -am test -Dtest=MetricsReferenceTest -Dfreshet.docs.write=true "
                        + "-Dsurefire.failIfNoSpecifiedTests=false")
                .isEqualTo(MetricsReference.markdown());
    }

    @Test
    void everyReleasedMetricIsExplained() throws IOException {
        Set<String> explained = Stream.concat(
                        OwnMeters.all().stream()
                                .flatMap(part -> part.meters().stream())
                                .map(OwnMeters.Meter::name),
                        Stream.of(Series.values()).map(Series::queryName))
                .collect(Collectors.toSet());
        assertThat(Files.readAllLines(RELEASED).stream()
                        .filter(name -> name.startsWith("metric "))
                        .map(name -> name.substring("metric ".length()))
                        .filter(name -> !name.startsWith("kafka_server_raftmetrics_"))
                        .filter(name -> !explained.contains(name.replaceFirst("_max$", ""))))
                .isEmpty();
    }
}
