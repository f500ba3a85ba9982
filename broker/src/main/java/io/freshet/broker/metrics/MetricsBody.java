// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.http.StreamedBody;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One scrape in the Prometheus text format: first the snapshots, one metric at a time, and then the columns, one row at a time. */
final class MetricsBody implements StreamedBody {
    /** A data point with its labels, and its text. */
    private static final int POINT_BYTES = 400;

    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    private final Deque<List<MetricSnapshot>> metrics;
    private final Deque<Part> parts = new ArrayDeque<>();
    private final StringBuilder lines = new StringBuilder();
    private final long retainedBytes;
    private int rowIndex;
    private @Nullable Series described;

    private record Part(Series series, SeriesColumn<?> column) {}

    MetricsBody(MetricSnapshots meters, SeriesText text) {
        List<MetricSnapshot> snapshots =
                Stream.concat(meters.stream(), text.snapshots().stream()).toList();
        Map<String, List<MetricSnapshot>> byName = snapshots.stream()
                .collect(Collectors.groupingBy(
                        metric -> metric.getMetadata().getPrometheusName(), LinkedHashMap::new, Collectors.toList()));
        this.metrics = new ArrayDeque<>(byName.values());
        text.columns().forEach((series, columns) -> columns.forEach(column -> parts.add(new Part(series, column))));
        long points = snapshots.stream()
                .mapToLong(metric -> metric.getDataPoints().size())
                .sum();
        this.retainedBytes = points * POINT_BYTES + text.rowBytes();
    }

    @Override
    public long retainedBytes() {
        return retainedBytes;
    }

    @Override
    public boolean writeNext(OutputStream out) throws IOException {
        if (!metrics.isEmpty()) {
            writer.write(out, new MetricSnapshots(metrics.remove()), EscapingScheme.UNDERSCORE_ESCAPING);
        } else if (!parts.isEmpty()) {
            writeRow(parts.element(), out);
        }
        return !metrics.isEmpty() || !parts.isEmpty();
    }

    private void writeRow(Part part, OutputStream out) throws IOException {
        if (rowIndex == part.column.rows().size()) {
            parts.remove();
            rowIndex = 0;
            return;
        }
        lines.setLength(0);
        part.column.visit(rowIndex++, (labels, value) -> append(part.series, labels, value));
        out.write(lines.toString().getBytes(StandardCharsets.UTF_8));
    }

    private void append(Series series, Labels labels, double value) {
        String name = series.queryName();
        if (series != described) {
            described = series;
            lines.append("# HELP %1$s %2$s\n# TYPE %1$s %3$s\n"
                    .formatted(name, series.meaning(), series.kind().name().toLowerCase(Locale.ROOT)));
        }
        lines.append(name).append('{');
        for (int i = 0; i < labels.size(); i++) {
            String escaped = labels.getValue(i)
                    .replace("\\", "\\\\")
                    .replace("\"", "\\\"")
                    .replace("\n", "\\n");
            lines.append(i == 0 ? "" : ",").append(labels.getName(i));
            lines.append("=\"").append(escaped).append('"');
        }
        lines.append("} ").append(value).append('\n');
    }
}
