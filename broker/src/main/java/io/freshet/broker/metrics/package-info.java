// SPDX-License-Identifier: Apache-2.0
/**
 * The series that {@code /metrics} exposes in addition to the server's own meters, under the names that Kafka dashboards and alerts query.
 * They are computed for each scrape on a dedicated thread ({@link io.freshet.broker.metrics.MetricsEndpoints}); no state is kept between
 * scrapes.
 */
@NullMarked
package io.freshet.broker.metrics;

import org.jspecify.annotations.NullMarked;
