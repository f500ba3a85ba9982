// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.Map;

/**
 * The series of one gauge. A series stays registered while its value changes. If it were registered again, a concurrent scrape could miss it,
 * or see it twice and fail.
 */
final class GaugeSeries {
    private final MultiGauge gauge;
    private volatile Map<Tags, Number> values = Map.of();

    GaugeSeries(String name, MeterRegistry meters) {
        gauge = MultiGauge.builder(name).register(meters);
    }

    /** Replaces all series. Called by one thread at a time. */
    void show(Map<Tags, Number> current) {
        values = current;
        gauge.register(current.keySet().stream()
                .<MultiGauge.Row<?>>map(tags -> MultiGauge.Row.of(tags, () -> values.getOrDefault(tags, Double.NaN)))
                .toList());
    }
}
