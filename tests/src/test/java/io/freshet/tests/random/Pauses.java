// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * When each partition or group was served.
 *
 * @param rows one for each partition or group, with one character per tick: {@code .} if a request succeeded, and {@code #} if none did
 */
record Pauses(List<String> rows) {
    static final int TICK_MS = 500;
    static final Pauses NONE = new Pauses(List.of());

    static int tick(int seconds) {
        return seconds * 1000 / TICK_MS;
    }

    int ticks() {
        return rows.isEmpty() ? 0 : rows.get(0).length();
    }

    /** A single tick without a success is not a pause. */
    boolean isPaused(int row, int tick) {
        return rows.get(row).startsWith("##", tick) || rows.get(row).startsWith("##", tick - 1);
    }

    boolean isAnyPaused(int tick) {
        return IntStream.range(0, rows.size()).anyMatch(row -> isPaused(row, tick));
    }

    /** Whether a row may pause at a tick. */
    interface Excuse {
        boolean covers(int row, int tick);
    }

    Pauses except(Excuse excuse) {
        List<String> remaining = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
            StringBuilder text = new StringBuilder(rows.get(row));
            for (int tick = 0; tick < text.length(); tick++) {
                if (excuse.covers(row, tick)) {
                    text.setCharAt(tick, '.');
                }
            }
            remaining.add(text.toString());
        }
        return new Pauses(remaining);
    }

    /**
     * The maximum time by which a pause exceeds the reference's. It compares shares: if N rows are paused throughout a period, the Nth most
     * paused row of the reference in that period is their counterpart.
     *
     * @param spareRows the number of additional rows that may pause, provided that a row of the reference does
     */
    long excessMs(Pauses reference, int spareRows) {
        long excess = 0;
        for (int from = 0; from < ticks(); from++) {
            for (int to = from + 1; to <= ticks(); to++) {
                int length = to - from;
                int paused = (int) pausedTicks(from, to).stream()
                        .filter(ticks -> ticks == length)
                        .count();
                if (paused == 0) {
                    break;
                }
                List<Long> others = reference.pausedTicks(from, to);
                int counterpart = Math.max(0, paused - 1 - spareRows);
                excess = Math.max(excess, length - (counterpart < others.size() ? others.get(counterpart) : 0));
            }
        }
        return excess * TICK_MS;
    }

    /** The same number of pauses at each tick, in the first rows. It no longer matters whether successive faults hit the same row. */
    Pauses shares() {
        List<StringBuilder> stacked =
                rows.stream().map(row -> new StringBuilder()).toList();
        for (int tick = 0; tick < ticks(); tick++) {
            int at = tick;
            long paused = IntStream.range(0, rows.size())
                    .filter(row -> isPaused(row, at))
                    .count();
            for (int row = 0; row < rows.size(); row++) {
                stacked.get(row).append(row < paused ? '#' : '.');
            }
        }
        return new Pauses(stacked.stream().map(StringBuilder::toString).toList());
    }

    /** In descending order. */
    private List<Long> pausedTicks(int from, int to) {
        return rows.stream()
                .map(row -> row.chars()
                        .limit(to)
                        .skip(from)
                        .filter(tick -> tick == '#')
                        .count())
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** One character per second: the number of paused rows, in base 36. */
    String summary() {
        StringBuilder text = new StringBuilder();
        for (int second = 0; tick(second) < ticks(); second++) {
            int tick = tick(second);
            long paused = IntStream.range(0, rows.size())
                    .filter(row -> isPaused(row, tick))
                    .count();
            text.append(paused == 0 ? "." : Long.toString(paused, Character.MAX_RADIX));
        }
        return text.toString();
    }
}
