// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.balance;

import io.freshet.metadata.balance.ClusterLoad.Led;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves that zones require, before {@link BalancePlanner} evens out the load: partitions go to their home zones, and topics are
 * spread over the zones. A move that spreads a topic must not unbalance a broker, or the next plan would undo it. Not thread-safe.
 */
final class ZonePlanner {
    /** Bounds the planning time. */
    private static final int MAX_TRIALS = 1_000_000;

    private static final int EXCHANGE_CANDIDATES = 200;
    private static final double ROUNDING = 1e-9;

    private final List<ClusterLoad.Broker> brokers;
    private final BalanceScore evenness;
    private final ZoneLayout layout;
    private final int maxMoves;
    private final Map<Integer, Integer> indexes = new HashMap<>();

    /** By broker: the partitions that may move to any zone and have not moved. */
    private final List<Set<Led>> free = new ArrayList<>();

    private final Map<Led, PlannedMove> moves;
    private boolean isComplete = true;
    private int trials;

    /** Adds its moves to {@code moves}, and applies them to {@code evenness} and {@code layout}. */
    ZonePlanner(
            List<ClusterLoad.Broker> brokers,
            BalanceScore evenness,
            ZoneLayout layout,
            Map<Led, PlannedMove> moves,
            int maxMoves) {
        this.brokers = brokers;
        this.evenness = evenness;
        this.layout = layout;
        this.moves = moves;
        this.maxMoves = maxMoves;
        for (ClusterLoad.Broker broker : brokers) {
            indexes.put(broker.id(), free.size());
            free.add(new LinkedHashSet<>());
        }
    }

    /** Returns false if the limit on moves left some out. */
    boolean plan(List<Led> partitions, Set<Uuid> countOnlyTopics) {
        List<Led> movable = partitions.stream()
                .filter(led -> led.isMovable() && indexes.containsKey(led.leader()))
                .sorted(Comparator.comparingDouble((Led led) -> -led.load().bytesIn())
                        .thenComparing(BalancePlanner.BY_ID))
                .toList();
        for (Led partition : movable) {
            if (!layout.isBound(partition)) {
                if (!countOnlyTopics.contains(partition.topicId())) {
                    free.get(indexOf(partition)).add(partition);
                }
            } else if (isComplete && !layout.allows(partition, partition.leader())) {
                moveHome(partition);
            }
        }
        movable.forEach(partition -> spread(partition, false));
        movable.forEach(partition -> spread(partition, true));
        return isComplete;
    }

    private void moveHome(Led partition) {
        int from = indexOf(partition);
        Trial best = null;
        for (int to = 0; to < brokers.size(); to++) {
            // A broker with more partitions might not report the home zone, and the partition would leave again.
            if (layout.allows(partition, id(to)) && evenness.sum(Resource.PARTITIONS, to) < LoadReport.MAX_HOMES) {
                best = better(best, new Trial(to, null, evenness.gain(from, to, partition.load(), Load.NONE, false)));
            }
        }
        if (best != null && hasRoomFor(1)) {
            apply(
                    partition,
                    best.to,
                    "home zone: producers in zone " + partition.home().zone()
                            + " write nearly all of its records, and broker " + id(from) + " is in " + zone(from));
        }
    }

    private void spread(Led partition, boolean isExchange) {
        int from = indexOf(partition);
        if (!isComplete || !layout.isSkewed(partition) || !free.get(from).contains(partition)) {
            return;
        }
        Trial best = null;
        for (int to = 0; to < brokers.size() && trials < MAX_TRIALS; to++) {
            if (layout.spreadGain(partition, id(from), id(to)) > 0) {
                best = better(best, isExchange ? exchange(partition, from, to) : trial(partition, from, to, null));
            }
        }
        if (best == null || !hasRoomFor(isExchange ? 2 : 1)) {
            return;
        }
        apply(
                partition,
                best.to,
                "zone spread: " + zone(from) + " leads more than its share of topic " + partition.topic() + ", and "
                        + zone(best.to) + " less");
        if (best.back != null) {
            apply(
                    best.back,
                    from,
                    "in exchange for " + partition.topic() + "-" + partition.partition()
                            + ", which moves to spread its topic over the zones");
        }
    }

    private @Nullable Trial exchange(Led partition, int from, int to) {
        Trial best = null;
        Iterator<Led> candidates = free.get(to).iterator();
        for (int tried = 0; tried < EXCHANGE_CANDIDATES && candidates.hasNext() && trials++ < MAX_TRIALS; ) {
            Led back = candidates.next();
            if (!back.topicId().equals(partition.topicId()) && layout.spreadGain(back, id(to), id(from)) >= 0) {
                tried++;
                best = better(best, trial(partition, from, to, back));
            }
        }
        return best;
    }

    /** Null if the move would unbalance a broker. */
    private @Nullable Trial trial(Led partition, int from, int to, @Nullable Led back) {
        trials++;
        Load returned = back == null ? Load.NONE : back.load();
        double gain = evenness.gain(from, to, partition.load(), returned, back != null);
        if (gain < -ROUNDING && !evenness.staysBalanced(from, to, partition.load(), returned, back != null)) {
            return null;
        }
        return new Trial(to, back, gain + (back == null ? 0 : layout.spreadGain(back, id(to), id(from))));
    }

    private record Trial(int to, @Nullable Led back, double score) {}

    private static @Nullable Trial better(@Nullable Trial known, @Nullable Trial other) {
        return known == null || (other != null && other.score > known.score + ROUNDING) ? other : known;
    }

    private boolean hasRoomFor(int count) {
        isComplete &= moves.size() + count <= maxMoves;
        return isComplete;
    }

    private void apply(Led partition, int to, String reason) {
        int from = indexOf(partition);
        evenness.move(from, to, partition.load());
        layout.move(partition, id(from), id(to));
        free.get(from).remove(partition);
        moves.put(
                partition,
                new PlannedMove(
                        partition.topicId(),
                        partition.topic(),
                        partition.partition(),
                        id(from),
                        id(to),
                        partition.load(),
                        reason));
    }

    private int indexOf(Led partition) {
        return Objects.requireNonNull(indexes.get(partition.leader()));
    }

    private int id(int broker) {
        return brokers.get(broker).id();
    }

    private String zone(int broker) {
        return "zone " + Objects.requireNonNullElse(brokers.get(broker).rack(), "(none)");
    }
}
