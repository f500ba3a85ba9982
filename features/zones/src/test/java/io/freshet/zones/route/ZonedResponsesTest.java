// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import static io.freshet.zones.map.ZonedCluster.LEADER_EPOCH;
import static io.freshet.zones.map.ZonedCluster.LISTENER;
import static io.freshet.zones.map.ZonedCluster.TOPIC_ID;
import static io.freshet.zones.map.ZonedCluster.broker;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.zones.map.ZonedCluster;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Test;

/** Which brokers the responses present to a client. */
class ZonedResponsesTest {
    private final ZonedCluster cluster = new ZonedCluster();
    private boolean isRackConsumer;

    @Test
    void listsTheClientsProxyAsLeaderAndKeepsTheReplicationFactor() {
        assertThat(metadata(led(1, 1), "b", 1, 2, 3)).isEqualTo(led(2, 2));
        assertThat(metadata(led(1, 1, 3), "b", 1, 2, 3)).isEqualTo(led(2, 2, 1));
        assertThat(metadata(led(1, 1), "", 1, 2, 3)).isEqualTo(led(1, 1));
        assertThat(metadata(led(1, 1, 7, 8, 9), "b", 1, 2, 3, 7, 8, 9)).isEqualTo(led(2, 2, 1, 7, 8));
    }

    @Test
    void listsAllProxiesForAConsumerWithOnlyARack() {
        isRackConsumer = true;
        assertThat(metadata(led(1, 1), "", 1, 2, 3)).isEqualTo(led(1, 1, 2, 3));
    }

    @Test
    void keepsAnOfflineReplicaOfAZoneWithoutProxy() {
        cluster.apply(broker(2, "b", LISTENER).setFenced(true));
        MetadataResponsePartition stored =
                led(1, 1, 2, 3).setIsrNodes(List.of(1, 3)).setOfflineReplicas(List.of(2));
        assertThat(metadata(stored, "b", 1, 3))
                .isEqualTo(led(1, 1, 3, 2).setIsrNodes(List.of(1, 3)).setOfflineReplicas(List.of(2)));
    }

    @Test
    void needsALiveOwnerButNotItsListener() {
        cluster.apply(broker(1, "a", "OTHER"));
        assertThat(metadata(led(-1, 1).setErrorCode(Errors.LISTENER_NOT_FOUND.code()), "b", 2, 3))
                .isEqualTo(led(2, 2));
        cluster.apply(broker(1, "a", LISTENER).setFenced(true));
        MetadataResponsePartition dead = led(-1, 1).setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        assertThat(metadata(dead.duplicate(), "b", 2, 3)).isEqualTo(dead);
    }

    @Test
    void hintsAtTheProxyButNeverAtItself() {
        var partition =
                new ProduceResponseData.PartitionProduceResponse().setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
        ProduceResponseData response = new ProduceResponseData();
        response.responses()
                .add(new ProduceResponseData.TopicProduceResponse()
                        .setName("t")
                        .setPartitionResponses(List.of(partition)));
        var request = cluster.request(new ProduceRequest(new ProduceRequestData(), (short) 11), "b", "1");
        hints(1).rewrite(request, response);
        assertThat(partition.currentLeader().leaderId()).isEqualTo(2);
        assertThat(partition.currentLeader().leaderEpoch()).isEqualTo(LEADER_EPOCH);
        assertThat(response.nodeEndpoints()).extracting(node -> node.host()).containsExactly("host-2");
        hints(2).rewrite(request, response);
        assertThat(partition.currentLeader().leaderId()).isEqualTo(-1);
        assertThat(response.nodeEndpoints()).isEmpty();
    }

    @Test
    void hintsAtTheProxyInFetchResponses() {
        var partition = new FetchResponseData.PartitionData().setErrorCode(Errors.FENCED_LEADER_EPOCH.code());
        FetchResponseData response = new FetchResponseData();
        response.responses()
                .add(new FetchResponseData.FetchableTopicResponse()
                        .setTopicId(TOPIC_ID)
                        .setPartitions(List.of(partition)));
        hints(2).rewrite(cluster.request(new FetchRequest(new FetchRequestData(), (short) 16), "c", "1"), response);
        assertThat(partition.currentLeader().leaderId()).isEqualTo(3);
        assertThat(response.nodeEndpoints()).extracting(node -> node.rack()).containsExactly("c");
    }

    @Test
    void announcesAShareConsumerWhileItIsActiveAndWithoutItsAddressIfThatFails() {
        List<Long> announced = new ArrayList<>();
        AnnouncedClients proxy = new AnnouncedClients(cluster, announced::add);
        AnnouncedClients other = new AnnouncedClients(cluster, announced::add);
        long client = 0x1_0000_0007L;
        long sameIdElsewhere = 0x2_0000_0007L;
        proxy.onFetch(client, true);
        proxy.onFetch(client, true);
        cluster.advanceMs(301_000);
        proxy.onFetch(client, false);
        assertThat(announced).containsExactly(client, client);
        announced.forEach(other::onAnnounced);
        assertThat(other.contains(client)).isTrue();
        assertThat(other.contains(sameIdElsewhere)).isFalse();
        for (int i = 0; i < 5; i++) {
            cluster.advanceMs(1_000);
            proxy.onFetch(client, true);
        }
        announced.forEach(other::onAnnounced);
        assertThat(other.contains(sameIdElsewhere)).isTrue();
        cluster.advanceMs(600_000);
        assertThat(other.contains(client)).isFalse();
    }

    private ZonedHints hints(int nodeId) {
        return new ZonedHints(nodeId, cluster.routes(nodeId), cluster::image);
    }

    private static MetadataResponsePartition led(int leader, Integer... replicas) {
        return new MetadataResponsePartition()
                .setLeaderId(leader)
                .setLeaderEpoch(LEADER_EPOCH)
                .setReplicaNodes(List.of(replicas))
                .setIsrNodes(List.of(replicas));
    }

    private MetadataResponsePartition metadata(MetadataResponsePartition partition, String zone, int... brokers) {
        MetadataResponseData response = new MetadataResponseData();
        for (int id : brokers) {
            response.brokers().add(new MetadataResponseData.MetadataResponseBroker().setNodeId(id));
        }
        response.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName("t")
                        .setPartitions(List.of(partition)));
        new ZonedMetadata(cluster.routes(3), cluster.maps).rewrite(response, zone, LISTENER, isRackConsumer);
        return partition;
    }
}
