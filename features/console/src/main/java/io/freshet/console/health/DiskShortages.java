// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.wal.replica.DiskShortage;
import java.util.List;

/** The problems of disks that are too slow for the replicated WAL. */
final class DiskShortages {
    static final String CHECK = "wal_disks";

    private static final String SIZING = "See docs/operations/sizing.md#disks-of-the-replicated-wal";
    private static final String IOPS_ADVICE =
            "Give the node a volume that sustains 3,000 IOPS. A small volume may have spent its burst credits. "
                    + SIZING;
    private static final String THROUGHPUT_ADVICE =
            "Raise the throughput of the volume, add brokers with disks, or move the busiest topics to the S3 WAL. "
                    + SIZING;

    private DiskShortages() {}

    static Problem problem(int nodeId, DiskShortage shortage) {
        return Problem.note(
                CHECK,
                nodeId,
                "The disk of node " + nodeId + " is too slow for the replicated WAL. It " + shortage.describe(),
                shortage.lacks() == DiskShortage.Resource.IOPS ? IOPS_ADVICE : THROUGHPUT_ADVICE);
    }

    /** Brokers list their busiest topics for any slow disk, but moving those helps only one that lacks throughput. */
    static List<Problem> withoutUselessAdvice(List<Problem> all) {
        boolean lacksThroughput =
                all.stream().anyMatch(problem -> problem.advice().equals(THROUGHPUT_ADVICE));
        return all.stream()
                .filter(problem -> lacksThroughput || !problem.check().equals(CHECK) || problem.topic() == null)
                .toList();
    }
}
