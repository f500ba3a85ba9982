// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import io.freshet.zones.map.Routes;
import io.freshet.zones.map.ZoneMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.PartitionRegistration;

/** Lists the proxy in the client's zone as the leader in a Metadata response. Tools count the replicas, so their number is kept. */
record ZonedMetadata(Routes routes, Supplier<ZoneMap> map) {
    /** @param isRackConsumer whether a client without a zone needs all proxies as replicas, even beyond the replication factor */
    void rewrite(MetadataResponseData response, String zone, String listener, boolean isRackConsumer) {
        if (zone.isEmpty() && !isRackConsumer) {
            return;
        }
        Map<Integer, List<Integer>> servingByOwner = new HashMap<>();
        for (MetadataResponseTopic topic : response.topics()) {
            for (MetadataResponsePartition partition : topic.partitions()) {
                if (partition.leaderId() < 0 && !zone.isEmpty()) {
                    restoreOwner(topic.name(), partition, zone, listener, response);
                }
                if (partition.leaderId() >= 0) {
                    rewrite(
                            partition,
                            servingByOwner.computeIfAbsent(
                                    partition.leaderId(), owner -> serving(owner, zone, listener, response)),
                            zone.isEmpty());
                }
            }
        }
    }

    /** A live owner without the client's listener is reachable through a proxy that has it. */
    private void restoreOwner(
            String topic,
            MetadataResponsePartition partition,
            String zone,
            String listener,
            MetadataResponseData response) {
        PartitionRegistration known = routes.withLiveOwner(new TopicPartition(topic, partition.partitionIndex()));
        if (known != null && response.brokers().find(routes.brokerFor(known.leader, zone, listener)) != null) {
            partition.setErrorCode(Errors.NONE.code()).setLeaderId(known.leader).setLeaderEpoch(known.leaderEpoch);
        }
    }

    /** The client's proxy and the owner, or without a zone the owner and all proxies, as far as the response has their addresses. */
    private List<Integer> serving(int owner, String zone, String listener, MetadataResponseData response) {
        Set<Integer> brokers = new LinkedHashSet<>();
        brokers.add(routes.brokerFor(owner, zone, listener));
        brokers.add(owner);
        if (zone.isEmpty()) {
            map.get().zones().forEach(other -> brokers.add(routes.brokerFor(owner, other, listener)));
        }
        brokers.removeIf(id -> response.brokers().find(id) == null);
        return brokers.isEmpty() ? List.of(owner) : List.copyOf(brokers);
    }

    /** Stored followers fill the remaining places, because applications compare the count with their replication factor. */
    private static void rewrite(MetadataResponsePartition partition, List<Integer> serving, boolean listsAll) {
        int count = listsAll
                ? serving.size()
                : Math.min(serving.size(), partition.replicaNodes().size());
        Set<Integer> replicas = new LinkedHashSet<>(serving.subList(0, count));
        for (List<Integer> stored : List.of(partition.isrNodes(), partition.replicaNodes())) {
            for (int id : stored) {
                if (replicas.size() < partition.replicaNodes().size()) {
                    replicas.add(id);
                }
            }
        }
        List<Integer> isr = replicas.stream()
                .filter(id -> serving.contains(id) || partition.isrNodes().contains(id))
                .toList();
        List<Integer> offline = partition.offlineReplicas().stream()
                .filter(id -> replicas.contains(id) && !serving.contains(id))
                .toList();
        partition
                .setLeaderId(serving.get(0))
                .setReplicaNodes(List.copyOf(replicas))
                .setIsrNodes(isr)
                .setOfflineReplicas(offline);
    }
}
