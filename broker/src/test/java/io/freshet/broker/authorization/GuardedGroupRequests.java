// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static io.freshet.broker.authorization.GuardedRequests.GROUP_ID;
import static io.freshet.broker.authorization.GuardedRequests.SHARE_GROUP;
import static io.freshet.broker.authorization.GuardedRequests.TOPIC_NAME;
import static io.freshet.broker.authorization.GuardedRequests.TRANSACTION;
import static io.freshet.broker.authorization.GuardedRequests.group;
import static io.freshet.broker.authorization.GuardedRequests.row;
import static io.freshet.broker.authorization.GuardedRequests.shareGroup;
import static io.freshet.broker.authorization.GuardedRequests.topic;
import static io.freshet.broker.authorization.GuardedRequests.transaction;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.resource.ResourceType.GROUP;

import io.freshet.broker.authorization.GuardedRequests.Need;
import io.freshet.broker.authorization.GuardedRequests.Row;
import java.util.List;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Of groups of every kind. */
final class GuardedGroupRequests {
    private GuardedGroupRequests() {}

    static List<Row> all() {
        return List.of(
                row(
                        new FindCoordinatorRequestData()
                                .setKeyType(CoordinatorType.GROUP.id())
                                .setCoordinatorKeys(List.of(GROUP_ID)),
                        GROUP_AUTHORIZATION_FAILED,
                        group(DESCRIBE)),
                row(
                        new FindCoordinatorRequestData()
                                .setKeyType(CoordinatorType.TRANSACTION.id())
                                .setCoordinatorKeys(List.of(TRANSACTION)),
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        transaction(DESCRIBE)),
                row(
                        new JoinGroupRequestData().setGroupId(GROUP_ID).setSessionTimeoutMs(10_000),
                        GROUP_AUTHORIZATION_FAILED,
                        group(READ)),
                row(
                        new SyncGroupRequestData()
                                .setGroupId(GROUP_ID)
                                .setProtocolType("consumer")
                                .setProtocolName("range"),
                        GROUP_AUTHORIZATION_FAILED,
                        group(READ)),
                row(new HeartbeatRequestData().setGroupId(GROUP_ID), GROUP_AUTHORIZATION_FAILED, group(READ)),
                row(new LeaveGroupRequestData().setGroupId(GROUP_ID), GROUP_AUTHORIZATION_FAILED, group(READ)),
                row(
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(GROUP_ID)
                                .setMemberId("m")
                                .setSubscribedTopicNames(List.of(TOPIC_NAME)),
                        GROUP_AUTHORIZATION_FAILED,
                        group(READ),
                        topic(DESCRIBE)),
                row(
                        new OffsetCommitRequestData()
                                .setGroupId(GROUP_ID)
                                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                        .setName(TOPIC_NAME)
                                        .setPartitions(
                                                List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition())))),
                        9,
                        GROUP_AUTHORIZATION_FAILED,
                        group(READ),
                        topic(READ)),
                row(
                        new OffsetFetchRequestData()
                                .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                        .setGroupId(GROUP_ID)
                                        .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                                .setName(TOPIC_NAME)
                                                .setPartitionIndexes(List.of(0)))))),
                        9,
                        GROUP_AUTHORIZATION_FAILED,
                        group(DESCRIBE),
                        topic(DESCRIBE)),
                row(
                        new OffsetDeleteRequestData()
                                .setGroupId(GROUP_ID)
                                .setTopics(new OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection(
                                        List.of(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                                                        .setName(TOPIC_NAME)
                                                        .setPartitions(List.of(
                                                                new OffsetDeleteRequestData
                                                                        .OffsetDeleteRequestPartition())))
                                                .iterator())),
                        GROUP_AUTHORIZATION_FAILED,
                        group(DELETE),
                        topic(READ)),
                row(new ListGroupsRequestData(), NONE),
                row(
                        new DescribeGroupsRequestData().setGroups(List.of(GROUP_ID)),
                        GROUP_AUTHORIZATION_FAILED,
                        group(DESCRIBE)),
                row(
                        new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP_ID)),
                        GROUP_AUTHORIZATION_FAILED,
                        group(DESCRIBE)),
                row(
                        new StreamsGroupHeartbeatRequestData()
                                .setGroupId(GROUP_ID)
                                .setMemberId("m")
                                .setProcessId("p")
                                .setRebalanceTimeoutMs(1000)
                                .setActiveTasks(List.of())
                                .setStandbyTasks(List.of())
                                .setWarmupTasks(List.of())
                                .setTopology(new StreamsGroupHeartbeatRequestData.Topology()
                                        .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                                                .setSubtopologyId("0")
                                                .setSourceTopics(List.of(TOPIC_NAME))))),
                        GROUP_AUTHORIZATION_FAILED,
                        group(READ),
                        topic(DESCRIBE)),
                row(
                        new StreamsGroupTopologyDescriptionUpdateRequestData()
                                .setGroupId(GROUP_ID)
                                .setMemberId("m"),
                        GROUP_AUTHORIZATION_FAILED,
                        group(READ)),
                row(
                        new StreamsGroupDescribeRequestData().setGroupIds(List.of(GROUP_ID)),
                        GROUP_AUTHORIZATION_FAILED,
                        group(DESCRIBE),
                        topic(DESCRIBE)), // of the topology that the heartbeat above has brought
                row(
                        new ShareGroupHeartbeatRequestData()
                                .setGroupId(SHARE_GROUP)
                                .setMemberId("m")
                                .setSubscribedTopicNames(List.of(TOPIC_NAME)),
                        GROUP_AUTHORIZATION_FAILED,
                        shareGroup(READ),
                        topic(DESCRIBE)),
                row(
                        new ShareGroupDescribeRequestData().setGroupIds(List.of(SHARE_GROUP)),
                        GROUP_AUTHORIZATION_FAILED,
                        shareGroup(DESCRIBE)),
                row(
                        new DescribeShareGroupOffsetsRequestData()
                                .setGroups(List.of(
                                        new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                                                .setGroupId(SHARE_GROUP)
                                                .setTopics(List.of(
                                                        new DescribeShareGroupOffsetsRequestData
                                                                        .DescribeShareGroupOffsetsRequestTopic()
                                                                .setTopicName(TOPIC_NAME)
                                                                .setPartitions(List.of(0)))))),
                        GROUP_AUTHORIZATION_FAILED,
                        shareGroup(DESCRIBE),
                        topic(DESCRIBE)),
                row(
                        new AlterShareGroupOffsetsRequestData()
                                .setGroupId("absent")
                                .setTopics(
                                        new AlterShareGroupOffsetsRequestData
                                                .AlterShareGroupOffsetsRequestTopicCollection()),
                        GROUP_AUTHORIZATION_FAILED,
                        new Need(GROUP, "absent", READ)),
                row(
                        new DeleteShareGroupOffsetsRequestData().setGroupId("absent"),
                        GROUP_AUTHORIZATION_FAILED,
                        new Need(GROUP, "absent", DELETE)),
                row(
                        new ShareFetchRequestData().setGroupId(SHARE_GROUP).setMemberId("m"),
                        GROUP_AUTHORIZATION_FAILED,
                        shareGroup(READ)),
                row(
                        new ShareAcknowledgeRequestData()
                                .setGroupId(SHARE_GROUP)
                                .setMemberId("m"),
                        GROUP_AUTHORIZATION_FAILED,
                        shareGroup(READ)),
                row(
                        new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP_ID)),
                        GROUP_AUTHORIZATION_FAILED,
                        group(DELETE)));
    }
}
