// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.MemberState;
import io.freshet.metadata.balance.ClusterLoad;
import io.freshet.metadata.balance.ZoneShares;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Where new partitions go: leaders evenly over the brokers that want more, within a topic first, then over its zones
 * ({@link ZoneShares}), then over all topics; the
 * names of the other replicas after them, on other racks as far as there are any. If those brokers are too few,
 * stopped, drained and cordoned ones complete the list. It is never longer than the number of registered brokers. Counts what it has placed: one for all topics of a command. Metadata thread.
 */
final class Placement {
    private final MetadataImage image;
    private final List<BrokerEligibility> active;
    private final List<BrokerEligibility> registered;
    private final Map<Integer, Integer> led;
    private final ZoneShares zones;

    Placement(Speculation state) {
        this(state.image(), BrokerEligibility.of(state).values());
    }

    Placement(MetadataImage image, Collection<BrokerEligibility> brokers) {
        this.image = image;
        this.active = brokers.stream()
                .filter(broker -> broker.isWelcome() && !MemberState.isCordoned(image, broker.brokerId()))
                .toList();
        this.registered = brokers.stream()
                .filter(broker -> image.cluster().broker(broker.brokerId()) != null)
                .toList();
        this.zones = new ZoneShares(active.stream()
                .map(broker -> new ClusterLoad.Broker(broker.brokerId(), broker.rack(), true))
                .toList());
        this.led = LeaderMoves.ledCounts(image);
    }

    /** The places of a new topic. */
    Places places() {
        return new Places();
    }

    /** Further places of a topic that has some. */
    Places places(TopicImage topic) {
        Places places = new Places();
        for (PartitionRegistration partition : topic.partitions().values()) {
            places.addLeader(partition.leader);
            for (int replica : partition.replicas) {
                places.namedHere.merge(replica, 1, Integer::sum);
            }
        }
        return places;
    }

    /** Hands out the replicas of one topic's partitions, leader first. */
    final class Places {
        private final Map<Integer, Integer> ledHere = new HashMap<>();
        private final Map<Integer, Integer> namedHere = new HashMap<>();
        private final int[] ledInZone = new int[zones.zoneCount()];
        private int ledInZones;

        List<Integer> next(int replicationFactor) {
            if (active.isEmpty()) {
                throw new InvalidReplicationFactorException("Unable to replicate the partition " + replicationFactor
                        + " time(s): All brokers are currently fenced, drained, cordoned or in controlled shutdown.");
            }
            List<Integer> replicas = new ArrayList<>();
            Set<Optional<String>> racks = new HashSet<>();
            BrokerEligibility leader = leastLoaded(
                    active,
                    broker -> (count(ledHere, broker) * ZONE_RANKS + zoneRank(broker)) * WEIGHT + count(led, broker));
            take(leader, replicas, racks);
            addLeader(leader.brokerId());
            led.merge(leader.brokerId(), 1, Integer::sum);
            while (replicas.size() < Math.min(replicationFactor, registered.size())) {
                List<BrokerEligibility> candidates = replicas.size() < active.size() ? active : registered;
                List<BrokerEligibility> left = candidates.stream()
                        .filter(broker -> !replicas.contains(broker.brokerId()))
                        .toList();
                List<BrokerEligibility> elsewhere = left.stream()
                        .filter(broker -> !racks.contains(rack(broker)))
                        .toList();
                take(
                        leastLoaded(elsewhere.isEmpty() ? left : elsewhere, broker -> count(namedHere, broker)),
                        replicas,
                        racks);
            }
            return replicas;
        }

        private void addLeader(int brokerId) {
            ledHere.merge(brokerId, 1, Integer::sum);
            if (zones.of(brokerId) != ZoneShares.NONE) {
                ledInZone[zones.of(brokerId)]++;
                ledInZones++;
            }
        }

        /** 0 if the broker's zone needs the next partition, 1 if it has room for it, and 2 if it has its share. */
        private int zoneRank(BrokerEligibility broker) {
            int zone = zones.of(broker.brokerId());
            if (ledInZone[zone] < zones.minimum(zone, ledInZones + 1)) {
                return 0;
            }
            return ledInZone[zone] < zones.maximum(zone, ledInZones + 1) ? 1 : 2;
        }

        private void take(BrokerEligibility broker, List<Integer> replicas, Set<Optional<String>> racks) {
            replicas.add(broker.brokerId());
            racks.add(rack(broker));
            namedHere.merge(broker.brokerId(), 1, Integer::sum);
        }
    }

    /** More than any broker leads: the topic's own balance counts before that of all topics. */
    private static final long WEIGHT = 1L << 32;

    private static final int ZONE_RANKS = 3;

    private static long count(Map<Integer, Integer> counts, BrokerEligibility broker) {
        return counts.getOrDefault(broker.brokerId(), 0);
    }

    private static Optional<String> rack(BrokerEligibility broker) {
        return Optional.ofNullable(broker.rack());
    }

    private static BrokerEligibility leastLoaded(
            List<BrokerEligibility> brokers, ToLongFunction<BrokerEligibility> weight) {
        return brokers.stream().min(Comparator.comparingLong(weight)).orElseThrow();
    }

    void requireValid(List<Integer> replicas) {
        requireValid(image, replicas, List.of());
    }

    /**
     * Validates a manual replica assignment. The first active broker becomes the owner of a new partition.
     *
     * @param present the partition's current replicas, which may be cordoned
     */
    static void requireValid(MetadataImage image, List<Integer> replicas, List<Integer> present) {
        if (replicas.isEmpty()) {
            throw new InvalidReplicaAssignmentException(
                    "The manual partition assignment includes an empty replica list.");
        }
        TreeSet<Integer> seen = new TreeSet<>();
        for (int broker : replicas) {
            if (image.cluster().broker(broker) == null) {
                throw new InvalidReplicaAssignmentException("The manual partition assignment includes broker " + broker
                        + ", but no such broker is registered.");
            }
            if (!present.contains(broker) && MemberState.isCordoned(image, broker)) {
                throw new InvalidReplicaAssignmentException("The manual partition assignment includes broker " + broker
                        + ", which is cordoned by " + MemberState.CORDONED_CONFIG + ".");
            }
            if (!seen.add(broker)) {
                throw new InvalidReplicaAssignmentException(
                        "The manual partition assignment includes the broker " + broker + " more than once.");
            }
        }
    }

    ApiMessageAndVersion record(Uuid topicId, int partition, List<Integer> replicas) {
        int owner = replicas.stream()
                .filter(this::isActive)
                .findFirst()
                .orElseThrow(() -> new InvalidReplicaAssignmentException(
                        "All brokers specified in the manual partition assignment for partition " + partition
                                + " are fenced or in controlled shutdown."));
        PartitionRecord placed = new PartitionRecord()
                .setTopicId(topicId)
                .setPartitionId(partition)
                .setReplicas(replicas)
                .setIsr(replicas)
                .setLeader(owner)
                .setLeaderEpoch(0)
                .setPartitionEpoch(0)
                .setDirectories(List.of(DirectoryId.unassignedArray(replicas.size())));
        return new ApiMessageAndVersion(
                placed, image.features().metadataVersionOrThrow().partitionRecordVersion());
    }

    private boolean isActive(int brokerId) {
        BrokerRegistration broker = image.cluster().broker(brokerId);
        return broker != null && !broker.fenced() && !broker.inControlledShutdown();
    }
}
