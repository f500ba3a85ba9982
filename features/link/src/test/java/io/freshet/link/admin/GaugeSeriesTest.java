// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GaugeSeriesTest {
    @Test
    void aSeriesStaysRegisteredWhileItsValueChanges() {
        MeterRegistry meters = new SimpleMeterRegistry();
        GaugeSeries lag = new GaugeSeries("lag", meters);
        lag.show(Map.of(Tags.of("topic", "a"), 1, Tags.of("topic", "b"), 2));
        Gauge first = meters.get("lag").tag("topic", "a").gauge();

        lag.show(Map.of(Tags.of("topic", "a"), 3));

        assertThat(meters.get("lag").gauges()).singleElement().isSameAs(first);
        assertThat(first.value()).isEqualTo(3);
    }
}
