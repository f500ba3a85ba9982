// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** {@code freshet up}, and the problems that its first broker reports. */
record WatchedServer(FreshetProcess process, String http) implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    static WatchedServer start(Path data, int brokers, Map<String, String> environment, String... settings)
            throws Exception {
        String http = "localhost:" + Ports.free();
        List<String> size = brokers == 1
                ? List.of("--override", "http.listener=" + http)
                : List.of("--brokers", Integer.toString(brokers));
        FreshetProcess process = FreshetProcess.start(
                data,
                environment,
                Stream.concat(size.stream(), Stream.of(settings).flatMap(setting -> Stream.of("--override", setting)))
                        .toArray(String[]::new));
        return new WatchedServer(process, process.http());
    }

    Clients clients() {
        return new Clients(process.bootstrap());
    }

    Command status() throws Exception {
        return Command.run(60, Map.of(), "freshet", "status", "--http", http);
    }

    String get(String path) throws Exception {
        return HttpVisitor.as("", "", http).get(path).body();
    }

    void awaitText(String path, String... texts) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(get(path)).contains(texts));
    }

    List<String> checks() throws Exception {
        String status = get("/api/status");
        assertThat(status).contains("isHealthy");
        return new ObjectMapper().readTree(status).findValuesAsText("check");
    }

    void appears(String... checks) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(checks()).contains(checks));
    }

    void hasOnly(String... checks) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(checks()).containsOnly(checks));
    }

    void clears() {
        awaitText("/api/status", "\"isHealthy\":true");
    }

    @Override
    public void close() {
        process.close();
    }
}
