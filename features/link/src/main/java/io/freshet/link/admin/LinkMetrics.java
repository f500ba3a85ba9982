// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.link.state.Phase;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The gauges of all links. Used by one thread at a time. */
final class LinkMetrics {
    private final MultiGauge topics;
    private final MultiGauge problems;
    private final MultiGauge lag;
    private final MultiGauge lagSeconds;
    private final MultiGauge feedLag;

    LinkMetrics(MeterRegistry meters) {
        topics = MultiGauge.builder("freshet.link.topics").register(meters);
        problems = MultiGauge.builder("freshet.link.problems").register(meters);
        lag = MultiGauge.builder("freshet.link.lag.records").register(meters);
        lagSeconds = MultiGauge.builder("freshet.link.lag.seconds").register(meters);
        feedLag = MultiGauge.builder("freshet.link.feed.lag.records").register(meters);
    }

    /** Replaces all series. */
    void show(List<LinkReport> reports) {
        List<MultiGauge.Row<?>> phaseRows = new ArrayList<>();
        List<MultiGauge.Row<?>> problemRows = new ArrayList<>();
        for (LinkReport report : reports) {
            Tags link = Tags.of("link", report.name());
            for (Phase phase : Phase.values()) {
                phaseRows.add(MultiGauge.Row.of(
                        link.and("phase", phase.name().toLowerCase(Locale.ROOT)),
                        report.topics().stream()
                                .filter(topic -> topic.phase() == phase)
                                .count()));
            }
            problemRows.add(MultiGauge.Row.of(
                    link,
                    report.problems().size()
                            + report.topics().stream()
                                    .mapToInt(topic -> topic.problems().size())
                                    .sum()));
        }
        topics.register(phaseRows, true);
        problems.register(problemRows, true);
        show(lag, reports, topic -> topic.phase().isCopied() ? topic.lag() : -1);
        show(lagSeconds, reports, topic -> topic.lagMs() / 1000.0);
        show(feedLag, reports, topic -> topic.phase().isFed() ? topic.lag() : -1);
    }

    /** A topic with a negative value has no series. */
    private static void show(MultiGauge gauge, List<LinkReport> reports, ToDoubleFunction<LinkReport.Topic> value) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        for (LinkReport report : reports) {
            report.topics().stream()
                    .filter(topic -> value.applyAsDouble(topic) >= 0)
                    .forEach(topic -> rows.add(MultiGauge.Row.of(
                            Tags.of("link", report.name(), "topic", topic.name()), value.applyAsDouble(topic))));
        }
        gauge.register(rows, true);
    }
}
