// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.health.Problem;
import io.freshet.broker.membership.Lease;
import io.freshet.broker.partition.PartitionLog;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Reports a lease that has expired. A broker that continues to serve stays ready, or a quorum outage would remove all brokers from service. */
public record LeaseHealth(
        Lease lease, Supplier<? extends Collection<? extends PartitionLog>> partitions, Duration electionTime) {
    static final Problem EXPIRED = Problem.unready(
            "lease",
            "the broker's lease has expired because the active controller does not respond to its heartbeats",
            QuorumWatch.ADVICE);
    static final Problem EXTENDED = Problem.error(
            "without_quorum",
            "serving the partitions on the replicated or S3 WAL without the metadata quorum; uploads wait, and writes stop when"
                    + " the WAL is full",
            QuorumWatch.ADVICE);

    /** False for a broker whose partitions all need the lease. */
    public boolean isServingWithoutQuorum() {
        if (!lease.isExtended()) {
            return false;
        }
        Collection<? extends PartitionLog> open = partitions.get();
        return open.isEmpty() || open.stream().anyMatch(PartitionLog::isGuardedByFence);
    }

    public List<Problem> problems() {
        return lease.isExpiredFor(electionTime) ? List.of(isServingWithoutQuorum() ? EXTENDED : EXPIRED) : List.of();
    }
}
