// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.util.Map;
import kafka.cluster.Partition;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;

/** What tests ask of a broker's replicas: whether it leads a partition, and where that begins. */
final class ReplicaView {
    private ReplicaView() {}

    static ReplicaManager of(KafkaConfig broker, RemoteCluster cluster) {
        int id = broker.nodeId();
        String address = cluster.address(id, broker.interBrokerListenerName());
        return Views.of(ReplicaManager.class, (method, call) -> switch (method) {
            case "onlinePartition" ->
                leads(id, cluster, call.getArgument(0))
                        ? Option.apply(partition(address, call.getArgument(0)))
                        : Option.empty();
            case "localLog" -> log(address, call.getArgument(0));
            default -> null;
        });
    }

    private static boolean leads(int broker, RemoteCluster cluster, TopicPartition id) {
        return BrokerView.metadata(broker, cluster)
                .getLeaderAndIsr(id.topic(), id.partition())
                .filter(found -> found.leader() == broker)
                .isPresent();
    }

    private static Partition partition(String address, TopicPartition id) {
        return Views.of(Partition.class, "leaderLogIfLocal", call -> log(address, id));
    }

    private static Option<UnifiedLog> log(String address, TopicPartition id) {
        return Option.apply(Views.of(UnifiedLog.class, "logStartOffset", call -> {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
                return admin.listOffsets(Map.of(id, OffsetSpec.earliest()))
                        .partitionResult(id)
                        .get()
                        .offset();
            }
        }));
    }
}
