// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.telemetry;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.shaded.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;

/**
 * One push, decoded with the classes that Kafka's clients encode it with. They are internal to Kafka's library; {@code ClientPushesTest}
 * fails if a new version moves them.
 *
 * @param labels of the client, such as {@code client_rack}
 * @param counts deltas since the previous push, by metric name
 * @param levels current values by metric name; the maximum if there are several, such as one per broker
 */
record PushedMetrics(Map<String, String> labels, Map<String, Double> counts, Map<String, Double> levels) {
    /** Labels that are kept. */
    private static final Set<String> LABELS = Set.of("client_rack", "group_id", "group_member_id", "transactional_id");

    /** A client sends some 100; more are not kept. With the next one this bounds what a client can take: about 100 kB. */
    static final int MAX_NAMES = 300;

    private static final int MAX_NAME_LENGTH = 100;
    private static final int MAX_LABEL_LENGTH = 250;
    private static final String COMMON = "org.apache.kafka.";

    /** Fails with INVALID if that is not OpenTelemetry's format. */
    static PushedMetrics parse(ByteBuffer data) {
        PushedMetrics pushed = new PushedMetrics(new HashMap<>(), new HashMap<>(), new HashMap<>());
        try {
            for (ResourceMetrics resource : MetricsData.parseFrom(data).getResourceMetricsList()) {
                for (KeyValue label : resource.getResource().getAttributesList()) {
                    if (LABELS.contains(label.getKey())) {
                        pushed.labels.put(label.getKey(), cut(label.getValue().getStringValue()));
                    }
                }
                for (ScopeMetrics scope : resource.getScopeMetricsList()) {
                    scope.getMetricsList().forEach(pushed::add);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The pushed client metrics are not in OpenTelemetry format: " + e.getMessage(),
                    e);
        }
        return pushed;
    }

    /** As much of a client's text as is kept. */
    static String cut(String text) {
        return text.length() <= MAX_LABEL_LENGTH ? text : text.substring(0, MAX_LABEL_LENGTH);
    }

    private void add(Metric metric) {
        String full = metric.getName();
        String name = full.startsWith(COMMON) ? full.substring(COMMON.length()) : full;
        if (name.length() > MAX_NAME_LENGTH || counts.size() + levels.size() >= MAX_NAMES) {
            return;
        }
        if (metric.hasSum()) {
            points(metric.getSum().getDataPointsList()).forEach(value -> counts.merge(name, value, Double::sum));
        } else if (metric.hasGauge()) {
            points(metric.getGauge().getDataPointsList()).forEach(value -> levels.merge(name, value, Math::max));
        }
    }

    private static List<Double> points(List<NumberDataPoint> points) {
        return points.stream()
                .map(point -> point.hasAsInt() ? (double) point.getAsInt() : point.getAsDouble())
                .filter(value -> Double.isFinite(value))
                .toList();
    }

    String label(String name) {
        return labels.getOrDefault(name, "");
    }
}
