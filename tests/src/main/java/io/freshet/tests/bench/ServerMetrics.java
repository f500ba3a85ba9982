// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.DoubleStream;

/** A snapshot of a server's {@code /metrics} endpoint. */
final class ServerMetrics {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final List<String> lines;

    private ServerMetrics(List<String> lines) {
        this.lines = lines;
    }

    static ServerMetrics of(int httpPort) throws IOException, InterruptedException {
        URI uri = URI.create("http://localhost:" + httpPort + "/metrics");
        String text = CLIENT.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        return new ServerMetrics(text.lines().toList());
    }

    /** Sum of all lines that begin so. */
    double sum(String beginning) {
        return values(beginning).sum();
    }

    /** The maximum of the matching values. */
    double max(String beginning) {
        return values(beginning).max().orElse(Double.NaN);
    }

    private DoubleStream values(String beginning) {
        return lines.stream().filter(line -> line.startsWith(beginning)).mapToDouble(ServerMetrics::value);
    }

    private static double value(String line) {
        return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }
}
