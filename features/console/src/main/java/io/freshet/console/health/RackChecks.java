// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.ReplicaNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds voters and WAL replicas that share a rack although the cluster has others. Nodes of an unknown rack are ignored. Thread-safe. */
final class RackChecks {
    /** WALs follow a change of the nodes within seconds, one replica at a time. */
    static final Duration MOVE_TIME = Duration.ofMinutes(1);

    private static final String WAL_RACKS = "wal_racks";

    private final Supplier<Layout> layout;
    private Layout sampled = new Layout(ReplicaNodes.NONE, Map.of());
    private long unchangedSinceNs;

    /** @param wals the open replicated WALs, by their owners */
    record Layout(ReplicaNodes nodes, Map<Integer, WalPlacement> wals) {
        static Layout of(ReplicaNodes nodes, List<WalState> all) {
            Map<Integer, WalPlacement> wals = new TreeMap<>();
            all.stream()
                    .filter(wal -> !wal.isSealed() && wal.placement().isReplicated())
                    .forEach(wal -> wals.put(wal.brokerId(), wal.placement()));
            return new Layout(nodes, wals);
        }
    }

    RackChecks(Supplier<Layout> layout) {
        this.layout = layout;
    }

    /** Must be called regularly. */
    synchronized void sample(long nowNs) {
        Layout now = layout.get();
        if (!now.equals(sampled)) {
            sampled = now;
            unchangedSinceNs = nowNs;
        }
    }

    /** @param racks of the running nodes that have one */
    static List<Problem> voters(List<Integer> voters, Map<Integer, String> racks) {
        Set<String> all = new TreeSet<>(racks.values());
        List<Problem> problems = new ArrayList<>();
        byRack(voters, racks).forEach((rack, ids) -> {
            int unavoidable = (voters.size() + all.size() - 1) / all.size();
            if (ids.size() > unavoidable && 2 * ids.size() >= voters.size()) {
                problems.add(
                        Problem.note(
                                "voter_racks",
                                "",
                                "Voters " + join(ids) + " share rack " + rack
                                        + ", so its loss would stop the metadata quorum, although the cluster has nodes in racks "
                                        + join(all),
                                "Spread the voters over three racks, replacing one at a time. See docs/operations/cluster.md#add-and-remove-voters"));
            }
        });
        return problems;
    }

    /** @param racks of the running nodes that have one */
    synchronized List<Problem> replicas(Map<Integer, String> racks, long nowNs) {
        sample(nowNs);
        if (nowNs - unchangedSinceNs < MOVE_TIME.toNanos()) {
            return List.of();
        }
        Set<String> usable = new TreeSet<>();
        Set<String> withoutDisks = new TreeSet<>(racks.values());
        for (ReplicaNodes.Node node : sampled.nodes.nodes()) {
            // Other checks report a node that is down, and a drained one is about to leave.
            String rack = racks.getOrDefault(node.id(), node.rack() == null ? "" : node.rack());
            withoutDisks.remove(rack);
            if (racks.containsKey(node.id())
                    && (node.role() == ReplicaNodes.Role.BROKER || node.role() == ReplicaNodes.Role.CONTROLLER)) {
                usable.add(rack);
            }
        }
        List<Problem> problems = new ArrayList<>();
        boolean lacksDisks = false;
        for (Map.Entry<Integer, WalPlacement> wal : sampled.wals.entrySet()) {
            int owner = wal.getKey();
            Map<String, List<Integer>> placed = byRack(
                    wal.getValue().stores().stream().map(WalStore::nodeId).toList(), racks);
            Optional<Map.Entry<String, List<Integer>>> shared = placed.entrySet().stream()
                    .filter(rack -> rack.getValue().size() > 1)
                    .findFirst();
            List<String> unused =
                    usable.stream().filter(rack -> !placed.containsKey(rack)).toList();
            if (shared.isPresent() && !unused.isEmpty()) {
                problems.add(
                        Problem.note(
                                WAL_RACKS,
                                owner,
                                "The replicated WAL of broker " + owner + " has replicas on nodes "
                                        + join(shared.get().getValue()) + ", which share rack "
                                        + shared.get().getKey() + ", although rack " + unused.get(0)
                                        + " has a disk for it",
                                "Check that the broker can reach the nodes in that rack, and that their disks accept writes. Its log has the cause"));
            } else if (shared.isPresent() && !withoutDisks.isEmpty()) {
                lacksDisks = true;
            }
        }
        if (lacksDisks) {
            problems.add(
                    Problem.note(
                            WAL_RACKS,
                            "",
                            "Replicas of the replicated WAL share a rack, so its loss can lose the most recent records. No node offers a disk in "
                                    + (withoutDisks.size() == 1 ? "rack " : "racks ") + join(withoutDisks),
                            "Give a broker there a persistent disk and set wal.replica.enable=true, which needs freshet.version 7, or move a voter there"));
        }
        return problems;
    }

    private static Map<String, List<Integer>> byRack(List<Integer> nodeIds, Map<Integer, String> racks) {
        return nodeIds.stream()
                .filter(racks::containsKey)
                .sorted()
                .collect(Collectors.groupingBy(id -> racks.getOrDefault(id, ""), TreeMap::new, Collectors.toList()));
    }

    private static String join(Collection<?> items) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
