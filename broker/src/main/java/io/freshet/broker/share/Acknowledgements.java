// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.partition.LeaderHints;
import io.freshet.protocol.KafkaRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;

/** Handles consumers' acknowledgements of acquired records: accept, release, reject or renew. */
final class Acknowledgements {
    /** The first version in which a consumer may ask for more time. */
    private static final int FIRST_VERSION_WITH_RENEWAL = 2;

    private final ShareParts parts;
    private final LeaderHints leaders;
    private final ShareGroupConfigProvider groups;
    private final int lockMs;

    Acknowledgements(ShareParts parts) {
        this.parts = parts;
        this.leaders = new LeaderHints(parts.partitions().image());
        this.groups = new ShareGroupConfigProvider(parts.groupConfigs());
        this.lockMs = new ShareGroupConfig(parts.config()).shareGroupRecordLockDurationMs();
    }

    /** How long a consumer of {@code group} may keep records without a word. */
    int lockMs(String group) {
        return groups.recordLockDurationMsOrDefault(group, lockMs);
    }

    void serve(KafkaRequest request, SharePartitions partitions) {
        ShareAcknowledgeRequestData body = ((ShareAcknowledgeRequest) request.body()).data();
        String group = ShareApis.requireGroup(body.groupId());
        String member = ShareApis.requireMember(body.memberId());
        partitions.manager().acknowledgeSessionUpdate(group, member, body.shareSessionEpoch());
        Map<Uuid, String> names = parts.cache().topicIdsToNames();
        Map<TopicIdPartition, List<ShareAcknowledgementBatch>> acknowledgements = new LinkedHashMap<>();
        body.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> acknowledgements.put(
                                new TopicIdPartition(
                                        topic.topicId(), partition.partitionIndex(), names.get(topic.topicId())),
                                partition.acknowledgementBatches().stream()
                                        .map(batch -> new ShareAcknowledgementBatch(
                                                batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                                        .toList())));
        Statement statement = new Statement(group, member, body.isRenewAck(), acknowledgements);
        AsyncResponses.whenDone(request, take(request, partitions, statement), results -> {
            if (body.shareSessionEpoch() == ShareRequestMetadata.FINAL_EPOCH) {
                partitions.release(group, member);
            }
            return response(request, group, results);
        });
    }

    private ShareAcknowledgeResponse response(
            KafkaRequest request, String group, Map<TopicIdPartition, PartitionData> results) {
        Map<Integer, Node> addresses = new HashMap<>();
        results.forEach((id, result) -> {
            if (LeaderHints.isWanted(Errors.forCode(result.errorCode()))) {
                PartitionRegistration leader = leaders.leaderOf(id.topicPartition(), request.listenerName(), addresses);
                if (leader != null) {
                    result.currentLeader().setLeaderId(leader.leader).setLeaderEpoch(leader.leaderEpoch);
                }
            }
        });
        return ShareAcknowledgeResponse.of(
                Errors.NONE, 0, new LinkedHashMap<>(results), List.copyOf(addresses.values()), lockMs(group));
    }

    /**
     * A member's acknowledgements in one request.
     *
     * @param isRenewal whether the request may contain renewals
     * @param batches by partition; a partition of an unknown topic has no topic name
     */
    record Statement(
            String group,
            String member,
            boolean isRenewal,
            Map<TopicIdPartition, List<ShareAcknowledgementBatch>> batches) {}

    /** Hands on what is in order; completes with a result for each partition. */
    CompletableFuture<Map<TopicIdPartition, PartitionData>> take(
            KafkaRequest request, SharePartitions partitions, Statement statement) {
        Predicate<String> isReadable = parts.permissions().topics(request, AclOperation.READ);
        boolean knowsRenewal = request.header().apiVersion() >= FIRST_VERSION_WITH_RENEWAL;
        Map<TopicIdPartition, PartitionData> decided = new LinkedHashMap<>();
        Map<TopicIdPartition, List<ShareAcknowledgementBatch>> accepted = new LinkedHashMap<>();
        statement.batches.forEach((id, batches) -> {
            Errors rejection = rejection(id, isReadable);
            if (rejection == Errors.NONE && !areInOrder(batches, knowsRenewal && statement.isRenewal)) {
                rejection = Errors.INVALID_REQUEST;
            }
            if (rejection != Errors.NONE || batches.isEmpty()) {
                decided.put(id, ShareAcknowledgeResponse.partitionResponse(id, rejection));
            } else {
                accepted.put(id, batches);
            }
        });
        if (accepted.isEmpty()) {
            return CompletableFuture.completedFuture(decided);
        }
        return partitions
                .manager()
                .acknowledge(statement.member, statement.group, accepted)
                .thenApply(results -> {
                    decided.putAll(results);
                    return decided;
                });
    }

    /** The error that prevents a caller from using a partition, regardless of its leader; NONE if there is none. */
    Errors rejection(TopicIdPartition id, Predicate<String> isReadable) {
        if (id.topic() == null) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        if (!isReadable.test(id.topic())) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return parts.cache().contains(new TopicPartition(id.topic(), id.partition()))
                ? Errors.NONE
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /** One type speaks for a whole batch, several for one record each. */
    private static boolean areInOrder(List<ShareAcknowledgementBatch> batches, boolean mayRenew) {
        byte max = mayRenew ? AcknowledgeType.RENEW.id : AcknowledgeType.REJECT.id;
        long lastOffset = -1;
        for (ShareAcknowledgementBatch batch : batches) {
            List<Byte> types = batch.acknowledgeTypes();
            if (batch.firstOffset() > batch.lastOffset()
                    || batch.firstOffset() < lastOffset
                    || types == null
                    || types.isEmpty()
                    || (types.size() > 1 && batch.lastOffset() - batch.firstOffset() != types.size() - 1)
                    || types.stream().anyMatch(type -> type < 0 || type > max)) {
                return false;
            }
            lastOffset = batch.lastOffset();
        }
        return true;
    }
}
