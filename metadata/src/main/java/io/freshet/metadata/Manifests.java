// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ManifestSummary;
import io.freshet.common.stream.RetiredObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.StreamState;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Local reads of streams and objects: this node's applied state, held in RocksDB. No call leaves the process. On a node with partial state
 * ({@link MetadataNode#keepsEverything}), object queries fail with INTERNAL, and queries for a manifest that the node does not keep fail
 * with UNAVAILABLE.
 */
public interface Manifests {
    /** The stream of a partition; empty if it does not exist (any more). That of a large topic outlives the topic for a while. */
    OptionalLong streamId(Uuid topicId, int partition);

    /**
     * Empty if the stream does not exist. On a node that keeps only a part, the end offset of a stream that it does not lead is a lower
     * bound: it is exact after each change of the stream's leader, and otherwise catches up eventually.
     */
    Optional<StreamState> stream(long streamId);

    /** The stream of a deleted topic that can be undeleted. Its owner is −1. */
    Optional<StreamState> keptStream(long streamId);

    /** The partition that a {@linkplain #keptStream kept stream} was. */
    Optional<TopicPartition> keptPartition(long streamId);

    /** The partition that a stream is; empty if it does not exist (any more). */
    Optional<TopicPartition> partition(long streamId);

    /** Up to {@code limit} segments in offset order, from the one that holds {@code offset} (or the first after it) on. */
    List<StreamSegment> segments(long streamId, long offset, int limit);

    /** The totals of a stream's manifest; {@link ManifestSummary#EMPTY} if the stream does not exist. */
    ManifestSummary summary(long streamId);

    /** The first segment that ends after {@code offset} and has a timestamp of at least {@code timestampMs}. A binary search. */
    Optional<StreamSegment> firstSegmentSince(long streamId, long offset, long timestampMs);

    /** The maximum timestamp of the segments that are entirely within {@code [fromOffset, endOffset)}; −1 if none. A binary search. */
    long maxTimestampMs(long streamId, long fromOffset, long endOffset);

    /** Up to {@code limit} retired objects, oldest first. */
    List<RetiredObject> retiredObjects(int limit);

    /** Whether the object is named by a manifest or waits for deletion. */
    boolean isObjectKnown(long objectId);

    /** What is known of each of these objects, in their order. */
    List<ObjectState> objectStates(List<Long> objectIds);

    /** S3 WALs of one broker id that are not retired, ascending by broker epoch. */
    List<WalState> wals(int brokerId);

    /** All S3 WALs that are not retired, ascending by broker id and broker epoch. */
    List<WalState> wals();

    /** The seal of an S3 WAL that is not retired; empty if it is not sealed, or not known. */
    Optional<WalSeal> walSeal(int brokerId, long brokerEpoch);

    /**
     * Open S3 WALs whose owner's session is over or that no registration names: anyone may seal them. Ascending by broker
     * id and broker epoch.
     */
    List<WalState> abandonedWals();

    /** What is kept of a broker; empty if it never registered. */
    Optional<MemberState> member(int brokerId);

    /** All brokers that ever registered, ascending by id. */
    List<MemberState> members();

    /** The pending reassignments, ordered by topic id and partition. */
    List<PendingReassignment> pendingReassignments();

    /** Differs whenever {@link #pendingReassignments()} may differ; cheap. */
    long reassignmentsVersion();

    /**
     * The metadata offset of the last change of the topic's {@code wal.lane} that may have left records in a block WAL; −1 if there was
     * none. It can be 0 for a change before {@link FreshetVersion#SCALE}.
     */
    long laneChangeOffset(Uuid topicId);

    /** Up to {@code limit} objects that manifests name, with ids above {@code afterObjectId}, ascending. */
    List<LiveObject> objects(long afterObjectId, int limit);

    /** Up to {@code limit} streams with ids above {@code afterStreamId}, ascending, including those of deleted topics that are not removed yet. */
    List<Long> streamIds(long afterStreamId, int limit);
}
