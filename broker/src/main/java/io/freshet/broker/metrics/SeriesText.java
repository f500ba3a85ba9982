// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ObjDoubleConsumer;
import java.util.function.ToDoubleFunction;

/**
 * Collects the {@link Series} values of one endpoint. A series that grows with the cluster must be added through {@link #addRows}, and not
 * also value by value. Not thread-safe.
 */
public final class SeriesText {
    /** A record with a few numbers, whose names belong to the broker's state. */
    private static final int ROW_BYTES = 96;

    private static final int COLUMN_BYTES = 128;

    private final Map<Series, List<CounterDataPointSnapshot>> counters = new EnumMap<>(Series.class);
    private final Map<Series, List<GaugeDataPointSnapshot>> gauges = new EnumMap<>(Series.class);
    private final Map<Series, List<SummaryDataPointSnapshot>> summaries = new EnumMap<>(Series.class);
    private final Map<String, Double> others = new TreeMap<>();
    private final Map<Series, List<SeriesColumn<?>>> columns = new EnumMap<>(Series.class);
    private long rowBytes;

    /** The labels of {@code series}, for all that have the same ones. Values may be any text. */
    static Labels labels(Series series, String... values) {
        return values.length == 0 ? Labels.EMPTY : Labels.of(series.labels().toArray(new String[0]), values);
    }

    public void add(Series series, double value) {
        add(series, Labels.EMPTY, value);
    }

    void add(Series series, Labels labels, double value) {
        if (series.kind() == Series.Kind.COUNTER) {
            counters.computeIfAbsent(series, key -> new ArrayList<>())
                    .add(new CounterDataPointSnapshot(value, labels, null, 0));
        } else {
            gauges.computeIfAbsent(series, key -> new ArrayList<>())
                    .add(new GaugeDataPointSnapshot(value, labels, null));
        }
    }

    void addSummary(Series series, Labels labels, long count, double sum) {
        summaries
                .computeIfAbsent(series, key -> new ArrayList<>())
                .add(new SummaryDataPointSnapshot(count, sum, Quantiles.EMPTY, labels, Exemplars.EMPTY, 0));
    }

    /** A gauge that only its source can name: what Kafka's Raft client measures. */
    void addNamed(String name, double value) {
        others.put(name, value);
    }

    /** Adds small immutable rows, from which the series are derived while the response is sent. */
    <T> Rows<T> addRows(List<T> rows) {
        rowBytes += (long) rows.size() * ROW_BYTES;
        return new Rows<>(rows);
    }

    /** Defines the series of some rows. */
    final class Rows<T> {
        private final List<T> rows;

        private Rows(List<T> rows) {
            this.rows = rows;
        }

        /** @param value NaN if a row has none */
        void add(Series series, Function<T, Labels> labels, ToDoubleFunction<T> value) {
            rowBytes += COLUMN_BYTES;
            columns.computeIfAbsent(series, key -> new ArrayList<>()).add(new SeriesColumn<>(rows, labels, value));
        }
    }

    /** Visits the collected values of a counter or gauge. */
    public void forEach(Series series, ObjDoubleConsumer<Labels> visitor) {
        counters.getOrDefault(series, List.of()).forEach(point -> visitor.accept(point.getLabels(), point.getValue()));
        gauges.getOrDefault(series, List.of()).forEach(point -> visitor.accept(point.getLabels(), point.getValue()));
        for (SeriesColumn<?> column : columns.getOrDefault(series, List.of())) {
            for (int i = 0; i < column.rows().size(); i++) {
                column.visit(i, visitor);
            }
        }
    }

    Map<Series, List<SeriesColumn<?>>> columns() {
        return columns;
    }

    /** The estimated heap of the rows and their columns. */
    long rowBytes() {
        return rowBytes;
    }

    /** The values that are not in columns. */
    List<MetricSnapshot> snapshots() {
        List<MetricSnapshot> all = new ArrayList<>();
        counters.forEach((series, points) -> all.add(new CounterSnapshot(about(series), points)));
        gauges.forEach((series, points) -> all.add(new GaugeSnapshot(about(series), points)));
        summaries.forEach((series, points) -> all.add(new SummarySnapshot(about(series), points)));
        others.forEach((name, value) -> all.add(new GaugeSnapshot(
                new MetricMetadata(name, "Metric of Kafka's Raft client"),
                List.of(new GaugeDataPointSnapshot(value, Labels.EMPTY, null)))));
        return all;
    }

    private static MetricMetadata about(Series series) {
        return new MetricMetadata(series.baseName(), series.meaning());
    }
}
