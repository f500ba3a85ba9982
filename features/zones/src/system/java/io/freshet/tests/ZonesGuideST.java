// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.command.local.LocalCluster;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.ServerProcess;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the local example of {@code docs/guides/zones.md}. Only the ports, the data directory and the session timeout differ. */
@LongRun
@Slow.Zones
@Slow.Tools
class ZonesGuideST {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```");
    private static final Duration TIMEOUT = Duration.ofSeconds(240);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<ServerProcess> started = new ArrayList<>();

    @AfterEach
    void stop() {
        // The commands share their nodes, so each would report the exits that the other causes.
        started.forEach(ServerProcess::unwatch);
        started.forEach(ServerProcess::close);
    }

    @Test
    void noRecordsCrossZonesAndABrokerCanBeAdded() throws Exception {
        String section = Files.readString(FreshetProcess.distribution().resolve("docs/guides/zones.md"))
                .split("\n## Try it on one machine\n", 2)[1]
                .split("\n## ", 2)[0];
        List<String> blocks = BLOCK.matcher(section)
                .results()
                .map(block -> block.group(1).strip())
                .toList();
        assertThat(blocks).hasSize(3);

        assertThat(up(blocks.get(0).replace("9092", "0").replace("8080", "0")
                        + " --override broker.session.timeout.ms=30000"))
                .contains("zone c", "client.id=freshet_az=c");
        LocalCluster cluster = LocalCluster.read(directory.resolve("data"));
        String http = "localhost:" + cluster.node(1).httpPort();
        String commands = blocks.get(1)
                .replace("localhost:9092", cluster.node(1).bootstrap())
                .replace("bin/freshet cost", "bin/freshet cost --http " + http);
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

        assertThat(done.code()).as("%s", done).isZero();
        assertThat(done.output()).containsPattern("(?m)^20000$").containsPattern("crossed zones +0\\.0 MiB +0\\.00");
        JsonNode zones = get(http, "/api/cost").path("zones");
        assertThat(zones.at("/crossed/bytes").asLong(-1)).as("%s", zones).isZero();
        assertThat(zones.at("/avoided/bytes").asLong()).as("%s", zones).isPositive();
        assertThat(zones.path("storeCost").asDouble()).as("%s", zones).isPositive();

        up(blocks.get(2));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(get(http, "/api/cluster").path("brokers"))
                        .map(broker -> broker.path("rack").asText() + " "
                                + broker.path("state").asText())
                        .containsExactly("a serving", "b serving", "c serving", "a serving"));
    }

    /** Returns the command's welcome. */
    private String up(String command) throws Exception {
        Path log = directory.resolve("up-" + started.size() + ".log");
        started.add(ServerProcess.startInShell(
                FreshetProcess.distribution(), command + " --data " + directory.resolve("data"), log, "broker kill"));
        return Files.readString(log);
    }

    private static JsonNode get(String http, String path) throws Exception {
        try (InputStream response = URI.create("http://" + http + path).toURL().openStream()) {
            return new ObjectMapper().readTree(response);
        }
    }
}
