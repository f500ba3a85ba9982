// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.function.Function;
import java.util.function.ObjDoubleConsumer;
import java.util.function.ToDoubleFunction;

/**
 * The values of one series for a list of rows, such as partitions. Labels and text are created only when a row is visited.
 *
 * @param value NaN if a row has none
 */
record SeriesColumn<T>(List<T> rows, Function<T, Labels> labels, ToDoubleFunction<T> value) {
    void visit(int index, ObjDoubleConsumer<Labels> visitor) {
        T row = rows.get(index);
        double found = value.applyAsDouble(row);
        if (!Double.isNaN(found)) {
            visitor.accept(labels.apply(row), found);
        }
    }
}
