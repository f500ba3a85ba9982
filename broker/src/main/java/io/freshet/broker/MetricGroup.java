// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker;

import java.util.List;

/** A section of docs/reference/metrics.md. A test fails for a meter that no section describes. */
public record MetricGroup(String title, List<Metric> metrics) {
    /** @param name as in Prometheus */
    public record Metric(String name, String labels, String description) {}

    /** @param rows one line for each metric: {@code name | labels | description} */
    public static MetricGroup of(String title, String rows) {
        return new MetricGroup(
                title,
                rows.lines()
                        .map(row -> row.split("\\|", 3))
                        .map(row -> new Metric(row[0].strip(), row[1].strip(), row[2].strip()))
                        .toList());
    }
}
