// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimRandom;
import io.freshet.zones.map.ZoneMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** A client's metadata and connections. The metadata come from any broker, so they may be stale. */
final class ZoneClient {
    private final WholeCluster cluster;
    private final SimRandom random;
    private final Map<Integer, SimConnection> connections = new HashMap<>();
    private MetadataImage image = MetadataImage.EMPTY;
    private ZoneMap map = new ZoneMap(List.of());
    private String zone;

    /** Where a partition's requests go. */
    record Destination(SimConnection connection, int leaderEpoch, boolean isProxy) {}

    ZoneClient(WholeCluster cluster, SimRandom random) {
        this.cluster = cluster;
        this.random = random;
        this.zone = anyZone();
        refresh();
    }

    private String anyZone() {
        return cluster.quorum().rackOf(random.below(cluster.quorum().racks));
    }

    /** Restarts in any zone, or in an unknown one, where the owners serve it. Nothing may be in flight. */
    void move(boolean isZoneKnown) {
        zone = isZoneKnown ? anyZone() : "";
        connections.keySet().stream()
                .sorted()
                .forEach(id -> Objects.requireNonNull(connections.get(id)).close("the client moves"));
    }

    String zone() {
        return zone;
    }

    void refresh() {
        ZoneBroker broker =
                ZoneBroker.of(cluster, random.below(cluster.quorum().nodes.size()));
        if (broker != null && !broker.process().isPaused()) {
            image = broker.image();
            map = broker.map();
        }
    }

    Uuid topicId(TopicPartition partition) {
        return cluster.image().topics().getTopic(partition.topic()).id();
    }

    /** Null if the partition has no leader or its broker is down; the metadata are then refreshed. */
    @Nullable
    Destination destination(TopicPartition partition) {
        TopicImage topic = image.topics().getTopic(partition.topic());
        PartitionRegistration known = topic == null ? null : topic.partitions().get(partition.partition());
        if (known != null && known.leader >= 0) {
            int brokerId = map.brokerFor(known.leader, zone);
            SimConnection connection = connection(brokerId);
            if (connection != null) {
                return new Destination(connection, known.leaderEpoch, brokerId != known.leader);
            }
        }
        refresh();
        return null;
    }

    private @Nullable SimConnection connection(int brokerId) {
        SimConnection connection = connections.get(brokerId);
        if (connection == null || !connection.isOpen()) {
            ZoneBroker broker = ZoneBroker.of(cluster, brokerId);
            if (broker == null) {
                return null;
            }
            connection = new SimConnection(cluster.storage(), random, broker, zone);
            connections.put(brokerId, connection);
        }
        return connection;
    }
}
