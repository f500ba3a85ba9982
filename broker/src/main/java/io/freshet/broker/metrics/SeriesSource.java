// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

/** Supplies the current values of some {@link Series}. Called on the thread that renders the metrics; must not block. */
@FunctionalInterface
public interface SeriesSource {
    void addTo(SeriesText text, Series.Page page);
}
