// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.change;

import static io.freshet.console.change.KafkaCalls.requireSuccess;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.protocol.Caller;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** Describes the members of a classic, consumer, share or streams group. Calls block. */
record GroupMembers(KafkaCalls kafka, Caller caller, String group) {
    /** @param assignment the partitions by topic, or the tasks by subtopology */
    record Member(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String host,
            Map<String, List<Integer>> assignment) {}

    static int coordinator(FeatureContext context, String group) {
        TopicImage offsets = context.metadata().image().topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME);
        PartitionRegistration partition = offsets == null
                ? null
                : offsets.partitions().get(context.topics().groups().partitionFor(group));
        if (partition == null) {
            throw new FreshetException(ErrorKind.MISSING, "Group " + group + " does not exist; see /api/groups");
        }
        return partition.leader;
    }

    private <R extends AbstractResponse> R send(AbstractRequest.Builder<?> request, Class<R> type) {
        return KafkaCalls.await(kafka.start(caller, coordinator(kafka.context(), group), request, type));
    }

    /** Each API reports that a group of another type is not found. */
    List<Member> list() {
        short notFound = Errors.GROUP_ID_NOT_FOUND.code();
        var consumer = send(
                        new ConsumerGroupDescribeRequest.Builder(
                                new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group))),
                        ConsumerGroupDescribeResponse.class)
                .data()
                .groups()
                .get(0);
        if (consumer.errorCode() != notFound) {
            requireSuccess(consumer.errorCode(), consumer.errorMessage());
            return consumer.members().stream()
                    .map(member -> new Member(
                            member.memberId(),
                            member.instanceId(),
                            member.clientId(),
                            member.clientHost(),
                            member.assignment().topicPartitions().stream()
                                    .collect(
                                            Collectors.toMap(topic -> topic.topicName(), topic -> topic.partitions()))))
                    .toList();
        }
        var classic = send(
                        new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(List.of(group))),
                        DescribeGroupsResponse.class)
                .data()
                .groups()
                .get(0);
        if (classic.errorCode() != notFound) {
            requireSuccess(classic.errorCode(), classic.errorMessage());
            return classic.members().stream()
                    .map(member -> new Member(
                            member.memberId(),
                            member.groupInstanceId(),
                            member.clientId(),
                            member.clientHost(),
                            assignment(member.memberAssignment())))
                    .toList();
        }
        var streams = send(
                        new StreamsGroupDescribeRequest.Builder(
                                new StreamsGroupDescribeRequestData().setGroupIds(List.of(group))),
                        StreamsGroupDescribeResponse.class)
                .data()
                .groups()
                .get(0);
        if (streams.errorCode() == notFound) {
            return ofShareGroup();
        }
        requireSuccess(streams.errorCode(), streams.errorMessage());
        return streams.members().stream()
                .map(member -> new Member(
                        member.memberId(),
                        member.instanceId(),
                        member.clientId(),
                        member.clientHost(),
                        member.assignment().activeTasks().stream()
                                .collect(Collectors.toMap(
                                        tasks -> "subtopology " + tasks.subtopologyId(), tasks -> tasks.partitions()))))
                .toList();
    }

    private List<Member> ofShareGroup() {
        var share = send(
                        new ShareGroupDescribeRequest.Builder(
                                new ShareGroupDescribeRequestData().setGroupIds(List.of(group))),
                        ShareGroupDescribeResponse.class)
                .data()
                .groups()
                .get(0);
        requireSuccess(share.errorCode(), share.errorMessage());
        return share.members().stream()
                .map(member -> new Member(
                        member.memberId(),
                        null,
                        member.clientId(),
                        member.clientHost(),
                        member.assignment().topicPartitions().stream()
                                .collect(Collectors.toMap(topic -> topic.topicName(), topic -> topic.partitions()))))
                .toList();
    }

    /** Empty during a rebalance, and for members that are not consumers. */
    private Map<String, List<Integer>> assignment(byte[] bytes) {
        Permissions permissions = kafka.context().endpoints().permissions();
        try {
            return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(bytes)).partitions().stream()
                    .filter(partition ->
                            permissions.shows(caller, AclOperation.DESCRIBE, ResourceType.TOPIC, partition.topic()))
                    .collect(Collectors.groupingBy(
                            TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())));
        } catch (SchemaException e) {
            return Map.of();
        }
    }
}
