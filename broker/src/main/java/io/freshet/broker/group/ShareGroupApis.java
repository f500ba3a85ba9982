// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.CallContext;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** Membership of share groups (KIP-932). Their records and acknowledgements go to the partitions' leaders. */
final class ShareGroupApis {
    /** Of a UUID in words. */
    private static final int LONGEST_MEMBER_ID = 36;

    private final GroupCoordinator coordinator;
    private final Permissions permissions;

    ShareGroupApis(GroupCoordinator coordinator, Permissions permissions) {
        this.coordinator = coordinator;
        this.permissions = permissions;
    }

    /** A member hears which partitions its topics have, so it must be allowed to see all of them. */
    void heartbeat(KafkaRequest request) {
        ShareGroupHeartbeatRequestData body = ((ShareGroupHeartbeatRequest) request.body()).data();
        if (body.memberId().isEmpty() || body.memberId().length() > LONGEST_MEMBER_ID) {
            throw new InvalidRequestException("The member id must have 1 to " + LONGEST_MEMBER_ID + " characters");
        }
        List<String> topics = body.subscribedTopicNames() == null ? List.of() : body.subscribedTopicNames();
        for (String topic : topics) {
            if (!permissions.allows(request, AclOperation.DESCRIBE, ResourceType.TOPIC, topic)) {
                throw new TopicAuthorizationException(Set.of(topic));
            }
        }
        AsyncResponses.whenDone(
                request,
                coordinator.shareGroupHeartbeat(CallContext.of(request), body),
                ShareGroupHeartbeatResponse::new);
    }

    void describe(KafkaRequest request) {
        ShareGroupDescribeRequest body = (ShareGroupDescribeRequest) request.body();
        RequestedGroups named = RequestedGroups.of(
                request, permissions, AclOperation.DESCRIBE, body.data().groupIds());
        Predicate<String> isVisible = permissions.topics(request, AclOperation.DESCRIBE);
        AsyncResponses.whenDone(
                request, coordinator.shareGroupDescribe(CallContext.of(request), named.allowed()), groups -> {
                    List<DescribedGroup> all = new ArrayList<>();
                    for (DescribedGroup group : groups) {
                        if (body.data().includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                            group.setAuthorizedOperations(
                                    permissions.operations(request, ResourceType.GROUP, group.groupId()));
                        }
                        all.add(readsOnly(isVisible, group) ? group : hidden(group.groupId()));
                    }
                    named.rejected()
                            .forEach(group -> all.add(new DescribedGroup()
                                    .setGroupId(group)
                                    .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
                    return new ShareGroupDescribeResponse(new ShareGroupDescribeResponseData().setGroups(all));
                });
    }

    private static boolean readsOnly(Predicate<String> isVisible, DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .allMatch(topic -> isVisible.test(topic.topicName()));
    }

    private static DescribedGroup hidden(String group) {
        return new DescribedGroup()
                .setGroupId(group)
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setErrorMessage("The group has described topic(s) that the client is not authorized to describe.");
    }
}
