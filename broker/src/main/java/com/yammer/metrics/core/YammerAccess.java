// SPDX-License-Identifier: Apache-2.0
package com.yammer.metrics.core;

import com.yammer.metrics.stats.UniformSample;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Opens Yammer's package-private constructors and registration, because reporters recognize a metric by its class. */
@NullMarked
public final class YammerAccess {
    private YammerAccess() {}

    /** Returns the metric that has the name afterward, which is an earlier one if the name was taken. */
    public static Metric getOrAdd(MetricsRegistry registry, MetricName name, Metric metric) {
        return registry.getOrAdd(name, metric);
    }

    /** A meter without a periodic task. The subclass supplies all values. */
    public abstract static class ExternalMeter extends Meter {
        @SuppressWarnings("this-escape") // stop() uses only the fields of Meter
        protected ExternalMeter(MetricsRegistry registry, String eventType, TimeUnit unit) {
            super(registry.newScheduledThreadPool(1, "meter-tick"), eventType, unit, Clock.defaultClock());
            super.stop();
        }
    }

    /** A histogram without samples. The subclass supplies all values. */
    public abstract static class ExternalHistogram extends Histogram {
        protected ExternalHistogram() {
            super(new UniformSample(1));
        }
    }
}
