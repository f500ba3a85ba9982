// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.MemoryCluster;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdvertisedLeadersTest {
    private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;

    private final ControlFixture broker = new ControlFixture();

    @BeforeEach
    void secondBrokerFails() {
        register(5, false);
        for (String topic : List.of("t", OFFSETS, ControlFixture.BLOCK_TOPIC)) {
            broker.cluster.createTopic(topic, 3);
            move(topic, 2);
        }
        register(5, true);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void requestsWaitForTheNewLeader() {
        FakeRequest described = describe("t");
        FakeRequest metadata = metadata("t");
        FakeRequest coordinator = findCoordinator();
        broker.scheduler.advance(1_000);

        move("t", 1);
        move(OFFSETS, 1);
        broker.scheduler.advance(0);

        assertLeader(metadata, 1, 1);
        assertThat(describedLeaders(described)).containsOnly(1);
        assertThat(coordinatorId(coordinator)).isEqualTo(1);
    }

    @Test
    void requestsWaitForALostControllerBeforeItIsFenced() {
        broker.cluster.createTopic("healthy", 1);
        register(6, false);
        broker.lostControllerId = 2;
        assertLeader(metadata("healthy"), 1, 1, 2);
        FakeRequest metadata = metadata("t");
        FakeRequest coordinator = findCoordinator();
        broker.scheduler.advance(1_000);
        register(6, true);
        broker.scheduler.advance(1_000);
        move("t", 1);
        move(OFFSETS, 1);
        broker.scheduler.advance(0);
        assertLeader(metadata, 1, 1);
        assertThat(coordinatorId(coordinator)).isEqualTo(1);
    }

    @Test
    void aSlowFailoverListsTheOldLeaderAndAStuckOneIsOffline() {
        FakeRequest metadata = metadata("t");
        FakeRequest coordinator = findCoordinator();
        broker.scheduler.advance(RequestWaits.MAX_WAIT_MS);
        assertLeader(metadata, 2, 1, 2);
        assertThat(coordinatorId(coordinator)).isEqualTo(2);

        broker.scheduler.advance(AdvertisedLeaders.MAX_FAILOVER_MS);
        assertLeader(metadata("t"), -1, 1);
        assertThat(coordinatorId(findCoordinator())).isEqualTo(-1);
    }

    @Test
    void requestsWaitForARestartingLeader() {
        broker.scheduler.advance(AdvertisedLeaders.MAX_FAILOVER_MS - 1);
        register(6, true);
        FakeRequest metadata = metadata("t");
        broker.scheduler.advance(1_000);
        register(6, false);
        broker.scheduler.advance(0);
        assertLeader(metadata, 2, 1, 2);
    }

    @Test
    void offlineAndHealthyTopicsDoNotWait() {
        broker.cluster.createTopic("healthy", 1);
        assertLeader(metadata("healthy"), 1, 1, 2);
        assertLeader(metadata(ControlFixture.BLOCK_TOPIC), -1, 1, 2);
    }

    @Test
    void aStoppedBrokerIsNotTheController() {
        broker.cluster.createTopic("healthy", 1);
        register(6, false);
        assertThat(controllerIds()).containsOnly(1, 2);
        broker.lostControllerId = 2;
        assertThat(controllerIds()).containsOnly(1);
        broker.lostControllerId = -1;
        broker.cluster.replay(List.of(new BrokerRegistrationChangeRecord()
                .setBrokerId(2)
                .setBrokerEpoch(6)
                .setInControlledShutdown((byte) 1)));
        assertThat(controllerIds()).containsOnly(1);
    }

    private Stream<Integer> controllerIds() {
        return Stream.generate(() -> metadata("healthy")
                        .response(MetadataResponse.class)
                        .data()
                        .controllerId())
                .limit(100);
    }

    @Test
    void theJavaClientDoesNotWait() {
        FakeRequest request = new FakeRequest(
                MetadataRequest.Builder.forTopicNames(List.of("t"), false).build());
        broker.router.handle(new DelegatingRequest(request) {
            @Override
            public RequestContext context() {
                RequestContext plain = super.context();
                return new RequestContext(
                        header(),
                        connectionId(),
                        clientAddress(),
                        principal(),
                        plain.listenerName,
                        plain.securityProtocol,
                        new ClientInformation("apache-kafka-java", "4"),
                        false);
            }
        });
        assertLeader(request, 2, 1, 2);
    }

    @Test
    void describedPartitionsAgreeWithMetadata() {
        assertThat(describedLeaders(describe(ControlFixture.BLOCK_TOPIC))).containsOnly(-1);
        FakeRequest slow = describe("t");
        broker.scheduler.advance(RequestWaits.MAX_WAIT_MS);
        assertThat(describedLeaders(slow)).containsOnly(2);
        broker.scheduler.advance(AdvertisedLeaders.MAX_FAILOVER_MS);
        assertThat(describedLeaders(describe("t"))).containsOnly(-1);
        move("t", 1);
        assertThat(describedLeaders(describe("t"))).containsOnly(1);
    }

    @Test
    void onlyRunningBrokersAndTheAdvertisedLeaderAreInSync() {
        List<Integer> replicas = List.of(2, 1, 3); // 3 is not registered
        broker.cluster.replay(List.of(new PartitionChangeRecord()
                .setTopicId(broker.cache.getTopicId("t"))
                .setPartitionId(0)
                .setReplicas(replicas)
                .setIsr(replicas)
                .setDirectories(List.of(DirectoryId.unassignedArray(3)))));
        assertInSync(2, 1);
        broker.scheduler.advance(AdvertisedLeaders.MAX_FAILOVER_MS);
        assertInSync();
        move("t", 1);
        assertInSync(1);
        register(6, false);
        assertInSync(2, 1);
        broker.cluster.replay(List.of(new BrokerRegistrationChangeRecord()
                .setBrokerId(2)
                .setBrokerEpoch(6)
                .setInControlledShutdown((byte) 1)));
        assertInSync(1);
    }

    private void assertInSync(Integer... expected) {
        FakeRequest metadata = metadata("t");
        FakeRequest described = describe("t");
        broker.scheduler.advance(RequestWaits.MAX_WAIT_MS);
        var listed = metadata.response(MetadataResponse.class)
                .data()
                .topics()
                .find("t")
                .partitions()
                .get(0);
        assertThat(listed.replicaNodes()).containsExactly(2, 1, 3);
        assertThat(listed.isrNodes()).containsExactly(expected);
        var topic = described
                .response(DescribeTopicPartitionsResponse.class)
                .data()
                .topics()
                .find("t");
        assertThat(topic.partitions().get(0).isrNodes()).containsExactly(expected);
    }

    private FakeRequest describe(String topic) {
        return broker.send(new DescribeTopicPartitionsRequest.Builder(List.of(topic)).build());
    }

    private static List<Integer> describedLeaders(FakeRequest request) {
        var partitions = request.response(DescribeTopicPartitionsResponse.class)
                .data()
                .topics()
                .iterator()
                .next()
                .partitions();
        assertThat(partitions)
                .noneMatch(partition -> partition.offlineReplicas().contains(partition.leaderId()));
        return partitions.stream().map(partition -> partition.leaderId()).toList();
    }

    private static void assertLeader(FakeRequest request, int leaderId, Integer... listed) {
        MetadataResponse response = request.response(MetadataResponse.class);
        assertThat(response.brokers()).map(Node::id).containsExactlyInAnyOrder(listed);
        assertThat(response.data().topics().iterator().next().partitions())
                .isNotEmpty()
                .allSatisfy(partition -> {
                    assertThat(partition.leaderId()).isEqualTo(leaderId);
                    assertThat(partition.offlineReplicas()).doesNotContain(leaderId);
                    assertThat(Errors.forCode(partition.errorCode()))
                            .isEqualTo(leaderId < 0 ? Errors.LEADER_NOT_AVAILABLE : Errors.NONE);
                });
    }

    private static int coordinatorId(FakeRequest request) {
        return request.response(FindCoordinatorResponse.class)
                .coordinators()
                .get(0)
                .nodeId();
    }

    private FakeRequest metadata(String topic) {
        return broker.send(new MetadataRequest.Builder(List.of(topic), false).build());
    }

    private FakeRequest findCoordinator() {
        return broker.send(
                new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g")))
                        .build());
    }

    private void move(String topic, int leaderId) {
        Uuid id = broker.cache.getTopicId(topic);
        for (int partition = 0; partition < 3; partition++) {
            broker.cluster.replay(List.of(new PartitionChangeRecord()
                    .setTopicId(id)
                    .setPartitionId(partition)
                    .setLeader(leaderId)));
        }
    }

    private void register(long brokerEpoch, boolean isFenced) {
        RegisterBrokerRecord record = new RegisterBrokerRecord()
                .setBrokerId(2)
                .setBrokerEpoch(brokerEpoch)
                .setFenced(isFenced);
        record.endPoints()
                .add(new RegisterBrokerRecord.BrokerEndpoint()
                        .setName(MemoryCluster.LISTENER)
                        .setHost("second.test")
                        .setPort(9092));
        broker.cluster.replay(List.of(record));
    }
}
