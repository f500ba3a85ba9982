// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Faults of the WAL stores. A WAL loses data in at most one store at a time, unless a run asks for more. */
public final class BucketChaos {
    private final World world;
    private final WalBuckets buckets;
    private final ExpressAudit audit;
    private final SimRandom random;
    private final long tickMs;
    private final double outages;
    private final double secondOutages;
    private final double emptyings;
    private final double damages;

    /** @param tickMs the time between two chances for a fault */
    public BucketChaos(World world, WalBuckets buckets, long tickMs) {
        this.world = world;
        this.buckets = buckets;
        this.audit = buckets.audit();
        this.random = world.random.fork();
        this.tickMs = tickMs;
        this.outages = some(0.7, 0.2);
        this.secondOutages = some(0.3, 0.5);
        this.emptyings = some(0.6, 0.15);
        this.damages = some(0.4, 0.3);
    }

    private double some(double probability, double max) {
        return random.chance(probability) ? random.nextDouble() * max : 0;
    }

    public void start() {
        world.process.after(tickMs, "bucket chaos", this::tick);
    }

    /** In some runs, one store is down when the first WALs are opened. */
    void beforeOpening() {
        if (!buckets.express().isEmpty() && random.chance(0.2)) {
            world.counts.add("store is down at the opening");
            anyStore().cut(null, anyCut(), random.between(1_500, 6_000));
        }
    }

    /** Call it when the swarm is healed. */
    public void end() {
        buckets.all().forEach(SimBucket::restoreAll);
    }

    SimBucket anyStore() {
        return buckets.all().get(random.below(buckets.all().size()));
    }

    SimBucket.Link anyCut() {
        return random.chance(0.5) ? SimBucket.Link.REFUSED : SimBucket.Link.SILENT;
    }

    private long storesDown() {
        return buckets.express().stream()
                .filter(store -> store.link(null) != SimBucket.Link.UP)
                .count();
    }

    private void tick() {
        if (world.swarm.isHealed()) {
            return;
        }
        SimBucket store = anyStore();
        if (random.chance(storesDown() == 0 ? outages : secondOutages * outages * 4)) {
            takeDown(store, random.between(200, 5_000));
        }
        if (buckets.express().contains(store) && random.chance(emptyings)) {
            empty(store);
        } else if (buckets.express().contains(store) && random.chance(damages)) {
            damage(store);
        }
        start();
    }

    void takeDown(SimBucket store, long ms) {
        world.time.trace(world.process, () -> store + " is down for " + ms + " ms");
        store.cut(null, anyCut(), ms);
        world.counts.add(storesDown() > 1 ? "two stores are down" : "store is down");
        Map<Long, Long> starts = new HashMap<>();
        wals().forEach(wal -> starts.put(wal.brokerEpoch(), wal.startSlot()));
        world.process.after(ms, "store is back", () -> {
            if (wals().stream()
                    .anyMatch(wal -> wal.startSlot() > starts.getOrDefault(wal.brokerEpoch(), Long.MAX_VALUE))) {
                world.counts.add("WAL is trimmed while a store is down");
            }
        });
    }

    /** The express WALs that a lost store could still harm. */
    private List<WalState> wals() {
        long leasedSinceMs = world.time.nowMs() - buckets.leaseMs;
        return world.cluster().manifests().wals().stream()
                .filter(WalState::isExpress)
                .filter(wal -> !wal.isFreed() || audit.orphanedAtMs(wal.brokerId(), wal.brokerEpoch()) > leasedSinceMs)
                .toList();
    }

    private boolean survives(WalState wal, SimBucket store) {
        SimBucket lost = audit.lost(wal);
        return (lost == null || lost == store)
                && (wal.isSealed()
                        || buckets.counted(wal).stream()
                                        .filter(other -> other != store)
                                        .count()
                                >= 2);
    }

    /** Does nothing if that would be one loss too many for a WAL. */
    void empty(SimBucket store) {
        List<WalState> wals = wals();
        if (wals.stream().allMatch(wal -> survives(wal, store))) {
            emptyNow(store, wals);
        }
    }

    /** Only while every WAL has its owner, which can still upload the records from its memory. */
    void emptyTwo() {
        List<WalState> wals = wals();
        if (wals.stream().noneMatch(wal -> audit.isOrphaned(wal) || audit.lost(wal) != null)) {
            world.counts.add("two stores are emptied");
            int first = random.below(3);
            emptyNow(buckets.express().get(first), wals);
            emptyNow(buckets.express().get((first + 1) % 3), wals);
        }
    }

    private void emptyNow(SimBucket store, List<WalState> wals) {
        world.counts.add("store is emptied");
        world.time.trace(world.process, () -> store + " is emptied");
        for (WalState wal : wals) {
            if (audit.isOrphaned(wal)) {
                audit.lose(wal, store);
            }
            if (wal.isSealed() && !wal.isFreed()) {
                world.counts.add("store of a sealed WAL is emptied");
            }
        }
        SimStore.StoredObject mark = store.contents().get(ObjectKeys.WAL_STORE_MARK);
        store.empty();
        if (mark != null && !world.sabotage.checksMarks()) {
            store.contents().objects().put(ObjectKeys.WAL_STORE_MARK, mark);
        }
    }

    private void damage(SimBucket store) {
        List<WalState> wals = wals();
        if (wals.isEmpty()) {
            return;
        }
        WalState wal = wals.get(random.below(wals.size()));
        List<String> keys = new ArrayList<>();
        for (long slot = wal.startSlot(); audit.recoverable(wal, ExpressAudit.key(wal, slot)) != null; slot++) {
            keys.add(ExpressAudit.key(wal, slot));
        }
        keys.removeIf(key -> !audit.holdsData(store, key));
        if (!keys.isEmpty() && survives(wal, store)) {
            String key = keys.get(random.chance(0.5) ? keys.size() - 1 : random.below(keys.size()));
            world.counts.add("copy is damaged");
            world.time.trace(world.process, () -> key + " is damaged in " + store);
            audit.lose(wal, store);
            audit.damage(store, key, random);
        }
    }
}
