// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.health.Problem;
import io.freshet.common.stream.WalState;
import io.freshet.wal.replica.EndProof;
import java.util.List;

/** The problems of WALs whose takeover keeps failing. They omit the cause, so that all brokers report the same problem. */
public final class BlockedWals {
    private BlockedWals() {}

    public static List<Problem> ofOthers(List<WalState> wals) {
        return wals.stream()
                .map(wal -> problem(wal.brokerId(), "The takeover of the " + wal.describe() + " is blocked"))
                .toList();
    }

    public static Problem ofStart(int brokerId) {
        return problem(brokerId, "Broker " + brokerId + " waits for the takeover of its earlier WAL, which is blocked");
    }

    private static Problem problem(int brokerId, String what) {
        return Problem.bad(
                "wal_blocked",
                brokerId,
                what,
                "Start the nodes that are down, with their disks, and fix any problem of the object store. If the WAL stays blocked, run "
                        + EndProof.END_WALS + ", which lists all blocked WALs and how to resolve them");
    }
}
