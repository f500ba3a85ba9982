// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Hands partitions out to brokers so that the numbers handed out never differ by more than one, except for those that had
 * to go to a certain broker or that stay in their zone. Not safe for use by many threads.
 */
final class PartitionDistributor {
    /** A partition stays in its zone while a broker there leads less than this multiple of the mean. */
    private static final double ZONE_LIMIT = 1.25;

    private final List<Integer> brokers;
    private final Map<Integer, List<Integer>> neighbors = new HashMap<>();
    private final double zoneLimit;
    private final Map<Integer, Integer> given = new HashMap<>();
    private final Map<Integer, Integer> led;

    /**
     * @param brokers who may get partitions
     * @param led what they lead already, which decides between brokers that were given equally many
     */
    PartitionDistributor(List<Integer> brokers, Map<Integer, Integer> led) {
        this.brokers = brokers.stream().sorted().toList();
        this.led = new HashMap<>(led);
        this.zoneLimit =
                ZONE_LIMIT * led.values().stream().mapToInt(count -> count).sum() / Math.max(1, brokers.size());
    }

    /** As {@link #next}, but prefers the zone of the broker that led the partition. */
    OptionalInt nextAfter(int leader, Map<Integer, BrokerEligibility> standings, IntPredicate isPreferred) {
        Optional<Integer> near = neighbors.computeIfAbsent(leader, id -> neighborsOf(id, standings)).stream()
                .filter(broker -> led.getOrDefault(broker, 0) < zoneLimit)
                .min(Comparator.comparingInt(broker -> led.getOrDefault(broker, 0)));
        near.ifPresent(this::give);
        return near.map(OptionalInt::of).orElseGet(() -> next(isPreferred));
    }

    /** Empty if all brokers are in the leader's zone, because it makes no difference then. */
    private List<Integer> neighborsOf(int leader, Map<Integer, BrokerEligibility> standings) {
        String rack = rack(standings.get(leader));
        List<Integer> near = brokers.stream()
                .filter(broker -> rack != null && rack.equals(rack(standings.get(broker))))
                .toList();
        return near.size() == brokers.size() ? List.of() : near;
    }

    private static @Nullable String rack(@Nullable BrokerEligibility broker) {
        return broker == null ? null : broker.rack();
    }

    int size() {
        return brokers.size();
    }

    /** The next broker among those that were given least: a preferred one, then one that leads least; empty if there is none. */
    OptionalInt next(IntPredicate isPreferred) {
        List<Integer> min = new ArrayList<>();
        int fewest = Integer.MAX_VALUE;
        for (int broker : brokers) {
            int count = given.getOrDefault(broker, 0);
            if (count < fewest) {
                fewest = count;
                min.clear();
            }
            if (count == fewest) {
                min.add(broker);
            }
        }
        int chosen = -1;
        for (int broker : min) {
            if (chosen < 0 || isBetter(broker, chosen, isPreferred)) {
                chosen = broker;
            }
        }
        if (chosen < 0) {
            return OptionalInt.empty();
        }
        give(chosen);
        return OptionalInt.of(chosen);
    }

    private boolean isBetter(int broker, int than, IntPredicate isPreferred) {
        boolean isOnePreferred = isPreferred.test(broker);
        if (isOnePreferred != isPreferred.test(than)) {
            return isOnePreferred;
        }
        return led.getOrDefault(broker, 0) < led.getOrDefault(than, 0);
    }

    /** The broker gets a partition that could go nowhere else. */
    void give(int broker) {
        given.merge(broker, 1, Integer::sum);
        led.merge(broker, 1, Integer::sum);
    }
}
