// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import java.util.List;

/** The problems of disks that are too slow for the replicated WAL. */
final class DiskShortages {
    static final String CHECK = "wal_disks";

    private DiskShortages() {}

    /** Brokers list their busiest topics for any slow disk, but moving those helps only one that lacks throughput. */
    static List<Problem> withoutUselessAdvice(List<Problem> all) {
        boolean lacksThroughput = all.stream()
                .anyMatch(problem ->
                        problem.check().equals(CHECK) && problem.cause().equals("throughput"));
        return all.stream()
                .filter(problem -> lacksThroughput || !problem.check().equals(CHECK) || problem.topic() == null)
                .toList();
    }
}
