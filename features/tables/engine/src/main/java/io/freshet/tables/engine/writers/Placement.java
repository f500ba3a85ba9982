// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.tables.api.TableCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Places the writers of one commit near the data, and divides the partitions among them. A writer is given as the ID of its broker.
 *
 * @param backlog by partition, the number of unpublished offsets
 */
record Placement(Map<Integer, Long> backlog, TableCluster.Layout layout) {
    /** By this factor a writer may exceed an equal share, so that a partition stays near its leader. */
    private static final double IMBALANCE = 1.15;

    /** The writers to add to {@code present} so that there are {@code wanted}; empty if no broker is {@code available}. */
    List<Integer> extend(List<Integer> present, int wanted, Set<Integer> available) {
        double share = total() / wanted;
        Map<Integer, Double> leftOnBroker = new HashMap<>();
        Map<String, Double> leftInZone = new HashMap<>();
        backlog.forEach((partition, offsets) -> {
            leftOnBroker.merge(layout.leader(partition), offsets.doubleValue(), Double::sum);
            leftInZone.merge(layout.zone(layout.leader(partition)), offsets.doubleValue(), Double::sum);
        });
        Map<Integer, Integer> counts = new HashMap<>();
        Comparator<Integer> bestFirst = Comparator.<Integer>comparingDouble(
                        broker -> -Math.max(0, leftOnBroker.getOrDefault(broker, 0.0)))
                .thenComparingDouble(broker -> -Math.max(0, leftInZone.getOrDefault(layout.zone(broker), 0.0)))
                .thenComparingInt(broker -> counts.getOrDefault(broker, 0))
                .thenComparingInt(broker -> broker);
        List<Integer> added = new ArrayList<>();
        for (int i = 0; i < wanted && !available.isEmpty(); i++) {
            int broker = i < present.size() ? present.get(i) : Collections.min(available, bestFirst);
            leftOnBroker.merge(broker, -share, Double::sum);
            leftInZone.merge(layout.zone(broker), -share, Double::sum);
            counts.merge(broker, 1, Integer::sum);
            if (i >= present.size()) {
                added.add(broker);
            }
        }
        return added;
    }

    /** The partitions of each writer, in the same order. A writer gets none if the backlog is very uneven. */
    List<Set<Integer>> divide(List<Integer> writers) {
        double limit = total() / writers.size() * IMBALANCE;
        long[] loads = new long[writers.size()];
        List<Set<Integer>> shares = new ArrayList<>();
        writers.forEach(writer -> shares.add(new TreeSet<>()));
        List<Integer> left = backlog.keySet().stream()
                .sorted(Comparator.comparingLong(this::offsets).reversed().thenComparingInt(partition -> partition))
                .toList();
        for (Distance allowed : Distance.values()) {
            List<Integer> unplaced = new ArrayList<>();
            for (int partition : left) {
                IntPredicate fits = i -> allowed == Distance.ANYWHERE
                        || ((loads[i] == 0 || loads[i] + offsets(partition) <= limit)
                                && distance(partition, writers.get(i)).compareTo(allowed) <= 0);
                Optional<Integer> chosen = IntStream.range(0, loads.length)
                        .filter(fits)
                        .boxed()
                        .min(Comparator.<Integer>comparingLong(i -> loads[i])
                                .thenComparing(i -> distance(partition, writers.get(i))));
                if (chosen.isPresent()) {
                    loads[chosen.get()] += offsets(partition);
                    shares.get(chosen.get()).add(partition);
                } else {
                    unplaced.add(partition);
                }
            }
            left = unplaced;
        }
        return shares;
    }

    private enum Distance {
        LEADER,
        ZONE,
        ANYWHERE
    }

    private Distance distance(int partition, int broker) {
        int leader = layout.leader(partition);
        if (leader == broker) {
            return Distance.LEADER;
        }
        return layout.zone(leader).equals(layout.zone(broker)) ? Distance.ZONE : Distance.ANYWHERE;
    }

    private long offsets(int partition) {
        return backlog.getOrDefault(partition, 0L);
    }

    private double total() {
        return backlog.values().stream().mapToDouble(Long::doubleValue).sum();
    }
}
