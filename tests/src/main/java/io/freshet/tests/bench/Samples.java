// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** The values of one figure, in the order of the rounds. Used by one thread. */
final class Samples {
    private final List<Double> values = new ArrayList<>();

    void add(double value) {
        values.add(value);
    }

    int size() {
        return values.size();
    }

    /** The ratio in each round that both figures have. */
    Samples dividedBy(Samples divisor) {
        Samples ratios = new Samples();
        for (int i = 0; i < Math.min(size(), divisor.size()); i++) {
            ratios.add(values.get(i) / divisor.values.get(i));
        }
        return ratios;
    }

    /** The median, followed by the minimum and the maximum if there are several values. */
    String text(int decimals) {
        List<Double> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        double median = (sorted.get((size() - 1) / 2) + sorted.get(size() / 2)) / 2;
        String number = "%." + decimals + "f";
        return size() == 1
                ? String.format(Locale.ROOT, number, median)
                : String.format(
                        Locale.ROOT,
                        number + " (" + number + " to " + number + ")",
                        median,
                        sorted.get(0),
                        sorted.get(size() - 1));
    }
}
