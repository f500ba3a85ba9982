// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The zones of the brokers, and each broker's proxy in every other zone. All brokers derive the same map from the same metadata. Immutable. */
public final class ZoneMap {
    private final Map<Integer, String> zoneByBroker = new HashMap<>();
    private final Map<String, Map<Integer, Integer>> proxiesByZone = new TreeMap<>();

    /**
     * A registered broker.
     *
     * @param zone empty if the broker has no rack
     * @param isAvailable whether it may be a proxy
     */
    public record Member(int brokerId, String zone, boolean isAvailable) {}

    public ZoneMap(Collection<Member> members) {
        List<Member> sorted = members.stream()
                .sorted(Comparator.comparingInt(Member::brokerId))
                .toList();
        sorted.forEach(member -> zoneByBroker.put(member.brokerId, member.zone));
        zoneByBroker.values().stream()
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .forEach(zone -> proxiesByZone.put(zone, assign(sorted, zone)));
    }

    /**
     * Rendezvous hashing with bounded loads over all brokers of the zone. The owners of unavailable proxies then go to the least loaded
     * ones, so that a restart changes no other pair.
     */
    private static Map<Integer, Integer> assign(List<Member> members, String zone) {
        List<Member> owners =
                members.stream().filter(member -> !member.zone.equals(zone)).toList();
        Map<Member, Integer> loads = new LinkedHashMap<>();
        members.stream().filter(member -> member.zone.equals(zone)).forEach(proxy -> loads.put(proxy, 0));
        Map<Integer, Integer> assigned = new HashMap<>();
        List<Member> orphans = new ArrayList<>();
        for (Member owner : owners) {
            Member proxy = loads.keySet().stream()
                    .filter(candidate -> loads.getOrDefault(candidate, 0) * loads.size() < owners.size())
                    .max(preferenceOf(owner))
                    .orElseThrow();
            loads.merge(proxy, 1, Integer::sum);
            if (proxy.isAvailable) {
                assigned.put(owner.brokerId, proxy.brokerId);
            } else {
                orphans.add(owner);
            }
        }
        for (Member owner : orphans) {
            loads.keySet().stream()
                    .filter(Member::isAvailable)
                    .max(Comparator.<Member>comparingInt(proxy -> -loads.getOrDefault(proxy, 0))
                            .thenComparing(preferenceOf(owner)))
                    .ifPresent(proxy -> {
                        assigned.put(owner.brokerId, proxy.brokerId);
                        loads.merge(proxy, 1, Integer::sum);
                    });
        }
        return assigned;
    }

    private static Comparator<Member> preferenceOf(Member owner) {
        return Comparator.comparingLong(proxy -> score(owner.brokerId, proxy.brokerId));
    }

    /** Brokers of all releases must agree on it. */
    private static long score(int owner, int proxy) {
        long mixed = (((long) owner << Integer.SIZE) | proxy) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 32);
    }

    /** The zones of all registered brokers, in alphabetical order. */
    public Set<String> zones() {
        return Collections.unmodifiableSet(proxiesByZone.keySet());
    }

    /** The zone with this name, ignoring case; empty if there is none. */
    public String zoneNamed(String name) {
        if (name.isEmpty() || proxiesByZone.containsKey(name)) {
            return name;
        }
        return zones().stream().filter(name::equalsIgnoreCase).findFirst().orElse("");
    }

    /** Empty if the broker is not registered or has no rack. */
    public String zoneOf(int brokerId) {
        return zoneByBroker.getOrDefault(brokerId, "");
    }

    /** The broker that serves the owner's partitions to a zone: its proxy, or the owner if it is in that zone or has no proxy there. */
    public int brokerFor(int ownerId, String zone) {
        return proxiesByZone.getOrDefault(zone, Map.of()).getOrDefault(ownerId, ownerId);
    }
}
