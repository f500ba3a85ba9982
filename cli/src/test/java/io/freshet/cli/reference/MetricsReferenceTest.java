// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.MetricGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetricsReferenceTest {
    private static final Path FILE = Path.of("..", "docs", "reference", "metrics.md");
    private static final Path RELEASED = Path.of("..", "cli", "src", "test", "resources", "released-names.txt");
    private static final Pattern METER_NAME = Pattern.compile("\"(freshet\\.[a-z0-9.]*[a-z0-9])\"");

    /** The meters of the S3 and express WALs, whose names begin with a prefix that contains the lane. */
    private static final Pattern LANE_METER_NAME =
            Pattern.compile("(?:prefix \\+ |metrics\\.gauge\\(\\s*)\"([a-z.]+)\"");

    private static final Pattern COMPACTION_METER_NAME = Pattern.compile("meters\\.gauge\\(\\s*\"([a-z.]+)\"");

    private static final Set<String> SUFFIXES = Set.of("", "_total", "_seconds", "_bytes", "_bytes_total");

    /** Strings that look like meter names but are not. */
    private static final Set<String> NOT_METERS =
            Set.of("freshet.wal.s3.stores.available", "freshet.store.uri", "freshet.storage.location");

    @Test
    void theReferenceIsFresh() throws IOException {
        if (Boolean.getBoolean("freshet.docs.write")) {
            Files.writeString(FILE, MetricsReference.markdown());
        }
        assertThat(Files.readString(FILE))
                .as("regenerate it: mvn -pl cli -am test -Dtest=MetricsReferenceTest -Dfreshet.docs.write=true "
                        + "-Dsurefire.failIfNoSpecifiedTests=false")
                .isEqualTo(MetricsReference.markdown());
    }

    @Test
    void everyReleasedMetricIsExplained() throws IOException {
        Set<String> explained = MetricsReference.names();
        assertThat(Files.readAllLines(RELEASED).stream()
                        .filter(name -> name.startsWith("metric "))
                        .map(name -> name.substring("metric ".length()))
                        .filter(name -> !name.startsWith("kafka_server_raftmetrics_"))
                        .filter(name -> !explained.contains(name.replaceFirst("_max$", ""))))
                .isEmpty();
    }

    /** The released names come from the definitions, so each meter needs one, even if it is registered only on demand. */
    @Test
    void everyMeterInTheSourcesIsExplained() throws IOException {
        Set<String> explained = MetricsReference.groups().stream()
                .flatMap(part -> part.metrics().stream())
                .map(MetricGroup.Metric::name)
                .collect(Collectors.toSet());
        Set<String> meters = meterNamesInSources();

        assertThat(meters)
                .contains(
                        "freshet.wal.used", "freshet.table.rows", "freshet.wal.s3.puts", "freshet.wal.express.stalled");
        assertThat(meters)
                .filteredOn(meter ->
                        SUFFIXES.stream().noneMatch(suffix -> explained.contains(meter.replace('.', '_') + suffix)))
                .as("meters without a row in FreshetMeters or in the definition of their feature")
                .isEmpty();
        assertThat(explained)
                .filteredOn(name -> meters.stream()
                        .noneMatch(meter ->
                                SUFFIXES.stream().anyMatch(suffix -> name.equals(meter.replace('.', '_') + suffix))))
                .as("rows without a meter, which would hide the loss of a released metric")
                .isEmpty();
    }

    private static Set<String> meterNamesInSources() throws IOException {
        Set<String> names = new TreeSet<>();
        for (Path sources : productSourceDirectories()) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    String source = Files.readString(file);
                    if (source.contains("import io.micrometer.") || source.contains(".meters().")) {
                        METER_NAME.matcher(source).results().forEach(match -> names.add(match.group(1)));
                    }
                    if (file.endsWith("CompactionService.java")) {
                        COMPACTION_METER_NAME
                                .matcher(source)
                                .results()
                                .forEach(match -> names.add("freshet.compaction." + match.group(1)));
                    }
                    if (file.endsWith("S3Wal.java") || file.endsWith("S3WalMetrics.java")) {
                        LANE_METER_NAME.matcher(source).results().forEach(match -> {
                            names.add("freshet.wal.s3." + match.group(1));
                            names.add("freshet.wal.express." + match.group(1));
                        });
                    }
                }
            }
        }
        names.removeAll(NOT_METERS);
        if (!Files.exists(Path.of("..", "features", "zones", "pom.xml"))) {
            // The cost report and the console only look these meters up.
            names.removeIf(name -> name.startsWith("freshet.zone."));
        }
        return names;
    }

    private static List<Path> productSourceDirectories() throws IOException {
        try (Stream<Path> modules =
                Stream.concat(Files.list(Path.of("..")), Files.walk(Path.of("..", "features"), 2))) {
            return modules.filter(module -> !module.endsWith("tests"))
                    .map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }
}
