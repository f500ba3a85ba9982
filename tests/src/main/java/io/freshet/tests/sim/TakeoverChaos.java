// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Faults that are aimed at the takeover of WALs in other stores. Random faults rarely meet in the necessary order. */
final class TakeoverChaos {
    private static final long TICK_MS = 250;

    private final World world;
    private final WalBuckets buckets;
    private final BucketChaos stores;
    private final Chaos chaos;
    private final SimRandom random;
    private final double scenes;
    private final double recovererFails;
    private final Set<Long> sealed = new HashSet<>();

    TakeoverChaos(World world, WalBuckets buckets, BucketChaos stores, Chaos chaos) {
        this.world = world;
        this.buckets = buckets;
        this.stores = stores;
        this.chaos = chaos;
        this.random = world.random.fork();
        this.scenes = 0.03 + random.nextDouble() * 0.12;
        this.recovererFails = random.chance(0.5) ? random.nextDouble() * 0.15 : 0;
    }

    void start() {
        if (!buckets.express().isEmpty()) {
            buckets.onStep(this::stepped);
            tick();
        }
    }

    private void later(long ms, Runnable fault) {
        world.process.after(ms, "takeover chaos", () -> {
            if (!world.swarm.isHealed()) {
                fault.run();
            }
        });
    }

    private void tick() {
        loseStoreAfterSeal();
        SimBroker broker = world.ownerOf(
                world.ledger.streams().get(random.below(world.ledger.streams().size())).streamId);
        Incarnation owner = broker.current();
        if (owner != null && owner.isServing() && random.chance(scenes)) {
            int zone = random.below(3);
            switch (random.below(10)) {
                case 0, 1 -> loseZone(broker.id() % 3);
                case 2, 3 -> hideLastSlots(broker, owner, zone);
                case 4, 5 -> loseLastSlots(broker, owner, zone);
                case 6, 7, 8 -> loseFence(broker, owner, zone);
                default -> pauseOwner(broker, owner);
            }
        } else if (random.chance(0.002)) {
            stores.emptyTwo();
        }
        later(TICK_MS, this::tick);
    }

    private SimBucket store(int zone) {
        return buckets.express().get(zone % 3);
    }

    private List<SimProcess> others(SimBroker broker) {
        return world.brokers.stream()
                .filter(other -> other != broker)
                .map(SimBroker::current)
                .filter(Objects::nonNull)
                .map(Incarnation::process)
                .toList();
    }

    private void loseStoreAfterSeal() {
        for (WalState wal : world.cluster().manifests().wals()) {
            if (wal.isExpress() && wal.isSealed() && sealed.add(wal.brokerEpoch()) && random.chance(0.3)) {
                world.counts.add("store is lost right after a seal");
                if (random.chance(0.5)) {
                    stores.empty(store(random.below(3)));
                } else {
                    stores.takeDown(store(random.below(3)), random.between(500, 4_000));
                }
            }
        }
    }

    private void loseZone(int zone) {
        world.counts.add("zone is lost with its brokers");
        long ms = random.between(2_000, 7_000);
        stores.takeDown(store(zone), ms);
        for (SimBroker broker : world.brokers) {
            if (broker.id() % 3 == zone) {
                broker.crash(ms);
                chaos.declareDead(broker);
            }
        }
    }

    /** The last slots reach one store only, and each recoverer sees another pair of stores. */
    private void hideLastSlots(SimBroker broker, Incarnation owner, int zone) {
        world.counts.add("recoverers see different pairs");
        store(zone + 1).cut(owner.process(), stores.anyCut(), random.between(500, 5_000));
        store(zone + 2).cut(owner.process(), stores.anyCut(), random.between(500, 5_000));
        later(random.between(50, 400), () -> {
            int hidden = zone + random.below(2);
            for (SimProcess other : others(broker)) {
                store(hidden++).cut(other, stores.anyCut(), random.between(2_000, 6_000));
            }
            chaos.declareDead(broker);
        });
    }

    /** The last slots are acknowledged by two stores. One of them is emptied, and the recoverers cannot reach the other. */
    private void loseLastSlots(SimBroker broker, Incarnation owner, int zone) {
        world.counts.add("last slots are left in one unreachable store");
        long ms = random.between(100, 500);
        store(zone + 2).cut(owner.process(), SimBucket.Link.REFUSED, ms);
        later(ms, () -> {
            if (broker.current() == owner) {
                broker.crash(5_000);
            }
            stores.empty(store(zone));
            others(broker).forEach(other -> store(zone + 1).cut(other, stores.anyCut(), random.between(2_000, 5_000)));
            chaos.declareDead(broker);
        });
    }

    /**
     * A false alarm. The recoverers fence the two stores that the owner cannot reach. One of them is emptied, and the owner reaches it
     * again.
     */
    private void loseFence(SimBroker broker, Incarnation owner, int zone) {
        owner.follower().stall(4_000);
        store(zone).cut(owner.process(), SimBucket.Link.REFUSED, 4_000);
        store(zone + 1).cut(owner.process(), SimBucket.Link.REFUSED, 4_000);
        others(broker).forEach(other -> store(zone + 2).cut(other, SimBucket.Link.REFUSED, 4_000));
        chaos.declareDead(broker);
        whenFenced(
                broker.id(),
                world.time.nowMs() + buckets.leaseMs,
                () -> later(random.between(20, 300), () -> {
                    stores.empty(store(zone));
                    store(zone).restore(owner.process());
                }));
    }

    private void whenFenced(int brokerId, long untilMs, Runnable then) {
        if (world.cluster().manifests().wals(brokerId).stream()
                .anyMatch(wal ->
                        wal.isExpress() && !wal.isFreed() && buckets.audit().hasPossibleEnd(wal))) {
            world.counts.add("fenced store is emptied after a false alarm");
            then.run();
        } else if (world.time.nowMs() < untilMs) {
            later(30, () -> whenFenced(brokerId, untilMs, then));
        }
    }

    /** The puts of a paused owner arrive at each store at another time. */
    private void pauseOwner(SimBroker broker, Incarnation owner) {
        world.counts.add("owner is paused with puts in flight");
        buckets.express()
                .forEach(store -> store.cut(owner.process(), SimBucket.Link.SILENT, random.between(200, 4_000)));
        later(random.between(50, 200), () -> {
            broker.pause();
            chaos.declareDead(broker);
        });
    }

    /** A process dies or stalls right after a step of the takeover of another process's WAL. */
    private void stepped(SimProcess process, String key) {
        String step = key.endsWith("/") ? "a listing" : key.endsWith("/end") ? "the end" : "a fence or a copy";
        boolean isOfOrphan = key.startsWith(ObjectKeys.WAL_PREFIX)
                && !world.swarm.isHealed()
                && world.cluster().manifests().wals().stream()
                        .anyMatch(wal -> wal.isExpress()
                                && !wal.isSealed()
                                && buckets.audit().isOrphaned(wal)
                                && key.startsWith(ObjectKeys.walPrefix(wal.brokerId(), wal.brokerEpoch())));
        if (!isOfOrphan || !random.chance(recovererFails)) {
            return;
        }
        for (SimBroker broker : world.brokers) {
            Incarnation running = broker.current();
            if (running != null && running.process() == process && (running.isKnown() || !running.isServing())) {
                boolean dies = random.chance(0.6);
                world.counts.add("recoverer " + (dies ? "dies" : "stalls") + " after " + step);
                later(0, dies ? broker::crash : broker::pause);
            }
        }
    }
}
