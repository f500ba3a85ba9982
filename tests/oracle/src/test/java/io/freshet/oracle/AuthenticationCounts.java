// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;

/** A broker's authentication counts, from its {@code /metrics} endpoint. */
record AuthenticationCounts(String page) {
    /** Kafka's metric for each of our outcomes. */
    private static final Map<String, String> KAFKA_NAMES = Map.of(
            "accepted", "successful-authentication-total",
            "refused", "failed-authentication-total",
            "renewed", "successful-reauthentication-total",
            "renewal_refused", "failed-reauthentication-total",
            "expired", "expired-connections-killed-count");

    static AuthenticationCounts of(int id, RemoteCluster cluster) {
        try (InputStream page =
                URI.create(cluster.httpUrl(id) + "/metrics").toURL().openStream()) {
            return new AuthenticationCounts(new String(page.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    double count(String outcome) {
        String series = "freshet_network_logins_total{outcome=\"" + outcome + "\"} ";
        return page.lines()
                .filter(line -> line.startsWith(series))
                .map(line -> Double.valueOf(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    Metrics asMetrics() {
        Metrics metrics = new Metrics();
        KAFKA_NAMES.forEach((outcome, name) -> metrics.addMetric(
                metrics.metricName(name, "socket-server-metrics"), (Measurable) (config, now) -> count(outcome)));
        return metrics;
    }
}
