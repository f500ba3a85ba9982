// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.util.List;
import java.util.Optional;

/** In a settled cluster, a broker and one of its replicas fail during an outage of the object store, which lasts until {@link #end}. */
final class OutageTakeover {
    static final long SEAL_LIMIT_MS = 3_000;
    static final long RESTART_LIMIT_MS = 30_000;

    private final World world;
    private final SimBroker broker;
    private final WalState wal;
    private final Optional<DiskNode> failed;

    OutageTakeover(World world, DiskNodes nodes, Chaos chaos, SimBroker broker) {
        this.world = world;
        this.broker = broker;
        this.wal = newestWal();
        List<WalStore> stores = wal.placement().stores();
        this.failed = nodes.of(stores.get(world.random.below(stores.size())));
        world.counts.add("takeover must complete during an outage");
        world.store.outage(2 * (SEAL_LIMIT_MS + RESTART_LIMIT_MS), world.random.chance(0.3) ? 1 : Long.MAX_VALUE);
        failed.ifPresent(DiskNode::kill);
        broker.crash(SEAL_LIMIT_MS);
        chaos.declareDead(broker);
    }

    private List<WalState> wals() {
        return world.cluster().manifests().wals(broker.id());
    }

    private WalState newestWal() {
        return wals().stream()
                .filter(WalState::isExpress)
                .reduce((older, newer) -> newer)
                .orElseThrow();
    }

    boolean isSealed() {
        return wals().stream().noneMatch(known -> known.brokerEpoch() == wal.brokerEpoch() && !known.isSealed());
    }

    void restartNode() {
        failed.ifPresent(DiskNode::start);
    }

    /** Whether the broker has opened a WAL on three replicas. It cannot if it has used its S3 WAL. */
    boolean hasRestarted() {
        if (wals().stream().anyMatch(known -> !known.isExpress() && !known.isSealed())) {
            return true;
        }
        return broker.isServing()
                && !newestWal().isSealed()
                && newestWal().placement().stores().stream().allMatch(WalStore::isMarked);
    }

    void end() {
        world.store.outage(0, 0);
    }

    @Override
    public String toString() {
        return "during an outage of the object store, broker " + broker.id() + " has " + wals();
    }
}
