// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.stream.LeaderEras;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.PendingReassignmentRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.ManifestView.StreamBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader elections requested by an operator. A preferred election creates a pending reassignment, which the current leader completes. An
 * unclean election takes a partition from a dead broker that has the only copy of its latest records, and discards those records. Confined
 * to the metadata thread.
 */
final class ElectionCommands {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionCommands.class);

    private final Speculation state;
    private final ElectionType type;
    private final Map<Integer, BrokerEligibility> standings;
    private final PartitionDistributor spread;
    private final List<ApiMessageAndVersion> records = new ArrayList<>();

    private ElectionCommands(Speculation state, ElectionType type) {
        this.state = state;
        this.type = type;
        this.standings = BrokerEligibility.of(state);
        this.spread = new PartitionDistributor(
                BrokerEligibility.successors(state.image(), standings), LeaderMoves.ledCounts(state.image()));
    }

    static Decision<ElectLeadersResponseData> elect(Speculation state, ElectLeadersRequestData request) {
        ElectionType type;
        try {
            type = ElectionType.valueOf(request.electionType());
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException("Unknown election type " + request.electionType(), e);
        }
        ElectionCommands election = new ElectionCommands(state, type);
        ElectLeadersResponseData response = new ElectLeadersResponseData();
        if (request.topicPartitions() == null) {
            election.electAll(response);
        } else {
            for (TopicPartitions topic : request.topicPartitions()) {
                ReplicaElectionResult ofTopic = new ReplicaElectionResult().setTopic(topic.topic());
                response.replicaElectionResults().add(ofTopic);
                for (int partition : topic.partitions()) {
                    ofTopic.partitionResult().add(result(partition, election.elect(topic.topic(), partition)));
                }
            }
        }
        return Decision.of(election.records, response);
    }

    /** The response omits partitions that need no election. */
    private void electAll(ElectLeadersResponseData response) {
        for (TopicImage topic : LeaderMoves.inOrder(state.image())) {
            ReplicaElectionResult ofTopic = new ReplicaElectionResult().setTopic(topic.name());
            response.replicaElectionResults().add(ofTopic);
            for (int partition : new TreeMap<>(topic.partitions()).keySet()) {
                ApiError error = elect(topic.name(), partition);
                if (error.error() != Errors.ELECTION_NOT_NEEDED) {
                    ofTopic.partitionResult().add(result(partition, error));
                }
            }
        }
    }

    private static PartitionResult result(int partition, ApiError error) {
        return new PartitionResult()
                .setPartitionId(partition)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private ApiError elect(String topicName, int partitionId) {
        TopicImage topic = state.image().topics().getTopic(topicName);
        if (topic == null) {
            return new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "No such topic as " + topicName);
        }
        PartitionRegistration partition = topic.partitions().get(partitionId);
        if (partition == null) {
            return new ApiError(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "No such partition as " + topicName + "-" + partitionId);
        }
        return type == ElectionType.PREFERRED
                ? prefer(topic, partitionId, partition)
                : discardRecords(topic, partitionId, partition);
    }

    private ApiError prefer(TopicImage topic, int partitionId, PartitionRegistration partition) {
        int preferred = LeaderMoves.wantedReplicas(partition).get(0);
        if (partition.leader == preferred) {
            return new ApiError(Errors.ELECTION_NOT_NEEDED);
        }
        BrokerEligibility target = standings.get(preferred);
        if (target == null || !target.isWelcome()) {
            return new ApiError(Errors.PREFERRED_LEADER_NOT_AVAILABLE);
        }
        if (state.manifests().members().pendingOwner(topic.id(), partitionId) != preferred) {
            records.add(new PendingReassignmentRecord(new PendingReassignment(topic.id(), partitionId, preferred))
                    .versioned());
        }
        return ApiError.NONE;
    }

    private ApiError discardRecords(TopicImage topic, int partitionId, PartitionRegistration partition) {
        BrokerEligibility leader = standings.get(partition.leader);
        if (leader != null && !leader.isGone()) {
            return new ApiError(Errors.ELECTION_NOT_NEEDED);
        }
        MemberState member = state.manifests().members().member(partition.leader);
        if (member != null && member.isRevoked()) {
            return new ApiError(
                    Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                    "Broker " + partition.leader
                            + " is fenced but may still acknowledge writes; retry after broker.session.timeout.ms");
        }
        if (leader != null && leader.hasOpenWal()) {
            return new ApiError(
                    Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                    "The write-ahead log of broker " + partition.leader
                            + " is being taken over; the partition can recover without data loss");
        }
        OptionalInt newLeader = spread.next(LeaderMoves.wantedReplicas(partition)::contains);
        if (newLeader.isEmpty()) {
            return new ApiError(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        }
        if (!LeaderEras.hasNext(partition.leaderEpoch)) {
            return new ApiError(
                    Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                    "Leader epoch " + partition.leaderEpoch
                            + " is in the last era, so no further unclean election is possible; restart broker "
                            + partition.leader + ", or copy the readable records to a new topic");
        }
        boolean hasPendingReassignment =
                state.manifests().members().pendingOwner(topic.id(), partitionId) != PendingReassignment.NONE;
        LeaderMoves.addUnclean(
                records,
                state.image(),
                topic.id(),
                partitionId,
                partition,
                newLeader.getAsInt(),
                hasPendingReassignment);
        LOG.warn(
                "Unclean election moves {}-{} from broker {} to broker {}: records starting at offset {}"
                        + " that only broker {} can read are discarded",
                topic.name(),
                partitionId,
                partition.leader,
                newLeader.getAsInt(),
                committedEnd(topic, partitionId),
                partition.leader);
        return ApiError.NONE;
    }

    private long committedEnd(TopicImage topic, int partitionId) {
        OptionalLong streamId = state.manifests().streamId(topic.id(), partitionId);
        StreamBounds bounds = streamId.isEmpty() ? null : state.manifests().bounds(streamId.getAsLong());
        return bounds == null ? 0 : bounds.endOffset();
    }
}
