// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.SnapshotReader;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.jspecify.annotations.Nullable;

/** One replicated, ordered log of metadata records. Safe for use by many threads. */
public interface MetadataLog extends LogHistory, AutoCloseable {
    /** The largest snapshot that Kafka's classes, and therefore earlier releases, can read, less a margin. */
    long KAFKA_MAX_SNAPSHOT_BYTES = Integer.MAX_VALUE - (64L << 20);

    /** Begins to take part; {@code listener} hears everything from the newest snapshot on. Called once. */
    void start(Listener listener);

    /**
     * Prepares {@code records} as one batch, all of it committed or none. Nothing is written before {@link #flush()}.
     *
     * @return the log offset that the last record will have, if it becomes committed
     * @throws io.freshet.common.FreshetException UNAVAILABLE if this node does not lead in {@code leaderEpoch}; INVALID if
     *     the batch is too large; THROTTLED if too much is waiting
     */
    long append(int leaderEpoch, List<ApiMessageAndVersion> records);

    /** Has everything that was prepared written, flushed to the disk, and replicated. */
    void flush();

    LeaderAndEpoch leaderAndEpoch();

    /** Where the controller listener of voter {@code voterId} is; empty if the voter set that is known here lacks it. */
    default Optional<Node> voter(int voterId) {
        return Optional.empty();
    }

    /** The same as the log records it, regardless of {@link #redirect}. */
    default Optional<Node> recordedVoter(int voterId) {
        return voter(voterId);
    }

    /** Uses {@code actual} for a voter while the log records it as {@code recorded}. From any thread. */
    default void redirect(Node recorded, Node actual) {}

    /** The ids of the voter set that is known here. */
    default Set<Integer> voterIds() {
        return Set.of();
    }

    /** The offset of the last voter set in this log, committed or not, if it contains this node with its directory ID. */
    default OptionalLong ownVoterSetOffset() {
        return OptionalLong.empty();
    }

    /** Where the controller listener of {@code nodeId}, which leads or votes, is; empty if that is not known here. */
    default Optional<Node> place(int nodeId) {
        return voter(nodeId);
    }

    /** Called when a voter reports that {@code leader}, given with its controller listener address, was elected in {@code epoch}. */
    default void named(Node leader, int epoch) {}

    /** The monotonic time at which any leader last responded to this follower; empty if none has since startup. */
    default OptionalLong leaderContactNs() {
        return OptionalLong.empty();
    }

    /** The leader whose connection to this follower was closed in the last few seconds; -1 if there is none. From any thread. */
    default int lostLeaderId() {
        return -1;
    }

    /** The high watermark that a leader last reported to this follower; {@link Long#MAX_VALUE} if it is unknown. */
    default long leaderHighWatermark() {
        return Long.MAX_VALUE;
    }

    /** The number of snapshot chunks that this node has received from leaders. */
    default long snapshotChunksFetched() {
        return 0;
    }

    /** How long a sync takes if the disk has been slow for seconds, or how long a write has been hanging; otherwise 0. From any thread. */
    default long slowSyncMs() {
        return 0;
    }

    /** Whether another node votes, as far as this one knows, which could lead in its place. */
    default boolean hasOtherVoters() {
        return true;
    }

    /** What the log measures of itself, by the names that Kafka gives them; most are numbers. */
    default List<KafkaMetric> metrics() {
        return List.of();
    }

    /** This node's id in the quorum. */
    int nodeId();

    /** The exclusive end offset of the records known to be committed; empty until a leader has reported it. */
    OptionalLong highWatermark();

    /** The exclusive end offset of the local log, including uncommitted records. */
    long endOffset();

    /** The size of the newest snapshot's file; 0 if there is none. */
    default long snapshotBytes() {
        return 0;
    }

    /** A writer for the state before {@code end}; empty if that snapshot is there already. */
    Optional<SnapshotWriter<ApiMessageAndVersion>> createSnapshot(OffsetAndEpoch end, long lastContainedLogTimeMs);

    /** Resigns as the leader of {@code leaderEpoch} after this node has found that it cannot lead. */
    void resign(int leaderEpoch);

    /** The quorum state as a Kafka DescribeQuorum response. Only the leader can provide it. */
    CompletableFuture<DescribeQuorumResponseData> describeQuorum();

    /**
     * Handles a peer's Raft request (votes, log and snapshot fetches, voter set changes). The response may hold file slices, so it must be
     * written out immediately.
     *
     * @param listener the listener that received the request, for which the leader's address is returned; null for the one that this node
     *     uses
     */
    CompletableFuture<ApiMessage> handleRequest(ApiMessage request, short apiVersion, @Nullable String listener);

    @Override
    void close();

    /** Hears of the log, in order, on the log's own thread; must hand work over at once. Readers must be closed. */
    interface Listener {
        void onCommit(BatchReader<ApiMessageAndVersion> batches);

        void onSnapshot(SnapshotReader<ApiMessageAndVersion> snapshot);

        /** The records that the directory was formatted with; not part of the log until a leader appends them. */
        void onBootstrap(SnapshotReader<ApiMessageAndVersion> bootstrap);

        void onLeaderChange(LeaderAndEpoch leader);

        /** The log has stopped for good: restart the process from disk. */
        void onFault(Throwable fault);
    }
}
