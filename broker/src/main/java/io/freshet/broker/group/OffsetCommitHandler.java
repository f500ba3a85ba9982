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
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.metadata.MetadataCache;

/**
 * Commits offsets. Topics and partitions that are not in the metadata image are rejected here; the rest is passed to the coordinator with
 * both the name and the id of each topic.
 */
final class OffsetCommitHandler implements RequestHandler {
    private final GroupCoordinator coordinator;
    private final WaitingCommits commits;
    private final MetadataCache cache;
    private final Permissions permissions;

    OffsetCommitHandler(
            GroupCoordinator coordinator, WaitingCommits commits, MetadataCache cache, Permissions permissions) {
        this.commits = commits;
        this.coordinator = coordinator;
        this.cache = cache;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        OffsetCommitRequestData body = ((OffsetCommitRequest) request.body()).data();
        boolean byId = OffsetCommitResponse.useTopicIds(request.header().apiVersion());
        OffsetCommitResponse.Builder response = OffsetCommitResponse.newBuilder(byId);
        OffsetCommitRequestData known = new OffsetCommitRequestData()
                .setGroupId(body.groupId())
                .setMemberId(body.memberId())
                .setGenerationIdOrMemberEpoch(body.generationIdOrMemberEpoch())
                .setRetentionTimeMs(body.retentionTimeMs())
                .setGroupInstanceId(body.groupInstanceId());
        Predicate<String> isReadable = permissions.topics(request, AclOperation.READ);
        for (OffsetCommitRequestTopic topic : body.topics()) {
            resolve(topic, byId);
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
                commits.track(
                        request,
                        known,
                        coordinator.partitionFor(body.groupId()),
                        () -> coordinator.commitOffsets(CallContext.of(request), known, BufferSupplier.NO_CACHING)),
                committed -> response.merge(committed).build());
    }

    /** Fills in the name of a topic that is given by id, or the id of one that is given by name. */
    private void resolve(OffsetCommitRequestTopic topic, boolean byId) {
        if (byId) {
            cache.getTopicName(topic.topicId()).ifPresent(topic::setName);
        } else {
            topic.setTopicId(cache.getTopicId(topic.name()));
        }
    }

    private static void reject(OffsetCommitResponse.Builder response, OffsetCommitRequestTopic topic, Errors error) {
        response.addPartitions(
                topic.topicId(), topic.name(), topic.partitions(), OffsetCommitRequestPartition::partitionIndex, error);
    }

    private void addKnownPartitions(
            OffsetCommitRequestTopic topic, OffsetCommitRequestData known, OffsetCommitResponse.Builder response) {
        OffsetCommitRequestTopic existing =
                new OffsetCommitRequestTopic().setTopicId(topic.topicId()).setName(topic.name());
        for (OffsetCommitRequestPartition partition : topic.partitions()) {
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
