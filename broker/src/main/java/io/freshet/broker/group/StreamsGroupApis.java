// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.CallContext;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.apache.kafka.common.requests.StreamsGroupTopologyDescriptionUpdateRequest;
import org.apache.kafka.common.requests.StreamsGroupTopologyDescriptionUpdateResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;

/** Groups of Kafka Streams applications whose tasks the coordinator assigns (KIP-1071). */
final class StreamsGroupApis {
    /** The maximum number of failed topics that are listed for a member. */
    private static final int MAX_NAMED_FAILURES = 3;

    private final GroupCoordinator coordinator;
    private final StreamsTopics topics;
    private final Permissions permissions;

    StreamsGroupApis(GroupCoordinator coordinator, StreamsTopics topics, Permissions permissions) {
        this.coordinator = coordinator;
        this.topics = topics;
        this.permissions = permissions;
    }

    void heartbeat(KafkaRequest request) {
        StreamsGroupHeartbeatRequestData body = ((StreamsGroupHeartbeatRequest) request.body()).data();
        if (body.topology() != null) {
            check(request, namesIn(body.topology()));
        }
        AsyncResponses.whenDone(request, coordinator.streamsGroupHeartbeat(CallContext.of(request), body), beat -> {
            if (!beat.creatableTopics().isEmpty()) {
                createTopics(request, beat);
            }
            return new StreamsGroupHeartbeatResponse(beat.data());
        });
    }

    private static Set<String> namesIn(StreamsGroupHeartbeatRequestData.Topology topology) {
        Set<String> names = new TreeSet<>();
        for (StreamsGroupHeartbeatRequestData.Subtopology part : topology.subtopologies()) {
            names.addAll(part.sourceTopics());
            names.addAll(part.repartitionSinkTopics());
            part.repartitionSourceTopics().forEach(topic -> names.add(topic.name()));
            part.stateChangelogTopics().forEach(topic -> names.add(topic.name()));
        }
        return names;
    }

    /** What the coordinator does not look at: whether the topics may be used by an application, and by this caller. */
    private void check(KafkaRequest request, Set<String> names) {
        List<String> internal = names.stream().filter(Topic::isInternal).toList();
        if (!internal.isEmpty()) {
            throw new StreamsInvalidTopologyException("Use of Kafka internal topics " + String.join(",", internal)
                    + " in a Kafka Streams topology is prohibited.");
        }
        List<String> invalid =
                names.stream().filter(name -> !Topic.isValid(name)).toList();
        if (!invalid.isEmpty()) {
            throw new StreamsInvalidTopologyException(
                    "Topic names " + String.join(",", invalid) + " are not valid topic names.");
        }
        Set<String> hidden = names.stream()
                .filter(permissions.topics(request, AclOperation.DESCRIBE).negate())
                .collect(Collectors.toSet());
        if (!hidden.isEmpty()) {
            throw new TopicAuthorizationException(hidden);
        }
    }

    /** Creates the group's missing topics if the caller is authorized, and reports what prevents their creation. */
    private void createTopics(KafkaRequest request, StreamsGroupHeartbeatResult beat) {
        Set<String> names = beat.creatableTopics().keySet();
        List<String> rejected = permissions.shows(
                        request, AclOperation.CREATE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                ? List.of()
                : names.stream()
                        .filter(permissions.topics(request, AclOperation.CREATE).negate())
                        .toList();
        if (!rejected.isEmpty()) {
            addDetail(beat.data(), "Unauthorized to CREATE on topics " + String.join(", ", rejected) + ".");
            return;
        }
        if (setsRestrictedKey(beat) && !permissions.allowsCluster(request, AclOperation.CREATE)) {
            addDetail(
                    beat.data(),
                    "Unauthorized to CREATE on the cluster, which table.name and table.namespace require in a topology.");
            return;
        }
        topics.create(request, beat.creatableTopics().values(), 2L * beat.data().heartbeatIntervalMs());
        Map<String, String> failures = topics.failures(names);
        if (!failures.isEmpty()) {
            String named = failures.entrySet().stream()
                    .limit(MAX_NAMED_FAILURES)
                    .map(failure -> failure.getKey() + " (" + failure.getValue() + ")")
                    .collect(Collectors.joining(", "));
            int others = failures.size() - MAX_NAMED_FAILURES;
            addDetail(beat.data(), "Creation failed: " + named + (others > 0 ? " and " + others + " more." : "."));
        }
    }

    private static boolean setsRestrictedKey(StreamsGroupHeartbeatResult beat) {
        return beat.creatableTopics().values().stream()
                .flatMap(topic -> topic.configs().stream())
                .anyMatch(config ->
                        InstalledFeatures.TOPIC_KEYS.stream().anyMatch(keys -> keys.needsAuthorization(config.name())));
    }

    private static void addDetail(StreamsGroupHeartbeatResponseData beat, String detail) {
        List<StreamsGroupHeartbeatResponseData.Status> all =
                beat.status() == null ? new ArrayList<>() : new ArrayList<>(beat.status());
        for (StreamsGroupHeartbeatResponseData.Status status : all) {
            if (status.statusCode() == Status.MISSING_INTERNAL_TOPICS.code()) {
                status.setStatusDetail(status.statusDetail() + "; " + detail);
                return;
            }
        }
        all.add(new StreamsGroupHeartbeatResponseData.Status()
                .setStatusCode(Status.MISSING_INTERNAL_TOPICS.code())
                .setStatusDetail(detail));
        beat.setStatus(all);
    }

    void updateDescription(KafkaRequest request) {
        StreamsGroupTopologyDescriptionUpdateRequest body =
                (StreamsGroupTopologyDescriptionUpdateRequest) request.body();
        AsyncResponses.whenDone(
                request,
                coordinator.streamsGroupTopologyDescriptionUpdate(CallContext.of(request), body.data()),
                StreamsGroupTopologyDescriptionUpdateResponse::new);
    }

    void describe(KafkaRequest request) {
        StreamsGroupDescribeRequest body = (StreamsGroupDescribeRequest) request.body();
        RequestedGroups named = RequestedGroups.of(
                request, permissions, AclOperation.DESCRIBE, body.data().groupIds());
        Predicate<String> isVisible = permissions.topics(request, AclOperation.DESCRIBE);
        var described = coordinator.streamsGroupDescribe(
                CallContext.of(request), named.allowed(), body.data().includeTopologyDescription());
        AsyncResponses.whenDone(request, described, groups -> {
            List<DescribedGroup> all = new ArrayList<>();
            for (DescribedGroup group : groups) {
                if (body.data().includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
                    group.setAuthorizedOperations(permissions.operations(request, ResourceType.GROUP, group.groupId()));
                }
                all.add(topicsOf(group).allMatch(isVisible) ? group : hidden(group.groupId()));
            }
            named.rejected()
                    .forEach(group -> all.add(new DescribedGroup()
                            .setGroupId(group)
                            .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
            return new StreamsGroupDescribeResponse(new StreamsGroupDescribeResponseData().setGroups(all));
        });
    }

    private static Stream<String> topicsOf(DescribedGroup group) {
        if (group.topology() == null) {
            return Stream.of();
        }
        return group.topology().subtopologies().stream()
                .flatMap(part -> Stream.of(
                                part.sourceTopics().stream(),
                                part.repartitionSinkTopics().stream(),
                                part.repartitionSourceTopics().stream()
                                        .map(StreamsGroupDescribeResponseData.TopicInfo::name),
                                part.stateChangelogTopics().stream()
                                        .map(StreamsGroupDescribeResponseData.TopicInfo::name))
                        .flatMap(names -> names));
    }

    private static DescribedGroup hidden(String group) {
        return new DescribedGroup()
                .setGroupId(group)
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setErrorMessage("The described group uses topics that the client is not authorized to describe.")
                .setTopology(null);
    }
}
