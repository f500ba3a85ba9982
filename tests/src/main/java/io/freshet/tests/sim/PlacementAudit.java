// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.wal.replica.ReplicaNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks where the replicated WALs write after all faults have ended, and how many copies they send. Shares no code with the WAL. */
final class PlacementAudit {
    /** Longer than a WAL waits before it follows a new plan. */
    private static final long STABLE_MS = 10_000;

    private static final int MIN_COUNTED_SLOTS = 20;

    private final World world;
    private final DiskNodes nodes;
    private List<WalState> stable = List.of();
    private long stableSinceMs;

    PlacementAudit(World world, DiskNodes nodes) {
        this.world = world;
        this.nodes = nodes;
    }

    /** Whether the placements are good and have stopped changing. Call it regularly. */
    boolean isSettled() {
        List<WalState> open = openWals();
        if (problem().isPresent() || !placements(open).equals(placements(stable))) {
            stable = open;
            stableSinceMs = world.time.nowMs();
        }
        return world.time.nowMs() - stableSinceMs >= STABLE_MS;
    }

    String whatIsUnsettled() {
        return problem().orElse("the placements keep changing: " + stable) + "; nodes: "
                + nodes.all().stream()
                        .map(node -> node.id + " " + node.describe().role() + " " + node.rack)
                        .toList();
    }

    private static List<WalPlacement> placements(List<WalState> wals) {
        return wals.stream().map(WalState::placement).toList();
    }

    private List<WalState> openWals() {
        return nodes.unfreedWals().stream().filter(wal -> !wal.isSealed()).toList();
    }

    private Optional<String> problem() {
        return Stream.concat(
                        nodes.all().stream()
                                .filter(DiskNode::isLeaving)
                                .map(node -> "node " + node.id + " still waits to leave " + nodes.unfreedWals()),
                        openWals().stream().flatMap(wal -> problem(wal).map(problem -> wal + " " + problem).stream()))
                .findFirst();
    }

    private Optional<String> problem(WalState wal) {
        if (!wal.placement().stores().stream().allMatch(nodes::isCurrent)) {
            return Optional.of("has not regained three stores");
        }
        List<DiskNode> used = wal.placement().stores().stream()
                .map(store -> nodes.of(store).orElseThrow())
                .toList();
        List<DiskNode> brokers =
                nodes.all().stream().filter(PlacementAudit::isBroker).toList();
        // A controller or a drained broker saves a crossing if it is the only node in the owner's rack.
        String ownRack = nodes.writerRack(wal.brokerId());
        List<DiskNode> elsewhere = used.stream()
                .filter(node ->
                        !node.rack.equals(ownRack) || brokers.stream().anyMatch(other -> other.rack.equals(ownRack)))
                .toList();
        long racks = Math.min(3, racks(nodes.all()));
        if (racks(used) < racks) {
            return Optional.of("shares a rack needlessly");
        } else if (brokers.size() >= 3 && racks(brokers) >= racks && !brokers.containsAll(elsewhere)) {
            return Optional.of("uses a controller or a drained broker needlessly");
        } else if (brokers.stream().anyMatch(own -> own.id == wal.brokerId() && !used.contains(own))) {
            return Optional.of("does not use its own disk");
        }
        return Optional.empty();
    }

    private static boolean isBroker(DiskNode node) {
        return node.describe().role() == ReplicaNodes.Role.BROKER;
    }

    private static long racks(List<DiskNode> nodes) {
        return nodes.stream().map(node -> node.rack).distinct().count();
    }

    /** Returns the check of the slots that are written from now on. */
    Runnable countCopies() {
        List<Runnable> checks = new ArrayList<>();
        for (WalState wal : openWals()) {
            long fromSlot = nodes.audit.acknowledgedEnd(wal.brokerEpoch());
            checks.add(() -> checkCopies(wal, nodes.audit.sentCopies(wal.brokerEpoch(), fromSlot)));
        }
        return () -> checks.forEach(Runnable::run);
    }

    private void checkCopies(WalState wal, List<Integer> copies) {
        if (copies.size() < MIN_COUNTED_SLOTS) {
            return;
        }
        double mean = copies.stream().mapToInt(Integer::intValue).average().orElseThrow();
        boolean needsThree = nodes.sendsThreeCopies || nodes.racksOf(wal) < 3;
        world.counts.add(needsThree ? "quiet WAL needs three copies" : "quiet WAL needs two copies");
        world.ledger.check(
                needsThree ? mean == 3 : mean <= 2.25,
                () -> wal + " sends " + mean + " copies of " + copies.size() + " slots instead of "
                        + (needsThree ? 3 : 2));
    }
}
