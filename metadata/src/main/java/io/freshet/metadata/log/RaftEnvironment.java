// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Optional;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.fault.FaultHandler;
import org.apache.kafka.snapshot.SnapshotWriter;

/**
 * The dependencies of the Raft client: storage for its log and votes, the driver that polls it, and its timers. Belongs to one
 * {@link RaftMetadataLog}, which calls {@link #open} and then {@link #client}, once each. A simulation supplies its own.
 */
public interface RaftEnvironment {
    /** Opens the log, its snapshots included. */
    RaftLog open(RaftLogSettings settings, Time time);

    /** Creates the client without starting to poll it. */
    KafkaRaftClient<ApiMessageAndVersion> client(ClientParts parts);

    /** The votes of this node, which must be durable before they are cast. */
    QuorumStateStore votes();

    /** Polls the client, which is initialized, from now on; whatever it throws is for {@code onFault}. */
    void start(FaultHandler onFault);

    /** Writes to the disk, as it goes, what {@code writer} is given. */
    SnapshotWriter<ApiMessageAndVersion> steady(SnapshotWriter<ApiMessageAndVersion> writer);

    /** Opens a complete snapshot; empty if it does not exist. Any thread. */
    Optional<SnapshotSource> openSnapshot(OffsetAndEpoch id);

    /** No request that waits expires any more. */
    void stopTimers();

    /** Ends the polling, if it began, and closes the client. */
    void stopClient() throws InterruptedException;

    /** Ends what the log does in the background. */
    void stopScheduler() throws InterruptedException;

    /**
     * What a client is made of, beside the ground's own.
     *
     * @param log as opened
     */
    record ClientParts(RaftLogSettings settings, NetworkChannel channel, RaftLog log, Time time, LogContext context) {}
}
