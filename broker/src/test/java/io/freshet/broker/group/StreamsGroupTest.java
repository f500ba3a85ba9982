// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.RestrictedKeyFeature;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.MemoryPartitionLogs;
import io.freshet.protocol.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupTopologyDescriptionUpdateRequest;
import org.apache.kafka.common.requests.StreamsGroupTopologyDescriptionUpdateResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.common.StreamsVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StreamsGroupTest {
    private static final String GROUP = "counting";
    private static final String SOURCE = "words";
    private static final String CHANGELOG = "counting-store-changelog";

    private final DeniedCreation permissions = new DeniedCreation();
    private final ControlFixture broker = new ControlFixture(
            Map.of("group.streams.initial.rebalance.delay.ms", "0"), new MemoryPartitionLogs(), null, permissions);
    private final String member = Uuid.randomUuid().toString();

    @BeforeEach
    void startGroups() {
        broker.call(new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
                        .setKeyType(FindCoordinatorRequest.CoordinatorType.GROUP.id())
                        .setCoordinatorKeys(List.of(GROUP)))
                .build((short) 6));
        await().atMost(Duration.ofSeconds(20)).until(() -> list().data().errorCode() == Errors.NONE.code());
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void aMemberGetsItsTasksWhenTheTopicsThatItLacksAreCreated() {
        broker.cluster.createTopic(SOURCE, 3);

        StreamsGroupHeartbeatResponseData joined = join(SOURCE);

        assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
        await().atMost(Duration.ofSeconds(20)).until(() -> {
            beat(joined.memberEpoch()); // the coordinator may have to hear of the source first
            return broker.cluster.image().topics().getTopic(CHANGELOG) != null;
        });
        assertThat(broker.cluster.image().topics().getTopic(CHANGELOG).partitions())
                .as("as many as the source has")
                .hasSize(3);
        await().atMost(Duration.ofSeconds(20)).until(() -> {
            var response = beat(joined.memberEpoch());
            return response.activeTasks() != null
                    && response.activeTasks().stream()
                                    .mapToInt(task -> task.partitions().size())
                                    .sum()
                            == 3;
        });
        DescribedGroup group = describe();
        assertThat(group.members()).hasSize(1);
        assertThat(group.topology().subtopologies().get(0).sourceTopics()).containsExactly(SOURCE);
        assertThat(group.authorizedOperations()).isPositive();
        assertThat(list().data().groups())
                .singleElement()
                .satisfies(listed -> assertThat(listed.groupType()).isEqualToIgnoringCase("streams"));
        assertThat(delete()).isEqualTo(Errors.NON_EMPTY_GROUP);
        beat(-1);
        assertThat(delete()).isEqualTo(Errors.NONE);
    }

    @Test
    void aMemberLearnsWhyATopicCannotBeCreated() {
        broker.cluster.createTopic(SOURCE, 1);
        broker.cluster.failure = Errors.POLICY_VIOLATION.exception("no more topics");
        int epoch = join(SOURCE).memberEpoch();

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(beat(epoch).status())
                        .anySatisfy(
                                status -> assertThat(status.statusDetail()).contains(CHANGELOG + " (no more topics)")));
        assertThat(broker.cluster.image().topics().getTopic(CHANGELOG)).isNull();
    }

    @Test
    void aTopologyCannotSetARestrictedKeyWithoutCreateOnTheCluster() {
        broker.cluster.createTopic(SOURCE, 1);
        permissions.isDenied = true;
        KeyValue name = new KeyValue().setKey(RestrictedKeyFeature.KEY).setValue("payments");
        int epoch = join(SOURCE, List.of(name)).memberEpoch();

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(beat(epoch).status())
                        .anySatisfy(status ->
                                assertThat(status.statusDetail()).contains("Unauthorized to CREATE on the cluster")));
        assertThat(broker.cluster.image().topics().getTopic(CHANGELOG)).isNull();
    }

    /** Allows everything, optionally except {@code Create} on the cluster. */
    private static final class DeniedCreation implements Permissions {
        volatile boolean isDenied;

        @Override
        public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
            return !(isDenied && operation == AclOperation.CREATE && type == ResourceType.CLUSTER);
        }

        @Override
        public boolean shows(Caller caller, AclOperation operation, ResourceType type, String name) {
            return allows(caller, operation, type, name);
        }

        @Override
        public boolean allowsSome(Caller caller, AclOperation operation, ResourceType type) {
            return true;
        }

        @Override
        public int operations(Caller caller, ResourceType type, String name) {
            return ALL.operations(caller, type, name);
        }
    }

    @Test
    void internalAndImpossibleTopicsAreRejected() {
        assertThat(Errors.forCode(join("__consumer_offsets").errorCode())).isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY);
        assertThat(Errors.forCode(join("a/b").errorCode())).isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY);
    }

    @Test
    void aClusterOfAnOldStreamsVersionHasNoStreamsGroups() {
        broker.cluster.replay(List.of(
                new FeatureLevelRecord().setName(StreamsVersion.FEATURE_NAME).setFeatureLevel((short) 0)));

        assertThat(Errors.forCode(join(SOURCE).errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(Errors.forCode(describe().errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void withoutAPluginNoDescriptionOfATopologyIsTaken() {
        StreamsGroupTopologyDescriptionUpdateResponse response =
                broker.call(new StreamsGroupTopologyDescriptionUpdateRequest.Builder(
                                new StreamsGroupTopologyDescriptionUpdateRequestData()
                                        .setGroupId(GROUP)
                                        .setMemberId(member))
                        .build((short) 0));

        assertThat(Errors.forCode(response.data().errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    private StreamsGroupHeartbeatResponseData join(String source) {
        return join(source, List.of());
    }

    private StreamsGroupHeartbeatResponseData join(String source, List<KeyValue> changelogConfigs) {
        return send(new StreamsGroupHeartbeatRequestData()
                .setMemberEpoch(0)
                .setRebalanceTimeoutMs(30_000)
                .setProcessId("process")
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology()
                        .setSubtopologies(List.of(new Subtopology()
                                .setSubtopologyId("0")
                                .setSourceTopics(List.of(source))
                                .setStateChangelogTopics(List.of(
                                        new TopicInfo().setName(CHANGELOG).setTopicConfigs(changelogConfigs)))))));
    }

    private StreamsGroupHeartbeatResponseData beat(int epoch) {
        return send(new StreamsGroupHeartbeatRequestData().setMemberEpoch(epoch));
    }

    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData data) {
        StreamsGroupHeartbeatResponse response = broker.call(
                new StreamsGroupHeartbeatRequest.Builder(data.setGroupId(GROUP).setMemberId(member)).build((short) 1));
        return response.data();
    }

    private DescribedGroup describe() {
        StreamsGroupDescribeResponse response =
                broker.call(new StreamsGroupDescribeRequest.Builder(new StreamsGroupDescribeRequestData()
                                .setGroupIds(List.of(GROUP))
                                .setIncludeAuthorizedOperations(true))
                        .build((short) 1));
        return response.data().groups().get(0);
    }

    private ListGroupsResponse list() {
        return broker.call(new ListGroupsRequest.Builder(new ListGroupsRequestData()).build((short) 5));
    }

    private Errors delete() {
        DeleteGroupsResponse response = broker.call(
                new DeleteGroupsRequest.Builder(new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP)))
                        .build((short) 2));
        return Errors.forCode(response.data().results().find(GROUP).errorCode());
    }
}
