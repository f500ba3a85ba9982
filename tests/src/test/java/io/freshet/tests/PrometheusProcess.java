// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Prometheus process that scrapes both metrics endpoints of one server twice per second. Not thread-safe. */
final class PrometheusProcess implements AutoCloseable {
    private static final Pattern ADDRESS = Pattern.compile("msg=\"Listening on\" address=(\\S+)");

    private final Process process;
    private final String address;
    private final HttpClient client = HttpClient.newHttpClient();

    private PrometheusProcess(Process process, String address) {
        this.process = process;
        this.address = address;
    }

    /** @param target host and port of the server's HTTP listener */
    static PrometheusProcess start(Path directory, String target) throws IOException {
        Path config = Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 500ms, scrape_timeout: 500ms}
                scrape_configs:
                  - job_name: freshet
                    static_configs: [{targets: ["%1$s"]}]
                  - job_name: freshet-partitions
                    metrics_path: /metrics/partitions
                    static_configs: [{targets: ["%1$s"]}]
                """.formatted(target));
        Path log = directory.resolve("prometheus.log");
        Process process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            String address = await().atMost(Duration.ofSeconds(60))
                    .until(() -> address(Files.readString(log)), found -> !found.isEmpty());
            return new PrometheusProcess(process, address);
        } catch (RuntimeException e) {
            process.destroyForcibly();
            throw e;
        }
    }

    private static String address(String log) {
        Matcher matcher = ADDRESS.matcher(log);
        return matcher.find() ? matcher.group(1) : "";
    }

    /** How many series the query gives now; fails if it is not valid. */
    int count(String query) throws IOException, InterruptedException {
        String encoded = URLEncoder.encode(query, StandardCharsets.UTF_8);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/query?query=" + encoded))
                .timeout(Duration.ofSeconds(30))
                .build();
        JsonNode response = new ObjectMapper()
                .readTree(client.send(request, HttpResponse.BodyHandlers.ofString())
                        .body());
        if (!response.path("status").asText().equals("success")) {
            throw new AssertionError(query + ": " + response);
        }
        return response.path("data").path("result").size();
    }

    /** Waits until the query gives at least that many series. A scrape that times out hides all series until the next one. */
    void awaitSeries(String query, int minimum) {
        await(query).pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30)).until(() -> count(query) >= minimum);
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
