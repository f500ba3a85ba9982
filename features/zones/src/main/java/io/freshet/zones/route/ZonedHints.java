// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import io.freshet.broker.partition.LeaderHints;
import io.freshet.protocol.KafkaRequest;
import io.freshet.zones.map.Routes;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** Replaces the leader hints of a response (KIP-951) with the leaders that a Metadata response would list for the client. */
record ZonedHints(int nodeId, Routes routes, Supplier<MetadataImage> image) {
    private static final int FIRST_PRODUCE_VERSION = 10;
    private static final int FIRST_FETCH_VERSION = 16;

    private record Hint(Node leader, int leaderEpoch) {}

    void rewrite(KafkaRequest request, ProduceResponseData response) {
        if (request.header().apiVersion() < FIRST_PRODUCE_VERSION) {
            return;
        }
        response.nodeEndpoints().clear();
        for (ProduceResponseData.TopicProduceResponse topic : response.responses()) {
            for (ProduceResponseData.PartitionProduceResponse partition : topic.partitionResponses()) {
                if (partition.errorCode() != Errors.NOT_LEADER_OR_FOLLOWER.code()) {
                    continue;
                }
                partition.setCurrentLeader(new ProduceResponseData.LeaderIdAndEpoch());
                Hint hint = hint(request, topic.name(), topic.topicId(), partition.index());
                if (hint == null) {
                    continue;
                }
                Node node = hint.leader;
                partition.currentLeader().setLeaderId(node.id()).setLeaderEpoch(hint.leaderEpoch);
                if (response.nodeEndpoints().find(node.id()) == null) {
                    response.nodeEndpoints()
                            .add(new ProduceResponseData.NodeEndpoint()
                                    .setNodeId(node.id())
                                    .setHost(node.host())
                                    .setPort(node.port())
                                    .setRack(node.rack()));
                }
            }
        }
    }

    void rewrite(KafkaRequest request, FetchResponseData response) {
        if (request.header().apiVersion() < FIRST_FETCH_VERSION) {
            return;
        }
        response.nodeEndpoints().clear();
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                if (!LeaderHints.isWanted(Errors.forCode(partition.errorCode()))) {
                    continue;
                }
                partition.setCurrentLeader(new FetchResponseData.LeaderIdAndEpoch());
                Hint hint = hint(request, topic.topic(), topic.topicId(), partition.partitionIndex());
                if (hint == null) {
                    continue;
                }
                Node node = hint.leader;
                partition.currentLeader().setLeaderId(node.id()).setLeaderEpoch(hint.leaderEpoch);
                if (response.nodeEndpoints().find(node.id()) == null) {
                    response.nodeEndpoints()
                            .add(new FetchResponseData.NodeEndpoint()
                                    .setNodeId(node.id())
                                    .setHost(node.host())
                                    .setPort(node.port())
                                    .setRack(node.rack()));
                }
            }
        }
    }

    /**
     * The Java share consumer keeps its own copy of each leader. It ignores a hint without a higher epoch and never reads the metadata
     * again, unless the hint is absent.
     */
    static void remove(ShareFetchResponseData response) {
        response.nodeEndpoints().clear();
        for (ShareFetchResponseData.ShareFetchableTopicResponse topic : response.responses()) {
            topic.partitions()
                    .forEach(partition ->
                            partition.currentLeader().setLeaderId(-1).setLeaderEpoch(-1));
        }
    }

    /** Never this broker: a client would retry without a backoff. Without a hint, it refreshes its metadata. */
    private @Nullable Hint hint(KafkaRequest request, String name, Uuid topicId, int partition) {
        MetadataImage current = image.get();
        TopicImage topic = topicId.equals(Uuid.ZERO_UUID)
                ? current.topics().getTopic(name)
                : current.topics().getTopic(topicId);
        PartitionRegistration known =
                topic == null ? null : routes.withLiveOwner(new TopicPartition(topic.name(), partition));
        if (known == null) {
            return null;
        }
        BrokerRegistration leader =
                current.cluster().broker(routes.brokerFor(known.leader, request.clientZone(), request.listenerName()));
        return leader == null || leader.id() == nodeId
                ? null
                : leader.node(request.listenerName())
                        .map(node -> new Hint(node, known.leaderEpoch))
                        .orElse(null);
    }
}
