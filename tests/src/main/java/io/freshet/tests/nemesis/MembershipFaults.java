// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Drains, removes and adds nodes. Each change lasts until the next one of its kind reverts it, so other faults occur while WALs change
 * their replicas. Used by one thread.
 */
final class MembershipFaults {
    private final Cluster cluster;
    private final IntFunction<WalDisk> disks;
    private final Set<Integer> drained = new HashSet<>();
    private final List<Integer> removed = new ArrayList<>();

    MembershipFaults(Cluster cluster, IntFunction<WalDisk> disks) {
        this.cluster = cluster;
        this.disks = disks;
    }

    /** Drains {@code node}, or cancels the drain of a running node. */
    Disruption drain(int node) {
        Optional<Integer> earlier =
                cluster.ids().stream().filter(drained::contains).findFirst();
        return earlier.isPresent()
                ? change("cancel the drain of node " + earlier.get(), () -> {
                    AdminFaults.setDrained(cluster, earlier.get(), false);
                    drained.remove(earlier.get());
                })
                : change("drain node " + node, () -> {
                    AdminFaults.setDrained(cluster, node, true);
                    drained.add(node);
                });
    }

    /** Adds the removed brokers, or removes one or two. */
    Disruption scale(Random random) {
        if (!removed.isEmpty()) {
            return change("add " + names(removed), this::add);
        }
        List<Integer> brokers = new ArrayList<>(cluster.ids());
        brokers.removeAll(cluster.voters());
        Collections.shuffle(brokers, random);
        List<Integer> leaving = brokers.subList(0, Math.min(brokers.size(), 1 + random.nextInt(2)));
        boolean drains = random.nextBoolean();
        return change(
                (drains ? "drain, remove, unregister " : "remove ") + names(leaving), () -> remove(leaving, drains));
    }

    /** The second broker stops as soon as the first has exited: no WAL may depend on the disk of a broker that has left. */
    private void remove(List<Integer> ids, boolean drains) throws IOException, InterruptedException {
        for (int id : ids) {
            if (drains) {
                AdminFaults.setDrained(cluster, id, true);
            }
            cluster.remove(id);
            disks.apply(id).destroyNode();
            removed.add(id);
            if (drains) {
                AdminFaults.unregister(cluster, id);
                drained.remove(id);
            }
        }
    }

    private void add() throws IOException, InterruptedException {
        for (int id : removed) {
            disks.apply(id).replaceNode();
        }
        removed.clear();
    }

    private static Disruption change(String name, Disruption.Deed deed) {
        return Disruption.tolerated(name, Duration.ZERO, deed, () -> {});
    }

    private static String names(List<Integer> ids) {
        return ids.stream().map(id -> "node " + id).collect(Collectors.joining(" and "));
    }
}
