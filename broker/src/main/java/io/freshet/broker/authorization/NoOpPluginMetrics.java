// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.MetricValueProvider;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.common.metrics.Sensor;

/** No-op meters. Kafka's authorizer would otherwise record each check in two meters, under locks that all event loops share. */
final class NoOpPluginMetrics implements PluginMetrics {
    private final Metrics metrics = new Metrics(new MetricConfig().recordLevel(Sensor.RecordingLevel.INFO));

    @Override
    public MetricName metricName(String name, String description, LinkedHashMap<String, String> tags) {
        return new MetricName(name, "authorizer", description, Map.copyOf(tags));
    }

    @Override
    public void addMetric(MetricName name, MetricValueProvider<?> provider) {}

    @Override
    public void removeMetric(MetricName name) {}

    @Override
    public Sensor addSensor(String name) {
        return metrics.sensor(name, Sensor.RecordingLevel.DEBUG);
    }

    @Override
    public void removeSensor(String name) {
        metrics.removeSensor(name);
    }
}
