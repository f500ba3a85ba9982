// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.CatalogRecord;
import io.freshet.metadata.state.ClusterState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Keeps replica lists at their topic's replication factor, and free of unregistered brokers, which reassignments reject. While the
 * brokers are too few, a catalog entry holds the factor. A drained broker that has stopped is replaced if another is available.
 * Replicas hold no data, and leaders stay. A broker that leads few partitions becomes the preferred replica in its share of the lists that
 * it joins, because balancing moves some partitions to no other replica. Metadata thread.
 */
final class ReplicaLists {
    private static final String PREFIX = "replication-factor\u001f";

    /** Limits the size of one batch; the remaining partitions follow in the next. */
    private static final int MAX_CHANGES = 10_000;

    private final CommandQueue queue;
    private TopicsImage checkedTopics = TopicsImage.EMPTY;
    private Brokers checkedBrokers = new Brokers(Set.of(), List.of(), Set.of());
    private boolean isInFlight;

    /** @param retired drained and stopped */
    private record Brokers(Set<Integer> registered, List<Integer> substitutes, Set<Integer> retired) {
        static Brokers of(MetadataImage image, List<MemberState> members) {
            Brokers brokers = new Brokers(image.cluster().brokers().keySet(), new ArrayList<>(), new HashSet<>());
            for (BrokerEligibility broker :
                    BrokerEligibility.of(image, members, List.of()).values()) {
                if (broker.isWelcome() && !MemberState.isCordoned(image, broker.brokerId())) {
                    brokers.substitutes.add(broker.brokerId());
                }
            }
            for (MemberState member : members) {
                if (member.hasEnded() && BrokerEligibility.isDrained(image, member, member.brokerId())) {
                    brokers.retired.add(member.brokerId());
                }
            }
            return brokers;
        }
    }

    ReplicaLists(CommandQueue queue) {
        this.queue = queue;
    }

    /** The records that store the factor of a topic with shorter lists. Half of the catalog is reserved for tables. */
    static List<ApiMessageAndVersion> storeFactor(
            MetadataImage image, CatalogEntries catalog, Uuid topicId, int factor) {
        return FreshetVersion.of(image) >= FreshetVersion.TABLES && catalog.size() < CatalogCommands.MAX_ENTRIES / 2
                ? List.of(new CatalogRecord(PREFIX + topicId, Integer.toString(factor)).versioned())
                : List.of();
    }

    static List<ApiMessageAndVersion> removeFactor(CatalogEntries catalog, Uuid topicId) {
        return catalog.get(PREFIX + topicId).isPresent()
                ? List.of(new CatalogRecord(PREFIX + topicId, null).versioned())
                : List.of();
    }

    /** Called regularly while this node is the active controller. Unless the brokers have changed, it checks only changed topics. */
    @SuppressWarnings("ReferenceEquality") // the parts of an image keep their identity until they change
    void tick(ClusterState state) {
        MetadataImage image = state.image();
        if (isInFlight) {
            return;
        }
        Brokers brokers = Brokers.of(image, state.manifests().members());
        if (!brokers.equals(checkedBrokers)) {
            checkedBrokers = brokers;
            checkedTopics = TopicsImage.EMPTY;
        }
        if (image.topics() == checkedTopics
                || plan(image, state.catalog(), brokers, topic -> checkedTopics.getTopic(topic.id()) == topic)
                        .isEmpty()) {
            checkedTopics = image.topics();
        } else {
            isInFlight = true;
            queue.submit(now -> {
                        Brokers current = Brokers.of(
                                now.image(), now.manifests().members().members());
                        return Decision.of(plan(now.image(), now.catalog(), current, topic -> false), true);
                    })
                    .whenComplete((done, error) -> isInFlight = false);
        }
    }

    private static List<ApiMessageAndVersion> plan(
            MetadataImage image, CatalogEntries catalog, Brokers brokers, Predicate<TopicImage> isChecked) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        Set<Uuid> needed = new HashSet<>();
        Newcomers newcomers = new Newcomers(image);
        for (TopicImage topic : image.topics().topicsById().values()) {
            if (isChecked.test(topic)) {
                needed.add(topic.id());
                continue;
            }
            int stored = catalog.get(PREFIX + topic.id()).map(Integer::parseInt).orElse(0);
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                PartitionRegistration partition = entry.getValue();
                if (records.size() >= MAX_CHANGES) {
                    return records;
                }
                if (LeaderMoves.isReassigning(partition) || !brokers.registered.contains(partition.leader)) {
                    needed.add(topic.id());
                    continue;
                }
                List<Integer> present = Replicas.toList(partition.replicas);
                int factor = Math.max(stored, present.size());
                List<Integer> replicas = new ArrayList<>(present);
                replicas.retainAll(brokers.registered);
                List<Integer> retired = new ArrayList<>(replicas);
                retired.removeIf(id -> id == partition.leader || !brokers.retired.contains(id));
                replicas.removeAll(retired);
                int kept = replicas.size();
                fill(replicas, factor, brokers.substitutes, records.size());
                newcomers.prefer(replicas, kept, partition.leader);
                fill(replicas, factor, retired, 0);
                if (replicas.size() < factor) {
                    needed.add(topic.id());
                    if (stored < factor) {
                        stored = factor;
                        records.addAll(storeFactor(image, catalog, topic.id(), factor));
                    }
                }
                if (replicas.size() != present.size() || !replicas.containsAll(present)) {
                    records.add(
                            LeaderMoves.versioned(image, LeaderMoves.replicas(topic.id(), entry.getKey(), replicas)));
                }
            }
        }
        catalog.startingWith(PREFIX).keySet().stream()
                .filter(name -> !needed.contains(Uuid.fromString(name.substring(PREFIX.length()))))
                .limit(MAX_CHANGES)
                .forEach(name -> records.add(new CatalogRecord(name, null).versioned()));
        return records;
    }

    /** Prefers an added replica for an equal part of every leader's partitions, until it would lead as many as that leader. */
    private static final class Newcomers {
        private final MetadataImage image;
        private final Map<Turn, Integer> turns = new HashMap<>();
        private final Map<Integer, Integer> led = new HashMap<>();

        private record Turn(int leader, int newcomer, int place) {}

        Newcomers(MetadataImage image) {
            this.image = image;
        }

        /** @param kept the number of replicas at the start of the list that were not just added */
        void prefer(List<Integer> replicas, int kept, int leader) {
            int previous = leader;
            for (int place = kept; place < replicas.size(); place++) {
                int id = replicas.get(place);
                if (turns.merge(new Turn(leader, id, place), 1, Integer::sum) % (place + 1) == 0
                        && count(previous) > count(id) + 1) {
                    led.merge(previous, -1, Integer::sum);
                    led.merge(id, 1, Integer::sum);
                    Collections.swap(replicas, 0, place);
                    previous = id;
                }
            }
        }

        private int count(int brokerId) {
            if (led.isEmpty()) {
                led.putAll(LeaderMoves.ledCounts(image));
            }
            return led.getOrDefault(brokerId, 0);
        }
    }

    private static void fill(List<Integer> replicas, int factor, List<Integer> candidates, int turn) {
        for (int i = 0; i < candidates.size() && replicas.size() < factor; i++) {
            int id = candidates.get((turn + i) % candidates.size());
            if (!replicas.contains(id)) {
                replicas.add(id);
            }
        }
    }
}
