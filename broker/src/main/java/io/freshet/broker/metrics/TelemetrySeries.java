// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.broker.telemetry.ClientPushes;

/** Sums of what clients measure of themselves. */
public record TelemetrySeries(ClientPushes pushes) implements SeriesSource {
    @Override
    public void addTo(SeriesText text, Series.Page page) {
        if (page != Series.Page.MAIN) {
            return;
        }
        text.add(Series.CLIENTS_PUSHING, pushes.clients().size());
        pushes.counts()
                .forEach((name, count) ->
                        text.add(Series.CLIENTS_COUNTED, SeriesText.labels(Series.CLIENTS_COUNTED, name), count));
        pushes.maxLevels()
                .forEach((name, level) ->
                        text.add(Series.CLIENTS_LEVEL, SeriesText.labels(Series.CLIENTS_LEVEL, name), level));
    }
}
