// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.health.Problem;
import io.freshet.wal.replica.DiskShortage;
import java.util.Locale;

/** The problem of a disk that is too slow for the replicated WAL. */
public final class SlowDisk {
    private SlowDisk() {}

    public static Problem problem(int nodeId, DiskShortage shortage) {
        String advice = shortage.lacks() == DiskShortage.Resource.IOPS
                ? "Give the node a volume that sustains 3,000 IOPS. A small volume may have spent its burst credits"
                : "Raise the throughput of the volume, add brokers with disks, or move the busiest topics to the S3 WAL";
        return Problem.note(
                        "wal_disks",
                        nodeId,
                        "The disk of node " + nodeId + " is too slow for the replicated WAL. It " + shortage.describe(),
                        advice + ". See docs/operations/sizing.md#disks-of-the-replicated-wal")
                .withCause(shortage.lacks().name().toLowerCase(Locale.ROOT));
    }
}
