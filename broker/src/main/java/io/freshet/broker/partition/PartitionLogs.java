// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Scheduler.Cancellable;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The partitions that this broker owns and serves now. Safe for use by many threads; look-ups never block. */
public interface PartitionLogs {
    /** The partition if this broker is its leader and it has been opened; empty otherwise (NOT_LEADER_OR_FOLLOWER). */
    Optional<? extends PartitionLog> log(TopicPartition partition);

    /** Like {@link #log}, but also while the broker's lease has expired. The result must not be used to serve clients. */
    default Optional<? extends PartitionLog> ownedLog(TopicPartition partition) {
        return log(partition);
    }

    /** Whether this broker leads the partition and began to open it a moment ago. */
    default boolean isArriving(TopicPartition partition) {
        return false;
    }

    /** Whether this broker leads a partition of the topic that is not open yet, and not known to be damaged. Scans all partitions. */
    default boolean isOpening(String topic) {
        return false;
    }

    /** Whether the broker holds its lease, and may therefore serve all of its partitions. */
    default boolean mayServe() {
        return true;
    }

    /** Whether the broker may acknowledge writes to {@code log} and serve reads of it, under its lease or the lease's extension. */
    default boolean mayServe(PartitionLog log) {
        return mayServe();
    }

    /** Whether the broker may serve all partitions of the internal topic that it leads. */
    default boolean mayCoordinate(String topic) {
        return mayServe();
    }

    /** Whether the lease has expired, but the broker may serve the partitions that the fences of its WALs guard. */
    default boolean isLeaseExtended() {
        return false;
    }

    /** Whether the broker will serve nothing more under this registration. */
    default boolean hasLeaseEnded() {
        return false;
    }

    /**
     * Runs {@code task}, which must not block, as soon as the lease is held, or a fence check that began after this call succeeds.
     * The task must check again what it may serve.
     */
    default Cancellable whenServing(Runnable task) {
        task.run();
        return () -> {};
    }

    /** Hears when a partition opens (leader) or closes (resigned, deleted), in order per partition, on the opener's thread. */
    void addLeadershipListener(LeadershipListener listener);

    /** Coordinators follow the leadership of their internal topics' partitions through this. */
    interface LeadershipListener {
        /** The partition can be read from start to high watermark and appended to. */
        void onOpened(PartitionLog log);

        void onClosed(TopicPartition partition, int leaderEpoch, boolean deleted);
    }
}
