// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.common.stream.WalStore;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.nemesis.Disruption.Deed;
import io.freshet.tests.nemesis.Disruption.Kind;
import io.freshet.wal.replica.ReplicaStamper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Faults of the nodes that hold the replicated WAL. Each requires that the cluster is redundant. Used by one thread. */
final class ReplicaFaults implements WalFaults {
    private static final Pattern OPENED = Pattern.compile("Opened the WAL replica .* with mark (\\S+)");

    /** The faults that alternate between two forms. */
    private static final Set<Kind> ALTERNATING = EnumSet.of(
            Kind.DISK_FULL,
            Kind.DISK_SLOW,
            Kind.DISK_CORRUPT,
            Kind.DISK_EMPTY,
            Kind.DISK_ROLLBACK,
            Kind.POWER,
            Kind.DRAIN,
            Kind.SCALE);

    /** Long enough for a takeover, and for the withdrawal of a store. */
    private static final Duration LONG_FAULT = Duration.ofSeconds(8);

    /** The time in which records are acknowledged between two steps of a fault. */
    private static final Duration STEP = Duration.ofSeconds(1);

    /** The age at which a snapshot is detected, with a margin. A newer one is safe only if the other replicas respond. */
    private static final Duration STAMPED = ReplicaStamper.MAX_DELAY.plusSeconds(5);

    private final Cluster cluster;
    private final List<WalDisk> disks;
    private final Redundancy redundancy;
    private final MembershipFaults membership;

    /** A fault of a disk occurs first with the kill of another broker, and then alone. */
    private final Set<Kind> secondFormNext = EnumSet.noneOf(Kind.class);

    ReplicaFaults(Cluster cluster, Path mainBucket) {
        this.cluster = cluster;
        disks = cluster.ids().stream().map(id -> new WalDisk(cluster, id)).toList();
        redundancy = new Redundancy(cluster, this::marks, mainBucket);
        membership = new MembershipFaults(cluster, this::disk);
    }

    /** Call before the nodes start. */
    void installDisks() throws IOException, InterruptedException {
        for (WalDisk disk : disks) {
            disk.install();
        }
    }

    private List<String> marks() {
        return cluster.ids().stream()
                .flatMap(id ->
                        OPENED.matcher(cluster.node(id).output()).results().reduce((earlier, later) -> later).stream())
                .map(match -> match.group(1))
                .toList();
    }

    @Override
    public Redundancy redundancy() {
        return redundancy;
    }

    @Override
    public List<Kind> firstKinds(List<Kind> kinds) {
        return Stream.of(
                        kinds.stream().filter(Kind::needsReplicas),
                        kinds.stream().filter(ALTERNATING::contains),
                        kinds.stream().filter(kind -> !kind.needsReplicas()))
                .flatMap(part -> part)
                .toList();
    }

    @Override
    public Disruption draw(Kind kind, int node, Random random) throws IOException {
        return switch (kind) {
            case MACHINE -> machine(node);
            case DRAIN -> membership.drain(node);
            case SCALE -> membership.scale(random);
            case ROLLING -> Disruption.of("rolling restart", this::restartInTurn, () -> {});
            case POWER -> power(node);
            default -> ofDisk(kind, victims(random), new Random(random.nextLong()));
        };
    }

    /** The replicas of a random WAL in random order, followed by the other nodes. */
    private List<Integer> victims(Random random) throws IOException {
        List<Integer> ids = new ArrayList<>(cluster.ids());
        Collections.shuffle(ids, random);
        int owner = ids.get(0);
        Collections.shuffle(ids, random);
        List<Integer> replicas = redundancy.neededWals().stream()
                .filter(wal -> wal.brokerId() == owner)
                .flatMap(wal -> wal.placement().stores().stream())
                .map(WalStore::nodeId)
                .toList();
        ids.sort(Comparator.comparing(id -> !replicas.contains(id)));
        return ids;
    }

    private Disruption machine(int id) {
        return Disruption.tolerated(
                "loss of " + (cluster.voters().contains(id) ? "voter" : "broker") + " node " + id + " with its disk",
                LONG_FAULT,
                () -> {
                    cluster.kill(id);
                    disk(id).destroyNode();
                },
                disk(id)::replaceNode);
    }

    private void restartInTurn() {
        for (int id : cluster.ids()) {
            cluster.stop(id);
            cluster.start(id);
            cluster.awaitReady();
        }
    }

    private Disruption power(int late) {
        if (!alternate(Kind.POWER)) {
            return Disruption.of(
                    "power loss of all nodes",
                    this::cutPower,
                    () -> cluster.ids().forEach(cluster::start));
        }
        return Disruption.tolerated(
                "power loss of all nodes, node " + late + " stays down",
                LONG_FAULT,
                () -> {
                    cutPower();
                    cluster.ids().stream().filter(id -> id != late).forEach(cluster::start);
                },
                () -> cluster.start(late));
    }

    /** True for every second fault of this kind. */
    private boolean alternate(Kind kind) {
        return !secondFormNext.add(kind) && secondFormNext.remove(kind);
    }

    private void cutPower() throws IOException, InterruptedException {
        killAtOnce(cluster.ids());
        for (int id : cluster.ids()) {
            disk(id).cutPower();
        }
    }

    /** A kill waits for the exit, so all nodes are paused first. */
    private void killAtOnce(List<Integer> ids) throws IOException, InterruptedException {
        PrivateNetwork.sh("kill -STOP "
                + String.join(
                        " ",
                        ids.stream()
                                .map(id -> Long.toString(cluster.node(id).pid()))
                                .toList()));
        ids.forEach(cluster::kill);
    }

    /** @param nodes the one whose disk fails, the one that may be killed, and the third */
    private Disruption ofDisk(Kind kind, List<Integer> nodes, Random random) {
        int id = nodes.get(0);
        WalDisk disk = disk(id);
        boolean isAlone = alternate(kind);
        List<Integer> killed = isAlone ? List.of() : List.of(nodes.get(1));
        Duration delay = Duration.ofMillis(List.of(200, 700, 3000, 30_000).get(random.nextInt(4)));
        boolean isRunning = isAlone || random.nextInt(3) == 0;
        return switch (kind) {
            case DISK_FULL -> whileRunning("full", id, killed, disk::fill, disk::free);
            case DISK_SLOW ->
                whileRunning(
                        "slow (" + delay.toMillis() + " ms)", id, killed, () -> disk.slowDown(delay), disk::speedUp);
            // Only a new mark shows when no WAL depends on the damaged slots any more.
            case DISK_CORRUPT ->
                isRunning
                        ? whileRunning("corrupt", id, killed, () -> disk.corrupt(random), () -> crash(id))
                        : whileDown("corrupt", nodes, isAlone, STEP, () -> disk.corrupt(random));
            case DISK_EMPTY ->
                isRunning
                        ? whileRunning("emptied", id, killed, disk::empty, () -> {})
                        : whileDown("emptied", nodes, isAlone, STEP, disk::empty);
            case DISK_ROLLBACK -> whileDown("rolled back", nodes, isAlone, isAlone ? STEP : STAMPED, disk::rollBack);
            default -> throw new IllegalArgumentException(kind.name());
        };
    }

    private void crash(int id) {
        cluster.kill(id);
        cluster.start(id);
    }

    private Disruption whileRunning(String state, int id, List<Integer> killed, Deed damage, Deed repair) {
        String name = "disk of node " + id + " " + state;
        if (killed.isEmpty()) {
            return Disruption.tolerated(name, LONG_FAULT, damage, repair);
        }
        return Disruption.of(
                name + ", kill -9 node " + killed.get(0),
                LONG_FAULT,
                () -> {
                    damage.run();
                    Disruption.rest(STEP);
                    killed.forEach(cluster::kill);
                },
                () -> {
                    repair.run();
                    killed.forEach(cluster::start);
                });
    }

    /**
     * The first node restarts with a damaged disk. Unless that occurs alone, the third disk is full just before, so that only the second
     * node has the last records. That node is killed too, and returns last: a takeover that does not wait for it loses them.
     */
    private Disruption whileDown(
            String state, List<Integer> nodes, boolean isAlone, Duration snapshotAge, Deed damage) {
        int id = nodes.get(0);
        String name = "node " + id + " restarts " + state;
        Deed restart = () -> {
            disk(id).snapshot();
            Disruption.rest(snapshotAge);
            killAtOnce(nodes.subList(0, isAlone ? 1 : 2));
            damage.run();
            cluster.start(id);
        };
        if (isAlone) {
            return Disruption.tolerated(name, Duration.ZERO, restart, () -> {});
        }
        return Disruption.of(
                name + ", kill -9 node " + nodes.get(1),
                LONG_FAULT.multipliedBy(3),
                () -> {
                    disk(nodes.get(2)).fill();
                    restart.run();
                    disk(nodes.get(2)).free();
                },
                () -> cluster.start(nodes.get(1)));
    }

    private WalDisk disk(int id) {
        return disks.get(id - 1);
    }
}
