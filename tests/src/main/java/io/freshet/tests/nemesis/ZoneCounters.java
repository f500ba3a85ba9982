// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Values of {@code freshet_zone_bytes_total} and {@code freshet_zone_proxied_bytes_total}, without clients of unknown zone.
 *
 * @param bytes by the label {@code kind}, which is prefixed with "proxied " for the second metric
 */
public record ZoneCounters(Map<String, Long> bytes) {
    static final ZoneCounters ZERO = new ZoneCounters(Map.of());

    private static final int TIMEOUT_MS = 30_000;
    private static final Pattern LINE =
            Pattern.compile("freshet_zone_(proxied_)?bytes_total\\{.*kind=\"(\\w+)\".*} (\\S+)");

    /** The sum over all nodes. */
    public static ZoneCounters of(Cluster cluster) throws IOException {
        ZoneCounters sum = ZERO;
        for (int id : cluster.ids()) {
            sum = sum.plus(of(cluster.http(id)));
        }
        return sum;
    }

    public static ZoneCounters of(String httpAddress) throws IOException {
        URLConnection connection =
                URI.create("http://" + httpAddress + "/metrics").toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        Map<String, Long> bytes = new HashMap<>();
        try (InputStream body = connection.getInputStream()) {
            new String(body.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.contains("\"unknown\""))
                    .map(LINE::matcher)
                    .filter(Matcher::matches)
                    .forEach(line -> bytes.merge(
                            (line.group(1) == null ? "" : "proxied ") + line.group(2),
                            (long) Double.parseDouble(line.group(3)),
                            Long::sum));
        }
        return new ZoneCounters(bytes);
    }

    public long get(String kind) {
        return bytes.getOrDefault(kind, 0L);
    }

    /** Record bytes that crossed zones, of all kinds. */
    public long crossed() {
        return bytes.keySet().stream()
                .filter(kind -> !kind.startsWith("proxied "))
                .mapToLong(this::get)
                .sum();
    }

    /** Record bytes between clients and brokers of another zone. */
    public long direct() {
        return get("produce") + get("fetch");
    }

    ZoneCounters plus(ZoneCounters other) {
        Map<String, Long> sum = new TreeMap<>(bytes);
        other.bytes.forEach((kind, value) -> sum.merge(kind, value, Long::sum));
        return new ZoneCounters(sum);
    }

    /** The increase since an earlier reading. A counter that is lower than before has restarted at zero. */
    public ZoneCounters since(ZoneCounters earlier) {
        Map<String, Long> increase = new TreeMap<>(bytes);
        increase.replaceAll((kind, value) -> value < earlier.get(kind) ? value : value - earlier.get(kind));
        return new ZoneCounters(increase);
    }
}
