// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.CallContext;
import io.freshet.broker.api.InternalGroups;
import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** Listing, describing and deleting groups. */
final class GroupAdminApis {
    private static final int FIRST_DESCRIBE_VERSION_WITH_OPERATIONS = 3;

    private final GroupCoordinator coordinator;
    private final Permissions permissions;

    GroupAdminApis(GroupCoordinator coordinator, Permissions permissions) {
        this.coordinator = coordinator;
        this.permissions = permissions;
    }

    void register(ApiRouter router) {
        router.register(ApiKeys.LIST_GROUPS, this::list);
        router.register(ApiKeys.DESCRIBE_GROUPS, this::describe);
        router.register(ApiKeys.DELETE_GROUPS, this::delete);
    }

    /** Who may describe the cluster sees all groups, others see those that they may describe. */
    private void list(KafkaRequest request) {
        ListGroupsRequest body = (ListGroupsRequest) request.body();
        AsyncResponses.whenDone(request, coordinator.listGroups(CallContext.of(request), body.data()), listed -> {
            boolean seesAll =
                    permissions.shows(request, AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
            listed.setGroups(listed.groups().stream()
                    .filter(group -> !InternalGroups.includes(group.groupId()))
                    .filter(group -> seesAll
                            || permissions.shows(request, AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId()))
                    .toList());
            return new ListGroupsResponse(listed);
        });
    }

    private void describe(KafkaRequest request) {
        DescribeGroupsRequest body = (DescribeGroupsRequest) request.body();
        boolean withOperations = body.data().includeAuthorizedOperations()
                && request.header().apiVersion() >= FIRST_DESCRIBE_VERSION_WITH_OPERATIONS;
        RequestedGroups named = RequestedGroups.of(
                request, permissions, AclOperation.DESCRIBE, body.data().groups());
        AsyncResponses.whenDone(
                request, coordinator.describeGroups(CallContext.of(request), named.allowed()), groups -> {
                    if (withOperations) {
                        groups.stream()
                                .filter(group -> group.errorCode() == Errors.NONE.code())
                                .forEach(group -> group.setAuthorizedOperations(operations(request, group.groupId())));
                    }
                    List<DescribeGroupsResponseData.DescribedGroup> all = new ArrayList<>(groups);
                    named.rejected()
                            .forEach(group -> all.add(
                                    DescribeGroupsResponse.groupError(group, Errors.GROUP_AUTHORIZATION_FAILED)));
                    return new DescribeGroupsResponse(new DescribeGroupsResponseData().setGroups(all));
                });
    }

    void describeConsumerGroups(KafkaRequest request) {
        ConsumerGroupDescribeRequest body = (ConsumerGroupDescribeRequest) request.body();
        boolean withOperations = body.data().includeAuthorizedOperations();
        RequestedGroups named = RequestedGroups.of(
                request, permissions, AclOperation.DESCRIBE, body.data().groupIds());
        Predicate<String> isVisible = permissions.topics(request, AclOperation.DESCRIBE);
        AsyncResponses.whenDone(
                request, coordinator.consumerGroupDescribe(CallContext.of(request), named.allowed()), groups -> {
                    if (withOperations) {
                        groups.stream()
                                .filter(group -> group.errorCode() == Errors.NONE.code())
                                .forEach(group -> group.setAuthorizedOperations(operations(request, group.groupId())));
                    }
                    List<DescribedGroup> all = new ArrayList<>();
                    groups.forEach(group -> all.add(readsOnly(isVisible, group) ? group : hidden(group.groupId())));
                    named.rejected()
                            .forEach(group -> all.add(new DescribedGroup()
                                    .setGroupId(group)
                                    .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
                    return new ConsumerGroupDescribeResponse(new ConsumerGroupDescribeResponseData().setGroups(all));
                });
    }

    /** Whether the caller may see every topic that the group's members read, now or soon. */
    private static boolean readsOnly(Predicate<String> isVisible, DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .allMatch(topic -> isVisible.test(topic.topicName()));
    }

    private static DescribedGroup hidden(String group) {
        return new DescribedGroup()
                .setGroupId(group)
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setErrorMessage("The group has described topic(s) that the client is not authorized to describe.");
    }

    private int operations(KafkaRequest request, String group) {
        return permissions.operations(request, ResourceType.GROUP, group);
    }

    private void delete(KafkaRequest request) {
        DeleteGroupsRequest body = (DeleteGroupsRequest) request.body();
        RequestedGroups named = RequestedGroups.of(
                request,
                permissions,
                AclOperation.DELETE,
                body.data().groupsNames().stream().distinct().toList());
        CompletableFuture<DeleteGroupsResponseData> deleted =
                shareGroupsInUse(request).thenCompose(inUse -> delete(request, named.allowed(), inUse));
        AsyncResponses.whenDone(
                request,
                deleted,
                response -> new DeleteGroupsResponse(
                        withFailed(response, named.rejected(), Errors.GROUP_AUTHORIZATION_FAILED)));
    }

    private CompletableFuture<DeleteGroupsResponseData> delete(
            KafkaRequest request, List<String> groups, Set<String> inUse) {
        List<String> unused =
                groups.stream().filter(group -> !inUse.contains(group)).toList();
        return coordinator
                .deleteGroups(CallContext.of(request), unused, BufferSupplier.NO_CACHING)
                .handle((results, error) -> error == null
                        ? new DeleteGroupsResponseData().setResults(results)
                        : withFailed(
                                new DeleteGroupsResponseData(),
                                unused,
                                KafkaErrors.codeOf(ApiKeys.DELETE_GROUPS, error)))
                .thenApply(response -> withFailed(
                        response, groups.stream().filter(inUse::contains).toList(), Errors.NON_EMPTY_GROUP));
    }

    /** Kafka's coordinator would also reject their deletion, but would log it as a server error. */
    private CompletableFuture<Set<String>> shareGroupsInUse(KafkaRequest request) {
        return coordinator
                .listGroups(
                        CallContext.of(request),
                        new ListGroupsRequestData().setTypesFilter(List.of(Group.GroupType.SHARE.toString())))
                .handle((listed, error) -> error != null
                        ? Set.of()
                        : listed.groups().stream()
                                .filter(group -> !group.groupState().equals(GroupState.EMPTY.toString()))
                                .map(ListGroupsResponseData.ListedGroup::groupId)
                                .collect(Collectors.toSet()));
    }

    private static DeleteGroupsResponseData withFailed(
            DeleteGroupsResponseData response, List<String> groups, Errors error) {
        groups.forEach(group -> response.results()
                .add(new DeletableGroupResult().setGroupId(group).setErrorCode(error.code())));
        return response;
    }
}
