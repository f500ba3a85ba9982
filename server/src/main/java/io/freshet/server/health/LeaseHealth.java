// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.membership.Lease;
import io.freshet.broker.partition.PartitionLog;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Reports a lease that has expired. A broker that continues to serve stays ready, or a quorum outage would remove all brokers from service. */
public record LeaseHealth(
        Lease lease, Supplier<? extends Collection<? extends PartitionLog>> partitions, Duration electionTime) {
    static final String EXPIRED =
            "the broker's lease has expired because the active controller does not respond to its heartbeats";
    static final String EXTENDED =
            "serving the partitions on the S3 WAL without the metadata quorum; uploads wait, and writes stop when"
                    + " the WAL is full. Check that a majority of the voters is running and reachable";

    /** False for a broker whose partitions all need the lease. */
    public boolean isServingWithoutQuorum() {
        if (!lease.isExtended()) {
            return false;
        }
        Collection<? extends PartitionLog> open = partitions.get();
        return open.isEmpty() || open.stream().anyMatch(PartitionLog::isGuardedByFence);
    }

    /** Why the broker is not ready. */
    public List<String> problems() {
        return lease.isExpiredFor(electionTime) && !isServingWithoutQuorum() ? List.of(EXPIRED) : List.of();
    }

    /** What does not affect readiness. */
    public List<String> warnings() {
        return lease.isExpiredFor(electionTime) && isServingWithoutQuorum() ? List.of(EXTENDED) : List.of();
    }
}
