// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.retry.RetryPolicy;
import io.freshet.wal.slot.WalNotes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Faults of the nodes with disks, each of which ends after a few seconds, and planned changes of these nodes. A second disk loses data only
 * when no WAL depends on the first. A node that has left does not count as such a disk.
 */
final class DiskNodeChaos {
    private static final long TICK_MS = 250;
    private static final int MAX_NODES = 7;
    /** Longer than a takeover waits for a replica. */
    private static final long LONG_ABSENCE_MS = 9_000;
    /** By then, all faults have ended and their requests have timed out. */
    private static final long OPERATOR_DELAY_MS = 20_000;

    private final World world;
    private final DiskNodes nodes;
    private final Chaos chaos;
    private final SimRandom random;
    private final List<Consumer<DiskNode>> faults = new ArrayList<>();
    private final double changeChance;
    private final double faultChance;
    private final double sceneChance;

    DiskNodeChaos(World world, DiskNodes nodes, Chaos chaos) {
        this.world = world;
        this.nodes = nodes;
        this.chaos = chaos;
        this.random = world.random.fork();
        this.faultChance = random.nextDouble() * 0.3;
        this.changeChance = random.chance(0.75) ? random.nextDouble() * 0.15 : 0;
        this.sceneChance = 0.02 + random.nextDouble() * 0.08;
        faults.addAll(List.of(
                node -> node.stall(anyMs()),
                this::slowDown,
                node -> node.disk.fill(anyMs()),
                node -> node.disk.fail(anyMs()),
                node -> nodes.cut(node, process -> true, anyMs()),
                node -> beforeSync(node, () -> restart(node, random.chance(0.7))),
                node -> beforeSync(node, this::loseAllPower),
                this::empty,
                this::corrupt,
                this::loseFiles,
                this::vanish,
                node -> later(anyMs(), rollback(node))));
        faults.removeIf(fault -> random.chance(0.4));
        faults.add(node -> restart(node, random.chance(0.5)));
        if (random.chance(0.2)) {
            restart(any(nodes.all()), false); // it is down when the first WALs are opened
        }
    }

    void start() {
        if (random.chance(faultChance)) {
            any(faults).accept(any(nodes.all()));
        }
        if (random.chance(changeChance)) {
            change(any(nodes.all()));
        }
        if (random.chance(sceneChance)) {
            if (random.chance(0.3)) {
                world.counts.add("object store has an outage");
                world.store.outage(2_000 + anyMs(), random.chance(0.5) ? 1 : Long.MAX_VALUE);
            }
            takeOver(world.ownerOf(any(world.ledger.streams()).streamId));
        }
        later(TICK_MS, this::start);
    }

    /** Call it when the swarm is healed. An operator accepts a loss where the design requires it, and no record may be lost even then. */
    void end() {
        world.process.after(OPERATOR_DELAY_MS, "operator", () -> {
            for (WalState wal : wals()) {
                if (!wal.isSealed() && isBeyondOneFailure(wal)) {
                    note("operator ends a WAL after two failures", wal.brokerId());
                    nodes.unregisterDestroyed();
                    WalNotes.acceptLoss(
                            operatorStore(), wal.brokerId(), wal.brokerEpoch(), WalNotes.AcceptedLoss.BY_COMMAND);
                }
            }
        });
    }

    private ObjectStore operatorStore() {
        return ObjectStores.over(
                new SimDriver(world, world.store, world.process),
                new RetryPolicy(3, 50, 500),
                new SimpleMeterRegistry(),
                world.process,
                world.process,
                random.fork());
    }

    /** One node is gone for good, and another one is gone too, has lost data or cannot verify its disk. */
    private boolean isBeyondOneFailure(WalState wal) {
        List<WalStore> changed = wal.placement().stores().stream()
                .filter(store -> store.isMarked() && !nodes.isCurrent(store))
                .filter(store -> nodes.of(store)
                                .map(node -> node.precedesStamps(store.mark()))
                                .orElse(true)
                        || nodes.audit.isHarmed(store.mark()))
                .toList();
        return changed.size() >= 2
                && changed.stream().anyMatch(store -> nodes.of(store).isEmpty());
    }

    private void change(DiskNode node) {
        switch (random.below(4)) {
            case 0 -> {
                if (nodes.all().size() < MAX_NODES) {
                    world.counts.add("node is added");
                    nodes.add(DiskNode.Kind.BROKER);
                }
            }
            case 1 -> {
                note("node is drained", node.id);
                node.setDrained(true);
                later(4 * anyMs(), () -> node.setDrained(false));
            }
            default -> {
                if (!node.isLeaving() && staying() >= 3) {
                    note("node begins to leave", node.id);
                    node.leave();
                    later(random.below(300), this::takeOverSometimes);
                    stopWhenUnused(node);
                }
            }
        }
    }

    private void takeOverSometimes() {
        if (random.chance(0.2)) {
            takeOver(any(world.brokers));
        }
    }

    private long staying() {
        return nodes.all().stream().filter(node -> !node.isLeaving()).count();
    }

    /** The node then restarts, or is destroyed. */
    private void stopWhenUnused(DiskNode node) {
        boolean isUsed = wals().stream()
                .filter(world.sabotage::delaysLeaving)
                .flatMap(wal -> wal.placement().stores().stream())
                .anyMatch(store -> store.isMarked() && store.nodeId() == node.id);
        if (!nodes.all().contains(node)) {
            return;
        } else if (isUsed) {
            world.process.after(TICK_MS, "node waits to leave", () -> stopWhenUnused(node));
            return;
        }
        node.hasLeft();
        if (random.chance(0.3)) {
            note("node has left and returns", node.id);
            startLater(node);
        } else {
            note("node has left and is destroyed", node.id);
            destroy(node);
        }
    }

    private void destroy(DiskNode node) {
        nodes.destroy(node);
        if (node.kind != DiskNode.Kind.BROKER || random.chance(0.5)) {
            world.process.after(anyMs(), "node is added", () -> nodes.add(node.kind));
        }
    }

    private void slowDown(DiskNode node) {
        note("node is slow", node.id);
        node.slowDown(2 * anyMs());
    }

    private void takeOver(SimBroker broker) {
        Incarnation owner = broker.current();
        List<DiskNode> stores = new ArrayList<>();
        wals().stream()
                .filter(wal -> wal.brokerId() == broker.id() && !wal.isSealed())
                .flatMap(wal -> wal.placement().stores().stream())
                .forEach(store -> nodes.of(store).ifPresent(stores::add));
        if (owner == null || !owner.isServing() || stores.size() != 3) {
            return;
        }
        Collections.rotate(stores, random.below(3));
        Predicate<SimProcess> isOwner = owner.process()::equals;
        switch (random.below(5)) {
            case 0 -> {
                note("running owner is taken over", broker.id());
                owner.follower().stall(6_000);
                nodes.cut(stores.get(0), isOwner.negate(), anyMs());
                chaos.declareDead(broker);
            }
            case 1 -> {
                note("last slots reach one node", broker.id());
                stores.subList(1, 3).forEach(node -> nodes.cut(node, isOwner, anyMs()));
                later(random.between(50, 400), () -> {
                    nodes.cut(any(stores), process -> process.number() % 2 == 0, anyMs());
                    chaos.declareDead(broker);
                });
            }
            case 2 -> crashTwo(broker, stores, isOwner);
            default -> loseWithOwner(broker, stores, isOwner);
        }
    }

    /** Two nodes confirm the last slots, and crash with the owner. One returns, possibly without these, and the other one much later. */
    private void crashTwo(SimBroker broker, List<DiskNode> stores, Predicate<SimProcess> isOwner) {
        DiskNode first = stores.get(0);
        Runnable loss = any(List.of(rollback(first), rollback(first), () -> loseFiles(first), () -> {}, () -> {}));
        long ms = random.between(100, 2_000);
        nodes.cut(stores.get(2), isOwner, ms);
        later(ms, () -> {
            note("two nodes crash with the owner", first.id);
            broker.crash(anyMs());
            restart(first, true);
            loss.run();
            nodes.cut(stores.get(1), process -> true, LONG_ABSENCE_MS);
            chaos.declareDead(broker);
        });
    }

    /** Two nodes confirm the last slots. One of them loses these when the owner fails, and the other one may be unreachable. */
    private void loseWithOwner(SimBroker broker, List<DiskNode> stores, Predicate<SimProcess> isOwner) {
        DiskNode lost = stores.get(0);
        Runnable loss = any(List.of(rollback(lost), () -> empty(lost), () -> corrupt(lost), () -> vanish(lost)));
        long ms = random.between(100, 600);
        nodes.cut(stores.get(2), isOwner, ms);
        later(ms, () -> {
            note("node is lost with the owner", lost.id);
            broker.crash(anyMs());
            loss.run();
            nodes.cut(stores.get(1), process -> true, random.chance(0.6) ? 2_000 + anyMs() : 0);
            chaos.declareDead(broker);
        });
    }

    private void restart(DiskNode node, boolean losesPower) {
        note(losesPower ? "node loses power" : "node crashes", node.id);
        node.kill();
        if (losesPower) {
            node.disk.losePower();
        }
        startLater(node);
    }

    private void startLater(DiskNode node) {
        world.process.after(anyMs(), "node starts", () -> {
            if (node.replica().isEmpty() && nodes.all().contains(node)) {
                node.start();
            }
        });
    }

    private void loseAllPower() {
        world.counts.add("all nodes lose power");
        nodes.all().forEach(node -> restart(node, true));
        if (random.chance(0.6)) {
            world.brokers.forEach(SimBroker::crash);
        }
    }

    private void empty(DiskNode node) {
        if (mayHarm(node, "disk is emptied")) {
            damage(node, () -> node.disk.restore(Map.of()), random.chance(0.7));
        }
    }

    private void corrupt(DiskNode node) {
        if (mayHarm(node, "disk is corrupted")) {
            damage(node, node.disk::corrupt, random.chance(0.5));
        }
    }

    private void loseFiles(DiskNode node) {
        if (mayHarm(node, "disk loses files")) {
            damage(node, node.disk::loseFiles, true);
        }
    }

    private void damage(DiskNode node, Runnable damage, boolean restarts) {
        if (node.stampedWrites() < node.disk.slotWrites()) {
            node.lostUnstampedWrites();
        }
        if (restarts) {
            restart(node, true);
        }
        damage.run();
    }

    /** Returns the fault that rolls the disk back to its present contents. */
    private Runnable rollback(DiskNode node) {
        Map<String, byte[]> snapshot = node.disk.snapshot();
        long writes = node.disk.slotWrites();
        return () -> {
            if (mayHarm(node, "disk is rolled back")) {
                restart(node, true);
                node.disk.restore(snapshot);
                if (node.stampedWrites() <= writes) {
                    node.lostUnstampedWrites();
                }
            }
        };
    }

    private void vanish(DiskNode node) {
        if (staying() >= 3 && mayHarm(node, "node vanishes")) {
            destroy(node);
        }
    }

    /** Records the fault if it is allowed. */
    private boolean mayHarm(DiskNode node, String fault) {
        Set<String> inUse = new HashSet<>();
        nodes.all().forEach(other -> other.mark().ifPresent(inUse::add));
        wals().forEach(wal -> wal.placement().stores().forEach(store -> inUse.add(store.mark())));
        inUse.removeAll(node.marks());
        if (!nodes.all().contains(node) || inUse.stream().anyMatch(nodes.audit::isHarmed)) {
            return false;
        }
        nodes.audit.harmed(node.marks());
        note(fault, node.id);
        return true;
    }

    private List<WalState> wals() {
        return nodes.unfreedWals();
    }

    private void beforeSync(DiskNode node, Runnable fault) {
        node.disk.beforeNextSync(() -> unlessHealed(fault));
    }

    private void later(long ms, Runnable fault) {
        world.process.after(ms, "node chaos", () -> unlessHealed(fault));
    }

    private void unlessHealed(Runnable fault) {
        if (!world.swarm.isHealed()) {
            fault.run();
        }
    }

    private void note(String fault, int nodeId) {
        world.counts.add(fault);
        world.time.note(world.process, fault, nodeId, 0);
    }

    private long anyMs() {
        return random.between(20, random.chance(0.6) ? 800 : 6_000);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.below(choices.size()));
    }
}
