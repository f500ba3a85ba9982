// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.link.state.Phase;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The gauges of all links. Used by one thread at a time. */
final class LinkMetrics {
    private final GaugeSeries topics;
    private final GaugeSeries problems;
    private final GaugeSeries lag;
    private final GaugeSeries lagSeconds;
    private final GaugeSeries feedLag;

    LinkMetrics(MeterRegistry meters) {
        topics = new GaugeSeries("freshet.link.topics", meters);
        problems = new GaugeSeries("freshet.link.problems", meters);
        lag = new GaugeSeries("freshet.link.lag.records", meters);
        lagSeconds = new GaugeSeries("freshet.link.lag.seconds", meters);
        feedLag = new GaugeSeries("freshet.link.feed.lag.records", meters);
    }

    /** Replaces all series. */
    void show(List<LinkReport> reports) {
        Map<Tags, Number> phaseRows = new HashMap<>();
        Map<Tags, Number> problemRows = new HashMap<>();
        for (LinkReport report : reports) {
            Tags link = Tags.of("link", report.name());
            for (Phase phase : Phase.values()) {
                phaseRows.put(
                        link.and("phase", phase.name().toLowerCase(Locale.ROOT)),
                        report.topics().stream()
                                .filter(topic -> topic.phase() == phase)
                                .count());
            }
            problemRows.put(
                    link,
                    report.problems().size()
                            + report.topics().stream()
                                    .mapToInt(topic -> topic.problems().size())
                                    .sum());
        }
        topics.show(phaseRows);
        problems.show(problemRows);
        show(lag, reports, topic -> topic.phase().isCopied() ? topic.lag() : -1);
        show(lagSeconds, reports, topic -> topic.lagMs() / 1000.0);
        show(feedLag, reports, topic -> topic.phase().isFed() ? topic.lag() : -1);
    }

    /** A topic with a negative value has no series. */
    private static void show(GaugeSeries gauge, List<LinkReport> reports, ToDoubleFunction<LinkReport.Topic> value) {
        Map<Tags, Number> rows = new HashMap<>();
        for (LinkReport report : reports) {
            report.topics().stream()
                    .filter(topic -> value.applyAsDouble(topic) >= 0)
                    .forEach(topic -> rows.put(
                            Tags.of("link", report.name(), "topic", topic.name()), value.applyAsDouble(topic)));
        }
        gauge.show(rows);
    }
}
