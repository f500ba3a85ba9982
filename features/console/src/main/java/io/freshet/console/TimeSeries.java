// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import java.util.Arrays;
import java.util.List;

/**
 * One value for each step of time.
 *
 * @param stepMs length of a step; steps are counted from 1970, so that those of different nodes fit together
 * @param firstStep number of the first one
 */
public record TimeSeries(long stepMs, long firstStep, float[] values) {
    /** More than any node keeps. It bounds a sum if a node's clock is wrong. */
    static final int MAX_SUMMED_STEPS = 2_000;

    /** The sums of several nodes' values, over the steps that any of them has. */
    static TimeSeries sum(List<TimeSeries> all) {
        List<TimeSeries> parts =
                all.stream().filter(part -> part.values.length > 0).toList();
        if (parts.isEmpty()) {
            return new TimeSeries(
                    all.stream().mapToLong(TimeSeries::stepMs).max().orElse(0), 0, new float[0]);
        }
        long end = parts.stream()
                .mapToLong(part -> part.firstStep + part.values.length)
                .max()
                .orElse(0);
        long first = Math.max(
                end - MAX_SUMMED_STEPS,
                parts.stream().mapToLong(TimeSeries::firstStep).min().orElse(0));
        float[] sums = new float[(int) (end - first)];
        for (TimeSeries part : parts) {
            for (int i = 0; i < part.values.length; i++) {
                long index = part.firstStep + i - first;
                if (index >= 0) {
                    sums[(int) index] += part.values[i];
                }
            }
        }
        return new TimeSeries(parts.get(0).stepMs, first, sums);
    }

    /** The newest {@code length} values, written by one thread at a time. */
    static final class Ring {
        private final long stepMs;
        private final float[] values;
        private long firstStep = -1;
        private long lastStep = -1;

        Ring(long stepMs, int length) {
            this.stepMs = stepMs;
            this.values = new float[length];
        }

        /** Adds an amount to the step of {@code atMs}; steps that were left out have none. */
        void add(long atMs, double amount) {
            long step = atMs / stepMs;
            if (lastStep < 0) {
                firstStep = step;
                lastStep = step;
            }
            if (step - lastStep >= values.length) {
                Arrays.fill(values, 0);
                lastStep = step;
            }
            while (lastStep < step) {
                lastStep++;
                values[(int) (lastStep % values.length)] = 0;
            }
            if (step > lastStep - values.length) {
                values[(int) (step % values.length)] += (float) amount;
            }
        }

        /** Per second, without the step that is not over yet. */
        TimeSeries perSecond() {
            long first = Math.max(firstStep, lastStep - values.length + 1);
            int count = lastStep < 0 ? 0 : (int) (lastStep - first);
            float[] rates = new float[count];
            for (int i = 0; i < count; i++) {
                rates[i] = values[(int) ((first + i) % values.length)] * 1000 / stepMs;
            }
            return new TimeSeries(stepMs, Math.max(0, first), rates);
        }
    }
}
