// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.balance;

import io.freshet.metadata.balance.ClusterLoad.Led;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Where partitions are, by zone: the load that is bound to each home zone, and how the other partitions of each topic are spread. It keeps
 * no object per partition, and nothing at all with fewer than two zones. Not thread-safe.
 */
public final class ZoneLayout {
    private final ZoneShares zones;
    private final double tolerance;
    private final BrokerSum[] bound;
    private final Map<Uuid, Counts> topics = new HashMap<>();
    private boolean isAnyAway;

    public ZoneLayout(List<ClusterLoad.Broker> brokers, double tolerance) {
        this.zones = new ZoneShares(brokers);
        this.tolerance = tolerance;
        this.bound = new BrokerSum[zones.zoneCount()];
        Arrays.setAll(bound, zone -> new BrokerSum());
    }

    boolean hasZones() {
        return zones.zoneCount() > 1;
    }

    /** Adds a partition; the arguments are those of {@link Led}. */
    public void add(Uuid topicId, int leader, Load load, boolean isMovable, HomeZone writer) {
        if (!hasZones() || zones.of(leader) == ZoneShares.NONE) {
            return;
        }
        int home = home(leader, isMovable, writer);
        Counts topic = topics.computeIfAbsent(topicId, id -> new Counts());
        if (home != ZoneShares.NONE) {
            topic.atHome[home]++;
            topic.totalAtHome++;
            bound[home].add(load);
            isAnyAway |= home != zones.of(leader);
            return;
        }
        topic.led[zones.of(leader)]++;
        topic.total++;
        topic.isMovable |= isMovable;
    }

    private int home(int leader, boolean isMovable, HomeZone writer) {
        int home = writer.exists() && hasZones() ? zones.named(writer.zone()) : ZoneShares.NONE;
        return home == zones.of(leader) || (writer.isSteady() && isMovable) ? home : ZoneShares.NONE;
    }

    private int home(Led partition) {
        return home(partition.leader(), partition.isMovable(), partition.home());
    }

    /** Whether the partition stays in its home zone, or moves there now. */
    boolean isBound(Led partition) {
        return home(partition) != ZoneShares.NONE;
    }

    boolean allows(Led partition, int brokerId) {
        return !isBound(partition) || home(partition) == zones.of(brokerId);
    }

    /** The amount that is bound to the broker's zone. */
    double bound(Resource resource, int brokerId) {
        BrokerSum sum = bound[zones.of(brokerId)];
        return resource == Resource.PARTITIONS ? sum.partitions() : sum.load().of(resource);
    }

    /** Whether a partition should move to its home zone, or a topic is not spread. */
    boolean isAnyMisplaced() {
        return isAnyAway || topics.values().stream().anyMatch(topic -> topic.isMovable && topic.isSkewed());
    }

    boolean isSkewed(Led partition) {
        Counts topic = counts(partition);
        return topic != null && topic.isSkewed();
    }

    /** Positive if the move spreads the partition's topic better, and negative if it concentrates it. */
    int spreadGain(Led partition, int fromBrokerId, int toBrokerId) {
        Counts topic = counts(partition);
        if (topic == null || zones.of(fromBrokerId) == zones.of(toBrokerId)) {
            return 0;
        }
        return topic.gain(zones.of(fromBrokerId), zones.of(toBrokerId));
    }

    void move(Led partition, int fromBrokerId, int toBrokerId) {
        Counts topic = counts(partition);
        if (topic != null) {
            topic.led[zones.of(fromBrokerId)]--;
            topic.led[zones.of(toBrokerId)]++;
        }
    }

    private @Nullable Counts counts(Led partition) {
        return !hasZones() || isBound(partition) ? null : topics.get(partition.topicId());
    }

    /** The partitions of one topic. Those that are bound to a home zone are counted separately. */
    private final class Counts {
        final int[] led = new int[zones.zoneCount()];
        final int[] atHome = new int[zones.zoneCount()];
        int total;
        int totalAtHome;
        boolean isMovable;

        /** A topic that is spread as a whole is left alone, because home zones come and go with the producers. */
        boolean isSkewed() {
            boolean areUnboundSkewed = false;
            boolean areAllSkewed = false;
            for (int zone = 0; zone < led.length; zone++) {
                areUnboundSkewed |= skew(zone, led[zone]) > 0;
                areAllSkewed |= skewOfAll(zone, 0) > 0;
            }
            return areUnboundSkewed && areAllSkewed;
        }

        int gain(int from, int to) {
            int gain = skew(from, led[from]) - skew(from, led[from] - 1) + skew(to, led[to]) - skew(to, led[to] + 1);
            if (!isSkewed()) {
                int gainOfAll = skewOfAll(from, 0) - skewOfAll(from, -1) + skewOfAll(to, 0) - skewOfAll(to, 1);
                return gain > 0 ? gainOfAll : gain;
            }
            boolean isTowardShares = led[from] > zones.exact(from, total) && led[to] < zones.exact(to, total);
            return isTowardShares ? gain : Math.min(0, gain);
        }

        private int skewOfAll(int zone, int added) {
            return skew(zone, led[zone] + atHome[zone] + added, total + totalAtHome);
        }

        private int skew(int zone, int count) {
            return skew(zone, count, total);
        }

        /** By how many partitions {@code count} is outside the zone's share and the tolerance. */
        private int skew(int zone, int count, int outOf) {
            int outside = Math.max(count - zones.maximum(zone, outOf), zones.minimum(zone, outOf) - count);
            return Math.max(0, outside - (int) (tolerance * zones.exact(zone, outOf)));
        }
    }
}
