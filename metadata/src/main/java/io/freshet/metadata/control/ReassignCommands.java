// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.PendingReassignmentRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Reassignments as requested by Kafka's tool. Replicas are only nominal, so a reassignment that keeps the leader completes immediately. One
 * that removes the leader is recorded in the partition as in Kafka, along with a pending reassignment, and completes when the leader has
 * handed over or is gone. Confined to the metadata thread.
 */
final class ReassignCommands {
    private ReassignCommands() {}

    static Decision<AlterPartitionReassignmentsResponseData> alter(
            Speculation state, AlterPartitionReassignmentsRequestData request) {
        Map<Integer, BrokerEligibility> standings = BrokerEligibility.of(state);
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (ReassignableTopic topic : request.topics()) {
            ReassignableTopicResponse ofTopic = new ReassignableTopicResponse().setName(topic.name());
            for (ReassignablePartition wanted : topic.partitions()) {
                ApiError error = ApiError.NONE;
                try {
                    records.addAll(
                            alter(state, standings, topic.name(), wanted, request.allowReplicationFactorChange()));
                } catch (ApiException e) {
                    error = ApiError.fromThrowable(e);
                }
                ofTopic.partitions()
                        .add(new ReassignablePartitionResponse()
                                .setPartitionIndex(wanted.partitionIndex())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()));
            }
            response.responses().add(ofTopic);
        }
        return Decision.of(records, response);
    }

    private static List<ApiMessageAndVersion> alter(
            Speculation state,
            Map<Integer, BrokerEligibility> standings,
            String topicName,
            ReassignablePartition wanted,
            boolean mayChangeFactor) {
        TopicImage topic = state.image().topics().getTopic(topicName);
        if (topic == null) {
            throw new UnknownTopicOrPartitionException("Unable to find a topic named " + topicName + ".");
        }
        PartitionRegistration partition = topic.partitions().get(wanted.partitionIndex());
        if (partition == null) {
            throw new UnknownTopicOrPartitionException(
                    "Unable to find partition " + topicName + ":" + wanted.partitionIndex() + ".");
        }
        int pendingTarget = state.manifests().members().pendingOwner(topic.id(), wanted.partitionIndex());
        Change change = new Change(state, standings, topic.id(), wanted.partitionIndex(), partition, pendingTarget);
        if (wanted.replicas() == null) {
            return change.cancel();
        }
        List<Integer> target = wanted.replicas();
        Placement.requireValid(state.image(), target, LeaderMoves.boxed(partition.replicas));
        int present = LeaderMoves.wantedReplicas(partition).size();
        if (!mayChangeFactor && target.size() != present) {
            throw new InvalidReplicationFactorException("The replication factor is changed from " + present + " to "
                    + target.size() + ", which the request does not allow.");
        }
        List<ApiMessageAndVersion> records = new ArrayList<>(change.to(target));
        if (target.size() != present) {
            records.addAll(ReplicaLists.removeFactor(state.catalog(), topic.id()));
        }
        return records;
    }

    /** A change of one partition's replicas. */
    private record Change(
            Speculation state,
            Map<Integer, BrokerEligibility> standings,
            Uuid topicId,
            int partitionId,
            PartitionRegistration partition,
            int pendingTarget) {
        List<ApiMessageAndVersion> cancel() {
            if (!LeaderMoves.isReassigning(partition)) {
                throw new NoReassignmentInProgressException("No partition reassignment is in progress.");
            }
            return at(before());
        }

        /** The replicas that the partition had before its reassignment, if there is one. */
        private List<Integer> before() {
            List<Integer> replicas = new ArrayList<>(LeaderMoves.boxed(partition.replicas));
            replicas.removeAll(LeaderMoves.boxed(partition.addingReplicas));
            return replicas;
        }

        List<ApiMessageAndVersion> to(List<Integer> target) {
            if (target.contains(partition.leader)) {
                return at(target);
            }
            List<Integer> before = before();
            List<Integer> removing = new ArrayList<>(before);
            removing.removeAll(target);
            List<Integer> adding = new ArrayList<>(target);
            adding.removeAll(before);
            List<Integer> meanwhile = new ArrayList<>(target);
            meanwhile.addAll(removing);
            PartitionChangeRecord change = LeaderMoves.replicas(topicId, partitionId, meanwhile)
                    .setAddingReplicas(adding)
                    .setRemovingReplicas(removing);
            int owner = target.stream().filter(this::canTake).findFirst().orElse(target.get(0));
            return List.of(
                    LeaderMoves.versioned(state.image(), change),
                    new PendingReassignmentRecord(new PendingReassignment(topicId, partitionId, owner)).versioned());
        }

        private boolean canTake(int brokerId) {
            BrokerEligibility eligibility = standings.get(brokerId);
            return eligibility != null && eligibility.isServing() && !eligibility.isStopping();
        }

        /** The leader stays, so nothing needs to be handed over. */
        private List<ApiMessageAndVersion> at(List<Integer> replicas) {
            List<ApiMessageAndVersion> records = new ArrayList<>();
            if (LeaderMoves.isReassigning(partition) || !replicas.equals(LeaderMoves.boxed(partition.replicas))) {
                PartitionChangeRecord change = LeaderMoves.replicas(topicId, partitionId, replicas);
                if (LeaderMoves.isReassigning(partition)) {
                    change.setAddingReplicas(List.of()).setRemovingReplicas(List.of());
                }
                records.add(LeaderMoves.versioned(state.image(), change));
            }
            if (pendingTarget != PendingReassignment.NONE) {
                records.add(new PendingReassignmentRecord(
                                new PendingReassignment(topicId, partitionId, PendingReassignment.NONE))
                        .versioned());
            }
            return records;
        }
    }
}
