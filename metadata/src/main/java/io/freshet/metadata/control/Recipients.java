// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.record.ObjectRecord;
import io.freshet.metadata.record.RecipientRecord;
import io.freshet.metadata.record.ReplaceSegmentsRecord;
import io.freshet.metadata.record.ReplaceSegmentsRecord.RemovedSegment;
import io.freshet.metadata.record.StreamEndsRecord;
import io.freshet.metadata.record.StreamEndsRecord.StreamEnd;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.ManifestView.StreamBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.LeaderConstants;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Adds the records that let a broker-only node skip the segments of streams that it does not lead. Metadata thread.
 *
 * <p>A node that skips commits has a stale end offset. Every change of a partition's leader therefore includes the end offset of its
 * stream, so that the leader's value is always exact. On other nodes it is a lower bound, which {@link EndAnnouncements} raises.
 */
final class Recipients {
    private final IntPredicate isVoter;
    private final EndAnnouncements announcements;

    Recipients(IntPredicate isVoter, EndAnnouncements announcements) {
        this.isVoter = isVoter;
        this.announcements = announcements;
    }

    /** Whether any node would skip records. */
    boolean areNeeded(MetadataImage image) {
        return FreshetVersion.of(image) >= FreshetVersion.SCALE
                && !image.cluster().brokers().keySet().stream().allMatch(isVoter::test);
    }

    /** The records to append for a command that has decided on {@code records} in {@code state}. */
    List<ApiMessageAndVersion> addTo(Speculation state, List<ApiMessageAndVersion> records) {
        if (FreshetVersion.of(state.image()) < FreshetVersion.SCALE) {
            return records;
        }
        List<Long> moved = new ArrayList<>();
        for (ApiMessageAndVersion entry : records) {
            if (entry.message() instanceof PartitionChangeRecord change
                    && change.leader() != LeaderConstants.NO_LEADER_CHANGE) {
                state.manifests()
                        .streamId(change.topicId(), change.partitionId())
                        .ifPresent(moved::add);
            } else if (entry.message() instanceof PartitionRecord replaced) {
                state.manifests()
                        .streamId(replaced.topicId(), replaced.partitionId())
                        .ifPresent(moved::add);
            }
        }
        List<ApiMessageAndVersion> all = new ArrayList<>();
        for (ApiMessageAndVersion entry : records) {
            OptionalInt recipient = moved.isEmpty() ? recipient(state, entry.message()) : OptionalInt.empty();
            recipient.ifPresent(brokerId -> all.add(new RecipientRecord(brokerId).versioned()));
            all.add(entry);
            if (recipient.isPresent() && entry.message() instanceof ObjectRecord object) {
                all.addAll(announcements.onCommit(object.segments()));
            }
        }
        all.addAll(ends(state, moved));
        return all;
    }

    /** The leader of all streams whose segments the record changes; empty if there are several, or every node needs the record. */
    private OptionalInt recipient(Speculation state, ApiMessage record) {
        LongStream streamIds;
        if (record instanceof ObjectRecord object) {
            streamIds = object.segments().stream().mapToLong(StreamSegment::streamId);
        } else if (record instanceof ReplaceSegmentsRecord replaced) {
            streamIds = LongStream.concat(
                    replaced.removed().stream().mapToLong(RemovedSegment::streamId),
                    replaced.inserted().stream().mapToLong(StreamSegment::streamId));
        } else {
            return OptionalInt.empty();
        }
        if (!areNeeded(state.image())) {
            return OptionalInt.empty();
        }
        int[] leaders = streamIds
                .distinct()
                .mapToInt(streamId -> leader(state, streamId))
                .distinct()
                .toArray();
        return leaders.length == 1 && leaders[0] != LeaderConstants.NO_LEADER
                ? OptionalInt.of(leaders[0])
                : OptionalInt.empty();
    }

    private static int leader(Speculation state, long streamId) {
        StreamBounds stream = state.manifests().bounds(streamId);
        PartitionRegistration partition = stream == null ? null : StreamCommands.partition(state.image(), stream);
        return partition == null ? LeaderConstants.NO_LEADER : partition.leader;
    }

    /** At most one record. It omits empty streams, because every node knows the start offset, and the end offset is never lower. */
    static List<ApiMessageAndVersion> ends(Speculation state, List<Long> streamIds) {
        List<StreamEnd> ends = new ArrayList<>();
        for (long streamId : streamIds) {
            StreamBounds stream = state.manifests().bounds(streamId);
            if (stream != null && stream.endOffset() > stream.startOffset()) {
                ends.add(new StreamEnd(streamId, stream.endOffset()));
            }
        }
        return ends.isEmpty() ? List.of() : List.of(new StreamEndsRecord(ends).versioned());
    }
}
