// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StagedObject;
import io.freshet.metadata.ObjectState;
import io.freshet.server.quorum.QuorumStaging;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.SimStaging;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.freshet.tests.sim.quorum.SimNode;
import io.freshet.wal.replica.LocalStaging;
import io.freshet.wal.replica.StagingHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The nodes' disks with the real {@link LocalStaging}, their faults, the outages of the object store, and the audit of the copies. */
final class StagingNodes {
    private static final long TICK_MS = 500;

    private final WholeCluster cluster;
    private final World world;
    private final SimRandom random;
    private final List<SimStaging.Disk> disks = new ArrayList<>();
    private final Map<NodeRun, LocalStaging> mounted = new HashMap<>();
    /** The objects that had an entry when a disk was lost. */
    private final Set<Long> exposed = new HashSet<>();

    private final Set<Long> seen = new HashSet<>();
    private final boolean losesDisks;
    private long outageEndsMs;
    private boolean hasFaults;

    StagingNodes(WholeCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.storage();
        this.random = world.random.fork();
        this.losesDisks = random.chance(0.7);
        // A broker that never returns is a lost disk too.
        cluster.quorum().mayLoseBroker &= !losesDisks;
        cluster.quorum().racks = 2 + random.below(2);
        cluster.quorum().nodes.forEach(node -> disks.add(new SimStaging.Disk(world)));
        world.process.after(TICK_MS, "staging", this::tick);
    }

    LocalStaging of(NodeRun run) {
        return mounted.computeIfAbsent(run, this::mount);
    }

    private LocalStaging mount(NodeRun run) {
        LocalStaging disk = new LocalStaging(new LocalStaging.Parts(
                disks.get(run.id()).mount(run.process()),
                cluster.quorum().rackOf(run.id()),
                () -> Long.MAX_VALUE,
                () -> false,
                () -> new StagingHistory(
                        QuorumWorld.CLUSTER_ID,
                        run.node().directoryId().toString(),
                        run.quorum().image().offset()),
                run.process().thread("staging disk")));
        deleteLater(run, disk, world.sabotage.staged(QuorumStaging.forDisk(run.quorum())));
        return disk;
    }

    private void deleteLater(NodeRun run, LocalStaging disk, LocalStaging.Quorum quorum) {
        run.process().after(random.between(100, 1_000), "delete staged objects", () -> {
            if (disk.mayHoldObjects()) {
                disk.deleteUnlisted(quorum).whenComplete((done, error) -> deleteLater(run, disk, quorum));
            } else {
                deleteLater(run, disk, quorum);
            }
        });
    }

    void start() {
        hasFaults = true;
    }

    void heal() {
        hasFaults = false;
        world.store.outage(0, 0);
    }

    private void tick() {
        mounted.keySet().removeIf(run -> run.process().isDead());
        cluster.quorum().runs().forEach(this::of);
        audit();
        if (hasFaults) {
            injectFaults();
        }
        world.process.after(TICK_MS, "staging", this::tick);
    }

    private void injectFaults() {
        if (world.time.nowMs() >= outageEndsMs && random.chance(0.15)) {
            world.counts.add("store has an outage");
            long ms = random.between(3_000, 45_000);
            outageEndsMs = world.time.nowMs() + ms;
            world.store.outage(ms, random.chance(0.5) ? 10 : random.between(1_000, 10_000));
        }
        SimNode node = cluster.quorum().nodes.get(random.below(disks.size()));
        if (random.chance(0.05)) {
            disks.get(node.id()).fail(random.between(500, 5_000));
        } else if (random.chance(0.05)) {
            disks.get(node.id()).fill(random.between(500, 5_000));
        } else if (losesDisks && random.chance(0.1)) {
            loseDisk(node);
        }
    }

    /** An object tolerates the loss of one disk. */
    private void loseDisk(SimNode node) {
        List<Long> held = cluster.catalog().stagedObjects().stream()
                .filter(entry -> entry.nodes().contains(node.id()))
                .map(StagedObject::objectId)
                .toList();
        if (!held.isEmpty() && held.stream().noneMatch(exposed::contains)) {
            world.counts.add("disk with staged objects is lost");
            exposed.addAll(held);
            node.crash();
            disks.get(node.id()).empty();
            node.startAfter(random.between(50, 8_000));
        }
    }

    private void audit() {
        for (StagedObject entry : cluster.catalog().stagedObjects()) {
            long id = entry.objectId();
            boolean isLive = cluster.manifests().objectStates(List.of(id)).get(0) == ObjectState.LIVE;
            if (isLive && world.store.get(ObjectKeys.dataKey(id)) == null) {
                if (seen.add(id)) {
                    world.counts.add("staged object is committed");
                }
                int copies = copies(entry).size();
                world.ledger.check(
                        entry.state() == StagedObject.State.WRITTEN && copies >= (exposed.contains(id) ? 1 : 2),
                        () -> entry + " is committed and not in the store, but has " + copies + " intact copies");
            }
        }
    }

    private List<byte[]> copies(StagedObject entry) {
        return entry.nodes().stream()
                .flatMap(node -> disks.get(node).copyOf(entry.objectId()).stream())
                .filter(bytes -> {
                    CRC32C checksum = new CRC32C();
                    checksum.update(bytes);
                    return (int) checksum.getValue() == entry.checksum();
                })
                .toList();
    }

    Optional<byte[]> copyOf(long objectId) {
        return cluster.catalog()
                .stagedObject(objectId)
                .flatMap(entry -> copies(entry).stream().findFirst());
    }

    /** Null if no entry remains, and no file on a running node. */
    @Nullable
    String leftOver() {
        List<StagedObject> entries = cluster.catalog().stagedObjects();
        if (!entries.isEmpty()) {
            return "these objects are still staged: " + entries;
        }
        return cluster.quorum().runs().stream()
                .filter(run -> !disks.get(run.id()).isEmpty())
                .map(run -> "node " + run.id() + " still has staged files")
                .findFirst()
                .orElse(null);
    }
}
