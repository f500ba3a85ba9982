// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.CallContext;
import io.freshet.broker.api.ClientPatterns;
import io.freshet.protocol.KafkaRequest;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** Joining, staying in and leaving a group: the classic protocol and the consumer protocol of KIP-848. */
final class GroupMembershipApis {
    private final GroupCoordinator coordinator;

    GroupMembershipApis(GroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    void register(ApiRouter router) {
        router.register(ApiKeys.JOIN_GROUP, this::join);
        router.register(ApiKeys.SYNC_GROUP, this::sync);
        router.register(ApiKeys.HEARTBEAT, this::heartbeat);
        router.register(ApiKeys.LEAVE_GROUP, this::leave);
    }

    private void join(KafkaRequest request) {
        JoinGroupRequest body = (JoinGroupRequest) request.body();
        waitsForMembers(request, body.data().groupId());
        AsyncResponses.whenDone(
                request,
                coordinator.joinGroup(CallContext.of(request), body.data(), BufferSupplier.NO_CACHING),
                joined -> new JoinGroupResponse(joined, request.header().apiVersion()));
    }

    private void sync(KafkaRequest request) {
        SyncGroupRequest body = (SyncGroupRequest) request.body();
        if (!body.areMandatoryProtocolTypeAndNamePresent()) {
            AsyncResponses.fail(request, Errors.INCONSISTENT_GROUP_PROTOCOL.exception());
            return;
        }
        waitsForMembers(request, body.data().groupId());
        AsyncResponses.whenDone(
                request,
                coordinator.syncGroup(CallContext.of(request), body.data(), BufferSupplier.NO_CACHING),
                SyncGroupResponse::new);
    }

    /** A rebalance can take minutes. An empty read shows whether the coordinator still works meanwhile. */
    private void waitsForMembers(KafkaRequest request, String groupId) {
        request.watch()
                .waitsForClients(() -> coordinator
                        .fetchOffsets(CallContext.of(request), new OffsetFetchRequestGroup().setGroupId(groupId), false)
                        .thenApply(read -> read.errorCode() == Errors.NONE.code()));
    }

    private void heartbeat(KafkaRequest request) {
        HeartbeatRequest body = (HeartbeatRequest) request.body();
        AsyncResponses.whenDone(
                request, coordinator.heartbeat(CallContext.of(request), body.data()), HeartbeatResponse::new);
    }

    /** Older versions name one member outside the list; the normalized form holds it inside. */
    private void leave(KafkaRequest request) {
        LeaveGroupRequest body = (LeaveGroupRequest) request.body();
        AsyncResponses.whenDone(
                request,
                coordinator.leaveGroup(CallContext.of(request), body.normalizedData()),
                left -> new LeaveGroupResponse(left, body.version()));
    }

    void consumerHeartbeat(KafkaRequest request) {
        ConsumerGroupHeartbeatRequest body = (ConsumerGroupHeartbeatRequest) request.body();
        String pattern = body.data().subscribedTopicRegex();
        try {
            ClientPatterns.check(pattern == null ? "" : pattern);
        } catch (InvalidRegularExpression e) {
            // The request's own error response has no message.
            request.respond(new ConsumerGroupHeartbeatResponse(new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code())
                    .setErrorMessage(e.getMessage())));
            return;
        }
        AsyncResponses.whenDone(
                request,
                coordinator.consumerGroupHeartbeat(CallContext.of(request), body.data()),
                ConsumerGroupHeartbeatResponse::new);
    }
}
