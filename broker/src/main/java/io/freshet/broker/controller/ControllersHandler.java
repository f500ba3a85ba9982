// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.controller;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.errors.MismatchedEndpointTypeException;
import org.apache.kafka.common.errors.UnsupportedEndpointTypeException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/** DescribeCluster on a controller listener: the quorum's voters and their leader, as the leader knows them. */
public final class ControllersHandler implements RequestHandler {
    private final String clusterId;
    private final LeaderForwarder leader;
    private final Permissions permissions;

    public ControllersHandler(String clusterId, LeaderForwarder leader, Permissions permissions) {
        this.clusterId = clusterId;
        this.leader = leader;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        DescribeClusterRequestData body = ((DescribeClusterRequest) request.body()).data();
        EndpointType requested = EndpointType.fromId(body.endpointType());
        if (requested == EndpointType.UNKNOWN) {
            throw new UnsupportedEndpointTypeException("Unsupported endpoint type " + (int) body.endpointType());
        }
        if (requested != EndpointType.CONTROLLER) {
            throw new MismatchedEndpointTypeException(
                    "The request was sent to an endpoint of type CONTROLLER, but we wanted" + " an endpoint of type "
                            + requested);
        }
        AsyncResponses.whenDone(request, describe(), quorum -> response(quorum, request, body));
    }

    private CompletableFuture<DescribeQuorumResponseData> describe() {
        DescribeQuorumRequestData request = new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)))));
        return leader.send(request, ApiKeys.DESCRIBE_QUORUM.latestVersion(), new DescribeQuorumRequest.Builder(request))
                .thenApply(response -> (DescribeQuorumResponseData) response.data());
    }

    private DescribeClusterResponse response(
            DescribeQuorumResponseData quorum, KafkaRequest request, DescribeClusterRequestData body) {
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setEndpointType(EndpointType.CONTROLLER.id())
                .setClusterId(clusterId)
                .setControllerId(-1);
        for (DescribeQuorumResponseData.Node node : quorum.nodes()) {
            node.listeners().stream()
                    .filter(listener -> listener.name().equals(request.listenerName()))
                    .forEach(listener -> response.brokers()
                            .add(new DescribeClusterBroker()
                                    .setBrokerId(node.nodeId())
                                    .setHost(listener.host())
                                    .setPort(listener.port())));
        }
        quorum.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition ->
                                partition.errorCode() == 0 && response.brokers().find(partition.leaderId()) != null)
                        .forEach(partition -> response.setControllerId(partition.leaderId())));
        if (body.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(permissions.clusterOperations(request));
        }
        return new DescribeClusterResponse(response);
    }
}
