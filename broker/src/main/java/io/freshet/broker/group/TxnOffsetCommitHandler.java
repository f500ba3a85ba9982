// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.CallContext;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.metadata.MetadataCache;

/**
 * Commits offsets as part of a transaction; they take effect when it commits. Topics and partitions that are not in the metadata image are
 * rejected here.
 */
final class TxnOffsetCommitHandler implements RequestHandler {
    private static final int FIRST_VERSION_WITH_LOADING = 2;

    private final GroupCoordinator coordinator;
    private final MetadataCache cache;
    private final Permissions permissions;

    TxnOffsetCommitHandler(GroupCoordinator coordinator, MetadataCache cache, Permissions permissions) {
        this.coordinator = coordinator;
        this.cache = cache;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        TxnOffsetCommitRequestData body = ((TxnOffsetCommitRequest) request.body()).data();
        short version = request.header().apiVersion();
        boolean byId = TxnOffsetCommitResponse.useTopicIds(version);
        TxnOffsetCommitResponse.Builder response = TxnOffsetCommitResponse.newBuilder(byId);
        TxnOffsetCommitRequestData known = new TxnOffsetCommitRequestData()
                .setTransactionalId(body.transactionalId())
                .setGroupId(body.groupId())
                .setProducerId(body.producerId())
                .setProducerEpoch(body.producerEpoch())
                .setGenerationIdOrMemberEpoch(body.generationIdOrMemberEpoch())
                .setMemberId(body.memberId())
                .setGroupInstanceId(body.groupInstanceId());
        Predicate<String> isReadable = permissions.topics(request, AclOperation.READ);
        for (TxnOffsetCommitRequestTopic topic : body.topics()) {
            if (byId) {
                cache.getTopicName(topic.topicId()).ifPresent(topic::setName);
            } else {
                topic.setTopicId(cache.getTopicId(topic.name()));
            }
            if (byId && topic.name().isEmpty()) {
                reject(response, topic, Errors.UNKNOWN_TOPIC_ID);
            } else if (!isReadable.test(topic.name())) {
                reject(response, topic, Errors.TOPIC_AUTHORIZATION_FAILED);
            } else if (topic.topicId().equals(Uuid.ZERO_UUID)) {
                reject(response, topic, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            } else {
                addKnownPartitions(topic, known, response);
            }
        }
        if (known.topics().isEmpty()) {
            request.respond(response.build());
            return;
        }
        AsyncResponses.whenDone(
                request,
                coordinator.commitTransactionalOffsets(CallContext.of(request), known, BufferSupplier.NO_CACHING),
                committed -> response.merge(forOldClients(committed, version)).build());
    }

    /** Clients before Kafka 2.3 may not know that a coordinator can be loading. */
    private static TxnOffsetCommitResponseData forOldClients(TxnOffsetCommitResponseData committed, short version) {
        if (version < FIRST_VERSION_WITH_LOADING) {
            committed
                    .topics()
                    .forEach(topic -> topic.partitions().stream()
                            .filter(partition -> partition.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code())
                            .forEach(partition -> partition.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code())));
        }
        return committed;
    }

    private static void reject(
            TxnOffsetCommitResponse.Builder response, TxnOffsetCommitRequestTopic topic, Errors error) {
        response.addPartitions(
                topic.topicId(),
                topic.name(),
                topic.partitions(),
                TxnOffsetCommitRequestPartition::partitionIndex,
                error);
    }

    private void addKnownPartitions(
            TxnOffsetCommitRequestTopic topic,
            TxnOffsetCommitRequestData known,
            TxnOffsetCommitResponse.Builder response) {
        TxnOffsetCommitRequestTopic existing =
                new TxnOffsetCommitRequestTopic().setTopicId(topic.topicId()).setName(topic.name());
        for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
            if (cache.getLeaderAndIsr(topic.name(), partition.partitionIndex()).isPresent()) {
                existing.partitions().add(partition);
            } else {
                response.addPartition(
                        topic.topicId(), topic.name(), partition.partitionIndex(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
            }
        }
        if (!existing.partitions().isEmpty()) {
            known.topics().add(existing);
        }
    }
}
