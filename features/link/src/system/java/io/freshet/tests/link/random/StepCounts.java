// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** How often each kind of step was taken and rejected. Thread-safe. */
final class StepCounts {
    private final Map<String, Integer> taken = new TreeMap<>();
    private final Map<String, Integer> rejected = new HashMap<>();

    synchronized void taken(String kind) {
        taken.merge(kind, 1, Integer::sum);
    }

    synchronized void rejected(String kind) {
        rejected.merge(kind, 1, Integer::sum);
    }

    /** The kinds that were taken often enough for one to succeed. */
    synchronized List<String> alwaysRejected() {
        return taken.entrySet().stream()
                .filter(kind -> kind.getValue() >= 20 && kind.getValue().equals(rejected.get(kind.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public synchronized String toString() {
        String row = "%-20s %6s %9s%n";
        StringBuilder table = new StringBuilder(row.formatted("STEP", "TAKEN", "REJECTED"));
        taken.forEach((kind, count) -> table.append(row.formatted(kind, count, rejected.getOrDefault(kind, 0))));
        return table.toString();
    }
}
