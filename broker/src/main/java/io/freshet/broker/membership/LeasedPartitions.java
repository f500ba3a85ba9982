// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.membership;

import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.common.runtime.Scheduler.Cancellable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * The open partitions that may be served: all while the lease is held, and those that a WAL's fence guards while it is extended.
 * Safe for use by many threads.
 */
public final class LeasedPartitions implements PartitionLogs {
    private final PartitionLogs open;
    private final Lease lease;
    private final Map<TopicPartition, PartitionLog> coordinated = new ConcurrentHashMap<>();

    /** Must be created before the coordinators, so that it knows a partition before they load it. */
    public LeasedPartitions(PartitionLogs open, Lease lease) {
        this.open = open;
        this.lease = lease;
        open.addLeadershipListener(new LeadershipListener() {
            @Override
            public void onOpened(PartitionLog log) {
                if (Topic.isInternal(log.id().topic())) {
                    coordinated.put(log.id().topicPartition(), log);
                }
            }

            @Override
            public void onClosed(TopicPartition partition, int leaderEpoch, boolean deleted) {
                coordinated.computeIfPresent(partition, (same, log) -> log.leaderEpoch() == leaderEpoch ? null : log);
            }
        });
    }

    @Override
    public Optional<? extends PartitionLog> log(TopicPartition partition) {
        return open.log(partition).filter(this::mayServe);
    }

    @Override
    public Optional<? extends PartitionLog> ownedLog(TopicPartition partition) {
        return open.log(partition);
    }

    @Override
    public boolean isOpening(String topic) {
        return open.isOpening(topic);
    }

    @Override
    public boolean isArriving(TopicPartition partition) {
        return open.isArriving(partition);
    }

    @Override
    public boolean mayServe() {
        return lease.isHeld();
    }

    @Override
    public boolean mayServe(PartitionLog log) {
        // The lease is checked last, because the other check can wait for a lock.
        return lease.isHeld() || (log.isGuardedByFence() && lease.isHeldOrExtended());
    }

    /** Whether the acknowledged records of {@code log} may be read, even if it may not be served otherwise. */
    public boolean mayReadPrefix(PartitionLog log) {
        return log.isGuardedByFence() && lease.allowsPrefixReads();
    }

    @Override
    public boolean mayCoordinate(String topic) {
        return lease.isHeld()
                || (coordinated.values().stream()
                                .allMatch(log -> !log.id().topic().equals(topic) || log.isGuardedByFence())
                        && lease.isHeldOrExtended());
    }

    @Override
    public boolean isLeaseExtended() {
        return lease.isExtended();
    }

    @Override
    public boolean hasLeaseEnded() {
        return lease.hasEnded();
    }

    @Override
    public Cancellable whenServing(Runnable task) {
        return lease.whenConfirmed(task);
    }

    @Override
    public void addLeadershipListener(LeadershipListener listener) {
        open.addLeadershipListener(listener);
    }
}
