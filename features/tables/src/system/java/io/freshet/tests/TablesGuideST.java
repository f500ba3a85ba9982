// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples of {@code docs/guides/tables.md}: its {@code sh} blocks are the commands, and its {@code text} blocks their output. Only
 * the ports differ, and the broker writes tables in its own process. One example of each related guide follows.
 */
@Slow.Tables
@LongRun
class TablesGuideST {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```\n)?");
    private static final Pattern TOPIC = Pattern.compile("--topic (\\S+)");
    private static final List<String> EXAMPLES = List.of("A JSON topic", "A partitioned topic", "A CDC topic");
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    private String page = "";
    private String http = "";
    private String bootstrap = "";

    /** @param output null if the page shows none */
    private record Step(String commands, @Nullable String output) {}

    @Test
    void theExamplesPrintWhatThePageShows() throws Exception {
        int port = Ports.free();
        int httpPort = Ports.free();
        http = "localhost:" + httpPort;
        bootstrap = "localhost:" + port;
        page = guide("tables");
        Path log = directory.resolve("server.log");
        String up = steps("Start a broker").get(0).commands().strip() + " --data " + directory.resolve("data")
                + " --port " + port + " --http-port " + httpPort + " --override table.writer.process=false";
        ServerProcess server = ServerProcess.startInShell(FreshetProcess.distribution(), up, log, "Freshet is up");
        try {
            // All records first, so that the tables are written while the next commands start.
            for (String example : EXAMPLES) {
                for (Step step : steps(example)) {
                    if (step.output() == null) {
                        run(step.commands());
                    }
                }
            }
            for (String example : EXAMPLES) {
                check(steps(example));
            }
            assertThat(runFirstExample("table-formats")).contains("Created topic payments");
            assertThat(runFirstExample("table-upserts")).contains("Created topic customers");
            assertThat(runFirstExample("table-catalogs")).contains("\"sales\"", "\"clicks\"");
            assertThat(runFirstExample("schema-registry")).contains("\"Order\"", "[\"orders-value\"]");
            page = guide("cost");
            assertThat(run(steps("A running cluster").get(0).commands())).contains("clicks");
        } finally {
            server.stop();
        }
    }

    private String guide(String name) throws IOException {
        return Files.readString(FreshetProcess.distribution().resolve("docs/guides/" + name + ".md"))
                .replace("localhost:9092", bootstrap)
                .replace("localhost:8080", http)
                .replace("order.avsc", directory.resolve("order.avsc").toString())
                .replaceAll("bin/freshet (query|table verify|schemas \\w+)", "$0 --http " + http);
    }

    private String runFirstExample(String name) throws Exception {
        return run(
                BLOCK.matcher(guide(name)).results().findFirst().orElseThrow().group(1));
    }

    private void check(List<Step> steps) throws Exception {
        Matcher topic = TOPIC.matcher(steps.get(0).commands());
        assertThat(topic.find()).isTrue();
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            try (InputStream response = URI.create("http://" + http + "/api/tables/" + topic.group(1))
                    .toURL()
                    .openStream()) {
                JsonNode summary = new ObjectMapper().readTree(response).path("summary");
                assertThat(summary.path("status").asText()).as("%s", summary).isIn("published", "incomplete");
                assertThat(summary.path("waiting").asLong(-1)).as("%s", summary).isZero();
            }
        });
        List<Step> shown = steps.stream().filter(step -> step.output() != null).toList();
        assertThat(shown).isNotEmpty();
        for (Step step : shown) {
            assertThat(run(step.commands()).replaceAll("(?m) +$", ""))
                    .as(step.commands())
                    .isEqualTo(step.output());
        }
    }

    private List<Step> steps(String heading) {
        String section = page.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
        return BLOCK.matcher(section)
                .results()
                .map(block -> new Step(block.group(1), block.group(2)))
                .toList();
    }

    private static String run(String commands) throws Exception {
        Command done = Command.exec(
                (int) TIMEOUT.toSeconds(),
                Map.of(),
                List.of(
                        "bash",
                        "-o",
                        "pipefail",
                        "-ec",
                        "cd \"$0\"\n" + commands,
                        FreshetProcess.distribution().toString()));
        assertThat(done.code()).as(commands + done).isZero();
        return done.output();
    }
}
