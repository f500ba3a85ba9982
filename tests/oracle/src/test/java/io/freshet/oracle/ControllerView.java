// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import static io.freshet.oracle.RemoteCluster.CONTROLLER_ID;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import kafka.raft.KafkaRaftManager;
import kafka.server.ControllerServer;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;

/** What tests ask of the controller: its port, the ids of topics, ACLs, and the end of its log. */
final class ControllerView {
    private ControllerView() {}

    static ControllerServer of(RemoteCluster cluster) {
        return Views.of(ControllerServer.class, (method, call) -> switch (method) {
            case "controller" -> controller(cluster);
            case "raftManager" -> raft(cluster);
            case "clusterId" -> cluster.clusterId();
            case "socketServer" -> BrokerView.socket(CONTROLLER_ID, cluster);
            case "metadataCache" -> BrokerView.metadata(CONTROLLER_ID, cluster);
            case "authorizerPlugin" -> AuthorizerView.of(CONTROLLER_ID, cluster);
            default -> null;
        });
    }

    private static Controller controller(RemoteCluster cluster) {
        return Views.of(Controller.class, (method, call) -> switch (method) {
            case "isActive" -> true;
            case "findAllTopicIds" ->
                CompletableFuture.completedFuture(cluster.image(CONTROLLER_ID).topics().topicsByName().values().stream()
                        .collect(Collectors.toMap(TopicImage::name, TopicImage::id)));
            default -> null;
        });
    }

    private static KafkaRaftManager<?> raft(RemoteCluster cluster) {
        RaftLog log = Views.of(
                RaftLog.class,
                "endOffset",
                call -> new LogOffsetMetadata(cluster.image(CONTROLLER_ID).offset() + 1));
        return Views.of(KafkaRaftManager.class, "raftLog", call -> log);
    }
}
